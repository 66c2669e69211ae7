package scenario

import (
	"slices"
	"strconv"

	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// coreDimensions are the random choices that the default scenario adds to each workload. A pinned value hides bugs: with one
// partition in __consumer_offsets, no bug in choosing a group's partition can show. Choices that add nodes or requests are
// rare, because they cost more. testdata/default-run.txt lists what is still pinned, and why.
var coreDimensions = []dimension{
	{"timeouts", 3, []choice{{share: 1, shape: otherTimeouts}}},
	{"coordinators", 1, []choice{{share: 1, shape: severalCoordinatorPartitions}}},
	{"cleaner", 3, []choice{{share: 1, shape: compactCoordinatorLogs}}},
	{"replicas", 11, []choice{{share: 1, shape: fewerCopies}}},
	{"nodes", 22, []choice{
		{share: 1, shape: replaced, faultMix: briefly(lostDisks), possible: freeNodes},
		{share: 1, shape: separateControllers, possible: freeNodes},
		{share: 1, shape: replaceBroker, possible: freeNodes},
	}},
	{"directories", 9, []choice{
		{share: 2, shape: severalDirectories, moreFaults: failStarts},
		{share: 2, shape: jbod, moreFaults: both(failStarts, failDirsUnderMessages)},
		{share: 1, shape: jbod, faultMix: briefly(directoryFaults), moreFaults: failDirsUnderMessages},
	}},
	{"disks", 11, []choice{{share: 1, faultMix: briefly(diskFaults), moreFaults: failStarts}}},
	{"requests", 0, []choice{{share: 1, shape: sometimesRandomRequests}}},
	{"configs", 0, []choice{{share: 1, odds: odds{withTableConfigs: always, withBatching: 6}}}},
	repairs,
}

// allowsCoreDimensions reports whether plans may get coreDimensions and aimed faults. They don't on another engine, which runs
// too few seeds for rare choices; in lossless mode, which tests the caller's own settings; or in simrun delivery, which tests
// one fault at a time.
func allowsCoreDimensions(o *Options) bool {
	return ownClientsAndEngine(o) && freeTopics(o) && o.Mode != plan.Lossless && !o.steady
}

// briefly returns a mix with the kinds of faults of another one, and the times of briefFaults.
func briefly(mix func(*faults.Climate, *engine.Stream)) func(*faults.Climate, *engine.Stream) {
	return func(c *faults.Climate, s *engine.Stream) {
		mix(c, s)
		briefFaults(c, s)
	}
}

func setBetween(p *plan.Plan, s *engine.Stream, key string, lo, hi int64) {
	p.Offer(key, strconv.FormatInt(s.Between(lo, hi), 10))
}

// otherTimeouts changes the order in which the timeouts of quick expire.
func otherTimeouts(p *plan.Plan, s *engine.Stream) {
	setBetween(p, s, "replica.lag.time.max.ms", 1200, 3000)
	setBetween(p, s, "controller.quorum.election.timeout.ms", 300, 1000)
	setBetween(p, s, "controller.quorum.fetch.timeout.ms", 1000, 2500)
}

// coordinatorPartitions are the configs with the partition counts of the internal topics.
var coordinatorPartitions = []string{"offsets.topic.num.partitions", "transaction.state.log.num.partitions", "share.coordinator.state.topic.num.partitions"}

// severalCoordinatorPartitions lets one broker run several coordinators of a kind, and puts groups on different brokers.
func severalCoordinatorPartitions(p *plan.Plan, s *engine.Stream) {
	for _, key := range coordinatorPartitions {
		if p.Setting(key) != "" {
			setBetween(p, s, key, 2, 4)
		}
	}
}

// compactCoordinatorLogs compacts the internal topics many times. They get too few records to fill segments, so these roll by time.
func compactCoordinatorLogs(p *plan.Plan, s *engine.Stream) {
	if !usesCoordinators(p) {
		return
	}
	setBetween(p, s, "log.roll.ms", 1000, 2000)
	setBetween(p, s, "log.cleaner.backoff.ms", 200, 600)
	setBetween(p, s, "log.cleaner.delete.retention.ms", 200, s.Between(1500, 10_000))
	p.Offer("log.cleaner.min.cleanable.ratio", "0.01")
}

// keepTombstones keeps tombstones for the whole run if transactional ids expire, or if a client uses the consumer protocol. A replica
// that misses one loads an old transaction or member again when it becomes the coordinator, as in Kafka. A classic group has a single
// record, so it survives that.
func keepTombstones(p *plan.Plan) {
	hasMemberRecords := func(c plan.Client) bool { return c.Protocol == client.ConsumerProtocol || c.Role == workload.Requester }
	if p.Setting("transactional.id.expiration.ms") != "" || slices.ContainsFunc(p.ClientVersions(), hasMemberRecords) {
		p.Withdraw("log.cleaner.delete.retention.ms")
	}
}

// fewerCopies lets a leader commit records alone. No replica is then eligible outside the ISR, so the fault budget must not
// count on that (KIP-966).
func fewerCopies(p *plan.Plan, s *engine.Stream) {
	p.ELR = false
	replicas := min(int32(s.Between(2, 3)), p.Brokers)
	for i := range p.Topics {
		t := &p.Topics[i]
		t.Replicas = replicas
		p.OfferTopic(t, plan.MinISR, "1")
	}
}

// sometimesRandomRequests adds a requester to few plans, because it is costly. It prefers those with users or share groups, where
// its requests also reach the authorizer and the coordinators of share groups and streams groups.
func sometimesRandomRequests(p *plan.Plan, s *engine.Stream) {
	hasUsers := len(p.Users) > 0
	if !s.Chance(1, 20) && !((hasUsers || p.Shares()) && s.Chance(3, 5)) {
		return
	}
	addRequester(p, s)
	if p.Shares() {
		p.Clients[len(p.Clients)-1].Shares = 1
	} else if hasUsers {
		addShareGroups(p, s)
		keepClients(p, map[workload.Role]int{workload.Sharer: 1, workload.ShareAdmin: 1})
	}
}

// failStarts lets a file operation fail during half of the restarts. Brokers read most files only then, so a fault at a
// random time rarely hits them.
func failStarts(p *plan.Plan, s *engine.Stream) {
	kinds := xslices.Filter(plan.FileKinds, func(k faults.FileKind) bool { return slices.Contains(k.Ops, faults.ToRead) })
	scope := faultScope(p)
	var all faults.Schedule
	for _, f := range p.Faults {
		restarts := f.Action == faults.Kill || f.Action == faults.Stop || f.Action == faults.Power
		if restarts && len(f.Left) == 1 && f.File.Kind == "" && !slices.Contains(scope.Clients, f.Left[0].Node) && s.Chance(1, 2) {
			node := f.Left[0]
			if scope.Volumes > 1 {
				node.Volumes = faults.Volume(int(s.Between(1, int64(scope.Volumes)-1))) // not that of the metadata log
			}
			// It goes first, because the restart takes the role that names the node.
			all = append(all, faults.Fault{
				At: f.At, Action: faults.FailRead, File: faults.FileFault{Kind: kinds[s.Pick(len(kinds))].Name},
				Left: []faults.Target{node}, For: f.For + clock.Ms(s.Between(1000, 4000)),
			})
		}
		all = append(all, f)
	}
	p.Faults = all
}
