package simtest

import (
	"strings"
	"testing"
	"time"

	"trial/sim/simtest/internal/driver"
	"trial/sim/simtest/internal/testrun"
)

// services starts two instances of each service.
func services(names ...string) func(*Cluster) error {
	return func(c *Cluster) error {
		for _, name := range names {
			c.Service(name, 2, func(p *Process) error {
				for in := p.GroupConsumer(name, "orders"); ; {
					in.Poll(time.Second)
				}
			})
		}
		send(c)
		c.RunFor(10 * time.Second)
		c.Calm()
		return nil
	}
}

func TestARegressionCaseKeepsItsInstance(t *testing.T) {
	r, a, _ := try(t, oneBroker, services("stock"))
	must(t, a.ApplyShrunk("1s cut service 4 | rest for 1s; 3s kill service 1 for 1s"))
	first := r.Repeat(a, "")
	a.Plan.Faults = first.Script.ByName(a.Plan.Faults)
	stored, err := testrun.ParsePlan(r.CaseText(a))
	must(t, err)
	if got := stored.Shrunk(); got != "1s cut stock-2 | rest for 1s; 3s kill stock-1 for 1s" {
		t.Fatal(got)
	}
	for want, fn := range map[string]func(*Cluster) error{"": services("audit", "stock"), "no longer starts stock-2": services("store")} {
		r.Function = steppedFunction(fn)
		run := &driver.Ran{In: driver.Input{Attempt: stored}, Outcome: r.Repeat(stored, "")}
		if why := run.Missed(); !strings.Contains(why, want) || (why == "") != (want == "") {
			t.Errorf("got %q, want %q", why, want)
		}
	}
}

func TestANumberedCaseIsAimedAtOtherServicesAndReportsAMiss(t *testing.T) {
	r, a, _ := try(t, oneBroker, services("audit", "stock"))
	must(t, a.ApplyShrunk("1s pause service 2 for 1s; 2s kill service 2 after call for 1s"))
	run := &driver.Ran{In: driver.Input{Attempt: a}, Outcome: r.Repeat(a, "")}
	if why := run.Missed(); !strings.Contains(why, "kill service 2 after call") {
		t.Errorf("got %q", why)
	}
	variants := r.AimAgain(run.In, run)
	if last := variants[len(variants)-2]; !strings.Contains(last.Shrunk(), "kill service 4") || !last.HitsOthers {
		t.Errorf("no variant for stock-2: %s", last.Shrunk())
	}
}

func TestAPassCountsRunsWithoutTheTestsFault(t *testing.T) {
	r, a, o := try(t, oneBroker, func(c *Cluster) error {
		send(c)
		c.Fault("after 500 acks of orders-0: kill n1 for 1s")
		c.Kill("n1")
		c.Fault("pause n1 for 1s")
		c.Calm()
		return nil
	})
	o.Claims = nil
	x := r.NewExecutor(t)
	for _, o := range []*testrun.Outcome{&o, {}, {Seen: testrun.Seen{Unchecked: true}}} {
		x.Passed(t, a, o)
	}
	summary, _, _ := strings.Cut(x.PassText(), "\n")
	hasInOrder(t, summary, "2 runs passed", `in 1 of them a fault of the test was not injected, such as "pause n1 for 1s"`, "not checked: 1 more run")
	if len(o.Uninjected) != 2 {
		t.Errorf("not injected: %q", o.Uninjected)
	}
}
