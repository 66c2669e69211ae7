package programs

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/tests/internal/detect"
	"trial/tests/internal/example"
	"trial/tests/internal/suite"
)

const upgradeFolder = "tests/detection/programs/testdata/upgrade"

// upgradeCase is the service of upgradeFolder with a bug. A release has written the file RELEASE/NAME.yaml for it, with
// simrun try --strict --keep-going --shrink-runs 0 and simrun accept. For the release "today", the test does that.
type upgradeCase struct{ release, name, arguments, bug, second string }

func upgradeCases() (list []upgradeCase) {
	const quick, copies, calls = "--situations quick ", example.Copies, "--in orders --calls /charge "
	// This single scenario leaves a coverage gap.
	const added = "--strict=false --situations 'app: partitions are added' " + copies + "-- ./app $BUGS"
	for _, c := range []upgradeCase{
		{"82ad257d f086df7b today", "early", quick + copies + "-- ./app $BUGS", "early", "buffer"},
		{"82ad257d f086df7b today", "buffer", quick + copies + "-- . $BUGS", "buffer", "off-by-one"},
		{"82ad257d f086df7b today", "duplicate", quick + calls + "--promise once -- . $BUGS", "calls", "drops"},
		{"82ad257d f086df7b", "order", quick + "order.yaml", "reversed", "buffer"},
		{"82ad257d f086df7b today", "sum", quick + "sum.yaml", "sums", "off-by-one"},
		{"82ad257d f086df7b", "crash", quick + calls + "-- ./app $BUGS", "calls panics", "drops"},
		{"82ad257d", "early-call", calls + "-- ./app $BUGS", "calls early", "drops"},
		{"f086df7b", "latest", copies + "-- ./app $BUGS", "latest", "off-by-one"},
		// These two bugs lose records in the same scenario.
		{"today", "latest", added, "latest", "off-by-one"},
		{"today", "off-by-one", added, "off-by-one", "latest"},
	} {
		for _, c.release = range strings.Fields(c.release) {
			list = append(list, c)
		}
	}
	return list
}

// staleCommit accepts another bug of the service, which f086df7b didn't check. A run that loses records by the accepted reset goes on,
// and shows it.
const staleCommit = "- {accepted: known, kind: avoidable-duplicates, subject: stale-commit, service: app}"

func TestABaselineOutlastsAnUpgradeAndFailsASecondBug(t *testing.T) {
	cases := upgradeCases()
	detect.Rows(t, xslices.Map(cases, func(c upgradeCase) string { return c.release + "-" + c.name }), func(t *testing.T, i int) bool {
		c := cases[i]
		dir := example.Build(t, upgradeFolder, "cp '"+suite.Path()+"'/go.[ms][ou][dm] . && go build -o app .")
		want := func(verdict, bugs, flags string) example.Result {
			command := "export BUGS='" + bugs + "'; exec simrun try --json --jobs 1 --strict --shrink-runs 0 " + flags + " " + c.arguments
			r := example.ResultOf(t, example.Command(t.Context(), t, dir, command))
			if r.Verdict != verdict {
				t.Fatalf("with %q the verdict is %s, want %s", bugs, r.Verdict, verdict)
			}
			return r
		}
		if c.release == "today" {
			want("fail", c.bug, "--keep-going")
			example.Must(example.Shell(t, dir, "simrun accept simrun-try known"))
		} else {
			example.Must(0, os.Rename(filepath.Join(dir, c.release, c.name+".yaml"), filepath.Join(dir, "trial-mistakes.yaml")))
		}
		if c.release == "f086df7b" && c.name == "latest" {
			example.Must(example.Shell(t, dir, "echo '"+staleCommit+"' >>trial-mistakes.yaml"))
		}
		want("pass", c.bug, "--artifacts ''")
		if want("fail", c.bug+" "+c.second, "--artifacts ''").FoundBy() == "" {
			t.Error("no scenario has found the second bug")
		}
		return true
	})
}
