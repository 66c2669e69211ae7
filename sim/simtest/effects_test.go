package simtest

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/cluster/plan"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/testrun"
)

// liveOutcome runs a function once, with the first seed of the test.
func liveOutcome(t *testing.T, cfg Config, fn func(*LiveCluster)) (o testrun.Outcome) {
	t.Helper()
	r := newRunner(t.Name(), cfg, fn)
	p, err := r.Config.PlanOf(Seeds(t, 1)[0])
	if err != nil {
		t.Fatal(err)
	}
	r.Function.Play(t, r.Test, testrun.Attempt{Plan: p}, testrun.Hooks{Done: func(done testrun.Outcome) { o = done }})
	return o
}

// payments is a service that reads orders-0 from the committed offset of its group, five records at a time.
// It needs no group session, so it also runs with Go's own runtime. early commits before the work.
func payments(ctx context.Context, c *LiveCluster, early bool, work func(order string)) {
	admin := newClient(c)
	defer admin.Close()
	offsets := kadm.NewClient(admin)
	at, next := int64(0), kgo.NewOffset().AtStart()
	for ctx.Err() == nil {
		all, err := offsets.FetchOffsets(ctx, "payments")
		if o, ok := all.Lookup("orders", 0); ok && o.At >= 0 {
			at, next = o.At, next.At(o.At)
		}
		if err == nil {
			break
		}
		time.Sleep(10 * time.Millisecond)
	}
	cl := newClient(c, kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{"orders": {0: next}}))
	defer cl.Close()
	for ctx.Err() == nil {
		rs := cl.PollRecords(ctx, 5).Records()
		commit := func() {
			at += int64(len(rs))
			var os kadm.Offsets
			os.AddOffset("orders", 0, at, -1)
			for ctx.Err() == nil && offsets.CommitAllOffsets(ctx, "payments", os) != nil {
				time.Sleep(10 * time.Millisecond) // the coordinator may not be ready
			}
		}
		if early {
			commit()
		}
		for _, r := range rs {
			time.Sleep(100 * time.Millisecond)
			if ctx.Err() != nil {
				return // as a crash does
			}
			work(string(r.Value))
		}
		if !early {
			commit()
		}
	}
}

// crashing starts payments, ends it after the seventh of 20 orders, and starts it again.
func crashing(t *testing.T, early bool, work func(e *Effects, order string), check func(c *LiveCluster, e *Effects)) (testrun.Outcome, *promise.Failure) {
	return liveViolation(t, Config{Topics: []Topic{{Name: "orders"}}, Brokers: 1, Limit: time.Minute}, func(c *LiveCluster) {
		shop := newClient(c)
		defer shop.Close()
		for i := range 20 {
			c.Must(shop.ProduceSync(c.Context(), &kgo.Record{Topic: "orders", Key: fmt.Append(nil, i%2), Value: fmt.Append(nil, "order ", i)}).FirstErr())
		}
		charges := c.Effects("charges")
		ctx, crash := context.WithCancel(c.Context())
		left := 7
		payments(ctx, c, early, func(order string) {
			work(charges, order)
			if left--; left == 0 {
				crash()
			}
		})
		ctx, stop := context.WithCancel(c.Context())
		done := make(chan struct{})
		go func() {
			defer close(done)
			payments(ctx, c, early, func(order string) { work(charges, order) })
		}()
		defer func() { stop(); <-done }()
		check(c, charges)
	})
}

func TestEffectsAreComparedWithRecords(t *testing.T) {
	add := func(e *Effects, order string) { e.Add(order) }
	once := func(c *LiveCluster, e *Effects) { e.Once(c.Acked("orders")) }
	for _, x := range []struct {
		name  string
		early bool
		work  func(e *Effects, order string)
		check func(c *LiveCluster, e *Effects)
		want  violation // zero if there must be none
	}{
		{"a commit before the work loses effects", true, add, once, violation{
			kind: promise.Lost, record: "orders-0@7", affected: 3, cause: "commit-before-work", only: true,
			text: `^effects_test.go:\d+: charges.Once: 3 of 20 .*orders-0@7 \(partition 0, offset 7, key "1", value "order 7"\)(?s:.*) offset 10 .* 3 records .*offset 7 `,
			events: `produced app orders-0@7 outcome=ok peer=n?
				consumed app group=payments again=false
				committed app offset=10 wrong
				positioned app offset=10`}},
		{"a commit after the work repeats effects", false, add, once, violation{
			kind: promise.Repeated, record: "orders-0@5", affected: 2, cause: "redelivered-uncommitted", only: true,
			text: `^effects_test.go:\d+: charges.Once: 2 of 20 .*\n +cause: .*offset 6.*\n +fix: .*idempotent`,
			events: `produced app orders-0@5 outcome=ok peer=n?
				consumed app group=payments again=false
				processed again=false
				positioned app offset=5
				consumed app again=true
				processed again=true`}},
		{"repetitions are allowed", false, add, func(c *LiveCluster, e *Effects) { e.AtLeastOnce(c.Acked()); e.InOrderByKey(c.Acked()) }, violation{}},
		{"losses are allowed", true, add, func(c *LiveCluster, e *Effects) { e.AtMostOnce(c.Acked()); e.InOrderByKey(c.Acked()) }, violation{}},
		{"losses break AtLeastOnce", true, add, func(c *LiveCluster, e *Effects) { e.AtLeastOnce(c.Acked()) },
			violation{kind: promise.Lost, affected: 3, text: `charges.AtLeastOnce: 3 of 20 `}},
		{"repetitions break AtMostOnce", false, add, func(c *LiveCluster, e *Effects) { e.AtMostOnce(c.Acked()) },
			violation{kind: promise.Repeated, affected: 2, text: `charges.AtMostOnce: 2 of 20 `}},
		{"a service that knows what it did", false, func(e *Effects, order string) {
			if e.Count(order) == 0 {
				e.Add(order)
			}
		}, func(c *LiveCluster, e *Effects) { once(c, e); e.InOrderByKey(c.Acked()) }, violation{}},
		{"a service that delays an effect", true, func(e *Effects, order string) {
			if order != "order 2" {
				e.Add(order)
			}
			if order == "order 4" {
				e.Add("order 2")
			}
		}, func(c *LiveCluster, e *Effects) { e.InOrderByKey(c.Acked()) },
			violation{kind: promise.Reordered, text: `charges.InOrderByKey: .*key "0".* orders-0@4 .* orders-0@0\b.* orders-0@2 `}},
		{"ids that do not match", false, func(e *Effects, order string) { e.Add(order[len("order "):]) }, once,
			violation{kind: promise.Unmatched, text: `Acked\("orders"\).By\(func.*\n.*: +"0"\n.*: +"order 0" .*orders-0@0 \(key "0", value "order 0"\)`}},
		{"ids that By selects", true, func(e *Effects, order string) { e.Add(order[len("order "):]) }, func(c *LiveCluster, e *Effects) {
			e.AtMostOnce(c.Acked("orders").By(func(r Record) string { return r.Value[len("order "):] }))
		}, violation{}},
		{"an effect without a record", true, func(e *Effects, order string) { e.Add(order); e.Add("tip for " + order) }, func(c *LiveCluster, e *Effects) { e.AtMostOnce(c.Acked()) },
			violation{kind: promise.Stray, text: `^.*"tip for order 0"`}},
	} {
		t.Run(x.name, func(t *testing.T) {
			o, f := crashing(t, x.early, x.work, x.check)
			x.want.check(t, o, f)
		})
	}
}

func TestACheckWithoutRecordsMentionsUndecodedFrames(t *testing.T) {
	o, _ := crashing(t, true, (*Effects).Add, func(c *LiveCluster, e *Effects) {
		conn, err := c.Dial("tcp", c.Addrs()[0])
		c.Must(err)
		_, err = conn.Write([]byte{0, 0, 0, 8, 0, 0, 99, 0, 0, 0, 0, 1}) // Produce in a version of the future
		c.Must(err)
		c.RunFor(time.Second)
		_ = conn.Close()
		e.Once(nil)
	})
	says(t, o, `^charges.Once .*Config.Idle\n  1 frame .*decoded`)
}

func TestAckedNeedsATopic(t *testing.T) {
	o := liveOutcome(t, Config{Topics: orders}, func(c *LiveCluster) { c.Acked("bills") })
	if len(o.Fails) == 0 || !strings.Contains(o.Fails[0].Text, "there is no topic bills") {
		t.Errorf("failures: %v", o.Fails)
	}
}

// Records of simulated producers count as those of the user's clients do.
func TestAckedJoinsAllProducers(t *testing.T) {
	o := liveOutcome(t, Config{Topics: orders}, func(c *LiveCluster) {
		c.Must(c.CreateTopic(Topic{Name: "bills"}))
		shop, mine := c.Producer("shop"), newClient(c)
		defer mine.Close()
		shop.Send("orders", "k", "simulated")
		c.Await(shop.Settled())
		c.Must(mine.ProduceSync(c.Context(), &kgo.Record{Topic: "orders", Value: []byte("mine"), Headers: []kgo.RecordHeader{{Key: "h", Value: []byte("x")}}}).FirstErr())
		c.Must(mine.ProduceSync(c.Context(), &kgo.Record{Topic: "bills", Value: []byte("a bill")}).FirstErr())
		all := c.Acked()
		c.Check(len(all) == 3 && len(c.Acked("orders")) == 2 && len(c.Acked("bills")) == 1, "%v", all)
		c.Check(all[0].Value == "simulated" && all[0].Producer() == "shop" && all[0].Key == "k", "%v", all[0])
		c.Check(all[1].Value == "mine" && all[1].Producer() == "app" && all[1].Header("h") == "x" && all[1].Header("i") == "" && all[1].At <= c.Now(), "%v", all[1])
	})
	if o.Key() != "" {
		t.Error(o.Fails)
	}
}

func TestAnEffectThatTakesTimeNeedsItsContext(t *testing.T) {
	o := liveOutcome(t, Config{Topics: orders, Idle: true}, func(c *LiveCluster) {
		charges := c.Effects("charges")
		charge := charges.Taking(time.Second)
		began := c.Now()
		c.Must(charge(c.Context(), "order 1"))
		c.Check(c.Now() == began+time.Second && charges.Count("order 1") == 1, "order 1 was charged %d times, after %v", charges.Count("order 1"), c.Now()-began)
		ctx, cancel := context.WithTimeout(c.Context(), time.Second/2)
		defer cancel()
		err := charge(ctx, "order 2")
		c.Check(err != nil && charges.Count("order 2") == 0, "a cancelled effect: %v, %d times", err, charges.Count("order 2"))
	})
	if o.Key() != "" {
		t.Error(o.Fails)
	}
}

// The only replica loses a committed record and leads again. The story has the decision that allows this.
func TestAnEffectThatAnAllowedLossRemoved(t *testing.T) {
	cfg := Config{Topics: []Topic{{Name: "orders", Replicas: 1, Set: map[string]string{"min.insync.replicas": "1"}}}, Limit: time.Minute, Plan: func(p *plan.Plan) {
		for id := int32(1); id <= p.Brokers; id++ {
			p.Nodes = append(p.Nodes, plan.Node{ID: id, Roles: plan.BothRoles, Volumes: 1, Storage: []string{plan.Ephemeral}})
		}
	}}
	o, f := liveViolation(t, cfg, func(c *LiveCluster) {
		shop := newClient(c)
		defer shop.Close()
		c.Must(shop.ProduceSync(c.Context(), &kgo.Record{Topic: "orders", Value: []byte("lost")}).FirstErr())
		c.Fault("replace leader of orders-0 for 2s")
		c.RunFor(4 * time.Second)
		c.Calm()
		c.Effects("charges").Once(c.Acked("orders"))
	})
	violation{kind: promise.Lost, text: `n\d .*\[0,1\).* replaced volume`, events: `leader-elected n? orders-0@0
		allowed-loss outcome=W`}.check(t, o, f)
}

// A record that only an isolated leader acknowledged is lost, and no consumer is to blame.
func TestAnEffectThatBrokersLost(t *testing.T) {
	cfg := Config{Topics: []Topic{{Name: "orders"}}, Set: map[string]string{"broker.session.timeout.ms": "3000"}}
	o, f := liveViolation(t, cfg, func(c *LiveCluster) {
		leader := c.Leader("orders", 0)
		shop := newClient(c, kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite())
		defer shop.Close()
		send := func(value string) {
			c.Must(shop.ProduceSync(c.Context(), &kgo.Record{Topic: "orders", Value: []byte(value)}).FirstErr())
		}
		send("kept")
		c.RunFor(time.Second)
		c.Cut(leader, "rest")
		send("lost")
		c.Await(LeaderIsNot(leader, "orders", 0))
		c.Calm()
		charges := c.Effects("charges")
		charges.Add("kept")
		charges.Once(c.Acked("orders"))
	})
	violation{kind: promise.Lost, record: "orders-0@1", cause: "acks-1", text: `charges.Once: 1 record was lost: .*orders-0@1 \(.*value "lost"\)(?s:.*)fix: .*acks=all`, only: true,
		events: `fault fault=cut_n?_|_rest
			produced app orders-0@1 outcome=ok peer=n? acks=1
			leader-elected n? orders-0@1
			truncated n? offset=1`}.check(t, o, f)
	for _, e := range f.Events {
		if e.Wrong != (e.Kind == ledger.Produced) {
			t.Errorf("%+v", e)
		}
	}
}

// A service that could not commit repeats its effect because of a broker.
func TestAnEffectRepeatedBecauseOfTheCoordinator(t *testing.T) {
	o, f := liveViolation(t, Config{Topics: []Topic{{Name: "orders"}}}, func(c *LiveCluster) {
		shop := newClient(c)
		defer shop.Close()
		c.Must(shop.ProduceSync(c.Context(), &kgo.Record{Topic: "orders", Value: []byte("order 1")}).FirstErr())
		charges := c.Effects("charges")
		ctx, crash := context.WithTimeout(c.Context(), 5*time.Second)
		defer crash()
		payments(ctx, c, false, func(order string) {
			charges.Add(order)
			coordinator := kadm.NewClient(shop).FindGroupCoordinators(c.Context(), "payments")["payments"].NodeID
			c.Kill(fmt.Sprint("n", coordinator))
		})
		c.Calm()
		ctx, stop := context.WithTimeout(c.Context(), 5*time.Second)
		defer stop()
		payments(ctx, c, false, charges.Add)
		charges.Once(c.Acked("orders"))
	})
	violation{kind: promise.Repeated, record: "orders-0@0", cause: "redelivered-uncommitted", text: `cause: .*offset 1.*coordinator.* n\d.*\n +fix: .*idempotent`,
		events: `processed again=false
			fault fault=kill_n?
			positioned app offset=0
			consumed app again=true
			processed again=true`}.check(t, o, f)
}

func TestAnEffectOfAnAbortedTransaction(t *testing.T) {
	o, f := liveViolation(t, Config{Topics: []Topic{{Name: "orders"}}}, func(c *LiveCluster) {
		shop := newClient(c, kgo.TransactionalID("shop"))
		defer shop.Close()
		for _, end := range []kgo.TransactionEndTry{kgo.TryAbort, kgo.TryCommit} {
			c.Must(shop.BeginTransaction())
			c.Must(shop.ProduceSync(c.Context(), &kgo.Record{Topic: "orders", Value: fmt.Append(nil, "commit ", end)}).FirstErr())
			c.Must(shop.EndTransaction(c.Context(), end))
		}
		charges := c.Effects("charges")
		ctx, stop := context.WithTimeout(c.Context(), 5*time.Second)
		defer stop()
		payments(ctx, c, false, charges.Add) // reads with isolation.level=read_uncommitted, the default
		charges.Once(c.Acked("orders"))
	})
	violation{kind: promise.Uncommitted, record: "orders-0@0", cause: "read-uncommitted", text: `fix: .*isolation.level=read_committed`, only: true,
		events: `produced app orders-0@0 peer=n? txn=aborted
			consumed app txn=*
			processed`}.check(t, o, f)
}

// says compares the failures of a run with a pattern; "" if there must be none.
func says(t *testing.T, o testrun.Outcome, want string) {
	t.Helper()
	got := ""
	for _, f := range o.Fails {
		got += f.String()
	}
	got = cmp.Or(got, shortfalls(o))
	if (want == "") != (got == "") || !regexp.MustCompile(want).MatchString(got) {
		t.Errorf("the failure is %s\nwant %s", got, want)
	}
}

func TestAnEffectOfTwoRecordsWithOneID(t *testing.T) {
	o, f := liveViolation(t, Config{Topics: []Topic{{Name: "orders"}}}, func(c *LiveCluster) {
		shop, charges := newClient(c), c.Effects("charges")
		defer shop.Close()
		for range 2 {
			c.Must(shop.ProduceSync(c.Context(), &kgo.Record{Topic: "orders", Value: []byte("order 1")}).FirstErr())
			charges.Add("order 1")
		}
		charges.AtLeastOnce(c.Acked())
		charges.Once(c.Acked())
	})
	violation{kind: promise.Repeated, record: "orders-0@0", cause: "duplicate-input", only: true,
		text: `^effects_test.go:\d+: charges.Once: .* 2 records .* 1 id\b.*\n +cause: .*orders-0@0.*orders-0@1`,
		events: `produced app orders-0@0 outcome=ok peer=n?
			processed again=false
			produced app orders-0@1 outcome=ok peer=n?
			processed again=true`}.check(t, o, f)
}

func TestWithinReadsPartitionsThatAreNewerThanItsTopicCall(t *testing.T) {
	_, _, o := try(t, Config{Topics: orders, Faults: NoFaults}, func(c *Cluster) error {
		bills, shop := c.Topic("bills", Value), c.Producer("shop")
		c.Must(c.CreateTopic(Topic{Name: "bills"}))
		shop.Send("orders", "", "a")
		shop.Send("bills", "", "a")
		c.Await(shop.Settled())
		bills.Within(time.Minute, c.Acked("orders"))
		return nil
	})
	if o.Key() != "" {
		t.Error(o.Fails)
	}
}

func newClient(c *LiveCluster, opts ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(c.DialContext)}, opts...)...)
	c.Must(err)
	return cl
}
