package scenario

import (
	"strconv"

	"trial/client/workload"
	"trial/engine"
	"trial/sim/cluster/plan"
)

// drawBatching makes producers send several records at once, and consumers and followers wait for more than
// one byte, in a part of all plans. The rate of records stays. Such a run has fewer messages, so it takes
// less time, and more records share a batch, an append or a response.
func drawBatching(p *plan.Plan, s *engine.Stream) {
	for i := range p.Clients {
		switch c := &p.Clients[i]; c.Role {
		case workload.Producer:
			if s.Chance(3, 4) {
				c.Burst = int(s.Between(2, 8))
			}
		case workload.Consumer:
			if c.SessionMs > 0 {
				c.UntilMs = int(p.For.Ms()) // after the faults, the final read begins at the start again
			}
			if s.Chance(1, 2) {
				c.FetchMinBytes = int(s.Between(2, 4000))
			}
		}
	}
	if s.Chance(1, 4) {
		p.Offer("replica.fetch.min.bytes", strconv.FormatInt(s.Between(2, 2000), 10))
	}
}

// easeAfterFaults makes producers send less from one second after the fault phase. The cluster then mostly waits
// for timeouts, and a few records are enough to show that it works again.
func easeAfterFaults(p *plan.Plan) {
	producers(p, func(c *plan.Client) {
		if c.UntilMs == 0 {
			c.EaseMs = int(p.For.Ms()) + 1000
		}
	})
}

// longFetches makes idle followers send few requests.
func longFetches(p *plan.Plan, s *engine.Stream) {
	p.Offer("replica.fetch.wait.max.ms", ms(s, 500, 300, 500))
}

// drawLightLoad makes the clients of seven in eight plans send fewer requests. The CPU time of a run grows with their number,
// and a plan with many features has many clients.
func drawLightLoad(p *plan.Plan, s *engine.Stream) {
	if s.Chance(1, 8) {
		return
	}
	const shortestWaitMs = 300
	for i := range p.Clients {
		switch c := &p.Clients[i]; c.Role {
		case workload.Producer: // larger records, so that segments still fill
			c.Rate, c.Burst, c.RecordBytes = min(c.Rate, 4+c.Rate/6), max(c.Burst, 3), 200+c.RecordBytes/2
		case workload.Consumer:
			c.FetchWaitMs = max(c.FetchWaitMs, shortestWaitMs)
		case workload.Transactor:
			c.EveryMs, c.Records = c.EveryMs+2*shortestWaitMs, min(c.Records, 3+c.Records/4)
		case workload.Prober:
			c.EveryMs *= 3
		case workload.Lister, workload.Worker, workload.Keeper, workload.Mover, workload.Operator, workload.AccessAdmin:
			c.EveryMs = max(c.EveryMs, shortestWaitMs+c.EveryMs/2)
		}
	}
}

// fitCoordinatorWrites lets the writes of coordinators outlast the fetch of a follower that waits for more bytes. If each write times
// out, a share group never gets its partitions, and a transaction never commits its offsets.
func fitCoordinatorWrites(p *plan.Plan) {
	if p.SettingOr("replica.fetch.min.bytes", 1) <= 1 {
		return
	}
	least := 3 * p.SettingOr("replica.fetch.wait.max.ms", 500)
	for _, key := range []string{"offsets.commit.timeout.ms", "share.coordinator.write.timeout.ms"} {
		if p.SettingOr(key, least) < least {
			p.Offer(key, strconv.FormatInt(least, 10))
		}
	}
}
