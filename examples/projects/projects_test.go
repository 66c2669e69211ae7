//go:build full && linux && amd64

package projects

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func run(t *testing.T, name string, args ...string) {
	out, err := exec.CommandContext(t.Context(), name, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", name, err, out)
	}
}

// withImages gives Buildah and Trial a storage of their own, which has stand-ins for the base images.
func withImages(t *testing.T) {
	dir := t.TempDir()
	config := filepath.Join(dir, "storage.conf")
	const text = "[storage]\ndriver = 'overlay'\ngraphroot = '%s/graph'\nrunroot = '%[1]s/run'\n[storage.options.overlay]\nskip_mount_home = 'true'\n"
	err := os.WriteFile(config, fmt.Appendf(nil, text, dir), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("CONTAINERS_STORAGE_CONF", config)
	t.Setenv("BUILDAH_ISOLATION", "chroot")
	t.Setenv("TRIAL_CONTAINER_ENGINE", "buildah")
	t.Setenv("TRIAL_CACHE", filepath.Join(dir, "cache"))
	run(t, "testdata/bases/build.sh")
}

func try(t *testing.T, simrun, dir, fixed string) (verdict, failure string) {
	cmd := exec.CommandContext(t.Context(), simrun, "try", "--json")
	cmd.Dir, cmd.Env, cmd.Stderr = dir, append(os.Environ(), "FIXED="+fixed), t.Output()
	out, _ := cmd.Output() // the verdict says more than the status
	var report struct{ Verdict, Failure string }
	err := json.Unmarshal(out, &report)
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return report.Verdict, report.Failure
}

func TestEachProjectFailsAndItsCorrectionPasses(t *testing.T) {
	withImages(t)
	simrun := filepath.Join(t.TempDir(), "simrun")
	run(t, "go", "build", "-o", simrun, "trial/cmd/simrun")
	for _, x := range []struct{ folder, pom, want string }{{"saga", "connect", "accounts"}, {"sums", ".", "totals"}} {
		t.Run(x.folder, func(t *testing.T) {
			dir := t.TempDir()
			err := os.CopyFS(dir, os.DirFS(x.folder))
			if err != nil {
				t.Fatal(err)
			}
			run(t, "mvn", "-q", "-B", "-f", filepath.Join(dir, x.pom), "package")
			verdict, failure := try(t, simrun, dir, "")
			if verdict != "fail" || !strings.Contains(failure, x.want) {
				t.Errorf("the mistake must change %s; %s: %s", x.want, verdict, failure)
			}
			verdict, failure = try(t, simrun, dir, "1")
			if verdict != "pass" {
				t.Errorf("the correction: %s: %s", verdict, failure)
			}
		})
	}
}

func TestTheReceiptsHaveOneMistakeOfEachKind(t *testing.T) {
	dir, simrun := t.TempDir(), filepath.Join(t.TempDir(), "simrun")
	err := os.CopyFS(dir, os.DirFS("receipts"))
	if err != nil {
		t.Fatal(err)
	}
	run(t, "go", "build", "-o", simrun, "trial/cmd/simrun")
	run(t, "python3", "-m", "venv", filepath.Join(dir, "venv"))
	run(t, filepath.Join(dir, "venv/bin/pip"), "install", "-q", "-r", "receipts/requirements.txt")
	signs := map[string]string{"release": "KeyError: 'cents'", "probe": "its liveness probe has failed", "memory": "killed at its memory limit"}
	for _, x := range []struct{ fixed, left string }{{"probe,memory", "release"}, {"release,memory", "probe"}, {"release,probe", "memory"}, {"release,probe,memory", ""}} {
		t.Run(x.fixed, func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), simrun, "try")
			cmd.Dir, cmd.Env, cmd.Stderr = dir, append(os.Environ(), "FIXED="+x.fixed), t.Output()
			out, err := cmd.Output()
			if x.left == "" && err != nil {
				t.Errorf("the corrections do not pass: %v\n%s", err, out)
			}
			for mistake, sign := range signs { // unordered: separate checks
				if found := strings.Contains(string(out), sign); found != (mistake == x.left) {
					t.Errorf("the mistake %q is reported: %v\n%s", mistake, found, out)
				}
			}
		})
	}
}
