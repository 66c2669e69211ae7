package blackbox_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox"
	"trial/checks/internal/blackbox/linear"
	"trial/client/workload"
	"trial/clock"
	"trial/engine/kafka"
	"trial/host/clients"
	"trial/host/serve"
)

// pool ends the test after an error of its clients.
type pool struct {
	*clients.Pool
	t *testing.T
}

func (c pool) must(err error) {
	if c.t.Helper(); err != nil {
		c.t.Fatal(err)
	}
}

// start starts a workload, written as in a plan.
func (c pool) start(line string) *clients.Client {
	cfg, err := workload.Parse(line + " partitions=3 request.ms=1000 retry.ms=20 reconnect.ms=50 metadata.age.ms=200")
	c.must(err)
	k, err := c.Add(cfg, nil)
	c.must(err)
	return k
}

func (c pool) do(f func()) { c.must(c.Do(func(clock.Instant) { f() })) }

func (c pool) await(what string, cond func() bool) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), 30*time.Second)
	defer cancel()
	if err := c.Await(ctx, cond); err != nil {
		c.t.Fatalf("no %s: %v", what, err)
	}
}

// The workloads run against brokers on real sockets and files, and the checkers get nothing from the brokers. A leader
// is cut off from its followers and killed, so it takes records with acks=1 with it.
func TestRealBrokersAreJudgedByTheHistoryAlone(t *testing.T) {
	cluster := serve.StartTest(t, serve.Config{
		Brokers: 3, Topics: []serve.Topic{{Name: "t", Partitions: 3, Replicas: 3}, {Name: "u", Partitions: 3, Replicas: 3}},
		Settings: map[string]string{
			"broker.session.timeout.ms": "1000", "broker.heartbeat.interval.ms": "100", "group.initial.rebalance.delay.ms": "0",
			"controller.quorum.fetch.timeout.ms": "500", "controller.quorum.election.timeout.ms": "250",
			"min.insync.replicas": "2", "offsets.topic.num.partitions": "1", "transaction.state.log.num.partitions": "1",
			"transaction.abort.timed.out.transaction.cleanup.interval.ms": "100",
			"trial.transaction.markers.awaited":                           "true", // only facts show case T
		},
	})
	h := &history.History{}
	started, err := clients.Start(cluster.Addrs(), clients.Properties{}, h)
	c := pool{started, t}
	c.must(err)
	defer c.Close()

	var acked [3]int // records with acks=1, by partition
	weak := map[int64]int32{}
	h.Watch = func(e *history.Event) {
		if e.Kind == history.SendInvoked && e.Acks == 1 {
			weak[e.Op] = e.Partition
		} else if p, found := weak[e.Op]; found && e.Kind == history.SendDone && e.Outcome == history.OK {
			acked[p]++
		}
	}
	awaitAcks := func() {
		t.Helper()
		var was [3]int
		c.do(func() { was = acked })
		c.await("acknowledgements", func() bool { return min(acked[0]-was[0], acked[1]-was[1], acked[2]-was[2]) >= 10 })
	}
	var allowances checks.Allowances
	kill := func(id int32) {
		c.must(cluster.Kill(id))
		c.do(func() {
			allowances.Faults = append(allowances.Faults, checks.FaultEvent{Kind: checks.Kill, Node: id, Seq: h.Len()})
		})
	}

	all := []*clients.Client{
		c.start("producer rate=300 linger.ms=0 acks=1 idempotent=0 max.in.flight=1"),
		c.start("producer rate=100 linger.ms=0"),
		c.start("transactor records=3 every.ms=20 txn.id=1 txn.timeout.ms=1000 aborts=3"),
		c.start("worker topics=2 output=1 group=1 every.ms=50 fetch.wait.ms=20"),
		c.start("consumer fetch.wait.ms=20"),
		c.start("lister every.ms=20"),
	}
	c.await("group and transaction", func() bool { return h.Has(history.CommitDone) && h.Has(history.TxnEndDone) })
	var leader int32
	c.must(cluster.Do(1, func(b *kafka.Broker) { leader = b.Image().Topic("t").Partitions[0].Leader }))
	second, third := 1+leader%3, 1+(leader+1)%3
	c.must(cluster.Inject(fmt.Sprintf("cut n%d | n%d,n%d", leader, second, third)))
	awaitAcks()
	kill(leader)
	c.must(cluster.Heal())
	awaitAcks()
	c.must(cluster.StartNode(leader))
	kill(second)
	c.must(cluster.StartNode(second))
	awaitAcks()
	for _, k := range all {
		c.do(k.Stop)
	}
	c.await("end of the clients", func() bool { return !slices.ContainsFunc(all, func(k *clients.Client) bool { return !k.Ended() }) })
	dumper := c.start("dumper topics=2 committed=2 fetch.wait.ms=10")
	c.await("final read", dumper.Finished)
	c.Close()

	r := blackbox.Check(h, checks.Allowances{})
	if got := rules(r); !slices.Equal(got, []string{"L10"}) {
		t.Errorf("without an allowance the violated rules are %v, want L10 for the records with acks=1: %v", got, r.Violations)
	}
	r = blackbox.Check(h, allowances)
	r.Search(linear.Options{})
	if len(r.Violations) > 0 || !slices.ContainsFunc(r.Allowed, func(a checks.Allowed) bool { return a.Case == "B" }) {
		t.Errorf("with the kills as allowances: violations %v, allowed %+v; want only case B", r.Violations, r.Allowed)
	}
	for _, rule := range []string{"L1", "L3", "L7", "L8", "LIN", "P1", "T1", "G6"} {
		if !slices.ContainsFunc(r.Evaluations, func(e checks.Evaluation) bool { return e.Rule == rule && e.Evaluated > 0 }) {
			t.Errorf("%s was never evaluated", rule)
		}
	}
}
