package groups_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/groups"
	. "trial/checks/internal/histest"
)

func play(t *rapid.T) *Model {
	return Play(rapid.IntRange(20, 120).Draw(t, "steps"), func(n int) int { return rapid.IntRange(0, n-1).Draw(t, "k") })
}

func findings(h *history.History) *checks.Findings {
	return groups.Check(h, &checks.Allowances{Default: checks.Topic{Name: "t", Partitions: Inputs}, Timeouts: settlesInAMinute})
}

// No rule is violated on a correct history, and every rule is evaluated on some history.
func TestCorrectHistoriesHaveNoViolation(t *testing.T) {
	evaluated := map[string]int64{}
	rapid.Check(t, func(t *rapid.T) {
		f := findings(&play(t).History)
		for _, v := range f.Violations() {
			t.Errorf("%v", v)
		}
		for _, e := range f.Evaluations() {
			evaluated[e.Rule] += e.Evaluated
		}
	})
	for _, rule := range []string{"G2", "G3", "G4", "G5", "G6", "G7", "G10"} {
		if evaluated[rule] == 0 {
			t.Errorf("%s was never evaluated", rule)
		}
	}
}

// corruption changes one suitable event of a correct history, if there is one, so that the history is
// wrong.
type corruption struct {
	name  string
	rules []string // at least one of them must be violated
	likes func(all []history.Event, e *history.Event) bool
	makes func(e history.Event) []history.Event
}

// saved reports whether the group certainly has a committed offset of the partition, without a commit
// of unknown outcome.
func saved(all []history.Event, e *history.Event) bool {
	asked, ok := map[int64]bool{}, false
	for _, b := range all[:e.Seq] {
		switch {
		case b.Kind == history.CommitInvoked && b.Group == e.Group && b.Partition == e.Partition:
			asked[b.Op] = true
		case b.Kind == history.CommitDone && asked[b.Op]:
			if b.Outcome == history.Info {
				return false
			}
			ok = ok || b.Outcome == history.OK
		}
	}
	return ok
}

var corruptions = []corruption{
	{"a partition has two owners", []string{"G2"},
		func(all []history.Event, e *history.Event) bool {
			return e.Kind == history.Assigned && e.Group == AtLeastOnce && saved(all, e)
		},
		func(e history.Event) []history.Event {
			o := e
			o.Client, o.Session = 77, 777
			return []history.Event{e, o}
		}},
	{"the offset of a group is shifted", []string{"G6"},
		func(all []history.Event, e *history.Event) bool {
			return e.Kind == history.GroupOffset && e.Group == AtLeastOnce && saved(all, e)
		},
		func(e history.Event) []history.Event { e.Offset += 1000; return []history.Event{e} }},
	{"the offset of a group is missing", []string{"G10"},
		func(all []history.Event, e *history.Event) bool {
			return e.Kind == history.GroupOffset && e.Group == AtLeastOnce && saved(all, e)
		},
		func(e history.Event) []history.Event { e.Offset = -1; return []history.Event{e} }},
	{"a member commits a record that no member has processed", []string{"G7"},
		func(all []history.Event, e *history.Event) bool {
			others, again := false, false // a group without another Processed counts as one that commits before it processes
			for _, b := range all[:e.Seq] {
				others = others || b.Kind == e.Kind && b.Partition == e.Partition
				again = again || b.Kind == e.Kind && b.Record == e.Record
			}
			if e.Kind != history.Processed || !others || again {
				return false
			}
			next := &all[e.Seq+1] // a group has commits after its last Processed
			return next.Kind == history.CommitInvoked && next.Client == e.Client && next.Offset > e.Offset
		},
		func(e history.Event) []history.Event { return nil }},
	{"an old generation is accepted", []string{"G5"},
		func(all []history.Event, e *history.Event) bool {
			return e.Kind == history.CommitInvoked && e.Generation > 1
		},
		func(e history.Event) []history.Event {
			c := e
			c.Op, c.Generation = 1<<40, e.Generation-1
			return []history.Event{c, {Kind: history.CommitDone, At: e.At, Client: e.Client, Op: c.Op, Outcome: history.OK}, e}
		}},
}

// One corruption of a correct history violates one of the expected rules.
func TestCorruptedHistoriesViolateARule(t *testing.T) {
	for _, c := range corruptions {
		t.Run(c.name, func(t *testing.T) {
			tried := 0
			check := func(t *rapid.T) {
				m := play(t)
				var can []int64
				for i := range m.Events {
					if c.likes(m.Events, &m.Events[i]) {
						can = append(can, int64(i))
					}
				}
				if len(can) == 0 {
					return
				}
				tried++
				at := rapid.SampledFrom(can).Draw(t, "event")
				f := findings(m.Corrupt(func(e history.Event) []history.Event {
					if e.Seq != at {
						return []history.Event{e}
					}
					return c.makes(e)
				}))
				if !slices.ContainsFunc(f.Violations(), func(v checks.Violation) bool { return slices.Contains(c.rules, v.Rule) }) {
					t.Errorf("no rule was violated, although at event %d %s; %v", at, c.name, f.Violations())
				}
			}
			for round := 0; tried == 0 && round < 10; round++ { // only a few histories have a suitable event for some corruptions
				rapid.Check(t, check)
			}
			if tried == 0 {
				t.Error("there was no place for it")
			}
		})
	}
}
