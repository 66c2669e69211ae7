package strimzi

import (
	"fmt"

	"trial/clock"
)

// condition is a problem that the cluster already has when a node fails.
type condition struct {
	key, name string
	// before returns the faults that cause the problem, and the time after which the
	// node fails.
	before func(c *Cluster, d *draw, verb string, at clock.Duration) (faults []string, after clock.Duration)
}

// conditions are combined with the failure of a leader. Most records are lost when a
// second failure happens before the cluster has recovered from the first.
var conditions = []condition{
	{"lagging", "while its followers lag", (*Cluster).lagging},
	{"node-away", "while a follower is away", (*Cluster).nodeAway},
	{"again", "then the next leader", (*Cluster).again},
}

// lagging delays the followers of the partition until they have left the ISR. The
// leader checks for that twice per replica.lag.time.max.ms.
func (c *Cluster) lagging(d *draw, _ string, at clock.Duration) ([]string, clock.Duration) {
	lag := clock.Ms(c.whole("replica.lag.time.max.ms", 30_000))
	after := lag + lag/2 + 5*clock.Second
	return []string{fmt.Sprintf("%v hold replication-answer from %s for %v", at, d.leader, after+clock.Second)}, after
}

// nodeAway takes down a follower, and the leader later. Both return at the same time.
func (c *Cluster) nodeAway(d *draw, verb string, at clock.Duration) ([]string, clock.Duration) {
	after := c.Failover()
	return []string{fmt.Sprintf("%v %s follower of %s for %v", at, verb, d.partition, after+c.away())}, after
}

// interrupted leaves one follower in the ISR, and restarts it twice. The second stop comes while it waits for its old session to
// expire, and the leader fails before that wait is over.
func (c *Cluster) interrupted(d *draw, _ string, at clock.Duration) (faults []string, after clock.Duration) {
	const handover = 3 * clock.Second // for a graceful shutdown
	session := clock.Ms(c.whole("broker.session.timeout.ms", 9000))
	restart := clock.Duration(d.replicas-2) * handover
	after = restart + session*3/4
	for since := clock.Duration(0); since < restart; since += handover {
		faults = append(faults, fmt.Sprintf("%v stop follower of %s for %v", at+since, d.partition, after-since+c.away()))
	}
	return append(faults,
		fmt.Sprintf("%v stop follower of %s for 0.5s", at+restart, d.partition),
		fmt.Sprintf("after %v, after 1 registration message, %v later: stop sender for 0.5s", at+restart, session/4)), after
}

// again takes down the leader, and the next leader soon after its election. Both return at
// the same time.
func (c *Cluster) again(d *draw, verb string, at clock.Duration) ([]string, clock.Duration) {
	after := clock.Ms(c.whole("broker.session.timeout.ms", 9000)) + 5*clock.Second
	return []string{fmt.Sprintf("%v %s %s for %v", at, verb, d.leader, after+c.away())}, after
}
