package scenario

import (
	"math"
	"strconv"

	"trial/client/workload"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/sim/cluster/plan"
)

// drawAllDifficult generates difficult data, names and first numbers. The caller may have chosen the topics.
func drawAllDifficult(p *plan.Plan, seed uint64, o *Options) {
	fixed := len(o.Topics) > 0
	drawDifficult(p, engine.NewStream(seed, "plan/difficult"), fixed)
	if !fixed && !o.NoClients {
		drawStart(p, engine.NewStream(seed, "plan/start"))
	}
	if maxMessage(p) >= roomForAnyRecord {
		drawNames(p, engine.NewStream(seed, "plan/names"), fixed || o.NoClients)
	}
}

// drawDifficult gives the clients of one in three plans difficult data: some of the kinds, and records
// with exactly the size of a limit. fixed means that the caller has chosen the topics.
func drawDifficult(p *plan.Plan, s *engine.Stream, fixed bool) {
	if !s.Chance(1, 3) {
		return
	}
	var kinds workload.Difficult
	for i := range workload.DifficultKinds() {
		if s.Chance(1, 2) {
			kinds |= 1 << i
		}
	}
	if fixed {
		kinds &^= workload.DifficultFarTimes
	}
	if kinds&workload.DifficultFarTimes != 0 {
		for i := range p.Topics {
			p.OfferTopic(&p.Topics[i], "message.timestamp.after.max.ms", "9223372036854775807")
		}
	}
	edge := 0
	if sizes := limits(p); len(sizes) > 0 && s.Chance(1, 2) {
		edge = sizes[s.Pick(len(sizes))]
	}
	for i := range p.Clients {
		switch c := &p.Clients[i]; {
		case writes(c.Role):
			if s.Chance(2, 3) {
				c.Difficult = kinds
			}
			if c.Role == workload.Producer && s.Chance(1, 2) {
				c.EdgeBytes = edge
			}
		case c.Role == workload.Consumer:
			if edge > 0 && s.Chance(1, 2) {
				c.PartitionBytes = edge
			}
		}
	}
}

// writes reports whether clients of a role produce records.
func writes(role workload.Role) bool {
	return role == workload.Producer || role == workload.Worker || role == workload.Transactor
}

// limits returns the limits for the size of a batch that are below 32 KiB.
func limits(p *plan.Plan) (sizes []int) {
	add := func(n int64) {
		if n >= 200 && n < 1<<15 {
			sizes = append(sizes, int(n))
		}
	}
	add(p.SettingOr("internal.segment.bytes", 0))
	for i := range p.Topics {
		for _, key := range []string{"max.message.bytes", configs.InternalSegmentBytes, "segment.bytes"} {
			n, _ := strconv.ParseInt(plan.ConfigValue(p.Topics[i].Configs, key), 10, 64)
			add(n)
		}
	}
	for i := range p.Clients {
		add(int64(p.Clients[i].BatchBytes))
	}
	return sizes
}

// fitUnacknowledged keeps the batches of producers with acks=0 within all limits, for plans in which no record may be
// lost. A broker closes the connection when it rejects such a batch, and the producer does not learn of it.
func fitUnacknowledged(p *plan.Plan) {
	largest := int(p.SettingOr("internal.segment.bytes", math.MaxInt32))
	producers(p, func(c *plan.Client) {
		if c.Acks == 0 {
			c.EdgeBytes, c.BatchBytes = 0, min(c.BatchBytes, largest)
		}
	})
}
