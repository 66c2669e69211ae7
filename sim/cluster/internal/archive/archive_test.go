package archive

import (
	"testing"

	"trial/checks/bytes"
	"trial/internal/kafka/record"
)

// segment returns a segment with one batch for each leader epoch.
func segment(base int64, epochs ...int32) bytes.Segment {
	s := bytes.Segment{Base: base}
	for i, epoch := range epochs {
		var b record.Builder
		b.Reset(nil)
		b.SetBase(base+int64(i), epoch)
		b.Add(0, nil, []byte("x"))
		s.Data = append(s.Data, b.Batch()...)
	}
	return s
}

// The metadata log of an isolated node may end with batches that were never committed. The archive
// takes the batches of the other nodes instead.
func TestTheArchiveHasCommittedMetadataOnly(t *testing.T) {
	var a Metadata
	a.Add(segment(0, 1, 1))
	stale, current := segment(1, 1, 2, 2, 2, 2), segment(2, 2, 3, 3, 4)
	for _, order := range [][][]bytes.Segment{{{stale}, {current}}, {{current}, {stale}}} {
		a := Metadata{data: a.data, ends: a.ends[:len(a.ends):len(a.ends)]}
		a.fill(order, 5)
		log := bytes.DecodeLog([]bytes.Segment{{Data: a.data}})
		if log.Tail != nil || a.end() != 5 {
			t.Fatalf("the archive ends at %d, want 5: %v", a.end(), log.Tail)
		}
		for i, want := range []int32{1, 1, 2, 3, 3} {
			if b := log.Batches[i]; b.Base != int64(i) || b.LeaderEpoch != want {
				t.Errorf("offset %d has leader epoch %d, want %d", b.Base, b.LeaderEpoch, want)
			}
		}
	}
}

// A leader of epoch 3 wrote offset 2 and lost its role before others had the batch. The next leader had a batch
// of epoch 2 there, and committed it.
func TestTheArchiveContinuesWithTheLogOfTheNextLeader(t *testing.T) {
	var a Metadata
	a.Add(segment(0, 1, 2))
	former, next := segment(1, 2, 3), segment(1, 2, 2, 4, 4)
	for _, order := range [][][]bytes.Segment{{{former}, {next}}, {{next}, {former}}} {
		a := Metadata{data: a.data, ends: a.ends[:len(a.ends):len(a.ends)]}
		a.fill(order, 5)
		log := bytes.DecodeLog([]bytes.Segment{{Data: a.data}})
		if a.end() != 5 || log.Batches[2].LeaderEpoch != 2 {
			t.Errorf("the archive ends at %d, and offset 2 has leader epoch %d", a.end(), log.Batches[2].LeaderEpoch)
		}
	}
}

// A node that has skipped offsets with a snapshot deletes a segment before the archive has reached it. The segment
// at offset 4 continues that one, and not the uncommitted batches of epoch 1.
func TestTheArchiveKeepsASegmentAfterAGap(t *testing.T) {
	var a Metadata
	a.Add(segment(0, 1))
	a.Add(segment(2, 2, 2, 2, 2))
	a.fill(append(a.removed, [][]bytes.Segment{{segment(1, 1, 1, 1, 1)}, {segment(1, 2, 2)}, {segment(4, 2, 2)}}...), 6)
	if log := bytes.DecodeLog([]bytes.Segment{{Data: a.data}}); a.end() != 6 || log.Batches[2].LeaderEpoch != 2 {
		t.Errorf("the archive ends at %d, and offset 2 has leader epoch %d", a.end(), log.Batches[2].LeaderEpoch)
	}
}

// The uncommitted batches of a former leader end where the other nodes have rolled their logs.
func TestTheArchiveFollowsALogAcrossItsSegments(t *testing.T) {
	var a Metadata
	a.Add(segment(0, 1))
	a.fill([][]bytes.Segment{{segment(1, 1, 1)}, {segment(1, 2, 2), segment(3, 2, 2)}}, 5)
	if log := bytes.DecodeLog([]bytes.Segment{{Data: a.data}}); a.end() != 5 || log.Batches[1].LeaderEpoch != 2 {
		t.Errorf("the archive ends at %d, and offset 1 has leader epoch %d", a.end(), log.Batches[1].LeaderEpoch)
	}
}
