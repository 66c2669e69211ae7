package converge_test

import (
	"strings"
	"testing"

	"trial/checks"
	. "trial/checks/internal/bytestest"
	"trial/checks/internal/whitebox/converge"
	"trial/clock"
)

// Replicas of a compacted log may differ only in records that compaction may remove.
func TestCompactedReplicasHaveTheSameLastRecords(t *testing.T) {
	first := Rec{Offset: 0, Key: "k", Value: "old", Ms: 1000}
	second := Rec{Offset: 1, Key: "k", Value: "new", Ms: 1000}
	third := Rec{Offset: 2, Key: "l", Value: "x", Ms: 9000}
	gone := Rec{Offset: 1, Key: "k", Ms: 1000}
	young, last := Rec{Offset: 1, Key: "k", Ms: 9000}, Rec{Offset: 1, Key: "k", Value: "new", Ms: 9000}
	all := func(second Rec) [][]byte {
		return [][]byte{Keyed(0, 0, 0, -1, first), Keyed(1, 1, 0, -1, second), Keyed(2, 2, 0, -1, third)}
	}
	for name, c := range map[string]struct {
		a, b [][]byte
		want string // "grows: " before it: the log still grows
	}{
		"equal":                             {all(second), all(second), ""},
		"one is compacted":                  {all(second), all(second)[1:], ""},
		"the batch stays":                   {all(second), append([][]byte{Keyed(0, 0, 0, -1)}, all(second)[1:]...), ""},
		"a value is missing":                {all(last), append(all(last)[:1:1], all(last)[2]), "the last one of its key"},
		"a tombstone was removed":           {all(gone), all(gone)[2:], ""},
		"a tombstone was removed too early": {all(young), append(all(young)[:1:1], all(young)[2]), "the last one of its key"},
		"one log is shorter":                {all(second), all(second)[:2], "ends at"},
		"one log is shorter, but grows":     {all(second), all(second)[:2], "grows: "},
		"shorter, with another value":       {all(second), all(Rec{Offset: 1, Key: "k", Value: "other", Ms: 1000})[:2], "grows: different records"},
		"another value":                     {all(second), all(Rec{Offset: 1, Key: "k", Value: "other", Ms: 1000}), "different records"},
		"its transaction has no marker":     {append(all(last)[:1:1], InTxn(Keyed(1, 1, 0, 7, last)), all(last)[2]), append(all(last)[:1:1], all(last)[2]), ""},
		"another leader epoch":              {all(second), append(all(second)[:2:2], Keyed(2, 2, 1, -1, third)), "of leader epoch 1"},
	} {
		d := Disk{}
		d.Put(1, "t-0", c.a...)
		d.Put(2, "t-0", c.b...)
		topic := &converge.Compacted{Topic: checks.Topic{Compacted: true, DeleteRetention: 5 * clock.Second}}
		want, growing := strings.CutPrefix(c.want, "grows: ")
		v := converge.Check(clock.Instant(10*clock.Second), d, []converge.Group{{Dir: "t-0", Nodes: []int32{1, 2}, Growing: growing, Compacted: topic}}, nil).Violations()
		if want == "" && len(v) > 0 || want != "" && (len(v) != 1 || !strings.Contains(v[0].Reason, want)) {
			t.Errorf("%s: %v, want %q", name, v, want)
		}
	}
}

// As an unregistered leader, n2 has overwritten the first offsets of a batch that it had lost.
func TestCompactedLogsAreComparedFromAStartInsideABatch(t *testing.T) {
	rec := func(offset int64, key string) Rec { return Rec{Offset: offset, Key: key, Value: "v", Ms: 9000} }
	committed := Keyed(0, 2, 0, -1, rec(0, "a"), rec(1, "b"), rec(2, "c"))
	for name, c := range map[string]struct {
		n2    []byte
		start int64
		fails bool
	}{
		"it differs below the start":     {Keyed(0, 0, 0, -1, rec(0, "x")), 1, false},
		"it ends below the start":        {Keyed(0, 0, 0, -1, rec(0, "x")), 2, false},
		"it differs at the start":        {Keyed(0, 1, 0, -1, rec(0, "x"), rec(1, "y")), 1, true},
		"it lacks a record at the start": {Keyed(0, 2, 0, -1, rec(0, "a"), rec(2, "c")), 1, true},
	} {
		d := Disk{}
		d.Put(1, "t-0", committed)
		d.Put(2, "t-0", c.n2)
		topic := &converge.Compacted{Topic: checks.Topic{Compacted: true, DeleteRetention: 5 * clock.Second}}
		g := converge.Group{Dir: "t-0", Nodes: []int32{1, 2}, Start: c.start, Growing: true, Compacted: topic}
		if f := converge.Check(clock.Instant(10*clock.Second), d, []converge.Group{g}, nil); f.Failed() != c.fails {
			t.Errorf("%s: violations %v, want a failure: %v", name, f.Violations(), c.fails)
		}
	}
}
