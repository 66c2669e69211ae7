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

func TestOnlyABacklogExcusesOutputsThatTimeOut(t *testing.T) {
	const healed, id, ms = clock.Instant(30 * clock.Second), int32(world.FirstClientID), clock.Millisecond
	for name, x := range map[string]struct {
		begin           clock.Instant
		perAck, failure clock.Duration
		plain, commits  bool
		excused         bool
	}{
		"a backlog":              {begin: healed, perAck: 20 * ms, failure: 5100 * ms, excused: true},
		"a slow broker":          {begin: healed, perAck: 400 * ms, failure: 5100 * ms},
		"an early abort":         {begin: healed, perAck: 20 * ms, failure: 4000 * ms},
		"expired outputs":        {begin: healed, perAck: 20 * ms, failure: 8000 * ms, plain: true, excused: true},
		"no transaction":         {begin: healed, perAck: 20 * ms, failure: 5100 * ms, plain: true},
		"during the faults":      {perAck: 20 * ms, failure: 5100 * ms},
		"it has committed since": {begin: healed, perAck: 20 * ms, failure: 5100 * ms, commits: true},
	} {
		c := &plan.Client{}
		c.Role, c.DeliveryMs, c.TxnTimeoutMs = workload.Worker, 8000, 5000
		if !x.plain {
			c.Promise, c.TxnID = workload.ExactlyOnce, 1
		}
		w := &watch{w: &world.Cluster{Plan: &plan.Plan{Net: plan.Net{Latency: ms}}}, healedAt: healed, paces: ackPaces{}}
		happens := func(after clock.Duration, kind history.Kind, outcome history.Outcome) {
			w.paces.onEvent(&history.Event{Kind: kind, Client: id, At: x.begin.Add(after), Outcome: outcome, Commit: x.commits}, healed)
		}
		for range 1000 {
			happens(0, history.SendInvoked, history.OK)
		}
		for at := x.perAck; at < x.failure; at += x.perAck {
			happens(at, history.SendDone, history.OK)
		}
		happens(x.failure, history.SendDone, history.Fail)
		happens(x.failure, history.TxnEndDone, history.OK)
		if got := w.outputsTimeOut(c, id); got != x.excused {
			t.Errorf("%s: excused is %v", name, got)
		}
	}
}
