package unittests_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/file/yamlfile"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/identity"
)

func TestAStoredEntryAcceptsItsLossAfterThatHasGotACause(t *testing.T) {
	old := baseline.Entry{Accepted: "known", Kind: identity.Lost, Harm: "standstill", Situations: []string{"app: partitions are added"}}
	seen := baseline.Entry{Kind: identity.Lost, Harm: "silent-loss", Step: "delivery", Cause: "starts-at-end", Situations: old.Situations, Observed: []identity.Sign{identity.Reset}}
	old = loaded(old)
	if !old.Covers(seen) {
		t.Error("it does not accept its own loss")
	}
	seen.Situations = []string{"app: kill after commit"}
	if old.Covers(seen) {
		t.Error("it accepts another situation")
	}
}

func TestAStoredEntryAcceptsItsBugOnlyInLaterScenarios(t *testing.T) {
	undiagnosed := dropped("no-cause guessed pair") // of version 1 or 2
	for _, c := range []struct {
		entry baseline.Entry
		run   string
		since int
		want  bool
	}{
		{undiagnosed, "no-cause cause guessed pair unlisted", 2, true},
		{undiagnosed, "no-cause cause guessed pair unlisted", 1, false},
		{undiagnosed, "no-cause cause guessed refusal unlisted", 2, false},
		{early(""), "no-cause refusal unlisted", 3, true},
		{early(""), "no-cause unlisted", 3, true},
		{early(""), "no-cause cause unlisted refusal", 3, true},
		{early(""), "no-cause cause unlisted", 2, false}, // its under: list shows that version 2 wrote it
		{early(""), "unlisted", 3, false},                // in a handler
		{early(""), "no-cause harm unlisted", 3, false},
	} {
		seen := dropped(c.run)
		seen.Since = c.since
		if loaded(c.entry).Covers(seen) != c.want {
			t.Errorf("%q since version %d: want %t", c.run, c.since, c.want)
		}
	}
}

// asStored returns the entries of a valid file without converting them.
func asStored(t *testing.T, file string) (list baseline.List) {
	text, _ := os.ReadFile(file)
	_, wrong := baseline.Read(file)
	if _, err := yamlfile.Decode(string(text), &list); err != nil || wrong != nil {
		t.Fatal(err, wrong)
	}
	return list
}

// Each stored file has one bug. In its scenario, with its faults, it must accept that bug and none with another sign or symptom.
func TestEachStoredFileAcceptsItsBugAndNoOther(t *testing.T) {
	e2e, _ := filepath.Glob("../../../tests/e2e/simrun/testdata/stored/baselines/*/[ak]*.yaml") // the patterns are valid
	examples, _ := filepath.Glob("../../../tests/detection/explanations/testdata/baselines/*.yaml")
	if len(e2e) == 0 || len(examples) == 0 {
		t.Fatal("the stored files have moved")
	}
	for _, file := range append(e2e, examples...) {
		for _, e := range asStored(t, file) {
			seen, old := e, e
			if seen.Situations = append(seen.Situations, e.Situation); e.Version == 0 {
				seen.Observed = consumed
			}
			old.Version = 0
			for _, entry := range []baseline.Entry{e.Converted(), loaded(old)} {
				reset, repeated := seen, seen
				reset.Observed, repeated.Kind = []identity.Sign{identity.Reset}, identity.Repeated
				if !entry.Covers(seen) || entry.Covers(reset) || entry.Covers(repeated) {
					t.Errorf("%s as version %d: it covers its bug: %t, a reset: %t", file, entry.Version, entry.Covers(seen), entry.Covers(reset))
				}
			}
		}
	}
}

func TestConvertingAnEntryKeepsItsIDAndItsTitle(t *testing.T) {
	unwatched, rewinds := dropped("unwatched"), dropped("")
	unwatched.Cause, rewinds.Cause = "no-rewind", "no-rewind"
	for _, e := range []baseline.Entry{loss, changed(func(e *baseline.Entry) { e.Only = []string{"a kill"} }), dropped(""), unwatched, rewinds} {
		if got := loaded(e); got.ID() != e.ID() || got.Title() != e.Title() || got.IsExact() != e.IsExact() {
			t.Errorf("%+v has become %+v", e, got)
		}
	}
}

func TestAnOlderEntryWithoutAServiceAcceptsASkipOnlyIfTheTestHasOneService(t *testing.T) {
	old, seen := observed("unwatched reset"), observed("unwatched reset")
	old.Service, old.Step, old.Version = "", "", service.PipelinesTraced-1
	for _, several := range []bool{false, true} {
		if seen.SkipAmongServices = several; old.Covers(seen) == several {
			t.Errorf("several services: %v, and accepted: %[1]v", several)
		}
	}
}

func TestAnOlderEntryAcceptsNoLossInAPipelineUntilItIsRecordedAgain(t *testing.T) {
	for _, version := range []int{0, service.PipelinesTraced - 1} {
		for _, blamed := range []string{"app", "relay"} {
			file, old, seen := filepath.Join(t.TempDir(), baseline.FileName), observed("failed"), observed("failed")
			old.Version, seen.Service, seen.Pipeline = version, blamed, true
			add := func(e baseline.Entry) baseline.List {
				unwritten := baseline.Add(file, e)
				list, err := baseline.Read(file)
				if unwritten != nil || err != nil {
					t.Fatal(unwritten, err)
				}
				return list
			}
			list := add(old)
			if len(list.Accepting(observed("failed"))) != 1 || len(list.Accepting(seen)) != 0 || !strings.Contains(list.WhyNew(seen), "accepts nothing") {
				t.Errorf("version %d, %s: it must accept only outside a pipeline, and say so: %q", version, blamed, list.WhyNew(seen))
			}
			if list = add(seen); len(list.Accepting(seen)) != 1 || len(list) == 1 != (blamed == "app") || list[0].Pipeline {
				t.Errorf("version %d, %s: after simrun accept the file has\n%+v", version, blamed, list)
			}
		}
	}
}
