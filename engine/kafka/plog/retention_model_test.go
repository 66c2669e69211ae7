package plog

import (
	"bytes"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"trial/internal/kafka/record"
)

// shrinking runs a log from whose front segments are removed repeatedly, together with all
// batches that were ever written to it.
type shrinking struct {
	*world
	ever     []record.Batch // from offset 0 on
	pointOld int64          // the log start offset that the broker has stored
}

func (s *shrinking) begin() {
	s.seqs, s.ever, s.point, s.pointOld = map[int64]int32{}, nil, 0, 0
	s.open(newDisk(), Known{})
}

func (s *shrinking) append() {
	id := rapid.Int64Range(1, 4).Draw(s.t, "producer")
	n := rapid.IntRange(1, 3).Draw(s.t, "records")
	data := idempotent(id, 0, s.seqs[id], n)
	if _, code := s.log.AppendLeader(&Append{Data: data}, s.epoch); code != 0 {
		s.t.Fatalf("append refused: %d", code)
	}
	s.seqs[id] += int32(n)
	s.ever = append(s.ever, bytes.Clone(data))
}

// crash opens the log again. The log start offset may be lower than before if the files still
// existed and the higher value was not stored. The remaining records and the producer state are
// the same as if nothing had been removed.
func (s *shrinking) crash(power bool) {
	least, most, keep := max(s.log.StartOnDisk(), s.pointOld), s.log.Start(), s.log.End()
	if power {
		keep = s.log.Synced()
	}
	s.open(s.host.crash(power), Known{Recovery: s.point, Start: s.pointOld})
	l := s.log
	if l.Start() < least || l.Start() > max(most, least) || l.End() < keep {
		s.t.Fatalf("after a crash (power %v) the log is %d..%d, want a start of %d to %d and an end of %d at least", power, l.Start(), l.End(), least, most, keep)
	}
	if power && keep < s.pointOld && l.Start() == l.End() {
		s.begin() // the stored start is above the synced records: the log is empty
		return
	}
	for len(s.ever) > 0 && s.ever[len(s.ever)-1].NextOffset() > l.End() {
		s.ever = s.ever[:len(s.ever)-1]
	}
	got := s.readAll(l, s.host)
	for i, b := range got.batches {
		if want := s.ever[len(s.ever)-len(got.batches)+i]; !bytes.Equal(b, want) {
			s.t.Fatalf("another batch at %d", b.BaseOffset())
		}
	}
	for _, b := range got.batches {
		if e, ok := l.EpochAt(max(b.BaseOffset(), l.Start())); !ok || e != b.LeaderEpoch() {
			s.t.Fatalf("the batch at %d has leader epoch %d, the log says %d: %v", b.BaseOffset(), b.LeaderEpoch(), e, l.Epochs())
		}
	}
	whole := content{batches: s.ever}
	if d := cmp.Diff(whole.producers(), l.Producers()); d != "" {
		s.t.Fatalf("producers after a crash (power %v) of a log %d..%d: %s", power, l.Start(), l.End(), d)
	}
	s.seqs = map[int64]int32{}
	for _, p := range l.Producers() {
		s.seqs[p.ID] = p.Batches[len(p.Batches)-1].LastSeq + 1
	}
}

func TestRetentionKeepsProducerState(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := &shrinking{world: &world{t: t, cfg: Config{SegmentBytes: 400, FileDeleteDelay: 1, RetentionMs: -1, RetentionBytes: -1}}}
		s.begin()
		t.Repeat(map[string]func(*rapid.T){
			"append":       func(*rapid.T) { s.append() },
			"append again": func(*rapid.T) { s.append() },
			"new epoch":    func(*rapid.T) { s.epoch++ },
			"events": func(t *rapid.T) {
				for range rapid.IntRange(1, 8).Draw(t, "events") {
					s.host.step()
				}
			},
			"settle":      func(*rapid.T) { s.host.settle() },
			"raise start": func(t *rapid.T) { s.log.RaiseStart(rapid.Int64Range(0, s.log.End()).Draw(t, "start")) },
			"expire":      func(*rapid.T) { s.log.Expire(s.log.End) },
			"expire everything": func(*rapid.T) {
				cfg := s.cfg
				cfg.Delete, cfg.RetentionMs = true, 0
				s.log.SetConfig(cfg)
				s.log.Expire(s.log.End)
				s.log.SetConfig(s.cfg)
			},
			"checkpoint": func(*rapid.T) {
				s.point = s.log.RecoveryPoint()
				if s.log.SavedStart() > s.log.StartOnDisk() {
					s.pointOld = s.log.SavedStart()
				}
			},
			"kill":          func(*rapid.T) { s.crash(false) },
			"power failure": func(*rapid.T) { s.crash(true) },
		})
	})
}
