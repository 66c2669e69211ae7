package internal_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/sim/linux"
	"trial/sim/service/baseline"
	"trial/sim/service/blame"
	"trial/sim/service/promise"
	"trial/sim/testkit/trytest"
	"trial/try/internal/report"
	"trial/try/internal/ruling"
)

// foundAt returns a finding about one line of the service app.
func foundAt(role blame.Role, file string, line int) []ruling.Finding {
	places := []blame.Place{{CodeFrame: linux.CodeFrame{Path: file, Line: line, Function: "f"}, Role: role}}
	return []ruling.Finding{{Finding: blame.Finding{Text: "it came from", Places: places, ForRecord: true}, Service: "app"}}
}

func TestAPlaceHasItsSourceWithoutSecrets(t *testing.T) {
	const source = "password = 'sesame'\nconnect(\"pg://shop:sesame@db\")\n\tcommit(100%)\x1b\n"
	failed := func(onMachine string) *report.Report {
		r := sketchWith(t, "none", report.Options{Artifacts: t.TempDir()})
		file := filepath.Join(r.spec.Dir, "a,b.py")
		trytest.Must(0, os.WriteFile(file, []byte(source), 0o666))
		found := foundAt(blame.Commit, file, 3)
		found[0].Sources = map[string][]byte{file: []byte(onMachine)}
		trytest.Must(0, r.Conclude(new(failedAt(ruling.Failure{Failure: promise.Failure{Promise: keptPromise, Headline: "lost"}, InCode: found}))))
		return r.Report
	}
	r := failed("")
	const want = "::error file=a%2Cb.py,line=3,title=Trial%3A commit::lost%0A  code: it came from%0A    a,b.py:3 in f: commit(100%25)"
	if got := r.Annotations(); !strings.HasPrefix(got, want) || strings.Count(got, "\n") != 1 || strings.Contains(got, "\x1b") {
		t.Errorf("%q", got)
	}
	if x := pageOf(t, r, "").Stories[0].Code[0].Excerpts[0]; x.First != 1 || x.Lines[0] != "password = ***" || x.Lines[1] != `connect("pg://shop:[hidden password]@db")` {
		t.Errorf("%+v", x)
	}

	r = failed("\n\nolder()\n")
	if p := r.InCode[0].Places[0]; p.Source != "older()" || r.Annotations() != "" {
		t.Errorf("the machine has another line than the project, but the place is %+v", p)
	}
}

func TestABlamedFileHasOneNameOnAllMachines(t *testing.T) {
	const installed = "venv/lib/python3.11/site-packages/acme/sink.py"
	x, dir := sourcesWith(t, "vendor/bus.py", installed)
	for want, file := range map[string]string{
		"vendor/bus.py":    filepath.Join(dir, "vendor/bus.py"),
		".../acme/sink.py": filepath.Join(dir, installed),
		".../other.py":     "/opt/acme-1.2/other.py",
	} {
		var e baseline.Entry
		if x.Blame(&e, &ruling.Failure{InCode: foundAt(blame.Commit, file, 1)}); len(e.At) != 1 || e.At[0].File != want {
			t.Errorf("got %+v, want %s", e.At, want)
		}
	}
}

func TestALineThatSkipsARecordIsItsPlaceWithoutACommit(t *testing.T) {
	x, _ := sourcesWith(t)
	for kind, want := range map[promise.Symptom]int{promise.Lost: 1, promise.Crashing: 0} {
		var e baseline.Entry
		if x.Blame(&e, &ruling.Failure{Failure: promise.Failure{Kind: kind}, InCode: foundAt(blame.Unusual, "a.py", 1)}); len(e.At) != want {
			t.Errorf("%s has the places %+v", kind, e.At)
		}
	}
}
