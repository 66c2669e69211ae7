package quorum

import (
	"bytes"
	"encoding/hex"
	"slices"
	"testing"

	"trial/internal/kafka/record"
)

// The voters in a snapshot of Kafka's format command are parsed, and encoded again to the same
// bytes.
func TestVotersRecordIsKafkas(t *testing.T) {
	snapshot, err := hex.DecodeString(formatted)
	if err != nil {
		t.Fatal(err)
	}
	var p voterHistory
	eachControlRecord(snapshot, func(_ int64, w controlRecord) { p.add(atFormat, w) })
	set, level := p.valuesBefore(0)
	if level != 1 || len(set) != 2 || set[0].addr() != "127.0.0.1:19493" || set[1].addr() != "host5:9093" || set[0].Levels != ownLevels {
		t.Fatalf("level %d, voters %+v", level, set)
	}
	var w record.Builder
	w.Reset(nil)
	w.SetControl()
	addControlRecords(&w, 1, level, set)
	var values [][]byte
	collect := func(b record.Batch) {
		_ = b.Each(func(r record.Record) error {
			if _, ok := parseControlRecord(r); ok {
				values = append(values, bytes.Clone(r.Value))
			}
			return nil
		})
	}
	head, _, err := record.Next(snapshot)
	if err != nil {
		t.Fatal(err)
	}
	collect(head)
	collect(w.Batch())
	if len(values) != 4 || !bytes.Equal(values[0], values[2]) || !bytes.Equal(values[1], values[3]) {
		t.Errorf("Kafka wrote %x, this engine %x", values[:2], values[2:])
	}
}

func TestVoterHistoryFollowsTheLog(t *testing.T) {
	set := func(ids ...int32) (s voterSet) {
		for _, id := range ids {
			s = s.with(voter{ReplicaKey: ReplicaKey{ID: id}})
		}
		return s
	}
	var p voterHistory
	p.add(atFormat, controlRecord{level: 1})
	p.add(atFormat, controlRecord{set: set(1, 2, 3)})
	p.add(7, controlRecord{set: set(1, 2)})
	p.add(9, controlRecord{set: set(2)})
	for _, c := range []struct {
		end  int64
		want int
	}{{0, 3}, {7, 3}, {8, 2}, {9, 2}, {10, 1}} {
		if got, level := p.valuesBefore(c.end); len(got) != c.want || level != 1 {
			t.Errorf("before %d: %v at level %d, want %d voters", c.end, got, level, c.want)
		}
	}
	p.truncate(9)
	if got, _ := p.valuesBefore(100); len(got) != 2 {
		t.Errorf("after the truncation: %v", got)
	}
	p.removeBefore(8)
	if got, level := p.valuesBefore(8); len(p.sets) != 1 || len(got) != 2 || level != 1 {
		t.Errorf("after the start has moved: %v at level %d", got, level)
	}
	p.add(8, controlRecord{set: set(5)}) // a new leader's record at the offset of a truncated one
	p.add(8, controlRecord{set: set(5, 6)})
	if got, _ := p.valuesBefore(9); len(got) != 2 || got[0].ID != 5 {
		t.Errorf("the last word at an offset: %v", got)
	}
}

func TestReplicaKeysIncludeTheDirectory(t *testing.T) {
	a, b := ReplicaKey{1, [16]byte{1}}, ReplicaKey{1, [16]byte{2}}
	s := voterSet{{ReplicaKey: a}}
	if !s.has(a) || s.has(b) || s.has(ReplicaKey{ID: 1}) {
		t.Error("a voter with another disk counts as the old one")
	}
	if s = (voterSet{{ReplicaKey: ReplicaKey{ID: 1}}}); !s.has(a) || !s.has(b) || s.has(ReplicaKey{ID: 2}) {
		t.Error("a voter of the configuration is known by its id")
	}
}

// The first record of a log may be uncommitted.
func TestATruncationAtTheLogStartRestoresTheEarlierVoters(t *testing.T) {
	var h voterHistory
	committed := voterSet{{ReplicaKey: ReplicaKey{ID: 1}}}
	h.add(2, controlRecord{set: committed})
	h.add(10, controlRecord{set: committed.with(voter{ReplicaKey: ReplicaKey{ID: 2}})})
	h.removeBefore(10)
	h.truncate(10)
	if set, _ := h.valuesBefore(10); !slices.Equal(set.ids(), committed.ids()) {
		t.Errorf("the voters are %v, want %v", set.ids(), committed.ids())
	}
}
