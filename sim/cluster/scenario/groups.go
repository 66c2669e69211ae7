package scenario

import (
	"slices"
	"strconv"

	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// memberships has more groups, with more members, some of them static. An additional client sets
// and deletes the offsets of a group without members.
func memberships(p *plan.Plan, s *engine.Stream) {
	transactions(p, s)
	setBetween(p, s, "offsets.topic.num.partitions", 1, 2)
	setBetween(p, s, "offsets.retention.check.interval.ms", 300, 3000)
	setBetween(p, s, "offset.metadata.max.bytes", 20, 60)
	if s.Chance(2, 3) { // so that coordinators load tombstones of deleted groups and offsets
		setBetween(p, s, "internal.segment.bytes", smallestSegment(p), 2*smallestSegment(p))
		setBetween(p, s, "log.cleaner.backoff.ms", 50, 500)
		p.Offer("log.cleaner.min.cleanable.ratio", "0.01")
		setBetween(p, s, "log.cleaner.delete.retention.ms", 5000, 30_000)
	}
	p.Clients = slices.DeleteFunc(p.Clients, func(c plan.Client) bool { return c.Role == workload.Consumer || c.Role == workload.Lister })
	producers(p, func(c *plan.Client) { c.Rate = min(c.Rate, 10) })
	var plain plan.Client
	for i := range p.Clients {
		if p.Clients[i].Role == workload.Worker {
			plain = p.Clients[i]
		}
	}
	plain.Promise, plain.Group, plain.TxnID = workload.AtLeastOnce, 3, 0
	if s.Chance(1, 2) {
		plain.KeepMs = int(s.Between(500, 4000))
	}
	for range int(s.Between(2, 3)) {
		p.Clients = append(p.Clients, plain)
	}
	p.Clients = append(p.Clients, keeper(p, s))
	for i := range p.Clients {
		c := &p.Clients[i]
		c.Name = "c" + strconv.Itoa(i+1)
		if c.Role == workload.Worker {
			c.Static = int(s.N(2))
		}
		if c.Role == workload.Worker && c.Promise == workload.ExactlyOnce { // so that many are killed during a transaction
			c.EveryMs = int(s.Between(20, 200))
		}
		if c.Role == workload.Keeper || c.Role == workload.Worker && s.Chance(1, 3) {
			c.Notes = int(s.Between(10, 70))
		}
	}
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Group == plain.Group && c.Static == 0 && s.Chance(1, 4) {
			c.Old = 1
		}
	}
	fitBatches(p)
	if s.Chance(1, 2) { // so that loading the state takes long
		setBetween(p, s, "offsets.load.buffer.size", 1, 1000)
	}
	drawAutoCommit(p, s)
}

// keeper returns a client that sets and deletes the offsets of a group without members, also in transactions.
func keeper(p *plan.Plan, s *engine.Stream) plan.Client {
	c := plan.Client{Config: workload.Default(workload.Keeper)}
	c.Group, c.UntilMs, c.EveryMs, c.TxnTimeoutMs = 4, int(p.For.Ms()), int(s.Between(20, 300)), int(s.Between(2000, 5000))
	c.RequestMs, c.RetryMs, c.TxnID = int(s.Between(500, 3000)), int(s.Between(20, 200)), 40
	return c
}

// drawAutoCommit makes the group with at-least-once delivery use Kafka's consumer defaults in some
// plans: offsets are committed periodically, and a new group may start at the end of the log.
func drawAutoCommit(p *plan.Plan, s *engine.Stream) {
	if !s.Chance(1, 2) {
		return
	}
	promise, latest, every := workload.AutoCommit+s.Pick(2), int(s.N(2)), int(s.Between(300, 5000))
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Worker && c.Promise == workload.AtLeastOnce {
			c.Promise, c.Latest, c.EveryMs = promise, latest, every
			if promise == workload.AutoCommitAsync {
				c.ThinkMs = int(s.Between(1, 1000))
			}
		}
	}
}

// memberFaults stops, kills and pauses group members at any time of a rebalance.
func memberFaults(p *plan.Plan, s *engine.Stream) {
	var who []string
	for i := range p.Clients {
		if p.Clients[i].Role == workload.Worker {
			who = append(who, p.Clients[i].Name)
		}
	}
	for at := clock.Ms(s.Between(3000, 5000)); at < p.For && len(who) > 0; at += clock.Ms(s.Between(100, 3000)) {
		f := faults.Fault{At: clock.Instant(at), Action: faults.Kill, For: clock.Ms(s.Between(20, 2000)), Left: []faults.Target{{Node: who[s.Pick(len(who))]}}}
		switch s.Pick(4) {
		case 0:
			f.Action, f.For = faults.Pause, clock.Ms(s.Between(200, 8000))
		case 1:
			f.Action = faults.Stop // the member leaves the group
		}
		p.Faults = append(p.Faults, f)
		for f.Action == faults.Kill && s.Chance(1, 2) { // the restarted process is killed again soon
			f.At, f.For = f.At.Add(f.For+clock.Ms(s.Between(1, 800))), clock.Ms(s.Between(20, 500))
			p.Faults = append(p.Faults, f)
		}
	}
	if s.Chance(1, 3) { // so that every coordinator needs time to load its state
		for id := int32(1); id <= p.Brokers; id++ {
			p.Faults = append(p.Faults, faults.Fault{
				At: clock.Instant(clock.Ms(s.Between(3000, 6000))), Action: faults.SlowDisk, For: p.For, By: clock.Duration(s.Between(500, 6000)) * clock.Microsecond,
				Left: []faults.Target{{Node: "n" + strconv.Itoa(int(id))}},
			})
		}
	}
	p.Faults = p.Faults.Sorted()
}

var groupFaults = only(
	faults.Weight{Action: faults.Kill, Share: 6}, faults.Weight{Action: faults.Stop, Share: 3}, faults.Weight{Action: faults.Pause, Share: 4},
	faults.Weight{Action: faults.Cut, Share: 4}, faults.Weight{Action: faults.Slow, Share: 6}, faults.Weight{Action: faults.Reset, Share: 6},
	faults.Weight{Action: faults.Power, Share: 2}, faults.Weight{Action: faults.SlowDisk, Share: 4}, faults.Weight{Action: faults.AnyTimer, Share: 6})
