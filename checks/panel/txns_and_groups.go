package panel

import (
	"strings"

	"trial/checks"
	"trial/checks/allowedloss"
	"trial/checks/bytes"
	"trial/checks/groups"
	"trial/checks/invariant"
	"trial/checks/txns"
	"trial/engine"
)

// txnsAndGroups runs the checkers of transactions and consumer groups. Both report nothing for a history
// without them.
func (p *Panel) txnsAndGroups(e *End, losses *allowedloss.Losses, ends []checks.EraEnd, unmarked []checks.Unmarked, first fromFirst, allow func(checks.Allowed)) []*checks.Findings {
	t := p.cfg.Timeouts.WithDefaults()
	settle := t.Group + t.Slack
	for i := range unmarked {
		unmarked[i].Ranges = first.ranges(unmarked[i].Ranges)
	}
	for _, u := range unmarked {
		if losses.Name(u.Topic) == checks.GroupTopic { // offsets of committed transactions may not count
			ends = append(ends, checks.EraEnd{Part: u.Part, Case: "T"})
			settle = 0 // and a new owner may wait for its offset without end
		}
	}
	tx := txns.Input{
		History: e.History, Config: p.cfg, Names: losses.Name, Ends: ends, Removed: losses.Metadata.Removed, OpenAtMost: t.Transaction + t.Slack,
		Unmarked: unmarked, Allow: allow,
		MisplacedBatch: func(k checks.Part, offset, seq int64) bool {
			return p.losses.MisplacedBatch(name(losses, k), first.back(offset, seq), seq)
		},
	}
	gr := groups.Input{History: e.History, Config: p.cfg, Names: losses.Name, Ends: ends, Removed: losses.Metadata.Removed, Settle: settle, Kept: p.cfg.OffsetsKept}
	gr.Missed, gr.GenerationLost = p.invariants.MissedDuring, p.invariants.GenerationLost()
	gr.Exists = func(k checks.Part) bool { return losses.Metadata.Partition(k) != nil }
	for _, f := range p.losses.Faults() {
		gr.Faulty = gr.Faulty || f.Kind != checks.HealAll && f.Kind != checks.Restart
	}
	if p.progress != nil && losses.QuorumDataLoss == nil && p.coordinated(e, losses) {
		gr.Calm = p.progress.Deadlines().V3
		tx.Stable = gr.Calm.Add(tx.OpenAtMost)
	}
	return []*checks.Findings{txns.Check(tx), groups.Check(gr)}
}

// MayLackMarkers reports whether an allowed loss may have removed markers or decisions of coordinators.
// Then a transaction may stay open forever, and block its producer and read_committed consumers.
func (p *Panel) MayLackMarkers(d checks.Disk) bool {
	losses := p.losses.Losses(p.invariants.Losses(), d)
	return len(losses.Entries) > 0 || losses.QuorumDataLoss != nil || !p.coordinated(&End{Disk: d}, losses)
}

// Withheld reports whether read_committed consumers of a partition may wait for an omitted marker
// (case T).
func (p *Panel) Withheld(name string) bool { return p.invariants.Withheld(name) }

// OffsetsWithheld reports whether members of groups may wait for committed offsets: a coordinator
// omitted the marker of a transactional offset commit (case T).
func (p *Panel) OffsetsWithheld() bool { return p.invariants.OffsetsWithheld() }

// OnLateHeartbeat is called before a broker receives a heartbeat whose connection the client has closed.
func (p *Panel) OnLateHeartbeat(h invariant.LateHeartbeat) { p.invariants.OnLateHeartbeat(h) }

// MissedAssignment returns the names of the partitions that a client may own without knowing it.
func (p *Panel) MissedAssignment(client engine.NodeID) []bytes.NamedPartition {
	return p.invariants.MissedAssignment(client)
}

// unmarked returns the transactions that are affected by omitted markers (case T).
func (p *Panel) unmarked(losses *allowedloss.Losses) []checks.Unmarked {
	return p.invariants.Unmarked(func(name bytes.NamedPartition) (checks.Part, bool) {
		for i := range losses.Metadata.Partitions {
			k := &losses.Metadata.Partitions[i]
			if k.TopicName == name.Topic && k.Key.Partition == name.Partition && !losses.Metadata.Removed(k.Key.Topic) {
				return k.Key, true
			}
		}
		return checks.Part{}, false
	})
}

// coordinated reports whether every partition of the coordinators' topics can have a leader.
// Otherwise (case Q) transactions may stay open, and groups may have no coordinator for a
// rebalance.
func (p *Panel) coordinated(e *End, losses *allowedloss.Losses) bool {
	for i := range losses.Metadata.Partitions {
		k := &losses.Metadata.Partitions[i]
		if last := k.Last(); strings.HasPrefix(k.TopicName, "__") && (last.Leader < 0 || p.losses.Stuck(k.Name(), last.Leader, last.Replicas, e.Disk)) {
			return false
		}
	}
	return true
}
