package simtest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"trial/sim/service/baseline"
	"trial/sim/simtest/internal/testrun"
)

// killedAfterItsCommit commits one record without its output, and is killed a second later. With retries it would have written the
// output after five seconds.
func killedAfterItsCommit(retries bool) func(*Cluster) error {
	return func(c *Cluster) error {
		billed := c.Effects("billed")
		committed := false
		c.Service("billing", 1, func(p *Process) error {
			in := p.GroupConsumer("billing", "orders", Earliest, ManualCommit)
			for {
				for _, r := range in.Poll(time.Second) {
					if r.Value == "1" {
						in.Commit()
						committed = true
						if p.Sleep(5 * time.Second); !retries {
							continue
						}
					}
					billed.Add(r.Value)
				}
			}
		})
		c.Producer("shop").SendEvery(10*time.Second, 2, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
		for !committed {
			c.RunFor(time.Second)
		}
		c.Fault("kill billing-1 for 1s")
		c.Calm()
		billed.AtLeastOnce(c.Acked("orders"))
		return nil
	}
}

func TestARerunWithoutTheKillSettlesTheCause(t *testing.T) {
	for _, retries := range []bool{true, false} {
		r, a, first := try(t, Config{Topics: orders, Brokers: 1, Faults: NoFaults, Limit: 2 * time.Minute}, killedAfterItsCommit(retries))
		if !first.FirstLoss.NeedsRerun() || first.Fails[0].Told.CauseCode != "" {
			t.Fatalf("one run cannot show the cause: %v", first.Fails)
		}
		o := r.Explained(a, first, func(a testrun.Attempt) testrun.Outcome { return r.Repeat(a, "") })
		if f := o.Fails[0]; retries && (len(f.Pointers) != 1 || f.Pointers[0] != "cause: "+f.Told.Cause) {
			t.Errorf("a short warning would show %q of: %s", f.Pointers, f.Text)
		}
		if isEarly := o.Fails[0].Told.CauseCode == "commit-before-work"; isEarly != retries {
			t.Errorf("with retries=%v: %v", retries, o.Fails)
		}
		if key := o.Key(); !slices.EqualFunc(o.Mistakes[key], first.Mistakes[key], func(x, y baseline.Entry) bool { return x.ID() == y.ID() }) {
			t.Errorf("the rerun has changed the baseline entry to %v", o.Mistakes[key])
		}
	}
}
