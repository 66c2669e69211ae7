package all

import (
	"strings"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/checks/internal/whitebox/allowedloss"
	"trial/checks/internal/whitebox/invariant"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/weakness"
)

// allowances returns what the checkers of histories may know of the plan, the facts and the disks.
func (p *Panel) allowances(e *End, losses *allowedloss.Losses) checks.Allowances {
	c := &p.cfg
	a := checks.Allowances{
		EpochMs: c.EpochMs, FirstOffset: c.FirstOffset, ClockSkew: c.ClockSkew, StoredDeletions: c.StoredDeletions, Migrating: c.Migrating,
		Timeouts: c.Timeouts, Default: c.Default, Late: e.Late,
		OffsetsKept: p.offsetsKept(e.History), Topics: map[history.TopicID]checks.KnownTopic{}, Partitions: map[checks.Part]checks.KnownPartition{},
	}
	for i := range losses.Entries {
		a.Ends = append(a.Ends, losses.Entries[i].EraEnd)
	}
	p.invariants.AddTo(&a)
	a.Weaknesses = append(a.Weaknesses, p.downgrades.lost...)
	for _, l := range losses.Entries {
		if k := l.Weakness(); k != "" {
			a.Weaknesses = append(a.Weaknesses, checks.Weakness{Kind: k, At: l.At, Until: clock.Never, Node: l.Leader, Part: l.Part, Name: l.Name, Ranges: l.Ranges})
		}
	}
	p.numberGroups(a.Weaknesses, e.History)
	p.losses.AddTo(&a, losses, e.Disk)
	a.Unmarked = p.invariants.Unmarked(losses.Metadata.Named)
	if p.outside != nil {
		p.outside.addTo(&a)
		p.elections.AddTo(&a)
	}
	a.Stalled = p.outside == nil && p.progress != nil && !p.progress.Settled() && p.progress.Findings().Failed()
	if losses.QuorumDataLoss == nil && p.coordinated(e.Disk, losses, "__") {
		a.Recovered = p.recovered
	}
	return a
}

// offsetsKept returns Config.OffsetsKept for the groups of a history.
func (p *Panel) offsetsKept(h *history.History) map[int32]clock.Duration {
	if p.cfg.OffsetsKept == nil || !h.Has(history.Assigned) {
		return nil
	}
	kept, last := map[int32]clock.Duration{}, int32(0)
	for e := range h.Only(history.Assigned, history.CommitInvoked, history.TxnOffsets, history.GroupOffset) {
		if e.Group != 0 && e.Group != last {
			last, kept[e.Group] = e.Group, p.cfg.OffsetsKept(e.Group)
		}
	}
	return kept
}

// Coordinators reports whether all coordinators of groups, and all of transactions, can have a leader.
func (p *Panel) Coordinators(d checks.Disk) (groups, txns bool) {
	losses := p.allLosses(d)
	known := p.logsAfter(losses)[checks.MetadataLog] == checks.Complete
	return known && p.coordinated(d, losses, checks.GroupTopic), known && p.coordinated(d, losses, checks.TxnTopic)
}

// Withheld returns a function that gives the weakness by which read_committed consumers of a partition may now wait for a marker, or "".
func (p *Panel) Withheld() func(name string) weakness.Kind { return p.invariants.Withheld() }

// OffsetsWithheld reports whether members of groups may wait for committed offsets: a coordinator
// omitted the marker of a transactional offset commit (case T).
func (p *Panel) OffsetsWithheld() bool { return p.invariants.OffsetsWithheld() }

// OnLateHeartbeat is called before a broker receives a heartbeat whose connection the client has closed.
func (p *Panel) OnLateHeartbeat(h invariant.LateHeartbeat) { p.invariants.OnLateHeartbeat(h) }

// MissedAssignment returns the names of the partitions that a client may own without knowing it.
func (p *Panel) MissedAssignment(client engine.NodeID) []bytes.NamedPartition {
	return p.invariants.MissedAssignment(client)
}

// MissedAssignmentSince reports whether, at any time since the given one, a client didn't know its partitions because the
// KIP-848 heartbeat that changed them was delayed.
func (p *Panel) MissedAssignmentSince(client engine.NodeID, since clock.Instant) bool {
	return p.invariants.MissedAssignmentSince(client, since) && p.Excuse(weakness.DelayedHeartbeat, "V18")
}

// coordinated reports whether every partition of the coordinators' topics with a prefix can have a leader.
// Otherwise (case Q) transactions may stay open, and groups may have no coordinator for a
// rebalance.
func (p *Panel) coordinated(d checks.Disk, losses *allowedloss.Losses, prefix string) bool {
	for i := range losses.Metadata.Partitions {
		k := &losses.Metadata.Partitions[i]
		if last := k.Last(); strings.HasPrefix(k.TopicName, prefix) && (last.Leader < 0 || p.losses.Stuck(k.Name(), last.Leader, last.Replicas, d)) {
			return false
		}
	}
	return true
}
