package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"trial/client/workload"
	"trial/engine"
	"trial/sim/cluster/plan"
)

// smallLimits are buffer sizes, rates and intervals whose defaults a short run never reaches, with ranges that it does.
var smallLimits = [...]struct {
	name     string
	from, to int64
}{
	{"transaction.state.log.load.buffer.size", 1, 1000},
	{"fetch.max.bytes", 4000, 50_000},
	{"replica.fetch.max.bytes", 8000, 50_000},
	{"replica.fetch.response.max.bytes", 20_000, 100_000},
	{"replica.high.watermark.checkpoint.interval.ms", 200, 2000},
	{"replica.socket.timeout.ms", 2000, 10_000},
	{"unclean.leader.election.interval.ms", 500, 5000},
	{"controller.quorum.retry.backoff.ms", 5, 100},
}

// drawSmallLimits gives half of the plans about half of the smallLimits, and a small offset map.
func drawSmallLimits(p *plan.Plan, s *engine.Stream) {
	if !s.Chance(1, 2) {
		return
	}
	for _, l := range smallLimits {
		if value := s.Between(l.from, l.to); s.Chance(1, 2) && p.Setting(l.name) == "" {
			p.Offer(l.name, strconv.FormatInt(value, 10))
		}
	}
	// The offset map of the cleaner has at least 1 MB. With this load factor the default size is full with 5 to 100 keys.
	p.Offer("log.cleaner.io.buffer.load.factor", fmt.Sprintf("0.%06d", s.Between(1, 18)))
}

// drawSlowMoves throttles the moves between log directories in half of the plans that have them. A move then takes seconds,
// and so overlaps with elections and truncations.
func drawSlowMoves(p *plan.Plan, s *engine.Stream) {
	for i := range p.Clients {
		if p.Clients[i].Role == workload.Mover && s.Chance(1, 2) {
			p.Offer("replica.alter.log.dirs.io.max.bytes.per.second", strconv.FormatInt(s.Between(30_000, 200_000), 10))
		}
	}
}

// drawSplitTransactions gives the topics of a plan with transactions a max.message.bytes below the batch size of their
// clients. The producers then split batches within transactions.
func drawSplitTransactions(p *plan.Plan, s *engine.Stream) {
	limit := int(s.Between(2000, 3000))
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Difficult != 0 || c.EdgeBytes != 0 || c.MaxMessage != 0 || c.Role == workload.Producer && c.Acks == 0 {
			return // they need other limits
		}
	}
	for i := range p.Topics {
		p.OfferTopic(&p.Topics[i], "max.message.bytes", strconv.Itoa(limit))
	}
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Transactor {
			c.RecordBytes, c.Rate = int(s.Between(300, 1200)), 1000
		}
	}
}

const producerExpiration = "producer.id.expiration.ms"

func wrongClocks(p *plan.Plan) bool {
	ahead, back := p.Faults.ClockErrors()
	return ahead > 0 || back > 0
}

// wrongTimes reports whether the timestamp of a record can differ from the time of its send.
func wrongTimes(p *plan.Plan) bool {
	return wrongClocks(p) || slices.ContainsFunc(p.Clients, func(c plan.Client) bool {
		return c.Difficult&(workload.DifficultTimes|workload.DifficultFarTimes) != 0
	})
}

// drawProducerExpiration lets the state of idle producers expire during the run, in one of six plans. A broker cannot detect
// duplicates after that. So the time is longer than any retry takes, as Kafka's documentation of
// producer.id.expiration.ms asks, and clocks and timestamps must be right.
func drawProducerExpiration(p *plan.Plan, s *engine.Stream) {
	if wrongTimes(p) || !s.Chance(1, 6) {
		return
	}
	expiration := s.Between(12_000, 20_000)
	p.Offer(producerExpiration, strconv.FormatInt(expiration, 10))
	p.Offer("producer.id.expiration.check.interval.ms", strconv.FormatInt(s.Between(200, 2000), 10))
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Numbers() {
			c.RequestMs = min(cmp.Or(c.RequestMs, 30_000), 3000)
			c.DeliveryMs = min(cmp.Or(c.DeliveryMs, 120_000), int(expiration/2))
		}
	}
}
