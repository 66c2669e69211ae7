package invariant

import (
	"slices"

	"trial/checks"
	"trial/engine/kafka/view"
)

// groupReplay caches the group state that results from a prefix of a replica's log. Each OffsetFetch is compared with
// the whole log. Without the cache, the total time would be quadratic in the length of the run.
type groupReplay struct {
	state groupsOf
	replayPoint
}

// replayPoint says how much of a replica's log a cached state covers.
type replayPoint struct {
	batches int
	last    view.Batch // the last of them
}

// continues reports whether the cached state can be used for a replay up to end. The log must still begin with the
// replayed batches, and these must be below end. Checking the last one is enough: the removal of an earlier batch
// changes its index.
func (g replayPoint) continues(log []view.Batch, end int64) bool {
	return g.batches > 0 && g.batches <= len(log) && log[g.batches-1] == g.last && g.last.Last < end
}

// replayGroups applies a replica's log up to an offset. It returns false if the content of a batch is
// unknown. The caller must not change the maps of the result, which are valid until the next call.
func (c *Checker) replayGroups(p *partition, n int, end int64) (groupsOf, bool) {
	r := p.rep(n)
	if r.groups == nil || !r.groups.continues(r.log, end) {
		r.groups = &groupReplay{state: newGroupsOf()}
	}
	g := r.groups
	g.state.lossy, g.state.lacks = !p.isComplete(), r.lacks
	g.state.missed = p.replicaLogs() == checks.Untrusted
	for _, b := range r.log[g.batches:] {
		if b.Last >= end {
			break
		}
		o := p.origin(b)
		if o == nil || o.content == nil {
			return g.state, false
		}
		if !slices.Contains(p.cleaned.missedMarkers, missedMarker{b.Base, n}) { // this replica got it as an empty batch
			g.state.apply(o)
		}
		g.batches, g.last = g.batches+1, b
	}
	return g.state, true
}

// groupsAt returns the partition of a group coordinator, and the state that results from its log below end. It returns
// nil if the node does not lead the partition in this leader epoch, or if these records are not known.
func (c *Checker) groupsAt(n int, partition, epoch int32, end int64) (*partition, *groupsOf) {
	if p := c.coordinatedBy(n, checks.GroupTopic, partition, epoch); p != nil && p.rep(n).end >= end {
		if log, known := c.replayGroups(p, n, end); known {
			return p, &log
		}
	}
	return nil, nil
}
