package gotest

import (
	"testing"
	"time"

	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/simtest"
	"trial/tests/internal/sketches"
)

// The service checks its database, waits, and then writes. A pause in between lets another member do the same.
func TestFaultsHitAServiceWhileItSleeps(t *testing.T) {
	t.Setenv("SIM_RUNS", "20")
	cfg := sketches.Config
	cfg.WantFailure, cfg.KeepGoing = "twice", true // a stored failure would replace the search
	simtest.Run(t, cfg, func(c *simtest.Cluster) {
		charged := map[string]bool{}
		c.Service("payments", 2, func(p *simtest.Process) error {
			for in := p.GroupConsumer("shop", "orders", simtest.Earliest); ; {
				for _, r := range in.Poll(time.Second) {
					if !charged[r.Value] {
						p.Sleep(20 * time.Millisecond)
						c.Check(!charged[r.Value], "%s is charged twice", r.Value)
						charged[r.Value] = true
					}
				}
			}
		})
		sketches.SendOrders(c)
	})
}

func TestReportsHaveTheDecisiveEvent(t *testing.T) {
	for _, x := range []struct {
		mistake     int
		fault, want string
	}{
		{3, "deny write to service 1 before send for 0.1s", "billing-1 aborted the transaction"},
		{4, "pause service 1 before commit 5 for 60s", "FAULT: payments-1 is frozen"},
	} {
		simtest.Run(t, simtest.Config{Topics: sketches.Config.Topics, Seeds: 1, WantFailure: x.want, Plan: func(p *plan.Plan) {
			f, _ := faults.ParseFault("0s " + x.fault)
			p.Faults = faults.Schedule{f}
		}}, func(c *simtest.Cluster) { sketches.Mistakes[x.mistake].Test(sketches.Variant{Wrong: true}, c) })
	}
}

func TestAServicePassesOnAGoEngine(t *testing.T) {
	for name, kraft := range map[string]bool{"kraft": true, "polled": false} {
		t.Run(name, func(t *testing.T) {
			cfg := sketches.Config
			cfg.Seeds, cfg.Engine = 1, simtest.GoEngine{New: simtest.Node.TrialBroker, KRaft: kraft}
			simtest.Run(t, cfg, sketches.Correct)
		})
	}
}
