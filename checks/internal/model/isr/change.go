package isr

import (
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks/internal/pace"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/engine/timers"
	"trial/internal/data/xslices"
)

// change is a proposed ISR whose result the leader does not know.
type change struct {
	isr      []int32
	failedAt clock.Instant // when it had a retriable error; 0 if it had none, or was sent again
}

func (l *leader) endChange() {
	if l.pending != nil {
		l.pending, l.freeSince = nil, l.now
	}
}

// onProposal checks the cause of each difference between the committed ISR and the proposed one.
func (l *leader) onProposal(p *view.ISRProposed) {
	isr := xslices.Map(p.ISR, func(m view.ISRMember) int32 { return m.Broker })
	l.w30.Evaluated++
	if l.pending != nil {
		l.fail(l.w30, none, "proposed the ISR %v, but the controller may still accept, or have accepted, its proposal %v", isr, l.pending.isr)
	}
	for _, id := range without(l.state.ISR, isr) {
		if f := l.follower(id); f == nil {
			l.fail(l.w30, none, "proposed the ISR %v, which lacks the leader", isr)
		} else if l.caughtUp(f, 0) {
			l.fail(l.w30, none, "proposed to remove n%d from the ISR, but n%[1]d is in sync: it has fetched up to offset %d of %d, and was caught up at %v (replica.lag.time.max.ms: %v)",
				id, f.offset, l.end, f.caughtUpAt, l.broker.lag)
		} else {
			f.dropped = true
		}
	}
	for _, m := range p.ISR {
		if !slices.Contains(l.state.ISR, m.Broker) {
			l.checkNewMember(m)
		}
	}
	l.pending, l.owedMember = &change{isr: isr}, none
	l.owedHW = min(l.owedHW, l.leastHW())
}

// checkNewMember is Partition.needsExpandIsr. After an election the high watermark may be too low, so the start of
// the leader epoch counts, too (KAFKA-7128).
func (l *leader) checkNewMember(m view.ISRMember) {
	l.w11.Evaluated++
	switch f := l.follower(m.Broker); {
	case f == nil || f.offset == none:
		l.fail(l.w11, none, "proposed n%d for the ISR, but n%[1]d has not fetched in this leader epoch", m.Broker)
	case f.offset < l.epochStart:
		l.fail(l.w11, f.offset, "proposed n%d with log end offset %d for the ISR, but this leader epoch started at offset %d", f.id, f.offset, l.epochStart)
	case f.offset < l.hw:
		l.fail(l.w11, f.offset, "proposed n%d with log end offset %d for the ISR, but the high watermark is %d", f.id, f.offset, l.hw)
	case f.brokerEpoch != none && m.Epoch != f.brokerEpoch:
		l.fail(l.w11, f.offset, "proposed n%d with broker epoch %d for the ISR, but its last fetch had broker epoch %d", f.id, m.Epoch, f.brokerEpoch)
	case !l.eligible(f) && l.informed():
		l.fail(l.w11, f.offset, "proposed n%d for the ISR, but in its metadata n%[1]d is fenced, shuts down, or has another broker epoch than %d", f.id, f.brokerEpoch)
	}
}

// oweExpansion is the other direction of checkNewMember, for a follower that has just fetched.
func (l *leader) oweExpansion(f *follower) {
	if l.pending == nil && !slices.Contains(l.state.ISR, f.id) && f.offset >= max(l.hw, l.epochStart) && l.welcome(f) {
		l.v12.Evaluated++
		l.owedMember, l.owing = f.id, append(l.owing, l)
	}
}

// onSkip excuses the expansion that is due, or else one periodic check for slow members.
func (l *leader) onSkip() {
	if l.owedMember == none {
		l.freeSince = l.now
	}
	l.owedMember = none
}

// checkSlowMembers requires the removal of members that are not caught up. A leader looks for them at intervals of half
// of replica.lag.time.max.ms (ReplicaManager.maybeShrinkIsr).
func (l *leader) checkSlowMembers() {
	for i := range l.followers {
		f := &l.followers[i]
		if f.offset == l.end || !slices.Contains(l.state.ISR, f.id) {
			continue
		}
		l.v12.Evaluated++
		slowSince := max(f.caughtUpAt.Add(l.broker.lag+unreported), f.behindSince, l.freeSince)
		if l.broker.Overdue(l.now, timers.ISRExpiration, slowSince, l.broker.lag/2) {
			l.fail(l.v12, none, "has not proposed to remove n%d from the ISR, although n%[1]d has not been caught up since %v (replica.lag.time.max.ms: %v)", f.id, max(f.caughtUpAt, 0), l.broker.lag)
			l.freeSince = l.now // report it once
		}
	}
}

// onError is Partition.handleAlterPartitionError. The code is 0 if there was no response.
func (l *leader) onError(code int16) {
	if l.pending == nil {
		return
	}
	switch code {
	case kerr.OperationNotAttempted.Code, kerr.IneligibleReplica.Code:
		l.endChange()
	case kerr.UnknownTopicOrPartition.Code, kerr.UnknownTopicID.Code, kerr.FencedLeaderEpoch.Code, kerr.InvalidUpdateVersion.Code,
		kerr.InvalidRequest.Code, kerr.NewLeaderElected.Code:
		// An earlier attempt may have succeeded, so the change is pending until a newer state arrives. Without one, the
		// ISR would never change again (KAFKA-14154).
		l.v11.Evaluated++
		if l.of.states.below(math.MaxInt64) == l.state {
			l.fail(l.v11, none, "got error code %d for its ISR change and waits for a newer partition state, but partition epoch %d is still current", code, l.state.PartitionEpoch)
		}
	default:
		l.pending.failedAt = l.now
	}
}

func (l *leader) onRetry() {
	if l.pending != nil {
		l.pending.failedAt = 0
	}
}

// checkRetry requires that a change is sent again after a retriable error, because it blocks all others.
func (l *leader) checkRetry() {
	l.v12.Evaluated++
	if at := l.pending.failedAt; at > 0 && l.broker.Overdue(l.now, timers.AlterPartition, at, 0) {
		l.fail(l.v12, none, "has not sent its ISR change again, which had a retriable error at %v (limit: %v)", at, pace.Slack)
		l.pending.failedAt = 0
	}
}
