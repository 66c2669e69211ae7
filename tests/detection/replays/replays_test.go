// Package replays shows that a failure of simrun try replays in other checkouts, locales and environments. It writes the table replays
// of the evidence.
package replays

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/escape"
	"trial/internal/xslices"
	"trial/tests/internal/detect"
	"trial/tests/internal/example"
	"trial/tests/internal/suite"
	"trial/tools/evidence"
)

type service struct{ name, folder, build, arguments string }

// goModule gives the Go example the dependencies of Trial.
var goModule = fmt.Sprintf("cp %s %s . && go mod edit -module example.com/billing", escape.ShellWord(suite.Path("go.mod")), escape.ShellWord(suite.Path("go.sum")))

var services = []service{
	{"Python", "python", example.Pip + "-r requirements.txt", example.Copies + "-- venv/bin/python billing.py"},
	{"Go", "billing", goModule, example.Copies + "-- go run ."},
	{"Node", "node", example.Npm, "--in orders --calls /charge -- node payments.mjs"},
	{"Java", "java", example.Maven, example.Copies + "-- java -cp 'target/*' Billing"},
}

// checkouts have a path, and the shell commands that precede the replay there.
var checkouts = [][2]string{
	{"b", "export LANG=C"},
	{"with space", "export LANG=en_US.UTF-8 EDITOR=vim"},
	{"some/deeper/folder", `export LC_ALL=POSIX; for i in $(seq 40); do export V$i=$(seq -s, $i); done`},
	{strings.Repeat("long", 30), "unset LANG; export BIG=$(printf %020000d 0)"},
	{"linked", `ln -s linked ../link && cd ../link; export LANG=de_DE.UTF-8 $(go env | tr -d "'" | grep -E '^GO(MOD)?CACHE='); export HOME=$(dirname "$PWD")`},
}

type counts struct{ Failed, Equal int }

func TestAFailureReplaysInOtherCheckouts(t *testing.T) {
	names := xslices.Map(services, func(s service) string { return s.name })
	rows, whole := detect.Rows(t, names, func(t *testing.T, i int) counts { return replayEverywhere(t, services[i]) })
	if !whole {
		return
	}
	table := evidence.Table{Name: "replays"}
	table.Add("service", "failed again", "same hash")
	for i, row := range rows {
		table.Add(names[i], fmt.Sprint(row.Failed, " of ", len(checkouts)), fmt.Sprint(row.Equal, " of ", len(checkouts)))
	}
	detect.Publish(t, table)
}

func replayEverywhere(t *testing.T, s service) (c counts) {
	dir := example.Build(t, "examples/programs/"+s.folder, s.build)
	// The deadline saves the long wait for a lost record.
	first := example.Try(t, dir, "--shrink-runs 0 --within 90s "+s.arguments)
	if first.Verdict != "fail" {
		t.Fatalf("the mistake must be found: %s", first.Failure)
	}
	for _, checkout := range checkouts {
		other := filepath.Join(t.TempDir(), checkout[0])
		example.Must(0, os.MkdirAll(other, 0o777))
		copies := "cp -a " + escape.ShellWord(dir) + "/. . && find . -maxdepth 2 -type f -exec touch {} +; "
		again := example.ResultOf(t, example.Command(t.Context(), t, other, copies+checkout[1]+"; exec simrun try --json --jobs 1 --shrink-runs 0 --recorded simrun-try/run.json"))
		t.Logf("%.20s: %s with the hash %s, which was %s", checkout[0], again.Verdict, again.Hash, first.Hash)
		if again.Verdict != "fail" {
			t.Errorf("the replay in %s must fail", checkout[0])
			continue
		}
		c.Failed++
		if again.Hash == first.Hash {
			c.Equal++
		}
	}
	return c
}
