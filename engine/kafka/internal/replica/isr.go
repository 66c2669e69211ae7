package replica

import (
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// alterBackoff is the pause before an ISR change is sent again
// (AlterPartitionManager schedules the next attempt after 50 ms).
const alterBackoff = 50 * clock.Millisecond

// isrState is the ISR on the leader: the committed one and, while the result of an
// AlterPartition is unknown, the proposed one (CommittedPartitionState, PendingExpandIsr,
// PendingShrinkIsr).
type isrState struct {
	committed []int32 // ascending
	proposed  *proposal
	timer     engine.Timer // sends prop again
}

// proposal is an ISR change whose result is unknown.
type proposal struct {
	req     AlterRequest
	added   int32   // the new member in an expansion, -1 in a shrink
	maximal []int32 // committed and proposed together, ascending
}

// maximal is the ISR for the high watermark and for acknowledgements. During an expansion
// it contains the new member. During a shrink it still contains the removed ones. So a
// lost or rejected AlterPartition cannot expose records too early (KIP-497).
func (s *isrState) maximal() []int32 {
	if s.proposed != nil {
		return s.proposed.maximal
	}
	return s.committed
}

func (s *isrState) commit(h engine.Host, isr []int32) {
	s.clear(h)
	s.committed = isr
}

func (s *isrState) clear(h engine.Host) {
	s.committed, s.proposed = nil, nil
	h.StopTimer(&s.timer)
}

// eligible reports whether a follower may join the ISR: it is unfenced, not in controlled
// shutdown, and its last fetch is from the current incarnation of its broker (KIP-841,
// KIP-903).
func (p *Partition) eligible(f *follower) bool {
	epoch, ok := p.env.Eligible(p.tp, f.id)
	return ok && f.brokerEpoch != noEpoch && (f.brokerEpoch == -1 || f.brokerEpoch == epoch)
}

// maybeExpand proposes to add a follower that has reached the high watermark and the start
// of the current leader epoch. The second condition is necessary because the high
// watermark may be too low after an election (KAFKA-7128).
func (p *Partition) maybeExpand(f *follower) {
	if p.isr.proposed != nil || slices.Contains(p.isr.committed, f.id) || f.leo < p.hw || !p.eligible(f) {
		return
	}
	if f.leo < p.epochStart {
		p.h.Probe("replica.expand.epoch-start")
		return
	}
	if f.logStart < p.deletedBelow && p.storesDeletions() {
		// The follower may have been offline when records were deleted. As leader it would
		// make them visible again. The response to this fetch contains the new log start.
		// Kafka doesn't wait for that (Partition.isFollowerInSync; loss case S).
		p.h.Probe("replica.expand.log-start")
		p.emitSkipped()
		return
	}
	if p.siteLate.Hit() {
		p.emitSkipped()
		return
	}
	isr := append(slices.Clone(p.isr.committed), f.id)
	slices.Sort(isr)
	p.propose(isr, f.id, isr)
}

// TickISR proposes to remove members of the ISR that have not caught up for
// replica.lag.time.max.ms. It must be called at intervals of half this time.
func (p *Partition) TickISR() {
	if p.role != RoleLeader || p.Gone() {
		return
	}
	p.advanceHW() // a follower that was about to join may be too slow now
	if p.isr.proposed == nil {
		if !p.siteLate.Hit() {
			p.shrink()
		} else {
			p.emitSkipped()
		}
	}
	p.finish()
}

func (p *Partition) shrink() {
	now, lag, end := p.h.Now(), p.env.Settings(p.tp).LagTimeMax, p.log.End()
	keep := make([]int32, 0, len(p.isr.committed))
	for _, id := range p.isr.committed {
		f := p.follower(id)
		if id == p.self || f != nil && f.caughtUp(end, now, lag) {
			keep = append(keep, id)
		}
	}
	if len(keep) < len(p.isr.committed) {
		p.propose(keep, -1, p.isr.committed)
	}
}

func (p *Partition) propose(isr []int32, added int32, maximal []int32) {
	req := AlterRequest{
		TP: p.tp, LeaderEpoch: p.leaderEpoch, PartitionEpoch: p.partitionEpoch,
		ISR: make([]view.ISRMember, 0, len(isr)),
	}
	for _, id := range isr {
		m := view.ISRMember{Broker: id, Epoch: -1}
		if id == p.self {
			m.Epoch = p.env.BrokerEpoch()
		} else if f := p.follower(id); f != nil && f.brokerEpoch != noEpoch {
			m.Epoch = f.brokerEpoch
		}
		req.ISR = append(req.ISR, m)
	}
	p.isr.proposed = &proposal{req: req, added: added, maximal: maximal}
	if p.h.Observed() {
		fact := view.ISRProposed{
			TP: p.tp, LeaderEpoch: req.LeaderEpoch, PartitionEpoch: req.PartitionEpoch,
			HW: p.hw, EpochStart: p.epochStart, ISR: slices.Clone(req.ISR),
		}
		if f := p.follower(added); f != nil {
			fact.Added = []view.AddedReplica{{Broker: added, End: f.leo}}
		}
		p.h.Emit(fact)
	}
	p.sendAlter()
}

func (p *Partition) sendAlter() {
	prop := p.isr.proposed
	p.env.AlterPartition(prop.req, func(r AlterResult) { p.onAltered(prop, r) })
}

func (p *Partition) retryAlter() {
	if p.isr.proposed == nil {
		return
	}
	if p.h.Observed() {
		p.h.Emit(view.ISRChangeRetried{TP: p.tp})
	}
	p.sendAlter()
}

// onAltered handles the result of a proposal, unless newer metadata have replaced it.
func (p *Partition) onAltered(prop *proposal, r AlterResult) {
	if p.isr.proposed != prop {
		return
	}
	if (r.Err != nil || r.Code != 0) && p.h.Observed() {
		p.h.Emit(view.ISRChangeFailed{TP: p.tp, Code: r.Code})
	}
	switch {
	case r.Err != nil:
		p.h.SetTimer(&p.isr.timer, p.h.Now().Add(alterBackoff))
	case r.Code == 0:
		p.onAccepted(r)
	case r.Code == codeOperationNotAttempted || r.Code == codeIneligibleReplica:
		// Certainly rejected: the committed ISR stays.
		p.isr.commit(p.h, p.isr.committed)
		p.advanceHW()
	case r.Code == codeUnknownTopic || r.Code == codeUnknownTopicID || r.Code == codeFencedEpoch ||
		r.Code == codeInvalidUpdateVersion || r.Code == codeInvalidRequest || r.Code == codeNewLeaderElected:
		// The controller has newer state. It may even have accepted an earlier attempt.
		// The proposal stays pending until new metadata arrive.
		p.h.Probe("replica.alter.stuck")
		if p.h.Observed() {
			p.h.Emit(view.ISRRefused{TP: p.tp, LeaderEpoch: prop.req.LeaderEpoch, PartitionEpoch: prop.req.PartitionEpoch, Code: r.Code})
		}
	default:
		p.h.SetTimer(&p.isr.timer, p.h.Now().Add(alterBackoff))
	}
	p.finish()
}

func (p *Partition) onAccepted(r AlterResult) {
	if r.LeaderEpoch != p.leaderEpoch || r.PartitionEpoch < p.partitionEpoch {
		p.h.Probe("replica.alter.stuck")
		return // a result of another epoch decides nothing: wait for new metadata
	}
	p.partitionEpoch = r.PartitionEpoch
	isr := slices.Clone(r.ISR)
	slices.Sort(isr)
	p.isr.commit(p.h, isr)
	p.emitISR()
	p.markComplete(isr, nil)
	p.advanceHW()
}
