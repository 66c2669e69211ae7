package replica

import (
	"cmp"
	"slices"
)

// preferred returns the follower that a consumer should read from, because it is in the
// consumer's rack; -1 for this leader (KIP-392: ReplicaManager.findPreferredReadReplica,
// RackAwareReplicaSelector). The follower must be in sync, because others may lag forever.
// It must have the offset, or it would send the consumer back.
func (p *Partition) preferred(a *FetchArgs) int32 {
	if a.Rack == "" || a.Follower >= 0 || p.role != RoleLeader || p.env.Rack(p.self) == a.Rack {
		return -1
	}
	var best *follower
	for i := range p.followers {
		f := &p.followers[i]
		if slices.Contains(p.isr.committed, f.id) && f.logStart <= a.Offset && a.Offset <= f.leo &&
			p.env.Rack(f.id) == a.Rack && (best == nil || f.ahead(best)) {
			best = f
		}
	}
	if best == nil {
		return -1
	}
	return best.id
}

// ahead compares the progress of two followers (ReplicaView.comparator).
func (f *follower) ahead(o *follower) bool {
	return cmp.Or(cmp.Compare(f.leo, o.leo), cmp.Compare(f.caughtUpAt(), o.caughtUpAt()), cmp.Compare(f.id, o.id)) > 0
}

// mayServeAsFollower reports whether a replica that is not the leader may serve a fetch: only for a
// consumer that supports preferred replicas, and only committed records.
func (p *Partition) mayServeAsFollower(a *FetchArgs) bool {
	return a.AnyReplica && a.Follower < 0 && p.role == RoleFollower
}

// redirect returns no records, but the replica that the consumer should read from.
func (p *Partition) redirect(r *FetchResult, to int32) {
	r.Preferred = to
	r.HW, r.LSO, r.LogStart = p.hw, p.LSO(), p.log.Start()
	p.h.Probe("replica.fetch.redirected")
}
