package quorum

import (
	"testing"

	"trial/engine"
)

// stepDisk completes disk operations one at a time.
type stepDisk struct {
	engine.Host
	op *engine.DiskOp
}

func (d *stepDisk) Disk(op *engine.DiskOp) { d.op = op }

func (d *stepDisk) step() bool {
	op := d.op
	if d.op = nil; op != nil {
		op.N = len(op.Data)
		op.Done(op)
	}
	return op != nil
}

// The member waits for onDurable only if the state is not durable. So a durable state must stay durable.
func TestAStateStaysDurableUntilTheNextSave(t *testing.T) {
	d := &stepDisk{}
	s := &store{h: d, onDurable: func() {}, applied: func() int64 { return 0 }, quorum: func() (voterSet, int16) { return nil, 1 }}
	unattached := election{Epoch: 7, Leader: -1, Vote: noReplica}
	s.save(unattached)
	for d.step() {
	}
	s.save(election{Epoch: 7, Leader: 2, Vote: noReplica})
	s.save(unattached)
	for was := s.isDurable(); d.step(); was = s.isDurable() {
		if was && !s.isDurable() {
			t.Fatalf("the state was durable, but then the file got %+v", s.durable)
		}
	}
	if s.rewrite(); !s.isDurable() {
		t.Errorf("the state is not durable while it is written again")
	}
}
