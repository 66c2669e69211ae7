package promise

import (
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/ledger"
)

// hold is the time in which a machine owes the work on a record: from a delivery or a request to its release.
type hold struct {
	*carrier
	machine string
	got     time.Duration
	again   time.Duration // when the machine has gone back to it or to an earlier record, or 0
	freed   *commitStep   // nil if no release was confirmed
	asked   bool          // the machine has sent a commit that covers it
}

// carrier is a record or a request that has ids of a check: one of its own, or a copy that a service has passed on.
type carrier struct {
	Record
	ids []string
}

// release is the step after which a record does not come again.
type release struct {
	machine       string
	at, confirmed time.Duration
}

// commitStep is one confirmed request that releases records, or one response.
type commitStep struct {
	release
	txn      *wiretap.Txn
	previous time.Duration // when the machine got the response to its commit before
	edge     service.Edge
}

// heldPlace is the position of a record at a machine.
type heldPlace struct {
	machine string
	ledger.Position
}

// holdReader reads the holds from the history of the clients, in one pass.
type holdReader struct {
	tap      *wiretap.Tap
	carriers map[ledger.Position]*carrier
	holds    []*hold
	last     map[string]*commitStep // by machine
	moved    map[string]bool        // its partitions have changed since that commit
}

func readHolds(tap *wiretap.Tap, carriers map[ledger.Position]*carrier) []*hold {
	r := &holdReader{tap: tap, carriers: carriers, holds: make([]*hold, 0, len(carriers)), last: map[string]*commitStep{}, moved: map[string]bool{}}
	r.readGroups()
	r.readShares()
	return r.holds
}

// step returns the same value for all partitions of a request.
func (r *holdReader) step(x release, txn *wiretap.Txn) *commitStep {
	last, next := r.last[x.machine], &commitStep{release: x, txn: txn}
	if last != nil && last.release == x {
		return last
	} else if last != nil {
		next.previous = last.confirmed
	}
	if r.moved[x.machine] {
		next.edge = service.AfterRebalance
	}
	r.last[x.machine], r.moved[x.machine] = next, false
	return next
}

func (r *holdReader) readGroups() {
	open, asked := map[heldPlace][]*hold{}, map[int64]time.Duration{} // open has each partition at offset 0, sorted by offsets
	for e := range r.tap.History.Only(history.Delivered, history.Assigned, history.Revoked, history.Lost, history.CommitInvoked, history.CommitDone) {
		at, k := time.Duration(e.At), heldPlace{r.tap.Machine(e), ledger.Position{In: r.tap.Partition(e)}}
		held := open[k]
		below := xslices.CountBelow(held, e.Offset, func(h *hold) int64 { return h.Offset })
		switch e.Kind {
		case history.Delivered:
			if c := r.carriers[ledger.Position{In: k.In, Offset: e.Offset}]; c != nil {
				h := &hold{carrier: c, machine: k.machine, got: at}
				for _, old := range held[below:] {
					old.again = at
				}
				r.holds, open[k] = append(r.holds, h), append(held[:below], h)
			}
		case history.Assigned, history.Revoked, history.Lost:
			r.moved[k.machine] = true
			if last := r.last[k.machine]; last != nil && e.Kind == history.Revoked {
				last.edge = service.BeforeRebalance
			}
		case history.CommitInvoked:
			asked[e.Op] = at
			for _, h := range held[:below] {
				h.asked = true
			}
		case history.CommitDone:
			x, txn := release{k.machine, asked[e.Op], at}, r.tap.Txn(e)
			if txn != nil {
				x.at = txn.Asked
			}
			if step := r.step(x, txn); e.Outcome == history.OK {
				for _, h := range held[:below] {
					h.freed = step
				}
				open[k] = held[below:]
			}
		}
	}
}

func (r *holdReader) readShares() {
	open := map[heldPlace]*hold{}
	for _, e := range r.tap.Shares.Events() {
		k := heldPlace{r.tap.MachineOf(&e), ledger.Position{In: r.tap.PartitionOf(&e)}}
		switch {
		case e.Kind == history.ShareAcquired:
			for _, got := range e.Records {
				k.Offset = got.Offset
				if c := r.carriers[k.Position]; c != nil {
					open[k] = &hold{carrier: c, machine: k.machine, got: time.Duration(e.Done)}
					r.holds = append(r.holds, open[k])
				}
			}
		case e.Kind == history.ShareAcked && e.Outcome == history.OK:
			step := r.step(release{k.machine, time.Duration(e.At), time.Duration(e.Done)}, nil)
			ends := e.Ack == history.AckAccept || e.Ack == history.AckReject
			const longest = 1 << 16 // of a range; no broker lends a member more records
			for k.Offset = max(e.First, e.Last-longest); ends && k.Offset <= e.Last; k.Offset++ {
				if h := open[k]; h != nil && h.freed == nil {
					h.freed = step
				}
			}
		}
	}
}
