package try

import (
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTryRunsProbesAndRollouts(t *testing.T) {
	pod := func(keys string, flags ...string) call {
		return func(t *testing.T) (int, string) { return trials.TryPod(t, keys, trials.AllInvoices, flags...) }
	}
	upgrade := call(func(t *testing.T) (int, string) {
		return trials.JSON(t, "try", "--in", "orders", "--out", "invoices", "--artifacts", "", "--volume", "data", "-e", "RELEASE=2", "--previous", "RELEASE=1",
			"--faults", "none", "--", trials.App(t), testapp.Pod, "strict")
	})
	cases{
		"the new release gets the state of the previous one": upgrade.gives(cli.ExitFail, `broken: {kind: stopped, promise: rollout, replica: app-1, headline: '~ready',
			events: [{kind: platform, text: '~app-1 and app-2 .*previous'}, {kind: platform, text: '~new'}]}`,
			`output: ['~release "2" finds the state of "1"'], replay: '~--previous RELEASE=1'`),
		"it may have fewer outputs": service("--out,invoices,-e,RELEASE=2,--previous,RELEASE=1,--faults,brief: 1s roll-forward", "picks").gives(cli.ExitPass,
			"remarks: [{code: outputs-not-counted}]"),
		"a liveness probe fails in a rebalance": pod("livenessProbe: {httpGet: {path: /busy, port: 8080}, periodSeconds: 4}", "--situations=probes", "--shrink-runs=0").gives(cli.ExitFail,
			foundBy("app: its liveness probe during a long rebalance"),
			"broken: {kind: stopped, promise: watch-liveness, headline: '~3 times.*status 503', events: [{kind: fault, fault: '~^kill app-'}]}"),
		"a probe turns on those of Spring": pod("replicas: 1\n    readinessProbe: {exec: {command: [printenv, MANAGEMENT_ENDPOINT_HEALTH_PROBES_ENABLED]}}",
			"--faults=none").gives(cli.ExitPass, passed),
	}.run(t)
}

// writeReleaseImage writes an image with the file /release, and with the libraries of the test service.
func writeReleaseImage(t *testing.T, release string) {
	trytest.Must(0, os.WriteFile("release", []byte(release), 0o644))
	libraries, _ := exec.Command("ldd", trials.App(t)).Output() // it fails for a static binary
	args := append([]string{"-chf-", "release"}, regexp.MustCompile(`/\S+\.so\S*`).FindAllString(string(libraries), -1)...)
	layer := static.NewLayer(trytest.Must(exec.Command("tar", args...).Output()), types.OCIUncompressedLayer)
	base := trytest.Must(mutate.ConfigFile(empty.Image, &v1.ConfigFile{OS: "linux", Architecture: runtime.GOARCH, Config: v1.Config{Cmd: []string{"/app", testapp.Pod}}}))
	trytest.Must(0, trytest.Must(layout.Write("image"+release, empty.Index)).AppendImage(trytest.Must(mutate.AppendLayers(base, layer))))
	trytest.Must(0, os.MkdirAll("folder"+release, 0o755))
	trytest.Must(0, os.Rename("release", "folder"+release+"/release"))
}

func TestTryKeepsVolumesWhenTheImageOrTheFolderChanges(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Chdir(t.TempDir())
	t.Setenv("TRIAL_CACHE", t.TempDir())
	writeReleaseImage(t, "1")
	writeReleaseImage(t, "2")
	for _, keys := range []string{
		"image: 'oci:image2', previous: {image: 'oci:image1'}, volumes: [/data, '" + trials.App(t) + ":/app:ro']",
		"command: " + trials.App(t) + " " + testapp.Pod + ", working_dir: folder2, previous: {working_dir: folder1}, volumes: [data]",
	} {
		trytest.Must(0, os.WriteFile("trial.yaml", []byte("services: {app: {replicas: 1, livenessProbe: {httpGet: {port: 8080}}, "+keys+"}}\nload: {topic: orders}\npromises: ["+trials.AllInvoices+"]"), 0o644))
		code, stdout, stderr := trials.Simrun(t, "try", "--faults", "brief: 1s roll-back", "--keep-output", "--verify")
		output, _ := os.ReadFile("simrun-try/output.log")
		trytest.Expect(t, code, stdout+stderr+string(output), 0, `"1" finds the state of ""`, `"2" finds the state of "1"`, `"1" finds the state of "2"`)
	}
}
