package invariant

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
)

// classicDetailsDiffer compares a loaded classic group with its record, in the fields that decide about later
// rebalances and the expiration of offsets. It returns "" if they are equal. The members are known to be the same.
func classicDetailsDiffer(r *bytes.GroupRecord, g *view.GroupState) *checks.Sentence {
	d := g.Details
	if d == nil {
		return nil
	}
	if d.ProtocolType != r.Protocol || d.StateMs != r.StateMs {
		return checks.Say("has loaded group %q with protocol type %q and state timestamp %d, but its log has %q and %d at offset %d",
			g.ID, d.ProtocolType, d.StateMs, r.Protocol, r.StateMs, r.RecordAt)
	}
	for i := range r.Members {
		m := &r.Members[i]
		want := view.MemberDetails{Instance: m.Instance, SessionMs: m.SessionMs, RebalanceMs: m.RebalanceMs, Assigned: len(m.Assigned)}
		got := d.Members[slices.Index(g.Members, m.ID)]
		if m.RebalanceMs <= 0 {
			want.RebalanceMs = got.RebalanceMs // the record has none
		}
		if why := memberDiffers(g.ID, m.ID, &got, &want); why != nil {
			return why
		}
	}
	return nil
}

// consumerDetailsDiffer compares the members of a loaded consumer group (KIP-848) with their records. It skips a
// member if compaction has removed its metadata record or its assignment record.
func consumerDetailsDiffer(e *consumerGroup, g *view.GroupState) *checks.Sentence {
	for i, id := range g.Members {
		m, current := e.metadata[id], e.current[id]
		if g.Details == nil || m == nil || current == nil {
			continue
		}
		want := view.MemberDetails{
			Instance: m.Instance, SessionMs: m.SessionMs, RebalanceMs: m.RebalanceMs, Topics: len(m.Topics),
			PreviousEpoch: current.PreviousEpoch, Assigned: len(current.Has), Revoking: len(current.Revoking),
		}
		if why := memberDiffers(g.ID, id, &g.Details.Members[i], &want); why != nil {
			return why
		}
	}
	return nil
}

func memberDiffers(group, id string, got, want *view.MemberDetails) *checks.Sentence {
	if *got == *want {
		return nil
	}
	return checks.Say("has loaded %v of group %q as %+v, but its log has %+v", checks.Member(id), group, *got, *want)
}
