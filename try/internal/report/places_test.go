package report

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/sim/linux"
	"trial/sim/service/blame"
	"trial/try/internal/ruling"
)

func TestAPlaceHasItsSourceWithoutSecrets(t *testing.T) {
	const source = "password = 'sesame'\nconnect(\"pg://shop:sesame@db\")\n\tcommit(100%)\x1b\n"
	r := sketch(t, "none")
	file := filepath.Join(r.spec.Dir, "a,b.py")
	if err := os.WriteFile(file, []byte(source), 0o666); err != nil {
		t.Fatal(err)
	}
	found := blame.Finding{Text: "it came from", Places: []blame.Place{{CodeFrame: linux.CodeFrame{Path: file, Line: 3, Function: "f"}, Role: blame.Commit}}}
	f := &ruling.Failure{InCode: []ruling.Finding{{Finding: found, Service: "app"}}}
	r.Headline, r.InCode = "lost", findings(r.spec, f)
	const want = "::error file=a%2Cb.py,line=3,title=Trial%3A commit::lost%0A  code: it came from%0A    a,b.py:3 in f: commit(100%25)"
	if got := r.Annotations(); !strings.HasPrefix(got, want) || strings.Count(got, "\n") != 1 || strings.Contains(got, "\x1b") {
		t.Errorf("%q", got)
	}
	if x := pageCode(r.spec, f)[0].Excerpts[0]; x.First != 1 || x.Lines[0] != "password = ***" || x.Lines[1] != `connect("pg://shop:[hidden password]@db")` {
		t.Errorf("%+v", x)
	}

	f.InCode[0].Sources = map[string][]byte{file: []byte("\n\nolder()\n")}
	r.InCode = findings(r.spec, f)
	if p := r.InCode[0].Places[0]; p.Source != "older()" || r.Annotations() != "" {
		t.Errorf("the machine has another line than the project, but the place is %+v", p)
	}
}

func TestABlamedFileHasOneNameOnAllMachines(t *testing.T) {
	x := NewSources(sketch(t, "none").spec)
	for want, p := range map[string]Place{
		"vendor/bus.py":   {File: "vendor/bus.py", InProject: true},
		".../acme/bus.py": {File: "venv/lib/python3.11/site-packages/acme/bus.py", InProject: true},
		".../bus.py":      {File: "/opt/acme-1.2/bus.py"},
	} {
		if got := x.portable(p); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
