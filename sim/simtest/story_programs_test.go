package simtest

import (
	"fmt"
	"testing"
	"time"

	"trial/sim/simtest/internal/testrun"
)

// The programs in this file serve the tests of failure reports.

// feedOrders sends 60 records to orders within 12 seconds, and ends the faults. A fault that is not "" comes when the groups
// have formed.
func feedOrders(c *Cluster, acks, fault string) {
	shop := c.Producer("shop", Acks(acks))
	shop.SendEvery(200*time.Millisecond, 60, "orders", func(i int) (string, string) { return "", fmt.Sprint("order ", i) })
	if fault != "" {
		c.RunFor(9 * time.Second)
		c.Fault(fault)
	}
	c.Await(shop.Settled())
	c.Calm()
}

// effectWorker gives each order an effect. It is correct unless it commits first.
func effectWorker(acks string, commitsFirst bool) func(*Cluster) {
	return func(c *Cluster) {
		seen := c.Effects("seen")
		c.Service("worker", 2, func(p *Process) error {
			in := p.GroupConsumer("workers", "orders", Earliest, ManualCommit)
			for {
				batch := in.Poll(time.Second)
				if len(batch) > 0 && commitsFirst {
					in.Commit()
				}
				for _, r := range batch {
					seen.Add(r.Value)
				}
				if len(batch) > 0 && !commitsFirst {
					in.Commit()
				}
			}
		})
		feedOrders(c, acks, "")
		seen.AtLeastOnce(c.Acked("orders"))
	}
}

// commitPlace is where a transactional processor commits its offsets.
type commitPlace string

const (
	beforeTxn commitPlace = "before"
	insideTxn commitPlace = "inside"
	afterTxn  commitPlace = "after"
)

// txnProcessor copies orders to bills in transactions. It is correct only with insideTxn. fault may be "".
func txnProcessor(place commitPlace, fault string, options ...func(*GroupConfig)) func(*Cluster) {
	return func(c *Cluster) {
		c.Service("billing", 2, func(p *Process) error {
			in := p.GroupConsumer("billing", "orders", append([]func(*GroupConfig){Earliest, ManualCommit, ReadCommitted}, options...)...)
			out := p.TransactionalProducer(p.Name())
			for {
				batch := in.Poll(time.Second)
				if len(batch) == 0 {
					continue
				}
				if place == beforeTxn {
					in.Commit()
				}
				out.Begin()
				for _, order := range batch {
					out.Send("bills", order.Key, order.Value)
				}
				if place == insideTxn {
					out.SendOffsets(in)
				}
				if !out.Commit().OK() {
					out.Restart()
					in.SeekToCommitted()
				} else if place == afterTxn {
					in.Commit()
				}
			}
		})
		feedOrders(c, "all", fault)
		c.Topic("bills", Value).Once(c.Acked("orders"))
	}
}

// storyConfig has the topics of these programs.
func storyConfig(faults Faults, minISR string) Config {
	return Config{
		Topics: []Topic{{Name: "orders", Partitions: 2}, {Name: "bills", Partitions: 2}},
		Set:    map[string]string{"min.insync.replicas": minISR}, Faults: faults, FaultsFor: 12 * time.Second, Limit: 2 * time.Minute,
	}
}

// runTold runs a program as the report of a failure does.
func runTold(t *testing.T, cfg Config, seed uint64, program func(*Cluster)) (testrun.Outcome, *Cluster) {
	t.Helper()
	var ran *Cluster
	r := newRunner(t.Name(), cfg, func(c *Cluster) { ran = c; program(c) })
	p, err := r.Config.PlanOf(seed)
	if err != nil {
		t.Fatal(err)
	}
	o := r.Traced(t, testrun.Attempt{Plan: p}, testrun.Artifacts{Story: true})
	return o, ran
}

// reportOf returns the failures of a run with their stories.
func reportOf(o testrun.Outcome) (text string) {
	for _, f := range o.Fails {
		text += f.Text + "\n"
	}
	return text + o.Story
}
