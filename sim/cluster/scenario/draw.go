package scenario

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"

	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/faults"
	"trial/sim/climate"
	"trial/sim/cluster/plan"
)

// holdNames returns the request classes for hold faults: those that are sent all the time. With transaction.version=1 only requests
// of transactions are delayed.
func holdNames(p *plan.Plan) []string {
	var out []string
	for _, c := range plan.HoldClasses[:plan.FrequentClasses] {
		if c.OfTransactions() && !p.Transacts() || !c.OfTransactions() && p.Txn == 1 {
			continue
		}
		out = append(out, c.Name, c.Name+"-answer")
	}
	if p.Shares() && p.Txn != 1 {
		out = append(out, "share-fetch", "share-fetch-answer", "write-share-state", "write-share-state-answer")
	}
	return out
}

// clientClasses returns the request classes that only clients send.
func clientClasses() []string {
	var out []string
	for _, c := range plan.HoldClasses {
		if c.From == plan.FromClients {
			out = append(out, c.Name)
		}
	}
	return out
}

// Draw generates a plan from a seed. Each part of the plan has a named random stream of its own, so
// a new choice in one part does not change the others.
func Draw(seed uint64, o Options) (plan.Plan, error) {
	if o.Engine.IsEnsemble() {
		return drawEnsemble(seed, o)
	}
	if o.Engine != nil {
		return drawForEngine(seed, o)
	}
	p, err := draw(seed, o)
	if err != nil {
		return p, err
	}
	return p, p.Validate()
}

func draw(seed uint64, o Options) (plan.Plan, error) {
	o.Scenario = cmp.Or(o.Scenario, plan.Mixed)
	sc, err := scenarioOf(seed, &o)
	if err != nil {
		return plan.Plan{}, err
	}
	p := plan.Plan{
		Seed: seed, Scenario: o.Scenario, Mode: cmp.Or(o.Mode, plan.Budget), For: cmp.Or(o.For, plan.DefaultFor),
		Brokers: cmp.Or(o.Brokers, plan.DefaultBrokers), Mutant: o.Mutant, Inspect: sc.Name == plan.Core && o.Engine == nil, Drawn: plan.Features,
	}
	if err := p.CheckSize(); err != nil { // before generating anything that depends on the duration
		return p, err
	}
	if sc.whole != nil {
		sc.whole(&p, engine.NewStream(seed, "plan/whole"))
		return p, override(&p, o)
	}
	drawTopics(&p, engine.NewStream(seed, "plan/topics"))
	fixTopics(&p, o.Topics)
	if err := pin(&p, o.Set); err != nil {
		return p, err
	}
	if err := p.CheckSize(); err != nil { // before generating anything that depends on the topics
		return p, err
	}
	drawBase(&p, seed, sc, &o)
	if sc.shape != nil {
		sc.shape(&p, engine.NewStream(seed, "plan/scenario"))
	}
	if sc.Name == Situations {
		varySituationCluster(&p, &o)
	}
	if allowsBothProtocols(&p) && !isRepaired(&p) {
		drawProtocols(&p, engine.NewStream(seed, "plan/protocols"))
	}
	growBatches(&p)
	sc.maybe(withHugeRecords, &p, drawHuge)
	if !sc.plain {
		drawAllDifficult(&p, seed, &o)
		drawIdleQuorum(&p, engine.NewStream(seed, "plan/idle-quorum"))
	}
	fixTopics(&p, o.Topics)
	if err := override(&p, o); err != nil { // a shape may have replaced the topics or chosen the features
		return p, err
	}
	fixTopicConfigs(&p, o.Topics)
	if freeTopics(&o) {
		applyTopicDefaults(&p)
	}
	if sc.calm {
		fitUnacknowledged(&p)
	}
	drawAdministrators(&p, sc, &o)
	if o.NoClients {
		p.Clients = nil
	}
	drawSchedule(&p, seed, sc, &o)
	fitAssignors(&p)
	if sc.Name == plan.Core && o.Engine == nil {
		migrateEagerly(&p)
	}
	drawLastFeatures(&p, sc, &o)
	drawLastConfigs(&p, sc, &o)
	fitLossless(&p, sc, &o)
	if o.AddFaults != nil {
		o.AddFaults(&p)
	}
	return p, checkRoom(&p)
}

// scenarioOf returns the scenario of the options, with the subject and the choices of a seed.
func scenarioOf(seed uint64, o *Options) (*Scenario, error) {
	sc, ok := findScenario(o.Scenario)
	if !ok {
		return nil, fmt.Errorf("unknown scenario %q; known are %s", o.Scenario, scenarioNames())
	}
	if sc.Name == plan.Core {
		sc = sc.about(subjectOf(seed, o))
	}
	if sc.dimensions != nil && (sc.Name != plan.Core || allowsCoreDimensions(o)) {
		sc = sc.cross(seed, o)
	}
	return sc, nil
}

// drawLastFeatures adds the features that depend on all clients and faults.
func drawLastFeatures(p *plan.Plan, sc *Scenario, o *Options) {
	sc.maybe(withLightLoad, p, drawLightLoad)
	sc.maybe(withRest, p, rest)
	sc.maybe(withMinority, p, drawMinority)
	if o.Engine == nil { // the few runs of another engine all have a minority that is down
		sc.maybe(withPartialOutage, p, drawPartialMinority)
	}
	sc.maybe(withOverlap, p, drawOverlap)
	sc.maybe(withLongTimeouts, p, drawLongTimeouts)
	if o.Engine == nil {
		sc.maybe(withRedeployments, p, drawRedeployments)
	}
}

// drawLastConfigs adds the configs that no feature needs, and removes the combinations that cause false alarms.
func drawLastConfigs(p *plan.Plan, sc *Scenario, o *Options) {
	yieldToUser(p)
	fitCoordinatorWrites(p)
	if o.Engine == nil { // the table is that of Trial's engine
		sc.maybe(withTableConfigs, p, drawConfigs)
		fitStart(p)
		if sc.Name == plan.Core {
			keepTombstones(p)
		}
	}
}

// drawBase generates the cluster and the workload that the shape of a scenario changes.
func drawBase(p *plan.Plan, seed uint64, sc *Scenario, o *Options) {
	drawTiming(p, engine.NewStream(seed, "plan/climate"))
	drawSettings(p, engine.NewStream(seed, "plan/settings"))
	drawClients(p, engine.NewStream(seed, "plan/clients"))
	drawPatience(p, engine.NewStream(seed, "plan/patience"))
	drawCodecs(p, engine.NewStream(seed, "plan/codecs"))
	drawQueries(p, engine.NewStream(seed, "plan/queries"))
	drawLabels(p, engine.NewStream(seed, "plan/labels"))
	drawSequences(p, engine.NewStream(seed, "plan/sequences"))
	sc.maybe(withChurn, p, drawChurn)
	drawRetention(p, engine.NewStream(seed, "plan/retention"))
	sc.maybe(withDeletions, p, drawDeletions)
	drawSnapshots(p, engine.NewStream(seed, "plan/snapshots"))
	sc.maybe(withRacks, p, drawRacks)
	sc.maybe(withBatching, p, drawBatching)
	if len(o.Topics) == 0 {
		sc.maybe(withCompaction, p, compaction)
	}
}

// refit adapts a generated plan to faults or settings from another plan. Some workloads are only safe in Kafka
// without certain faults.
func refit(p *plan.Plan) {
	fitRenewals(p)
	fitAssignors(p)
	fitCoordinatorWrites(p)
	if wrongClocks(p) {
		p.Withdraw(producerExpiration)
	}
}

// drawSchedule generates the faults and the rolling restarts. Plans with a mix of faults also get unusual clients.
func drawSchedule(p *plan.Plan, seed uint64, sc *Scenario, o *Options) {
	switch {
	case sc.ownFaults != nil:
		sc.ownFaults(p, engine.NewStream(seed, "plan/faults"))
	case !sc.calm:
		if !o.steady {
			drawUnusualClients(p, seed, sc, o)
		}
		drawFaults(p, engine.NewStream(seed, "plan/faults"), sc)
		if sc.moreFaults != nil {
			sc.moreFaults(p, engine.NewStream(seed, "plan/also"))
		}
		sc.maybe(withRolls, p, sc.drawRolls)
		drawReplacement(p, engine.NewStream(seed, "plan/replacement"))
		drawZombies(p, engine.NewStream(seed, "plan/zombies"))
		sc.maybe(withLateMessages, p, drawLate)
		addFaults(p, faults.DrawClocks(engine.NewStream(seed, "plan/clocks"), faultScope(p)))
		if !o.steady {
			easeAfterFaults(p)
			drawAbsences(p, engine.NewStream(seed, "plan/absences"))
			sc.maybe(withInterruptions, p, drawInterruptions)
			drawRefusals(p, engine.NewStream(seed, "plan/refusals"))
			sc.maybe(withRetries, p, drawRetries)
			sc.maybe(withAdminChanges, p, o.drawAdminChanges)
			sc.maybe(withOldTxns, p, drawOldTransactions)
			sc.maybe(withProducerExpiry, p, drawProducerExpiration)
		}
	}
	sc.maybe(withZombie, p, o.addZombie)
	sc.maybe(withAccess, p, o.drawAccess) // now that all other clients are known
}

// growBatches increases the batch size of producers that are fast or wait for syncs, so that a batch
// holds the records of a quarter of a second. With smaller batches a producer may never catch up
// after an interruption: records expire before they are sent or while they are in flight, and later
// records have to wait.
func growBatches(p *plan.Plan) {
	waits := p.SyncsEachBatch()
	producers(p, func(c *plan.Client) {
		if waits || c.Rate > 40 {
			c.BatchBytes = max(c.BatchBytes, c.Rate*(c.RecordBytes+20)/4)
		}
	})
}

func drawTiming(p *plan.Plan, s *engine.Stream) {
	p.Buggify = s.Chance(3, 4)
	p.ELR = s.Chance(2, 3) || p.Mode == plan.Lossless
	p.Net, p.Disk = climate.DrawNet(s), climate.DrawDisk(s)
	p.Linger = s.Chance(1, 10)
}

// ms chooses a time in milliseconds: Kafka's default in one of four plans, else a value from lo to
// hi.
func ms(s *engine.Stream, def, lo, hi int64) string {
	if s.Chance(1, 4) {
		return strconv.FormatInt(def, 10)
	}
	return strconv.FormatInt(s.Between(lo, hi), 10)
}

func drawSettings(p *plan.Plan, s *engine.Stream) {
	// With Kafka's default of 30 s, the ISR would change in few runs.
	p.Offer("replica.lag.time.max.ms", ms(s, 6000, 1500, 10_000))
	p.Offer("replica.fetch.wait.max.ms", ms(s, 500, 50, 500))
	p.Offer("replica.fetch.backoff.ms", ms(s, 1000, 50, 1000))
	p.Offer("broker.session.timeout.ms", ms(s, 9000, 2000, 9000))
	p.Offer("broker.heartbeat.interval.ms", ms(s, 500, 200, 600))
	p.Offer("controller.quorum.election.timeout.ms", ms(s, 1000, 200, 1500))
	// A fetch may wait 500 ms at the leader, and its request and response may both be slow.
	p.Offer("controller.quorum.fetch.timeout.ms", ms(s, 2000, 1000, 3000))
	p.Offer("internal.segment.bytes", ms(s, 1_048_576, 4_096, 65_536))
	p.Offer("auto.create.topics.enable", "true")
	if s.Chance(1, 2) { // the preferred leader returns after different times, or never
		p.Offer("leader.imbalance.check.interval.seconds", strconv.FormatInt(s.Between(1, 10), 10))
	}
	if p.Mode == plan.Unbounded && s.Chance(1, 3) {
		p.Offer("unclean.leader.election.enable", "true")
	}
	if s.Chance(1, 8) {
		p.Offer("log.flush.interval.messages", "1")
	}
	if p.SyncsEachBatch() && p.Disk.Sync > 4*clock.Millisecond {
		// A fetch response contains data of one segment only, and the follower syncs it.
		// With small segments followers would fall behind.
		p.Offer("internal.segment.bytes", "1048576")
	}
	if s.Chance(1, 4) { // fetch sessions are evicted, or there are none
		p.Offer("max.incremental.fetch.session.cache.slots", strconv.FormatInt(s.N(5), 10))
	}
}

// drawRacks distributes brokers and consumers over two or three racks.
// Consumers then read from a replica in their rack (KIP-392).
func drawRacks(p *plan.Plan, s *engine.Stream) {
	racks := s.Between(2, 3)
	for id := range p.Brokers {
		nodeOf(p, id+1).Rack = workload.RackName(1 + int(id)%int(racks))
	}
	p.Offer("replica.selector.class", configs.RackAwareSelector)
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Consumer {
			c.Rack = 1 + s.Pick(int(racks))
		}
	}
}

// drawHuge makes producers sometimes send records that are too large for the topic.
// Producers then split batches, and change the sequence numbers of batches in flight.
func drawHuge(p *plan.Plan, s *engine.Stream) {
	limit := int(s.Between(2000, workload.HugeBytes-1000))
	for i := range p.Topics {
		p.OfferTopic(&p.Topics[i], "max.message.bytes", strconv.Itoa(limit))
	}
	producers(p, func(c *plan.Client) {
		if c.Acks == 0 { // there is no response that would make it split a batch
			c.BatchBytes = min(c.BatchBytes, limit)
		} else {
			c.Huge = int(s.Between(10, 100))
		}
	})
}

func drawTopics(p *plan.Plan, s *engine.Stream) {
	rf := min(3, p.Brokers)
	minISR := min(2, rf)
	if p.Mode == plan.Unbounded && s.Chance(1, 3) {
		minISR = 1
	}
	p.Topics = []plan.Topic{{Name: "t", Partitions: int32(s.Between(1, s.Between(2, 6))), Replicas: rf}}
	p.OfferTopic(&p.Topics[0], plan.MinISR, strconv.Itoa(int(minISR)))
}

func drawClients(p *plan.Plan, s *engine.Stream) {
	add := func(role workload.Role) *plan.Client {
		c := newClient(p, role)
		c.RequestMs = int(s.Between(1000, 15_000))
		c.RetryMs, c.MetadataAgeMs = int(s.Between(20, 300)), int(s.Between(1000, 60_000))
		p.Clients = append(p.Clients, c)
		return &p.Clients[len(p.Clients)-1]
	}
	for i := range 3 {
		c := add(workload.Producer)
		c.Rate, c.RecordBytes = int(s.Between(8, 40)), int(s.Between(40, 400))
		if s.Chance(1, 6) { // so that requests are in flight during an election
			c.Rate *= 5
		}
		c.MaxInFlight, c.LingerMs = int(s.Between(1, 5)), int(s.Between(0, 40))
		c.BatchBytes = int(s.Between(200, 16384))
		c.DeliveryMs = max(c.RequestMs+c.LingerMs, int(s.Between(5000, 60_000)))
		c.Spread, c.Keys = s.Pick(5), int(s.Between(1, 20))
		switch {
		case i == 0 || s.Chance(1, 3): // acks=all, idempotent
		case s.Chance(1, 2):
			c.Idempotent = 0
		default:
			c.Acks, c.Idempotent = int(s.N(2)), 0
		}
		if p.Mode == plan.Lossless {
			c.Acks, c.Idempotent = -1, 1
		}
	}
	for range 2 {
		c := add(workload.Consumer)
		c.FetchWaitMs, c.PartitionBytes = int(s.Between(50, 500)), int(s.Between(500, 1<<20))
		if s.Chance(1, 2) {
			c.SessionMs = int(s.Between(2000, 20_000))
		}
	}
	add(workload.Lister).EveryMs = int(s.Between(100, 1000))
}

// drawPatience gives some producers Kafka's default for delivery.timeout.ms, which is longer than
// all faults. If a batch is rejected permanently, the liveness checks then detect it. With a
// shorter timeout the records would just expire.
func drawPatience(p *plan.Plan, s *engine.Stream) {
	producers(p, func(c *plan.Client) {
		if s.Chance(1, 4) {
			c.DeliveryMs = 120_000
		}
	})
}

// codecNames are the codecs of plans. Brokers and clients treat all alike, but gzip and zstd need many times
// the CPU time of the others, so they are rarer.
var codecNames = [...]string{"snappy", "snappy", "snappy", "lz4", "lz4", "lz4", "gzip", "zstd"}

// drawCodecs makes some producers compress, and some topics recompress their batches.
func drawCodecs(p *plan.Plan, s *engine.Stream) {
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Producer && s.Chance(1, 3) {
			c.Codec, _ = client.ParseCodec(codecNames[s.Pick(len(codecNames))])
		}
	}
	for i := range p.Topics {
		if s.Chance(1, 6) {
			names := append(codecNames[:], "uncompressed", "uncompressed")
			p.OfferTopic(&p.Topics[i], "compression.type", names[s.Pick(len(names))])
		}
	}
}

// drawQueries makes listers also query offsets by timestamp.
func drawQueries(p *plan.Plan, s *engine.Stream) {
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Lister {
			c.ByTime = int(s.Between(2, 6))
		}
	}
}

// drawSequences makes some idempotent producers start shortly before their sequence numbers wrap
// around.
func drawSequences(p *plan.Plan, s *engine.Stream) {
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Producer && c.Idempotent != 0 && s.Chance(1, 6) {
			c.FirstSequence = math.MaxInt32 - int(s.N(100))
		}
	}
}

// drawLabels adds headers to some records, and gives some topics log append time.
func drawLabels(p *plan.Plan, s *engine.Stream) {
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Producer && s.Chance(1, 3) {
			c.Headers = int(s.Between(1, 3))
		}
	}
	for i := range p.Topics {
		if s.Chance(1, 6) {
			p.OfferTopic(&p.Topics[i], "message.timestamp.type", "LogAppendTime")
		}
	}
}

// drawChurn adds a client that creates and deletes other topics during the fault phase, repeatedly
// with the same names.
func drawChurn(p *plan.Plan, s *engine.Stream) {
	c := newClient(p, workload.Admin)
	c.Reuse, c.Records, c.UntilMs = 1, int(s.Between(3, 30)), int(p.For.Ms())
	c.Replicas, c.MinISR = int(min(3, p.Brokers)), int(min(2, p.Brokers))
	c.EveryMs, c.RequestMs = int(s.Between(200, 2000)), int(s.Between(1000, 5000))
	c.RetryMs, c.MetadataAgeMs = int(s.Between(20, 300)), int(s.Between(1000, 60_000))
	p.Clients = append(p.Clients, c)
}

// drawRetention makes brokers delete old segments of some topics during the run, roll segments by
// time, and write checkpoints often, so that restarts use them. A segment covers at least a second:
// a fetch response contains data of one segment only, so a returning follower needs one request for
// each segment.
func drawRetention(p *plan.Plan, s *engine.Stream) {
	between := func(lo, hi int64) string { return strconv.FormatInt(s.Between(lo, hi), 10) }
	if s.Chance(1, 3) {
		p.Offer("log.flush.offset.checkpoint.interval.ms", between(200, 5000))
		p.Offer("log.flush.start.offset.checkpoint.interval.ms", between(200, 5000))
	}
	for i := range p.Topics {
		t := &p.Topics[i]
		if s.Chance(1, 4) {
			p.OfferTopic(t, "index.interval.bytes", between(0, 4096))
		}
		if s.Chance(1, 5) {
			p.OfferTopic(t, "segment.ms", between(1000, 10_000))
		}
		if !s.Chance(1, 4) {
			continue
		}
		p.Offer("log.retention.check.interval.ms", between(500, 4000))
		p.OfferTopic(t, "file.delete.delay.ms", between(0, 5000))
		which := s.Pick(3)
		if which != 0 {
			p.OfferTopic(t, "retention.ms", between(3000, 25_000))
		}
		if which != 1 {
			p.OfferTopic(t, "retention.bytes", between(5000, 100_000))
		}
	}
}

// drawSnapshots makes nodes write metadata snapshots in some plans, and delete the part of the metadata
// log that a snapshot replaces. A node that was down for long has to fetch a snapshot.
func drawSnapshots(p *plan.Plan, s *engine.Stream) {
	if p.For > 2*clock.Minute { // by default there is one in an hour, so each restart would take longer than the one before
		p.Offer("metadata.log.max.snapshot.interval.ms", "60000")
		// The interval begins again at each start, and few nodes run for a minute. A start also reads all segments.
		p.Offer("metadata.log.max.record.bytes.between.snapshots", "30000")
		p.Offer("metadata.max.retention.bytes", "100000")
		p.Offer("internal.metadata.log.segment.bytes", "30000")
	}
	if !s.Chance(1, 3) {
		return
	}
	setBetween(p, s, "metadata.log.max.record.bytes.between.snapshots", 1500, 10_000)
	setBetween(p, s, "metadata.max.retention.bytes", 1000, 15_000)
	setBetween(p, s, "internal.metadata.log.segment.bytes", 1000, 6000)
	if s.Chance(1, 3) {
		setBetween(p, s, "metadata.log.max.snapshot.interval.ms", 1000, 10_000)
	}
}

// drawIdleQuorum makes the controller write no-op records rarely or never, in two of three plans (KIP-835). With
// Kafka's default the metadata log grows twice a second. That hides bugs in which a change takes effect only with
// the next record, and takes a tenth of the time of a run.
func drawIdleQuorum(p *plan.Plan, s *engine.Stream) {
	switch s.Pick(3) {
	case 1:
		p.Offer("metadata.max.idle.interval.ms", "0")
	case 2:
		p.Offer("metadata.max.idle.interval.ms", strconv.FormatInt(s.Between(1000, 10_000), 10))
	}
}

// drawDeletions adds a client that deletes records at the start of partitions during the fault
// phase.
func drawDeletions(p *plan.Plan, s *engine.Stream) {
	c := newClient(p, workload.Deleter)
	c.UntilMs, c.EveryMs = int(p.For.Ms()), int(s.Between(300, 4000))
	c.RequestMs, c.RetryMs, c.MetadataAgeMs = int(s.Between(1000, 10_000)), int(s.Between(20, 300)), int(s.Between(1000, 60_000))
	p.Clients = append(p.Clients, c)
}

// faultScope returns the nodes, partitions and times of generated faults.
func faultScope(p *plan.Plan) faults.Scope {
	scope := faults.Scope{
		Brokers: p.BrokerNames(), Clients: p.ClientNames(), Classes: holdNames(p), ClientClasses: clientClasses(), Files: plan.FileKinds, FileDraw: engine.NewStream(p.Seed, "plan/files"),
		Timers: p.TimerClasses(), TimerDraw: engine.NewStream(p.Seed, "plan/late-timers"),
		From: clock.Instant(min(plan.FaultsFrom, p.For/4)), Until: clock.Instant(p.For), Hard: p.Mode == plan.Unbounded,
	}
	for i := range p.Nodes {
		scope.Volumes = max(scope.Volumes, p.Nodes[i].NumVolumes())
	}
	for _, t := range p.Topics {
		for i := range t.Partitions {
			scope.Partitions = append(scope.Partitions, t.Name+"-"+strconv.Itoa(int(i)))
		}
	}
	return scope
}

func drawFaults(p *plan.Plan, s *engine.Stream, sc *Scenario) {
	scope := faultScope(p)
	c := faults.DrawClimate(s, scope)
	if sc.faultMix != nil {
		sc.faultMix(&c, s)
	}
	if p.KRaft > 0 && p.Mode == plan.Unbounded {
		// These voters are identified by their disks. If a majority loses its disks, the quorum
		// is lost permanently, and the run shows nothing.
		c.Weights = slices.DeleteFunc(slices.Clone(c.Weights), func(w faults.Weight) bool { return w.Action == faults.LoseDisk })
	}
	p.Faults = faults.Draw(s, c, scope)
}
