package run

import (
	"testing"

	"trial/checks/history"
	"trial/client/workload"
	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

func TestASlowBrokerIsNoOverload(t *testing.T) {
	const healed, id = clock.Instant(30 * clock.Second), int32(world.FirstClientID)
	for _, x := range []struct {
		perAck   clock.Duration
		minBytes string
		excused  bool
	}{{20 * clock.Millisecond, "1", true}, {400 * clock.Millisecond, "1", false}, {500 * clock.Millisecond, "1000", true}, {3 * clock.Second, "1000", false}} {
		p, c := &plan.Plan{Net: plan.Net{Latency: clock.Millisecond}}, &plan.Client{}
		p.Set("replica.fetch.min.bytes", x.minBytes)
		c.MaxPollMs = 5000
		w := &watch{w: &world.Cluster{Plan: p}, healedAt: healed, paces: ackPaces{}}
		for range 1000 { // the backlog waits during the faults, which must not count
			w.paces.onEvent(&history.Event{Kind: history.SendInvoked, Client: id}, healed)
		}
		at := healed
		for ; at < healed.Add(7*clock.Second); at = at.Add(x.perAck) {
			w.paces.onEvent(&history.Event{Kind: history.SendDone, Client: id, At: at, Outcome: history.OK}, healed)
		}
		w.paces.onEvent(&history.Event{Kind: history.Lost, Client: id, At: at}, healed)
		if got := w.isOverloaded(c, workload.Membership{Overloaded: at}, w.paces.atLoss(id)); got != x.excused {
			t.Errorf("%+v: the pace is %v, and the limit %v", x, w.paces.atLoss(id), slowestAck(p, c))
		}
	}
}
