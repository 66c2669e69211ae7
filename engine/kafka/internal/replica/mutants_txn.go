package replica

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"trial/internal/mutant"
)

// bugTXN08 is the mutant TXN-08 (KAFKA-5376): the response to a fetch that had to wait
// lacks the aborted transactions in its records.
func (p *Partition) bugTXN08(a *FetchArgs, r *FetchResult) {
	if !a.ReadOnly || !p.bugReached(mutant.TXN08) {
		return
	}
	if len(r.Aborted) > 0 {
		p.h.Probe("mutant.infected")
	}
	r.Aborted = nil
}

// bugTXN07 has the mutants that let a read_committed consumer read beyond the last stable
// offset.
func (p *Partition) bugTXN07(a *FetchArgs, stable int64) int64 {
	if stable >= p.hw {
		return stable
	}
	to := stable
	switch {
	case a.ToEnd && p.bugReached(mutant.TXN07): // KAFKA-9807: no transaction was open, so the bound is the high watermark, which is read again
		to = p.hw
	case p.bugReached(mutant.TXN09): // Redpanda PR 3036: the first record of an open transaction may be read, too
		if s, err := p.log.Locate(stable, 1, p.hw, true); err == nil && s.Len > 0 {
			to = s.Next
		}
	case p.hw < p.epochStart && p.role == RoleLeader && p.bugReached(mutant.TXN10): // Redpanda PR 10671: a new leader does not have the open transactions yet
		to = p.hw
	}
	if to > stable {
		p.h.Probe("mutant.infected")
	}
	return to
}

// bugTXN20 is the mutant TXN-20 (Redpanda PR 21340): a marker fails if its producer has no
// open transaction, even if the reason is that the marker was written before.
func (p *Partition) bugTXN20(w *ProduceWaiter, m Marker) bool {
	if !p.bugReached(mutant.TXN20) {
		return false
	}
	if _, _, open := p.Transaction(m.ProducerID); open {
		return false
	}
	p.h.Probe("mutant.infected")
	w.p, w.acks, w.state = p, acksAll, waiterIdle
	p.rejectProduce(w, kerr.InvalidTxnState.Code)
	return true
}
