package background

import (
	"cmp"
	"slices"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/view"
)

// Restart is the clean restart of one broker in an idle cluster.
type Restart struct {
	Node          int32
	SyncFailed    bool        // a sync has failed since its last start, so the next one writes unsynced data again
	Before, After []view.Kept // its replicas
	Others        []view.Kept // replicas of other brokers afterwards, which may have taken over its coordinators
	// Incomplete are the partitions whose logs may lack records that a coordinator has applied, as Kafka's may: retention has
	// deleted them, or compaction has removed a tombstone before a replica got it.
	Incomplete []string
	// Elected has the lowest high watermark with which a leader of each partition has taken over during the restart. That
	// leader had it as a follower, so it may lag. Its own followers adopt it (UnifiedLog.maybeUpdateHighWatermark).
	Elected map[string]int64
}

// OnRestart checks C4.
func (c *Checker) OnRestart(now clock.Instant, r *Restart) {
	rule := c.f.Rule("C4")
	for i := range r.Before {
		was := &r.Before[i]
		rule.Evaluated++
		if why := r.change(was); why != nil {
			rule.Fail(-1, now, &checks.Subject{Partition: was.Partition, Node: r.Node}, "after a clean restart of n%d in an idle cluster, %s %s", r.Node, was.Partition, why)
			return
		}
	}
}

// change describes what the restart has changed in a replica; "" for nothing. Timeouts may have appended and deleted records meanwhile.
func (r *Restart) change(was *view.Kept) *checks.Sentence {
	i := slices.IndexFunc(r.After, func(k view.Kept) bool { return k.Partition == was.Partition })
	if i < 0 {
		return checks.Say("is not open")
	}
	is, hw := &r.After[i], was.HW
	if lagging, elected := r.Elected[was.Partition]; elected {
		hw = min(hw, lagging)
	}
	switch {
	case !is.Clean && !r.SyncFailed:
		return checks.Say("was recovered as after a crash")
	case was.Volume >= 0 && is.Volume != was.Volume:
		return checks.Say("has left volume %d", was.Volume)
	case is.Start < was.Start || is.HW < hw || is.End < was.HW:
		return checks.Say("has the offsets [%d,%d) and high watermark %d, but it had [%d,%d) and %d", is.Start, is.End, is.HW, was.Start, was.End, was.HW)
	case is.End != was.End:
		return nil
	}
	reloads := was.Coordinates && !slices.Contains(r.Incomplete, was.Partition)
	for _, k := range append(r.After[i:i+1:i+1], r.Others...) {
		if reloads && k.Coordinates && k.Partition == was.Partition && k.End == was.End {
			if why := cmp.Or(difference(was.Coordinator, k.Coordinator), lostMembers(was.Groups, k.Groups)); why != nil {
				return why
			}
		}
	}
	return difference(was.Producers, is.Producers)
}

// lostMembers compares the classic groups that were stable. A session that has ended since begins a rebalance without a record.
func lostMembers(was, is []view.KeptGroup) (why *checks.Sentence) {
	for _, g := range was {
		switch i := slices.IndexFunc(is, func(k view.KeptGroup) bool { return k.ID == g.ID }); {
		case g.Members == nil:
		case i < 0:
			why = cmp.Or(why, difference(g.Members, nil))
		case is[i].Members != nil:
			why = cmp.Or(why, difference(g.Members, is[i].Members))
		}
	}
	return why
}

func difference(was, is []string) *checks.Sentence {
	for _, line := range was {
		if !slices.Contains(is, line) {
			return checks.Say("no longer has %s", line)
		}
	}
	for _, line := range is {
		if !slices.Contains(was, line) {
			return checks.Say("has gained %s", line)
		}
	}
	return nil
}
