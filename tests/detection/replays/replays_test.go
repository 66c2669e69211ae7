// Package replays shows that a failure of simrun try replays in other checkouts, locales and environments. It writes the table replays
// of the evidence.
package replays

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/internal/text/escape"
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

// checkouts have shell commands that precede a replay. Each gets one replay in its locale, and one with its variables too.
var checkouts = []struct{ path, locale, variables string }{
	{"b", "export LANG=C", "export PATH=$PATH:/opt/tools/bin"},
	{"with space", "export LANG=en_US.UTF-8", "export EDITOR=vim"},
	{"some/deeper/folder", "export LC_ALL=POSIX", `for i in $(seq 40); do export V$i=$(seq -s, $i); done`},
	{strings.Repeat("long", 30), "unset LANG", "export BIG=$(printf %020000d 0)"},
	{"linked", "ln -sfn linked ../link && cd ../link; export LANG=de_DE.UTF-8", `export HOME=$(dirname "$PWD")`},
}

type counts struct{ Failed, Equal int }

// row has the replays with the recorded variables, and those with others.
type row [2]counts

func TestAFailureReplaysInOtherCheckouts(t *testing.T) {
	names := xslices.Map(services, func(s service) string { return s.name })
	// Go finds its caches through HOME, which one checkout changes.
	for _, name := range []string{"GOCACHE", "GOMODCACHE"} {
		t.Setenv(name, strings.TrimSpace(example.Must(example.Shell(t, ".", "go env "+name))))
	}
	rows, whole := detect.Rows(t, names, func(t *testing.T, i int) row { return replayEverywhere(t, services[i]) })
	if !whole {
		return
	}
	table := evidence.Table{Name: "replays"}
	table.Add("service", "failed again", "same hash", "with other variables: failed again", "same hash")
	of := func(n int) string { return fmt.Sprint(n, " of ", len(checkouts)) }
	for i, r := range rows {
		table.Add(names[i], of(r[0].Failed), of(r[0].Equal), of(r[1].Failed), of(r[1].Equal))
	}
	detect.Publish(t, table)
}

func replayEverywhere(t *testing.T, s service) (r row) {
	dir := example.Build(t, "examples/programs/"+s.folder, s.build)
	// The deadline saves the long wait for a lost record.
	first := example.Try(t, dir, "--shrink-runs 0 --within 90s "+s.arguments)
	if first.Verdict != "fail" {
		t.Fatalf("the mistake must be found: %s", first.Failure)
	}
	replay := "; exec simrun try --json --jobs 1 --shrink-runs 0 --recorded " + escape.ShellWord(dir+"/simrun-try/run.json")
	for _, checkout := range checkouts {
		other := filepath.Join(t.TempDir(), checkout.path)
		example.Must(0, os.MkdirAll(other, 0o777))
		example.Must(example.Shell(t, other, "cp -a "+escape.ShellWord(dir)+"/. . && find . -maxdepth 2 -type f -exec touch {} +"))
		for i, before := range []string{checkout.locale, checkout.locale + "; " + checkout.variables} {
			again := example.ResultOf(t, example.Command(t.Context(), t, other, before+replay))
			t.Logf("%.20s, replay %d: %s with the hash %s, which was %s", checkout.path, i+1, again.Verdict, again.Hash, first.Hash)
			if again.Verdict != "fail" {
				t.Errorf("replay %d in %s must fail", i+1, checkout.path)
				continue
			}
			r[i].Failed++
			if again.Hash == first.Hash {
				r[i].Equal++
			} else if i == 0 {
				t.Errorf("only the path and the locale differ in %s, so the hash must not", checkout.path)
			}
		}
	}
	return r
}
