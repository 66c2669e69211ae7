//go:build linux && amd64

package projects

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"trial/tests/internal/example"
	"trial/tests/internal/suite"
)

// flags gives a trial all processors, because these tests set variables and so run in turn.
var flags = fmt.Sprintf("--shrink-runs 0 --jobs %d ", runtime.GOMAXPROCS(0))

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
	suite.Must(t, exec.CommandContext(t.Context(), "testdata/bases/build.sh"))
}

func TestEachProjectFailsAndItsCorrectionPasses(t *testing.T) {
	withImages(t)
	for _, x := range []struct{ folder, pom, want string }{{"saga", "connect", "accounts"}, {"sums", ".", "totals"}} {
		t.Run(x.folder, func(t *testing.T) {
			dir := example.Build(t, "examples/projects/"+x.folder, example.Maven+" -f "+x.pom)
			t.Setenv("FIXED", "")
			r := example.Try(t, dir, flags)
			if r.Verdict != "fail" || !strings.Contains(r.Failure, x.want) {
				t.Fatalf("the mistake must change %s", x.want)
			}
			t.Setenv("FIXED", "1")
			example.MustPassIn(t, dir, r.FoundBy(), flags)
			t.Run("default", func(t *testing.T) {
				r := example.Try(t, dir, flags)
				if r.Verdict != "pass" {
					t.Error("the correction must pass the default trial")
				}
			})
		})
	}
}

func TestTheReceiptsHaveOneMistakeOfEachKind(t *testing.T) {
	dir := example.Build(t, "examples/projects/receipts", example.Pip+"-r requirements.txt")
	signs := map[string]string{"release": "KeyError: 'cents'", "probe": "its liveness probe has failed", "memory": "killed at its memory limit"}
	for _, x := range []struct {
		fixed, situations, verdict, reported string
	}{
		{"probe,memory", "likely", "fail", "release"},
		{"release", "likely", "pass", "probe,memory"},
		{"release,probe", "receipts: its liveness probe during a long rebalance", "pass", ""},
		{"release,memory", "receipts: a backlog beyond its memory while its outputs stall", "pass", ""},
		{"release,probe,memory", "likely", "pass", ""},
	} {
		t.Run(x.fixed, func(t *testing.T) {
			t.Setenv("FIXED", x.fixed)
			r := example.Try(t, dir, flags+example.Situations(x.situations))
			if r.Verdict != x.verdict || r.Verdict == "pass" && len(r.Occurred()) == 0 {
				t.Errorf("want the verdict %s from a situation that has occurred", x.verdict)
			}
			text := r.Text
			for _, x := range r.Remarks { // the text has only the first warning of each cause
				text += "\n" + x.Text
			}
			for _, s := range r.Situations {
				text += "\n" + s.Why
			}
			for mistake, sign := range signs { // unordered: separate checks
				if found := strings.Contains(text, sign); found != strings.Contains(x.reported, mistake) {
					t.Errorf("the mistake %q is reported: %v", mistake, found)
				}
			}
		})
	}
}
