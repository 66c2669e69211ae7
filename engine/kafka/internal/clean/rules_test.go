package clean

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/engine/kafka/plog/format"
)

// One round over a log of a few batches, with every rule for keeping or removing records. The
// time of the round is 5000 ms, and delete.retention.ms is 100. The last batch of a round
// always stays, so most logs end with a batch that the rule does not affect.
func TestRules(t *testing.T) {
	for _, c := range []struct {
		name      string
		log, want string
		producers map[int64]LastRecord
		indexed   []format.Aborted // the new transaction index; nil: not checked
	}{
		{name: "the last value of a key stays, with its offset", log: `
			0 a=1 b=1 a=2
			3 b=2 c=1
			5 z=1`, want: `
			0 _ _ a=2
			3 b=2 c=1
			5 z=1`},
		{name: "a batch without a record left goes", log: `
			0 a=1 b=1
			2 a=2 b=2`, want: `
			2 a=2 b=2`},
		{name: "a tombstone drops what is in front of it and gets a delete horizon", log: `
			0 a=1 b=1
			2 a= c=1
			4 z=1`, want: `
			0 _ b=1
			2 until=5100 a= c=1
			4 z=1`},
		{name: "a tombstone goes at its delete horizon, not before", log: `
			0 until=5000 a= b=1
			2 until=5001 c= d=1
			4 z=1`, want: `
			0 until=5000 _ b=1
			2 until=5001 c= d=1
			4 z=1`},
		{name: "a delete horizon does not move, and outlives the tombstone", log: `
			0 until=4000 a=1 b= c=1
			3 until=9000 c= d=1
			5 d=2`, want: `
			0 until=4000 a=1 _ _
			3 until=9000 c= _
			5 d=2`},
		{name: "a record without a key goes", log: `
			0 a=1 =x
			2 =y
			3 z=1`, want: `
			0 a=1 _
			3 z=1`},
		{name: "the last batch of the round stays, if need be empty", log: `
			0 a=1
			1 =x`, want: `
			0 a=1
			1 _`},
		{name: "the last sequence number of a producer stays", log: `
			0 p7 a=1
			1 p7 a=2 b=2
			3 a=3 b=3`, want: `
			1 p7 _ _
			3 a=3 b=3`,
			producers: map[int64]LastRecord{7: {Offset: 2}}},
		{name: "a producer that has written behind the round needs nothing in it", log: `
			0 p7 a=1
			1 a=3`, want: `
			1 a=3`,
			producers: map[int64]LastRecord{7: {Offset: 99}}},
		{name: "a producer that has expired is forgotten", log: `
			0 p7 a=1
			1 a=3`, want: `
			1 a=3`},
		{name: "offsets tell a producer's last batch, not sequence numbers", log: `
			0 p7 txn a=1
			1 p7 until=100 commit
			2 a=3`, want: `
			0 p7 txn _
			1 p7 until=100 commit
			2 a=3`,
			producers: map[int64]LastRecord{7: {Offset: 0}}},
		{name: "data of an aborted transaction goes, its marker stays until a later round", log: `
			0 p7 txn a=1 b=1
			2 a=0
			3 p7 abort
			4 z=1`, want: `
			2 a=0
			3 p7 abort
			4 z=1`,
			indexed: []format.Aborted{{Producer: 7, First: 0, Last: 3, LastStable: 4}}},
		{name: "what an aborted transaction deleted is still there", log: `
			0 a=0
			1 p7 txn a=
			2 p7 abort
			3 z=1`, want: `
			0 a=0
			2 p7 abort
			3 z=1`},
		{name: "a marker without data gets a delete horizon and leaves the index", log: `
			0 p7 abort
			1 p8 commit
			2 z=1`, want: `
			0 p7 until=5100 abort
			1 p8 until=5100 commit
			2 z=1`,
			indexed: []format.Aborted{}},
		{name: "a marker without data goes at its delete horizon", log: `
			0 p7 until=5000 abort
			1 p8 until=5000 commit
			2 p9 until=5001 commit
			3 z=1`, want: `
			2 p9 until=5001 commit
			3 z=1`},
		{name: "a marker stays while a batch of its transaction does", log: `
			0 p7 txn a=1
			1 p7 commit
			2 p7 txn a=2
			3 p7 until=1 commit
			4 z=1`, want: `
			1 p7 commit
			2 p7 txn a=2
			3 p7 until=1 commit
			4 z=1`},
		{name: "an emptied batch of an aborted transaction holds its marker, too", log: `
			0 p7 txn _ _
			2 p7 until=1 abort
			3 z=1`, want: `
			0 p7 txn _ _
			2 p7 until=1 abort
			3 z=1`,
			producers: map[int64]LastRecord{7: {Offset: 1}},
			indexed:   []format.Aborted{{Producer: 7, First: 0, Last: 2, LastStable: 3}}},
		{name: "the marker of a producer without data keeps its epoch, if need be empty", log: `
			0 p7 e2 until=1 commit
			1 p7 e3 until=1 commit
			2 z=1`, want: `
			1 p7 e3 marker _
			2 z=1`,
			producers: map[int64]LastRecord{7: {Offset: -1, Epoch: 3}}},
		{name: "an emptied marker goes when its producer does", log: `
			0 p7 marker _
			1 z=1`, want: `
			1 z=1`},
		{name: "a marker in a later segment knows of data in an earlier one", log: `
			0 p7 txn a=1
			1 p8 txn b=1
			--
			2 p7 until=1 commit
			3 p8 until=1 abort
			4 z=1`, want: `
			0 p7 txn a=1
			2 p7 until=1 commit
			3 p8 until=1 abort
			4 z=1`,
			indexed: []format.Aborted{{Producer: 8, First: 1, Last: 3, LastStable: 4}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := parseLog(c.log)
			if _, err := p.round(new(Fill), new(Filter), NewOffsetMap(1<<20, One), 5000, c.producers); err != nil {
				t.Fatal(err)
			}
			if d := cmp.Diff(tidied(c.want), p.String()); d != "" {
				t.Error(d)
			}
			if c.indexed != nil {
				if d := cmp.Diff(c.indexed, append([]format.Aborted{}, p.files[0].txns...)); d != "" {
					t.Error("transaction index: ", d)
				}
			}
		})
	}
}

// tidied removes the indentation.
func tidied(text string) string {
	var s strings.Builder
	for _, line := range strings.Split(strings.TrimSpace(text), "\n") {
		s.WriteString(strings.TrimSpace(line) + "\n")
	}
	return s.String()
}

// Each group of segments gets its own transaction index, but a transaction can extend over
// several groups. Its marker must not be removed before its data (KAFKA-8351).
func TestTransactionsSpanGroups(t *testing.T) {
	p := parseLog(`
		0 p7 txn a=1
		1 p8 txn b=1
		--
		2 c=1
		--
		3 p7 until=1 commit
		4 p8 until=1 abort
		5 z=1`)
	p.segmentBytes = 1 // segments are not combined
	if _, err := p.round(new(Fill), new(Filter), NewOffsetMap(1<<20, One), 5000, nil); err != nil {
		t.Fatal(err)
	}
	want := "0 p7 txn a=1\n--\n2 c=1\n--\n3 p7 until=1 commit\n4 p8 until=1 abort\n5 z=1\n"
	if d := cmp.Diff(want, p.String()); d != "" {
		t.Error(d)
	}
	for i, n := range []int{0, 0, 1} {
		if len(p.files[i].txns) != n {
			t.Errorf("transaction index %d: %v", i, p.files[i].txns)
		}
	}
}

// The offset map is full in the middle of a segment, after the marker of an aborted
// transaction, and the first round ends there. In the next round the same producer deletes a
// key. In Kafka 4.3 the old value comes back, because its cleaner treats the tombstone as
// aborted.
func TestDeletedKeysStayDeleted(t *testing.T) {
	p := parseLog(`
		0 y=old
		1 p7 txn a=1
		2 p7 abort
		3 b=1 c=1 d=1
		6 p7 txn y=
		7 p7 commit
		8 z=1`)
	keys := NewOffsetMap(3*slotBytes, One)
	for _, step := range []struct {
		now, checkpoint int64
		want            string
	}{
		{5000, 5, "0 y=old\n2 p7 abort\n3 b=1 c=1 d=1\n6 p7 txn until=5100 y=\n7 p7 commit\n8 z=1\n"},
		{5001, 9, "2 p7 until=5101 abort\n3 b=1 c=1 d=1\n6 p7 txn until=5100 y=\n7 p7 commit\n8 z=1\n"},
	} {
		if _, err := p.round(new(Fill), new(Filter), keys, step.now, nil); err != nil {
			t.Fatal(err)
		}
		if d := cmp.Diff(step.want, p.String()); d != "" || p.Checkpoint != step.checkpoint {
			t.Errorf("at %d up to %d: %s", step.now, p.Checkpoint, d)
		}
	}
}
