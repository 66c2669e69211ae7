package unittests_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/identity"
)

var loss = baseline.Entry{Trial: "a", Kind: identity.Lost, Promise: "once", Service: "app", Step: "release", Observed: consumed, Needs: []service.Family{service.Ends}, Situation: "a kill"}

func changed(change func(*baseline.Entry)) baseline.Entry {
	e := loss
	change(&e)
	return e
}

func TestAnEntryCoversNoOtherMistake(t *testing.T) {
	for name, change := range map[string]func(*baseline.Entry){
		"symptom": func(e *baseline.Entry) { e.Kind = identity.Repeated },
		"service": func(e *baseline.Entry) { e.Service = "other" },
		"sign":    func(e *baseline.Entry) { e.Step, e.Observed = "delivery", []identity.Sign{identity.Reset} },
		"library": func(e *baseline.Entry) { e.Known = "a known bug" },
		"faults":  func(e *baseline.Entry) { e.Needs = []service.Family{service.Refusals} },
	} {
		if other := changed(change); loss.Covers(other) || loss.ID() == other.ID() {
			t.Errorf("another %s is the same mistake", name)
		}
	}
	elsewhere := changed(func(e *baseline.Entry) { e.Situation = "a stop" })
	warning := loaded(changed(func(e *baseline.Entry) { e.Only = []string{"a kill"} }))
	if !loss.Covers(elsewhere) || warning.Covers(elsewhere) || !warning.Covers(loss) {
		t.Error("only a warning is bound to its situations")
	}
}

func TestAKeptMistakeIsNotAcceptedByASimilarOne(t *testing.T) {
	accepted := changed(func(e *baseline.Entry) { e.Cause, e.Accepted = "early-release", "later" })
	if len(baseline.List{accepted}.Accepting(loss)) != 1 || len(baseline.List{accepted, loss}.Accepting(loss)) != 0 || len(baseline.List{accepted}.For("b")) != 0 {
		t.Error("the wrong entries accept the loss")
	}
}

func TestAnOfferReplacesItsEntryAndKeepsComments(t *testing.T) {
	dir := t.TempDir()
	offer, err := baseline.WriteOffer(filepath.Join(dir, "out", "test"), dir, loss)
	e, file, unread := baseline.ReadOffer(offer)
	if err != nil || unread != nil || file != filepath.Join(dir, baseline.FileName) {
		t.Fatal(file, err, unread)
	}
	err = os.WriteFile(file, []byte("# mine\n- {kind: crashing, accepted: soon}\n"), 0o666)
	var text []byte
	for _, e.Accepted = range []string{"", "a: reason\n- kind: x"} {
		text, unread = baseline.With(file, e)
		err = errors.Join(err, unread, os.WriteFile(file, text, 0o666))
	}
	list, unread := baseline.Read(file)
	if err != nil || unread != nil || len(list) != 2 || list[1].Accepted != e.Accepted || !strings.Contains(string(text), "# mine") {
		t.Errorf("%v, %v:\n%s", err, unread, text)
	}
}

func TestAWrongFileIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"- {kind: lost, acepted: x}":            "acepted",
		"- {kind: lost, code: {x: [a]}}":        "setting",
		"- {accepted: all}":                     "has no kind:",
		"- {kind: lost, accepted: false}":       "needs a reason",
		"- {kind: lost}":                        "found-by",
		"[]\n---\n[]":                           "a second document",
		"- {kind: lsot, accepted: x}":           `:1: entry 1 has the unknown value "lsot" after kind:`,
		"- {kind: LOST, accepted: x}":           "write one of lost",
		"- {kind: lost, accepted: x, cause: y}": "early-release",
		"- {id: a, kind: lost, accepted: x}":    "bad merge",
		"#\n<<<<<<< HEAD\n":                     ":2: there is a marker of a merge conflict",
		"- kind: lost\n\taccepted: x":           ":2: there is a tab",
		"- kind:\u00a0lost":                     "no-break space",
		"```yaml\n[]":                           "Markdown",
		"- kind: lost\n  seed: one":             `:2: "one" is no number`,
		"kept: []":                              ":1: a list belongs here",
	} {
		file := filepath.Join(t.TempDir(), baseline.FileName)
		unwritten := os.WriteFile(file, []byte(text), 0o666)
		_, err := baseline.Read(file)
		if unwritten != nil || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, %v", text, unwritten, err)
		}
	}
}

func TestAnEntryWithFilesAcceptsOnlyLinesInThem(t *testing.T) {
	library := changed(func(e *baseline.Entry) {
		e.Accepted, e.Code = "theirs", map[string][]string{"setting": {"lib/bus.py"}, "send": {"a.py"}}
	})
	for _, c := range []struct {
		role, files string
		want        bool
	}{
		{"", "", true},
		{"commit", "a.py", true},
		{"handler", "b.py", false},
		{"setting", "lib/bus.py", true},
		{"setting", ".../bus.py", true},
		{"setting", "bus.py", false},
		{"setting", "lib/bus.py a.py", false},
		{"send", "b.py", false},
	} {
		seen, file := loss, filepath.Join(t.TempDir(), baseline.FileName)
		for name := range strings.FieldsSeq(c.files) {
			seen.At = append(seen.At, baseline.Place{Role: c.role, Function: "work", File: name, Call: "do()"})
		}
		seen.Harm, seen.Accepted, seen.Faults = "silent-loss", "ours", "1s kill app-1"
		unwritten := baseline.Add(file, library, seen)
		list, err := baseline.Read(file)
		if unwritten != nil || err != nil || len(list) != 2 {
			t.Fatal(unwritten, err, list)
		}
		old := xslices.Find(list, func(e *baseline.Entry) bool { return e.Accepted == "theirs" })
		if old.Covers(seen) != c.want || old.Place() != "a.py and lib/bus.py" {
			t.Errorf("%+v: the entry for %s accepts it: %t", c, old.Place(), !c.want)
		}
	}
}
