package try

import (
	"encoding/json"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
	"trial/tests/internal/trials"
)

// writePythonImage writes an image with the Python of this computer, but without its bytecode. It returns the path of the program.
func writePythonImage(t *testing.T, dir string) string {
	const paths = "import os, sys; print(os.path.realpath(sys.executable), os.path.dirname(os.__file__))"
	python, library, _ := strings.Cut(strings.TrimSpace(string(trytest.Must(exec.Command(suite.Tool(t, "python3"), "-c", paths).Output()))), " ")
	args := []string{"-chf-", "--exclude=*.pyc", python, library + "/os.py", library + "/keyword.py", library + "/encodings"}
	args = append(args, regexp.MustCompile(`/\S+\.so\S*`).FindAllString(string(trytest.Must(exec.Command("ldd", python).Output())), -1)...)
	config := &v1.ConfigFile{OS: "linux", Architecture: runtime.GOARCH, Config: v1.Config{User: "1000", Env: []string{"PYTHONDONTWRITEBYTECODE=1"}}}
	layer := static.NewLayer(trytest.Must(exec.Command("tar", args...).Output()), types.OCIUncompressedLayer)
	trytest.Must(0, trytest.Must(layout.Write(dir, empty.Index)).AppendImage(trytest.Must(mutate.AppendLayers(trytest.Must(mutate.ConfigFile(empty.Image, config)), layer))))
	return python
}

func TestTryRunsAnImageOfPythonWithBytecodeFromAnyCache(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Chdir(t.TempDir())
	t.Setenv("TRIAL_CACHE", t.TempDir())
	trytest.Must(0, os.WriteFile("app.py", []byte(`import keyword, os, time
open("/scratch/a", "w").close()
print(os.uname().nodename, os.environ["HOSTNAME"], [os.path.exists(x) for x in ["/.dockerenv", keyword.__cached__, __cached__]])
time.sleep(1e6)`), 0o644))
	trytest.Must(0, os.WriteFile("compose.yaml", []byte(`services:
  app: {image: "oci:image", command: `+writePythonImage(t, "image")+` -S -c "import app", hostname: worker7, tmpfs: /scratch, volumes: [./app.py:/app.py]}
x-trial: {load: {topic: orders}}`), 0o644))
	var cold, warm trials.Report
	for _, r := range []*trials.Report{&cold, &warm} {
		_, stdout, stderr := trials.Simrun(t, "try", "--faults", "calm", "--json", "--keep-output")
		err := json.Unmarshal([]byte(stdout), r)
		if err != nil {
			t.Fatal(stderr)
		}
		trytest.Expect(t, 0, trytest.ReadText(t, "simrun-try/output.log"), 0, `worker7 worker7 \[True, True, False\]`)
	}
	if cold.Hash != warm.Hash || cold.Hash == "" {
		t.Errorf("the hash is %s with an empty cache, and then %s", cold.Hash, warm.Hash)
	}
}
