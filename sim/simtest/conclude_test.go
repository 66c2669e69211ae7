package simtest

import (
	"context"
	"testing"
	"time"

	"trial/sim/service/search"
)

func TestRandomFaultsDoNotHideTheFaultFreeRun(t *testing.T) {
	const text = "it only works with faults"
	needsFaults := func(c *Cluster) {
		c.RunFor(30 * time.Second)
		c.Calm()
		c.mu.Lock()
		n := len(c.log.Script.Tally)
		c.mu.Unlock()
		c.Check(n > 0, text)
	}
	for _, faults := range []Faults{Everywhere, Network, Brokers} {
		t.Run(string(faults), func(t *testing.T) {
			Run(t, Config{Topics: orders, Seeds: 1, Faults: faults, Idle: true, WantFailure: text}, func(c *Cluster) {
				c.Service("app", 1, func(p *Process) error {
					for in := p.GroupConsumer("g", "orders"); ; {
						in.Poll(time.Second)
					}
				})
				needsFaults(c)
			})
		})
	}
	t.Run("Live", func(t *testing.T) {
		Live(t, Config{Topics: orders, Seeds: 1, Faults: Brokers, Idle: true, WantFailure: text}, func(c *LiveCluster) { needsFaults(c.Cluster) })
	})
}

// A static member that restarts does not notice a new partition.
func TestAKnownProblemIsNamed(t *testing.T) {
	_, _, o := try(t, Config{Topics: []Topic{{Name: "orders"}}, Brokers: 1, Limit: time.Minute}, func(c *Cluster) error {
		rows := c.Effects("rows")
		c.Service("app", 1, func(p *Process) error {
			in := p.GroupConsumer("g", "orders", Earliest, StaticMember(p.Name()))
			for {
				for _, r := range in.Poll(time.Second) {
					rows.Add(r.Value)
				}
			}
		})
		c.RunFor(10 * time.Second)
		c.Must(c.CreatePartitions("orders", 2))
		c.Fault("kill app-1 for 1s")
		c.RunFor(5 * time.Second)
		shop := c.Producer("shop")
		shop.SendTo("orders", 1, "", "late")
		c.Await(shop.Settled())
		rows.AtLeastOnce(c.Acked("orders"))
		return nil
	})
	says(t, o, `a known weakness of Kafka(?s).*the new partition orders-1 has no owner`)
}

// ending records how a test ends.
type ending struct {
	testing.TB
	failed, skipped bool
}

func (e *ending) Error(...any) { e.failed = true }
func (e *ending) Skip(...any)  { e.skipped = true }
func (e *ending) Failed() bool { return e.failed }

func TestASkippedRunDoesNotExcuseTheOthers(t *testing.T) {
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(search.ErrBudget)
	for left := range 2 { // seeds that the timeout keeps from running
		e := &ending{TB: t}
		x := newRunner(t.Name(), Config{Topics: orders}, func(*Cluster) {}).NewExecutor(e)
		x.Skipped, x.Search.Seeds = 1, search.Seeds{Count: left, Least: left, Draw: func(int) search.Attempt { return search.Attempt{} }}
		x.Search.Run(ctx)
		x.Conclude()
		if e.failed != (left > 0) || e.skipped == e.failed {
			t.Errorf("%d seeds left: failed %v, skipped %v", left, e.failed, e.skipped)
		}
	}
}
