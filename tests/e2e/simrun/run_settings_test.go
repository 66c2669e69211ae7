package simrun

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
)

// Flags must change a plan file in the same way as a plan that is generated from a
// seed.
func TestFlagsChangeAPlanFile(t *testing.T) {
	t.Parallel()
	_, text, _ := simrun(t, "replay", "-v", "7", "--for", "5s", "--scenario", "calm")
	text = text[:strings.Index(text, "\nhash")]
	saved := filepath.Join(t.TempDir(), "saved by an editor.plan")
	if err := os.WriteFile(saved, []byte("\xef\xbb\xbf"+strings.ReplaceAll(text, "\n", "\r\n")), 0o644); err != nil {
		t.Fatal(err)
	}
	code, out, errs := simrun(t, "replay", "-v", saved, "--set", "min.insync.replicas=1", "--acks", "1", "--for", "4s")
	if code != cli.ExitPass || !strings.Contains(out, "min.insync.replicas=1") || !strings.Contains(out, "acks=1") || !strings.Contains(out, "for      4s") {
		t.Errorf("exit %d\n%s%s", code, out, errs)
	}
	if _, again, _ := simrun(t, "replay", "-v", saved); !strings.HasPrefix(again, text) {
		t.Errorf("without flags the plan has changed:\n%s\nwant\n%s", again, text)
	}
}

func TestRunNamesOnlyGivenSettingsThatAreNotSimulated(t *testing.T) {
	t.Parallel()
	for set, want := range map[string]bool{"num.io.threads=4": true, "log.retention.hours=1": false} {
		code, out, errs := simrun(t, "run", "--seeds", "1", "--for", "4s", "--set", set)
		if key, _, _ := strings.Cut(set, "="); code != cli.ExitPass || strings.Contains(errs, key) != want {
			t.Errorf("--set %s: exit %d:\n%s%s", set, code, out, errs)
		}
	}
}

func TestReplayAndHuntBlameASettingThatStalls(t *testing.T) {
	t.Parallel()
	for _, command := range []string{"replay 1 --scenario light --for 2s", "hunt --seeds 1 --scenario light --virtual 2s"} {
		code, out, errs := simrun(t, strings.Fields(command+" --set max.message.bytes=10")...)
		trytest.Expect(t, code, trytest.Unbroken(out+errs), cli.ExitUsage, "max.message.bytes")
	}
}
