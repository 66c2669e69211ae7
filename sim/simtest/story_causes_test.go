package simtest

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
	"trial/sim/simtest/internal/driver"
	"trial/sim/simtest/internal/testrun"
)

// hasInOrder requires that a report matches patterns in this order.
func hasInOrder(t *testing.T, report string, patterns ...string) {
	t.Helper()
	if !regexp.MustCompile("(?s)" + strings.Join(patterns, ".*")).MatchString(report) {
		t.Errorf("want %q in:\n%s", patterns, report)
	}
}

func TestOffsetsOutsideTheTransactionAreTheCause(t *testing.T) {
	for name, program := range map[string]func(*Cluster){
		"after":          txnProcessor(afterTxn, "kill billing-1 after commit for 1s"),
		"after, KIP-848": txnProcessor(afterTxn, "kill billing-2 after commit for 1s", NewProtocol),
		"before":         txnProcessor(beforeTxn, "kill billing-1 after commit for 1s"),
	} {
		t.Run(name, func(t *testing.T) {
			o, c := runTold(t, storyConfig(NoFaults, "2"), 1, program)
			violation{cause: "offsets-not-transactional", events: "consumed billing-? group=billing", text: `fix: .*sendOffsetsToTransaction`}.check(t, o, c.found)
		})
	}
}

func TestALosslessFailureNamesOneRecordByItsPlace(t *testing.T) {
	cfg := storyConfig(NoFaults, "2")
	cfg.Lossless = true
	o, _ := runTold(t, cfg, 1, crashAtFirstAck(effectWorker("1", false)))
	text := o.Fails[0].Text + "\n" + o.Story
	hasInOrder(t, text, `The first is orders-\d@0 \(value "order \d"\), sent by shop`, "cause: the brokers", `n\d lost power`, `Only n\d had written`, "did not have the record")
	if names := slices.Compact(firstRecord.FindAllString(text, -1)); len(names) != 1 || regexp.MustCompile(`record \d+/\d+`).MatchString(text) {
		t.Errorf("the report names %q, or an internal id:\n%s", names, text)
	}
}

func TestACheckThatFailsOnALostRecordShowsTheLossOnce(t *testing.T) {
	cfg, program := storyConfig(NoFaults, "2"), crashAtFirstAck(effectWorker("1", false))
	o, _ := runTold(t, cfg, 1, program)
	r := newRunner(t.Name(), cfg, program)
	report := gotest.Text(r.Describe(testrun.Attempt{Plan: o.Result.Plan}, &o, &o, driver.Shrinking{}))
	for _, part := range []string{"cause: ", "unsafe: acks=1", " leader of partition orders-0"} {
		if strings.Count(report, part) != 1 {
			t.Errorf("want %q once in:\n%s", part, report)
		}
	}
	if strings.Count(report, "\n") > 16 {
		t.Errorf("the report is too long:\n%s", report)
	}
}

func TestABlackoutNamesAllBrokersAndSuggestsFlushing(t *testing.T) {
	cfg := Config{Topics: []Topic{{Name: "orders"}}, Lossless: true, Faults: Unbounded, Set: map[string]string{"min.insync.replicas": "2"}}
	cfg.Plan = func(p *plan.Plan) { p.Faults = nil }
	o, _ := runTold(t, cfg, 1, func(c *Cluster) {
		shop := c.Producer("shop")
		shop.SendEvery(10*time.Millisecond, 50, "orders", func(int) (string, string) { return "", "order" })
		c.Await(shop.Settled())
		c.Fault("power n1, n2, n3 for 1s")
		c.RunFor(2 * time.Second)
		c.Calm()
	})
	hasInOrder(t, o.Story, "flush.messages=1", "FAULT: brokers n1, n2 and n3 lose power")
}

func TestALossNamesReplicasThatShareARack(t *testing.T) {
	cfg := Config{Topics: []Topic{{Name: "orders"}}, Lossless: true, Brokers: 3, Racks: []string{"a", "b"},
		Set: map[string]string{"min.insync.replicas": "2", "replica.lag.time.max.ms": "2000"}}
	o, _ := runTold(t, cfg, 1, func(c *Cluster) {
		c.Stop("n2")
		c.RunFor(10 * time.Second)
		shop := c.Producer("shop")
		shop.SendEvery(10*time.Millisecond, 50, "orders", func(int) (string, string) { return "", "order" })
		c.Await(shop.Settled())
		c.Fault("power zone a for 1s")
		c.RunFor(2 * time.Second)
		c.Calm()
	})
	hasInOrder(t, o.Story, "n1 and n3 share rack a")
}

func TestALossWithOneInSyncReplicaNamesTheSetting(t *testing.T) {
	cfg := Config{Topics: []Topic{{Name: "orders"}}, Lossless: true, Set: map[string]string{"min.insync.replicas": "1", "replica.lag.time.max.ms": "2000"}}
	o, _ := runTold(t, cfg, 1, func(c *Cluster) {
		c.Producer("shop").SendEvery(200*time.Millisecond, 50, "orders", func(int) (string, string) { return "", "order" })
		c.RunFor(time.Second)
		leader := c.Leader("orders", 0)
		for _, n := range c.ISR("orders", 0) {
			if n != leader {
				c.Fault("hold replication from " + n + " for 10s")
			}
		}
		c.RunFor(7 * time.Second)
		c.Fault("power " + leader + " for 1s")
		c.RunFor(2 * time.Second)
		c.Calm()
	})
	hasInOrder(t, o.Story, "cause: [^\n]*min.insync.replicas=1 allows that", `FAULT: replica Fetch requests from broker n\d`, `FAULT: replica Fetch`,
		`ISR of orders-0 shrank to n\d alone`, "loses power", "without the record", "became the leader")
}

func TestACompoundFaultIsListedAsItsSteps(t *testing.T) {
	for fault, steps := range map[string][]string{
		"late produce-answer from rest after power of sender by 0.003s for 8s": {
			`n\d's Produce response to shop is held`, `n\d loses power`, `n\d restarts`, `response to shop is released`},
		"late produce from shop after retry for 2s":       {`shop's Produce request to n\d is held`, "shop loses its connection", "is released"},
		"kill n2 before broker-heartbeat timer for 1s":    {"n2 is killed just before the broker-heartbeat timer of n2 fired", "n2 restarts"},
		"power n2 after append of log for 1s":             {`n2 loses power just after the append to \S+`, "n2 restarts"},
		"latetimer broker-heartbeat of n2 by 0.1s for 1s": {"n2's broker-heartbeat timers begin to fire up to 0.1s late", "on time again"},
		"replace n2 for 1s":                               {"n2 begins a clean shutdown", "n2 restarts"},
		"roll n1, n2 for 0.5s":                            {"rolling restart of n1 and n2", "begins a clean shutdown", "restarts", "begins a clean shutdown", "restarts"},
	} {
		t.Run(strings.Fields(fault)[0], func(t *testing.T) {
			o, _ := runTold(t, storyConfig(NoFaults, "2"), 1, func(c *Cluster) {
				shop := c.Producer("shop")
				c.Fault(fault)
				shop.Send("orders", "", "order")
				c.RunFor(20 * time.Second)
			})
			list := o.FaultsExcept(1, 0, nil)
			hasInOrder(t, list, append([]string{"^1 fault"}, steps...)...)
			if strings.Contains(list, fault) {
				t.Errorf("the list has the fault syntax:\n%s", list)
			}
		})
	}
}
