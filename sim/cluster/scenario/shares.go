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

// shareWorkload is the shape of the scenario share. Share groups read the mixed workload, in some plans with
// transactions or compaction.
func shareWorkload(p *plan.Plan, s *engine.Stream) {
	quick(p, s)
	p.Clients = slices.DeleteFunc(p.Clients, func(c plan.Client) bool { return c.Role == workload.Consumer || c.Role == workload.Lister })
	for i := range p.Clients {
		p.Clients[i].Name = "c" + strconv.Itoa(i+1)
	}
	if s.Chance(1, 3) {
		addTransactors(p, s)
	}
	if s.Chance(1, 4) {
		compactAnyWorkload(p, s)
	}
	if s.Chance(1, 5) {
		addRequester(p, s)
	}
	addShareGroups(p, s)
}

func hasShareGroups(o *Options) bool {
	return !o.NoClients && (o.Engine == nil || o.Engine.Metadata == plan.FromKRaft && o.Engine.Since(4, 2))
}

// addShareGroups adds a share group with several members. Half of the plans have a second one, whose only member often
// leaves, so that its administrator can reset it.
func addShareGroups(p *plan.Plan, s *engine.Stream) {
	if !usesCoordinators(p) {
		coordinatorSettings(p, s)
	}
	lock := shareSettings(p, s)
	for i := range p.Clients {
		if p.Clients[i].Role == workload.Requester {
			p.Clients[i].Shares = 1
		}
	}
	addShareAdmin(p, s, 1)
	for range s.Between(2, 4) {
		addSharer(p, s, 1, lock)
	}
	if s.Chance(1, 2) {
		addShareAdmin(p, s, 2).Resets = 1
		addSharer(p, s, 2, lock).SessionMs = int(s.Between(3000, 10_000))
	}
}

// shareSettings chooses the configs of share groups and of their coordinators, and returns the duration of locks in ms.
func shareSettings(p *plan.Plan, s *engine.Stream) (lock int64) {
	set := func(key string, lo, hi int64) int64 {
		n := s.Between(lo, hi)
		p.Offer(key, strconv.FormatInt(n, 10))
		return n
	}
	const group, coordinator = "group.share.", "share.coordinator."
	set(coordinator+"state.topic.num.partitions", 1, 3)
	p.Offer(coordinator+"state.topic.replication.factor", strconv.Itoa(int(min(3, p.Brokers))))
	p.Offer(coordinator+"state.topic.min.isr", strconv.Itoa(int(min(2, p.Brokers))))
	p.Offer(group+"min.heartbeat.interval.ms", "100")
	p.Offer(group+"min.session.timeout.ms", "1000")
	p.Offer(group+"min.record.lock.duration.ms", "1000")
	set(group+"heartbeat.interval.ms", 300, 900)
	set(group+"session.timeout.ms", 2000, 6000)
	set(group+"initialize.retry.interval.ms", 1000, 5000)
	// A snapshot of a share partition is one record, with up to 20 bytes for each lock. It must fit into a segment.
	const roomForFew, roomForAll = 16_384, 1 << 17
	segment := p.SettingOr(plan.SegmentBytes, roomForAll)
	if s.Chance(1, 2) || segment < roomForAll {
		set(group+"partition.max.record.locks", 100, 200)
	}
	if segment < roomForFew {
		set(plan.SegmentBytes, roomForFew, 2*roomForFew)
	}
	if s.Chance(1, 2) {
		set(group+"delivery.count.limit", 2, 4)
	}
	if s.Chance(2, 3) { // so that coordinators load snapshots, and logs whose start is deleted
		set(coordinator+"snapshot.update.records.per.snapshot", 0, 30)
		set(coordinator+"state.topic.prune.interval.ms", 500, 5000)
		set(coordinator+"cold.partition.snapshot.interval.ms", 1000, 8000)
	}
	if s.Chance(1, 2) { // writes time out before they are committed
		set(coordinator+"write.timeout.ms", 200, 2000)
	}
	return set(group+"record.lock.duration.ms", 1000, 4000)
}

// addShareClient adds a client of a share group. It works on after the faults.
func addShareClient(p *plan.Plan, s *engine.Stream, role workload.Role, group int) *plan.Client {
	c := administrator(p, s, workload.Operator, 100, 2000)
	c.Role, c.Group = role, group
	p.Clients = append(p.Clients, c)
	return &p.Clients[len(p.Clients)-1]
}

// oneIn returns the value in one of so many plans, and 0 in the others.
func oneIn(s *engine.Stream, plans, lo, hi int64) int {
	if value := s.Between(lo, hi); s.Chance(1, plans) {
		return int(value)
	}
	return 0
}

func addShareAdmin(p *plan.Plan, s *engine.Stream, group int) *plan.Client {
	c := addShareClient(p, s, workload.ShareAdmin, group)
	c.EveryMs, c.Replicas, c.MinISR = int(s.Between(200, 800)), int(min(3, p.Brokers)), int(min(2, p.Brokers))
	c.Latest, c.Committed, c.Letters, c.Changes = oneIn(s, 5, 1, 1), oneIn(s, 2, 1, 1), oneIn(s, 4, 1, 2), oneIn(s, 3, 1, 1)
	return c
}

func addSharer(p *plan.Plan, s *engine.Stream, group int, lock int64) *plan.Client {
	c := addShareClient(p, s, workload.Sharer, group)
	c.StartMs, c.EveryMs = int(s.Between(1500, 4000)), 500
	c.FetchWaitMs, c.ThinkMs, c.Commits = int(s.Between(100, 500)), int(s.Between(20, 300)), s.Pick(3)
	c.RecordLimit, c.MaxPoll, c.FetchBytes = oneIn(s, 2, 1, 1), oneIn(s, 2, 5, 60), oneIn(s, 3, 2000, 20_000)
	c.SlowMs, c.MaxPollMs, c.SessionMs = oneIn(s, 3, lock, 2*lock), oneIn(s, 4, lock, 2*lock), oneIn(s, 4, 4000, 15_000)
	if len(p.Topics) > 1 {
		c.ResubscribeMs = oneIn(s, 3, 2000, 8000)
	}
	if s.Chance(2, 3) {
		c.Explicit, c.Releases, c.Rejects, c.Renews, c.Poison = 1, oneIn(s, 2, 5, 50), oneIn(s, 2, 5, 50), oneIn(s, 3, 10, 100), oneIn(s, 3, 20, 200)
	}
	return c
}

// sharerFaults kills, stops and pauses share consumers while they hold records.
func sharerFaults(p *plan.Plan, s *engine.Stream) {
	var who []string
	for i := range p.Clients {
		if p.Clients[i].Role == workload.Sharer {
			who = append(who, p.Clients[i].Name)
		}
	}
	var list faults.Schedule
	for at := clock.Ms(s.Between(4000, 8000)); at < p.For && len(who) > 0; at += clock.Ms(s.Between(1000, 8000)) {
		action := [...]faults.Action{faults.Kill, faults.Stop, faults.Pause}[s.Pick(3)]
		list = append(list, faults.Fault{At: clock.Instant(at), Action: action, For: clock.Ms(s.Between(100, 5000)), Left: []faults.Target{{Node: who[s.Pick(len(who))]}}})
	}
	addFaults(p, list)
}
