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

func TestTryRunsTheNewReleaseOnTheStateOfThePreviousOne(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.JSON(t, "try", "--in", "orders", "--out", "invoices", "--artifacts", "", "--volume", "data", "-e", "RELEASE=2", "--previous", "RELEASE=1",
		"--faults", "none", "--", trials.App(t), testapp.Pod, "strict")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, `broken: {kind: stopped, promise: rollout, replica: app-1, headline: '~ready',
		events: [{kind: platform, text: '~app-1 and app-2 .*previous'}, {kind: platform, text: '~new'}]}`,
		`output: ['~release "2" finds the state of "1"'], replay: '~--previous RELEASE=1'`)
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

func TestTryWarnsOfALivenessProbeThatFailsInARebalance(t *testing.T) {
	code, output := trials.TryPod(t, "livenessProbe: {httpGet: {path: /busy, port: 8080}, periodSeconds: 4}", trials.AllInvoices, "--situations", "probes", "--shrink-runs", "0")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, foundBy("app: its liveness probe during a long rebalance"),
		"broken: {kind: stopped, promise: watch-liveness, headline: '~3 times.*status 503', events: [{kind: fault, fault: '~^kill app-'}]}")
}

func TestAServiceWithAProbeTurnsOnThoseOfSpring(t *testing.T) {
	const probe = "readinessProbe: {exec: {command: [printenv, MANAGEMENT_ENDPOINT_HEALTH_PROBES_ENABLED]}}"
	code, output := trials.TryPod(t, "replicas: 1\n    "+probe, trials.AllInvoices, "--faults", "none")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, passed)
}
