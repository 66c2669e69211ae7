package scenario

import (
	"slices"
	"strconv"

	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/sim/cluster/plan"
)

// compaction has topics that are compacted often, while clients overwrite and delete a few keys.
// With small segments, a short cleaner backoff and a short tombstone retention, effects that take
// minutes or days in a real cluster occur within seconds.
func compaction(p *plan.Plan, s *engine.Stream) {
	p.Offer("log.cleaner.backoff.ms", strconv.FormatInt(s.Between(50, 2000), 10))
	if s.Chance(1, 4) { // so slow that faults occur during the cleaning
		p.Offer("log.cleaner.io.max.bytes.per.second", strconv.FormatInt(s.Between(10_000, 200_000), 10))
	}
	if s.Chance(1, 3) && len(p.Topics) == 1 {
		p.Topics = append(p.Topics, plan.Topic{Name: "u", Partitions: p.Topics[0].Partitions, Replicas: p.Topics[0].Replicas, Configs: slices.Clone(p.Topics[0].Configs), Drawn: p.Topics[0].Drawn})
		for i := range p.Clients {
			p.Clients[i].Topics = len(p.Topics)
		}
	}
	for i := range p.Topics {
		if i == 0 || s.Chance(1, 2) && len(groupsOf(p)) == 0 { // the outputs of groups must stay
			compact(p, &p.Topics[i], s)
		}
	}
	if s.Chance(1, 4) && !p.Transacts() && !p.Pins(plan.CleanupPolicy) {
		compactLater(p, s)
		return
	}
	quiet := s.Chance(1, 3) // the producers stop before the faults, so that the cleaner reaches the end of every log
	producers(p, func(c *plan.Client) {
		if quiet {
			c.UntilMs = int(s.Between(p.For.Ms()/4, p.For.Ms()))
		}
		c.Spread = workload.SpreadKeys // brokers reject records without a key
		c.BatchBytes = min(c.BatchBytes, int(smallestSegment(p)/2))
		if s.Chance(2, 3) {
			c.Deletes = int(s.Between(2, 20))
		}
	})
}

// compactedTxns adds transactional clients to the scenario compaction in some plans.
func compactedTxns(p *plan.Plan, s *engine.Stream) {
	compaction(p, s)
	if !s.Chance(1, 2) || slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.Role == workload.Compacter }) {
		return
	}
	addTransactors(p, s)
}

// compactAnyWorkload is compaction for a plan that may have transactions and groups already.
func compactAnyWorkload(p *plan.Plan, s *engine.Stream) {
	compaction(p, s)
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Transactor { // only transfers between accounts have keys
			c.Accounts, c.BatchBytes = int(s.Between(10, 500)), min(c.BatchBytes, int(smallestSegment(p)/2))
		}
	}
}

// addTransactors adds clients whose transactions are long enough to start in one segment and end in another.
func addTransactors(p *plan.Plan, s *engine.Stream) {
	p.Txn = 2
	coordinatorSettings(p, s)
	for i := range int(s.Between(1, 2)) {
		c := newClient(p, workload.Transactor)
		c.RequestMs, c.RetryMs, c.MetadataAgeMs = int(s.Between(1000, 3000)), int(s.Between(20, 200)), int(s.Between(1000, 60_000))
		c.DeliveryMs, c.TxnTimeoutMs = int(s.Between(4000, 20_000)), int(s.Between(2000, 15_000))
		c.TxnID, c.Accounts, c.BatchBytes = 10+i, int(s.Between(10, 500)), int(smallestSegment(p)/2)
		c.EveryMs, c.Rate, c.Records, c.UntilMs = int(s.Between(10, 500)), int(s.Between(20, 200)), int(s.Between(5, 60)), int(p.For.Ms())
		if s.Chance(1, 2) {
			c.Aborts = int(s.Between(2, 8))
		}
		p.Clients = append(p.Clients, c)
	}
}

// compactLater enables compaction after the producers have ended. Then the cleaner removes all
// records without a key, up to the end of the log.
func compactLater(p *plan.Plan, s *engine.Stream) {
	for i := range p.Topics {
		t := &p.Topics[i]
		p.OfferTopic(t, plan.CleanupPolicy, "delete")
		if s.Chance(1, 2) { // few batches in a segment, so that many segments end with records without a key
			p.OfferTopic(t, "segment.ms", strconv.FormatInt(s.Between(1000, 5000), 10))
		}
	}
	c := newClient(p, workload.Compacter)
	c.StartMs = int(s.Between(p.For.Ms()/4, p.For.Ms()*2/3))
	c.RequestMs, c.RetryMs, c.MetadataAgeMs = int(s.Between(1000, 10_000)), int(s.Between(20, 300)), int(s.Between(1000, 60_000))
	producers(p, func(k *plan.Client) {
		k.UntilMs = max(1, c.StartMs-int(s.N(2000)))
		k.BatchBytes = min(k.BatchBytes, int(smallestSegment(p)/2))
	})
	p.Clients = append(p.Clients, c)
}

// smallestSegment returns the lower limit for internal.segment.bytes. A fetch response contains
// data of one segment only, and each new segment needs syncs. With smaller segments followers would
// fall behind.
func smallestSegment(p *plan.Plan) int64 {
	if p.Disk.Sync > 4*clock.Millisecond {
		return 16_384
	}
	return 4096
}

func compact(p *plan.Plan, t *plan.Topic, s *engine.Stream) {
	segment := smallestSegment(p)
	put := func(key string, n int64) { p.OfferTopic(t, key, strconv.FormatInt(n, 10)) }
	p.OfferTopic(t, plan.CleanupPolicy, [...]string{"compact", "compact", "compact,delete"}[s.Pick(3)])
	p.OfferTopic(t, "min.cleanable.dirty.ratio", [...]string{"0.01", "0.1", "0.3", "0.5"}[s.Pick(4)])
	put(configs.InternalSegmentBytes, s.Between(segment, 4*segment))
	put("file.delete.delay.ms", s.Between(0, 5000))
	if s.Chance(2, 3) {
		put(plan.DeleteRetention, s.Between(0, 8000))
	}
	lag := int64(0)
	if s.Chance(1, 2) {
		lag = s.Between(1, 4000)
		put(plan.MinCompactionLag, lag)
	}
	if s.Chance(1, 2) {
		put("max.compaction.lag.ms", max(lag, s.Between(workload.LeastMaxCompactionLagMs, 10_000)))
	}
}
