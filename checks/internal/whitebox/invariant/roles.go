package invariant

import (
	"errors"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// appliedRole is the newest leader epoch of a partition in the metadata that a node has read, and since when another
// node leads.
type appliedRole struct {
	epoch int32
	since clock.Instant // clock.Never: this node leads
}

// roleSlack is how long a change of the role may take: it waits for batches that are being written, also on a slow disk,
// and for the end of a metadata transaction.
const roleSlack = 3 * clock.Second

// noteRole stores the role that the metadata give a node.
func (c *Checker) noteRole(n int, p *partition, f *view.PartitionRegistered) {
	for len(p.roles) <= n {
		p.roles = append(p.roles, appliedRole{})
	}
	if f.Removed || f.LeaderEpoch <= p.roles[n].epoch {
		return
	}
	switch r := &p.roles[n]; {
	case f.Leader == c.id(n):
		*r = appliedRole{f.LeaderEpoch, clock.Never}
	case r.epoch == 0 || r.since == clock.Never:
		*r = appliedRole{f.LeaderEpoch, c.now}
	default:
		r.epoch = f.LeaderEpoch
	}
}

// checkRole checks W25 when a broker has read records for a response: it does not continue to lead after the metadata
// has given the partition to another broker.
func (c *Checker) checkRole(n int, p *partition, f *view.FetchServed) {
	if n >= len(p.roles) || f.Follower < 0 {
		return
	}
	role := p.roles[n]
	c.r.w25.Evaluated++
	if role.epoch > f.LeaderEpoch && role.since != clock.Never && c.now.Sub(role.since) > roleSlack {
		c.r.w25.Fail(-1, c.now, p.where(f.From), "n%d served records of %s to n%d as leader in leader epoch %d, but it has known since %v that another broker leads in leader epoch %d",
			c.id(n), p.name, f.Follower, f.LeaderEpoch, role.since, role.epoch)
	}
}

// onVolumeOffline checks W26. A disk never reports that a file is closed: that is an error of the program.
func (c *Checker) onVolumeOffline(n int, f *view.VolumeOffline) {
	c.nodes[n].Ending = true
	c.nodes[n].offline = append(c.nodes[n].offline, f.Volume)
	c.r.w26.Evaluated++
	if errors.Is(f.Err, engine.ErrBadFile) || errors.Is(f.Err, engine.ErrExist) {
		c.r.w26.Fail(-1, c.now, &checks.Subject{Node: c.id(n)}, "n%d has taken volume %d offline because of an error of its own: %s", c.id(n), f.Volume, f.Reason)
	}
}

// tookRole notes that a replica became leader or follower in a partition epoch. If it was removed before that epoch, the
// broker has kept the old log for the new replica, and must not delete it any more.
func (r *replica) tookRole(partitionEpoch int32) {
	if partitionEpoch > r.dismissedEpoch {
		r.begun = max(r.begun, r.dismissed)
	}
}
