package simtest

import (
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"trial/sim/simtest/internal/testrun"
)

// failureOf returns the first failure of a run without random faults, or "".
func failureOf(t *testing.T, fn func(*Cluster)) string {
	t.Helper()
	_, _, o := try(t, Config{Topics: orders, Idle: true}, withError(fn))
	if len(o.Fails) == 0 {
		return ""
	}
	return o.Fails[0].Text
}

func TestTheLivesOfAService(t *testing.T) {
	defer goleak.VerifyNone(t, goleak.IgnoreCurrent())
	for fault, want := range map[string]string{
		"kill app-1 before call for 1s":   "start poll start poll effect committed",
		"kill app-1 before commit for 1s": "start poll effect start poll effect committed",
		"kill app-1 after commit for 1s":  "start poll effect start",
		"kill app-1 after fetch for 1s":   "start start poll effect committed",
		"pause app-1 before call for 60s": "start poll effect poll effect committed",
		"stop app-1 before commit for 1s": "start poll effect committed deferred start",
	} {
		text := failureOf(t, func(c *Cluster) {
			var steps []string
			did := func(step string) { steps = append(steps, step) }
			c.Service("app", 1, func(p *Process) error {
				did("start")
				defer did("deferred")
				in := p.GroupConsumer("app", "orders", Earliest, ManualCommit)
				for {
					for _, r := range in.Poll(time.Second) {
						did("poll")
						c.Effects("work").Add(r.Value)
						did("effect")
						commit := in.Commit()
						if commit.OK() {
							did("committed")
						}
					}
				}
			})
			c.RunFor(10 * time.Second)
			c.Fault(fault)
			send(c)
			c.RunFor(80 * time.Second)
			c.Check(strings.Join(steps, " ") == want, "the service did %v, want %s", steps, want)
		})
		if text != "" {
			t.Errorf("%s: %s", fault, text)
		}
	}
}

func TestWhatAServiceMayDo(t *testing.T) {
	defer goleak.VerifyNone(t, goleak.IgnoreCurrent())
	for want, main := range map[string]func(*Cluster, *Process) error{
		`^$`:                            func(c *Cluster, _ *Process) error { c.Kill("app-1"); panic("the process is dead") },
		`service_test.go:\d+: panic: x`: func(*Cluster, *Process) error { panic("x") },
		`service_test.go:\d+: no$`:      func(c *Cluster, _ *Process) error { c.Fatalf("no"); return nil },
		`have no effect with group.protocol=consumer`: func(_ *Cluster, p *Process) error {
			p.GroupConsumer("g", "orders", NewProtocol, shortSession)
			return nil
		},
		`_test.go:\d+: FailNow`:         func(*Cluster, *Process) error { (&testing.T{}).FailNow(); return nil },
		`start it with the Process`:     func(c *Cluster, _ *Process) error { c.Producer("p"); return nil },
		`Calm is for the test function`: func(c *Cluster, _ *Process) error { c.Calm(); return nil },
		`(?s)NoCrashLoop: .*no disk`:    func(*Cluster, *Process) error { return errors.New("no disk") },
	} {
		text := failureOf(t, func(c *Cluster) {
			c.Service("app", 1, func(p *Process) error { return main(c, p) })
			c.NoCrashLoop()
		})
		if !regexp.MustCompile(want).MatchString(text) {
			t.Errorf("the failure is %q, want %s", text, want)
		}
	}
}

func TestAServiceThatBlocksIsNamed(t *testing.T) {
	_, _, o := try(t, Config{Topics: orders, Patience: 10 * time.Millisecond}, withError(func(c *Cluster) {
		c.Service("app", 1, func(*Process) error { select {} })
		c.RunFor(time.Second)
	}))
	if !o.EndsTest() || !strings.HasPrefix(o.Key(), testrun.FrozenKey+" service_test.go:") || !strings.Contains(o.Fails[0].Text, "app-1 ") {
		t.Error(o.Fails)
	}
}

func TestAServiceRestartsWhileAllBrokersAreDown(t *testing.T) {
	text := failureOf(t, func(c *Cluster) {
		c.Kill("n1, n2, n3")
		c.Service("app", 1, func(p *Process) error { p.GroupConsumer("app", "orders"); return nil })
		c.RunFor(time.Second)
		c.Calm()
		c.Check(!c.Holds(Up("app-1")), "a service that has finished runs again")
	})
	if text != "" {
		t.Error(text)
	}
}

// With the consumer protocol, a static member gets UNRELEASED_INSTANCE_ID until the session of its predecessor has ended.
func TestAFatalErrorOfAConsumerRestartsItsService(t *testing.T) {
	text := failureOf(t, func(c *Cluster) {
		c.Service("app", 1, func(p *Process) error {
			for in := p.GroupConsumer("app", "orders", Earliest, NewProtocol, StaticMember(p.Name())); ; {
				for _, r := range in.Poll(time.Second) {
					c.Effects("work").Add(r.Value)
				}
			}
		})
		c.RunFor(10 * time.Second)
		c.Fault("kill app-1 for 1s")
		send(c)
		c.Effects("work").Once(c.Acked("orders"))
	})
	if text != "" {
		t.Error(text)
	}
}

func TestALongStopEndsWithTheFunction(t *testing.T) {
	text := failureOf(t, func(c *Cluster) { c.Fault("stop n1 for 600s") })
	if text != "" {
		t.Error(text)
	}
}

func TestAbortAfterACommitWithoutAResponse(t *testing.T) {
	text := failureOf(t, func(c *Cluster) {
		out := c.TransactionalProducer("out", "out")
		c.Fault("hold end-txn from out for 100s")
		out.Begin()
		out.Send("orders", "", "a")
		c.Await(out.Commit().Settled())
		c.Check(out.Abort().Err() != nil, "the abort has no error")
	})
	if text != "" {
		t.Error(text)
	}
}

func TestStalledHeartbeatsRemoveAMember(t *testing.T) {
	for _, protocol := range []func(*GroupConfig){func(*GroupConfig) {}, NewProtocol} {
		text := failureOf(t, func(c *Cluster) {
			a, b := c.GroupConsumer("a", "g", "orders", protocol, ManualCommit), c.GroupConsumer("b", "g", "orders", protocol)
			c.Await(a.GroupStable(), That("a share for each", func() bool { return len(b.Assignment()) == 1 }))
			c.Fault("hold heartbeat from a for 100s")
			c.AwaitWithin(time.Minute, That("both partitions for b", func() bool { return len(b.Assignment()) == 2 }))
		})
		if text != "" {
			t.Error(text)
		}
	}
}

func TestFaultsThatCanNeverApply(t *testing.T) {
	for fault, want := range map[string]string{
		"hold haertbeat from a for 1s":                        `unknown class "haertbeat"; known are produce, `,
		"after 1 haertbeat message: kill n1 for 1s":           "unknown class",
		"hold consumer-group-heartbeat from a for 1s":         "a sends no consumer-group-heartbeat; it sends ",
		"hold heartbeat from p for 1s":                        "p sends no heartbeat",
		"late produce from n1 for 1s":                         "a broker sends produce-answer",
		"hold fetch-answer from a for 1s":                     "only brokers send",
		"hold leader-and-isr from n1 for 1s":                  "own engine sends no",
		"kill leader of orders-2 for 1s":                      "there are orders-0, orders-1",
		"after 1 acks of orders-0: kill leader of o-0 for 1s": "o-0",
		"kill zone q for 1s":                                  "no node is in zone q",
		"cut n1 | n1 for 1s":                                  "both sides are the same",
		"fulldisk volume 1 of n1 for 1s":                      "the numbers 0 to 0",
		"slowdisk a by 1s for 1s":                             "it needs a broker",
		"stall a for 1s":                                      "write: hold heartbeat from a for 1s",
		"deny write to p for 1s":                              "only a service",
		"refuse produce at n1 with NONSENSE for 1s":           "not a retriable error",
		"kill a before send for 1s":                           "it has: fetch, commit, join",
		"latetimer nonsense of n1 by 1s for 1s":               "nonsense",
		"clockahead n1 by 1h for 1s":                          "Config.Plan",
	} {
		text := failureOf(t, func(c *Cluster) {
			c.GroupConsumer("a", "g", "orders")
			c.Producer("p")
			c.Fault(fault)
		})
		if !strings.Contains(text, want) {
			t.Errorf("%s: the failure is %q, want %q", fault, text, want)
		}
	}
	if text := failureOf(t, func(c *Cluster) { c.Kill("leader of oders-0") }); !strings.Contains(text, "no partition oders-0") {
		t.Errorf("Kill: %q", text)
	}
}

func TestWhichClientsRandomFaultsHit(t *testing.T) {
	hit := func(f Faults, start func(*Cluster)) bool {
		_, _, o := try(t, Config{Topics: orders, Faults: f}, withError(func(c *Cluster) {
			start(c)
			c.Producer("p").SendEvery(300*time.Millisecond, 100, "orders", func(int) (key, value string) { return "", "v" })
			c.RunFor(30 * time.Second)
		}))
		if o.Key() != "" {
			t.Errorf("%s: %v", f, o.Fails)
		}
		return len(o.Script.Tally.Of(testrun.OfClients)) > 0
	}
	member := func(c *Cluster) { c.GroupConsumer("a", "g", "orders") }
	service := func(c *Cluster) {
		c.Service("a", 1, func(p *Process) error {
			for in := p.GroupConsumer("g", "orders"); ; {
				in.Poll(time.Second)
			}
		})
	}
	for f, want := range map[Faults][2]bool{Everywhere: {true, true}, Crashes: {true, true}, Budget: {false, true}, Brokers: {}} {
		if got := [2]bool{hit(f, member), hit(f, service)}; got != want {
			t.Errorf("%s hits a member, a service: %v, want %v", f, got, want)
		}
	}
}

func TestNoSeedWeakensAGuarantee(t *testing.T) {
	for seed := range uint64(100) {
		p, err := Config{Topics: orders, Faults: Everywhere, RandomConfigs: true}.ofRun().PlanOf(seed)
		if err != nil || p.Setting("producer.id.expiration.ms") != "" {
			t.Fatalf("%v\n%s", err, p.String())
		}
	}
}
