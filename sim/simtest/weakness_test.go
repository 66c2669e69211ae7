package simtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/engine/kafka/weakness"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
	"trial/sim/simtest/internal/driver"
	"trial/sim/simtest/internal/testrun"
)

// biller copies orders to bills in transactions, one step at a time.
type biller struct {
	*Cluster
	shop *Producer
	in   *GroupConsumer
	out  *TransactionalProducer
}

// billerConfig gives one topic a single replica, so that one stopped broker drops a marker there.
func billerConfig(single string) Config {
	replicas := map[string]int{"orders": 3, "bills": 3, offsetsTopic: 3}
	replicas[single] = 1
	return Config{
		Topics: []Topic{{Name: "orders", Replicas: replicas["orders"]}, {Name: "bills", Replicas: replicas["bills"]}, {Name: "refunds"}}, Limit: 3 * time.Minute,
		Set: map[string]string{"offsets.topic.num.partitions": "1", "offsets.topic.replication.factor": fmt.Sprint(replicas[offsetsTopic]), "min.insync.replicas": "1"},
	}
}

const offsetsTopic = "__consumer_offsets"

func (l *biller) order(value string) { l.Await(That("sent", l.shop.Send("orders", "key", value).Done)) }

func (l *biller) poll(in *GroupConsumer) (batch []Record) {
	for end := l.Now() + 2*time.Minute; len(batch) == 0; batch = in.Poll(time.Second) {
		if l.Now() > end {
			l.Fatal("no record arrives")
		}
	}
	return batch
}

// bill begins a transaction for the next orders.
func (l *biller) bill() {
	batch := l.poll(l.in)
	l.out.Begin()
	for _, r := range batch {
		l.Await(That("sent", l.out.Send("bills", r.Key, r.Value).Done))
	}
	l.Await(l.out.SendOffsets(l.in).Settled())
}

// end ends the transaction, while a topic has no leader unless it is "".
func (l *biller) end(how func() *Operation, topic string) {
	if topic != "" {
		l.Stop(l.Leader(topic, 0))
		l.Await(That("no leader", func() bool { return l.Leader(topic, 0) == "" }))
		l.RunFor(2 * time.Second)
	}
	l.Await(how().Settled())
	l.RunFor(2 * time.Second)
	l.Calm()
}

func (l *biller) rewind() { l.Await(l.in.SeekToCommitted().Settled()) }

func (l *biller) once() { l.Topic("bills", Value).Once(l.Acked("orders")) }

// holdsOrders leaves a transaction without a marker in orders, with an order behind it.
func (l *biller) holdsOrders() {
	l.out.Begin()
	l.Await(That("sent", l.out.Send("orders", "key", "declined").Done))
	l.end(l.out.Abort, "orders")
	l.order("b")
}

// consume starts a service with a side effect for each order, up to a limit.
func (l *biller) consume(most int, change ...func(*GroupConfig)) *Effects {
	mails := l.Effects("mails")
	l.Service("mailer", 1, func(p *Process) error {
		in := p.GroupConsumer("mailer", "orders", append(change, Earliest, ManualCommit)...)
		for n := 0; ; {
			for _, r := range in.Poll(time.Second) {
				if n++; n <= most {
					mails.Add(r.Value)
				}
			}
		}
	})
	return mails
}

// Each case begins with one order, "a". want has a symptom for each failure, after "kafka:" if the missing marker is to blame.
func TestOnlyFailuresInsideTheRangeOfAWeaknessNameIt(t *testing.T) {
	for name, x := range map[string]struct {
		single string
		play   func(*biller)
		want   string
	}{
		"an aborted output is published": {"bills", func(l *biller) {
			l.bill()
			l.end(l.out.Abort, "bills")
			l.rewind()
			l.bill()
			l.end(l.out.Commit, "")
			l.once()
		}, "kafka:repeated"},
		"and the service repeats it once more": {"bills", func(l *biller) {
			l.bill()
			l.end(l.out.Abort, "bills")
			l.rewind()
			l.bill()
			l.out.Send("bills", "key", "a")
			l.end(l.out.Commit, "")
			l.once()
		}, "repeated"},
		"a committed output is aborted": {"bills", func(l *biller) {
			l.bill()
			l.end(l.out.Commit, "bills")
			l.out.Begin()
			l.Await(That("sent", l.out.Send("bills", "key", "declined").Done))
			l.end(l.out.Abort, "")
			l.once()
		}, "kafka:lost"},
		"a committed output stays open": {"bills", func(l *biller) {
			l.bill()
			l.end(l.out.Commit, "bills")
			l.once()
		}, "kafka:lost"},
		"and the service drops a later order": {"bills", func(l *biller) {
			l.bill()
			l.end(l.out.Commit, "bills")
			l.order("b")
			l.in.Poll(5 * time.Second)
			l.once()
		}, "lost"},
		"and an assertion fails": {"bills", func(l *biller) {
			l.bill()
			l.end(l.out.Commit, "bills")
			l.once()
			l.Error("wrong total")
		}, " kafka:lost"},
		"an aborted input is published": {"orders", func(l *biller) {
			mails := l.consume(9, ReadCommitted)
			l.holdsOrders()
			l.out.Begin()
			l.out.Send("orders", "key", "c")
			l.end(l.out.Commit, "")
			mails.Once(l.Acked("orders"))
		}, "kafka:uncommitted"},
		"an input is behind an open transaction": {"orders", func(l *biller) {
			l.holdsOrders()
			l.consume(9, ReadCommitted).AtLeastOnce(l.Acked("orders"))
		}, "kafka:lost"},
		"but the service has got it": {"orders", func(l *biller) {
			l.holdsOrders()
			l.consume(1).AtLeastOnce(l.Acked("orders"))
		}, "lost"},
		"a wait for that input": {"orders", func(l *biller) {
			l.holdsOrders()
			l.Await(l.GroupConsumer("audit", "audit", "orders", Earliest, ReadCommitted).HasAllOf(l.shop))
		}, "kafka:"},
		"a wait for something else": {"orders", func(l *biller) {
			l.holdsOrders()
			l.Await(l.GroupConsumer("audit", "audit", "orders", Earliest, ReadCommitted).HasAllOf(l.shop), That("a miracle", func() bool { return false }))
		}, ""},
		"committed offsets stay open": {offsetsTopic, func(l *biller) {
			l.bill()
			l.end(l.out.Commit, offsetsTopic)
			l.in.Close()
			l.order("b")
			l.GroupConsumer("next", "billing", "orders", Earliest)
			l.once()
		}, "kafka:lost"},
		"but another group stalls": {offsetsTopic, func(l *biller) {
			l.bill()
			l.end(l.out.Commit, offsetsTopic)
			l.in.Close()
			l.order("b")
			l.GroupConsumer("next", "billing", "orders", Earliest)
			idle := l.GroupConsumer("idle", "idle", "orders", Earliest, ManualPoll)
			l.Await(idle.HasAllOf(l.shop))
		}, ""},
		"committed offsets are aborted": {offsetsTopic, func(l *biller) {
			l.bill()
			l.end(l.out.Commit, offsetsTopic)
			l.order("b")
			l.bill()
			l.end(l.out.Abort, "")
			l.in.Restart()
			l.bill()
			l.end(l.out.Commit, "")
			l.once()
		}, "kafka:repeated"},
		"aborted offsets are committed": {offsetsTopic, func(l *biller) {
			refunds := l.GroupConsumer("refunder", "refunds", "refunds", Earliest, ManualPoll, ManualCommit)
			l.shop.Send("refunds", "", "r")
			l.poll(refunds)
			l.bill()
			l.end(l.out.Abort, offsetsTopic)
			l.out.Begin()
			l.Await(l.out.SendOffsets(refunds).Settled())
			l.end(l.out.Commit, "")
			l.rewind()
			l.once()
		}, "kafka:lost"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, a, o := try(t, billerConfig(x.single), func(c *Cluster) error {
				l := &biller{c, c.Producer("shop"), c.GroupConsumer("in", "billing", "orders", Earliest, ManualPoll, ManualCommit, ReadCommitted), c.TransactionalProducer("out", "out")}
				l.order("a")
				c.RunFor(5 * time.Second)
				x.play(l)
				return nil
			})
			got := xslices.Map(o.Fails, func(b testrun.Failure) string {
				symptom := ""
				if b.Told != nil {
					symptom = b.Told.Kind
				}
				if b.Weakness == nil {
					return symptom
				}
				if b.Weakness.Unavoidable() || !slices.Contains(b.Codes, string(weakness.MissingMarker)) {
					t.Errorf("%+v with the codes %v", b.Weakness, b.Codes)
				}
				return fmt.Sprint("kafka:", symptom)
			})
			if len(got) == 0 {
				t.Fatal("no check has failed")
			}
			report := gotest.Text(r.Describe(a, &o, &o, driver.Shrinking{}))
			if strings.Join(got, " ") != x.want || !strings.Contains(report, string(weakness.MissingMarker)) || !slices.Contains(o.Weaknesses, weakness.MissingMarker) {
				t.Errorf("got %q, want %q:\n%s", got, x.want, report)
			}
		})
	}
}

func TestLosslessFailsIfACommittedTransactionIsWithheld(t *testing.T) {
	for _, faults := range []Faults{NoFaults, Unbounded} {
		cfg := billerConfig("bills")
		cfg.Lossless, cfg.Faults, cfg.Plan = true, faults, func(p *plan.Plan) { p.Faults = nil }
		_, _, o := try(t, cfg, func(c *Cluster) error {
			l := biller{Cluster: c, out: c.TransactionalProducer("out", "bank")}
			l.out.Begin()
			l.Await(That("sent", l.out.Send("bills", "key", "a").Done))
			l.end(l.out.Commit, "bills")
			return nil
		})
		if o.Key() != testrun.LosslessKey || o.Result.Lost != 1 || strings.Contains(o.Fails[0].Text, testrun.PermittedLoss) {
			t.Errorf("faults %v: %d lost, %v", faults, o.Result.Lost, o.Fails)
		}
	}
}

// The service is correct, but its second member never learns of its partition.
func TestADelayedHeartbeatOfAServiceIsBlamedOnKafka(t *testing.T) {
	cfg := Config{Topics: []Topic{{Name: "orders", Partitions: 2}}, Seeds: 1, Limit: 2 * time.Minute, WantCode: string(weakness.DelayedHeartbeat)}
	Run(t, cfg, func(c *Cluster) {
		bills := c.Effects("bills")
		bill := func(p *Process) error {
			in := p.GroupConsumer("billing", "orders", NewProtocol, Earliest)
			for {
				for _, r := range in.Poll(time.Second) {
					bills.Add(r.Value)
				}
			}
		}
		c.Service("old", 1, bill)
		c.RunFor(3 * time.Second)
		c.Service("new", 1, bill)
		c.Fault("late consumer-group-heartbeat from new-1 after retry by 4s for 10s")
		c.RunFor(15 * time.Second)
		shop := c.Producer("shop")
		for i := range 2 {
			shop.SendTo("orders", i, "", fmt.Sprint(i))
		}
		c.Await(shop.Settled())
		c.Calm()
		bills.AtLeastOnce(c.Acked("orders"))
	})
}

// Random faults reassign partitions too, so no design avoids an ELR whose only member has been removed.
func TestARemovedELRMemberUnderRandomFaultsIsAFinding(t *testing.T) {
	cfg := Config{Brokers: 5, Topics: []Topic{{Name: "orders", Replicas: 2}}, Set: map[string]string{"min.insync.replicas": "2"}, Faults: Unbounded, Limit: time.Minute}
	r := newRunner(t.Name(), cfg, func(c *Cluster) {
		at := func(now time.Duration) { c.RunFor(now - c.Now()) }
		c.Must(c.Reassign("orders", 0, "n1", "n2"))
		at(25 * time.Second)
		c.Must(c.Reassign("orders", 0, "n3", "n4"))
		at(30 * time.Second)
		_ = c.CancelReassignment("orders", 0) // without the faults it has completed
		at(time.Minute)
		c.Calm()
	})
	in := r.InputOf(1)
	must(t, in.ApplyShrunk("10s power n2 for 30s; 10s stop n4 for 30s; 35s power n1 for 1s"))
	if o := r.RepeatWhole(in.Attempt); !r.IsFinding(in.Attempt, &o, r.RepeatWhole) {
		t.Errorf("failures: %v, weaknesses: %v", o.Fails, o.Weaknesses)
	}
}
