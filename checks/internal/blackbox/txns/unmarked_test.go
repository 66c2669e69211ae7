package txns_test

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/txns"
	. "trial/checks/internal/histest"
	"trial/clock"
	"trial/engine/kafka/weakness"
)

// Producer 1 has one record in t-0 in each of two transactions. Another producer has the third record.
func threeTxns(h *H, first, second bool) {
	h.Client = 1
	for i, commit := range []bool{first, second} {
		n := h.Begin(1)
		h.Sent(ID(1, uint64(i+1)), In(n), int64(i))
		h.End(n, commit, history.OK)
	}
	h.Client = 2
	n := h.Begin(2)
	h.Sent(x, In(n), 2)
	h.End(n, true, history.OK)
	h.Client = 3
}

func TestTransactionsWithoutAMarker(t *testing.T) {
	shared := []checks.Weakness{{Kind: weakness.MissingMarker, Part: Part, Ranges: []checks.Range{{From: 0, To: 2}}}}
	open := []checks.Weakness{{Kind: weakness.MissingMarker, Part: Part, Ranges: []checks.Range{{From: 0, To: 1}}, Open: true}}
	all := []Slot{At(a, 0), At(b, 0), At(x, 0)}
	for name, c := range map[string]struct {
		tell     func(h *H)
		unmarked []checks.Weakness
		rules    []string
		allowed  map[string]int64
	}{
		"an aborted record is delivered": {func(h *H) {
			threeTxns(h, false, true)
			h.Dump(all...)
			h.DumpCommitted(all...)
		}, shared, nil, map[string]int64{"delivered although aborted": 1}},
		"an aborted record is delivered, but no marker was omitted": {func(h *H) {
			threeTxns(h, false, true)
			h.Dump(all...)
			h.DumpCommitted(all...)
		}, nil, []string{"T1"}, nil},
		"a committed record is skipped": {func(h *H) {
			threeTxns(h, true, false)
			h.Dump(all...)
			h.DumpCommitted(Hole, Hole, At(x, 0))
		}, shared, nil, map[string]int64{"withheld although committed": 1}},
		"a record of another producer is skipped": {func(h *H) {
			threeTxns(h, true, true)
			h.Dump(all...)
			h.DumpCommitted(At(a, 0), At(b, 0), Hole)
		}, shared, []string{"T1"}, nil},
		"consumers wait for a marker": {func(h *H) {
			threeTxns(h, false, true)
			h.Later(3 * clock.Minute)
			h.Start(4)
			h.Client = 4
			h.Dump(all...)
			h.DumpStable(0)
		}, open, nil, map[string]int64{"held back": 2}},
		"consumers wait, but no transaction is open there": {func(h *H) {
			threeTxns(h, false, true)
			h.Later(3 * clock.Minute)
			h.Start(4)
			h.Client = 4
			h.Dump(all...)
			h.DumpStable(1, Hole)
		}, open, []string{"V6"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			h := New()
			c.tell(h)
			in := allowing()
			in.Unmarked = c.unmarked
			f, allowed := txns.Check(&h.History, in)
			got := map[string]int64{}
			for _, a := range allowed {
				got[a.What] = a.Count
			}
			var rules []string
			for _, v := range f.Violations() {
				t.Log(v)
				rules = append(rules, v.Rule)
			}
			if !slices.Equal(rules, c.rules) || len(got) != len(c.allowed) {
				t.Errorf("rules %v, allowed %v", rules, got)
			}
			for what, n := range c.allowed {
				if got[what] != n {
					t.Errorf("allowed %v, want %v", got, c.allowed)
				}
			}
		})
	}
}

// The input x is processed twice, with the outputs at offsets 0 and 1. The output of y is at offset 2.
func TestExactlyOnceHoldsOutsideAMark(t *testing.T) {
	outputs := checks.Part{Topic: Part.Topic, Partition: 1}
	at := func(offset int64) []checks.Range { return []checks.Range{{From: offset, To: offset + 1}} }
	commit := func(partition string, offset int64) checks.Weakness {
		return checks.Weakness{Kind: weakness.MissingMarker, Part: offsets, Commits: map[string][]int64{partition: {offset}}}
	}
	for name, c := range map[string]struct {
		missing  checks.Weakness
		restored checks.Part
		excuse   string // the loss case, or "" for a violation
	}{
		"no marker in another partition":  {missing: checks.Weakness{Kind: weakness.MissingMarker, Part: checks.Part{Topic: Part.Topic, Partition: 2}}},
		"no marker for the output of y":   {missing: checks.Weakness{Kind: weakness.MissingMarker, Part: outputs, Ranges: at(2)}},
		"no marker for an output of x":    {missing: checks.Weakness{Kind: weakness.MissingMarker, Part: outputs, Ranges: at(0)}, excuse: "T"},
		"no marker for another input":     {missing: commit("t-2", 1)},
		"no marker for the commit of y":   {missing: commit("t-0", 2)},
		"no marker for the commit of x":   {missing: commit("t-0", 1), excuse: "T"},
		"no marker for an unknown commit": {missing: checks.Weakness{Kind: weakness.MissingMarker, Part: offsets}, excuse: "T"},
		"another partition is restored":   {restored: checks.Part{Topic: Part.Topic, Partition: 2}},
		"x is restored":                   {restored: Part, excuse: "S"},
		"an output of x is restored":      {restored: outputs, excuse: "S"},
	} {
		h, in := New(), allowing(checks.EraEnd{Part: c.restored, Ranges: at(0), Case: checks.CaseRestoredRecords})
		takeTwice(h)
		in.Unmarked = []checks.Weakness{c.missing}
		f, _ := txns.Check(&h.History, in)
		if c.excuse == "" && f.Rule("T8").Failed == 0 || c.excuse != "" && (f.Failed() || f.Excused[c.excuse]["T8"] == 0) {
			t.Errorf("%s: violations %v, excused %v", name, f.Violations(), f.Excused)
		}
	}
}
