package simtest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/cluster/run"
	"trial/sim/simtest/internal/testrun"
)

// With the checkers of the brokers' state disabled, only what franz-go observed shows the bugs.
func TestRulesFindMutantsThroughAnExternalClient(t *testing.T) {
	send := func(c *LiveCluster, value string, opts ...kgo.Opt) {
		cl := newClient(c, opts...)
		defer cl.Close()
		c.Must(cl.ProduceSync(c.Context(), &kgo.Record{Topic: "orders", Value: []byte(value)}).FirstErr())
	}
	isolated := func(c *LiveCluster) { // a consumer reads from a leader that is cut off
		leader := c.Leader("orders", 0)
		send(c, "kept")
		c.Cut(leader, "rest")
		send(c, "lost", kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite())
		consume(c, "orders", func(string) {})
		c.Await(LeaderIsNot(leader, "orders", 0))
		c.Calm()
		c.RunFor(10 * time.Second)
		send(c, "later")
	}
	outdated := func(c *LiveCluster) { // only a replica outside the ISR runs
		leader := c.Leader("orders", 0)
		follower := slices.DeleteFunc(c.ISR("orders", 0), func(n string) bool { return n == leader })[0]
		send(c, "kept")
		c.Kill(follower)
		c.RunFor(15 * time.Second)
		send(c, "lost")
		c.Kill(leader)
		c.Start(follower)
		c.RunFor(30 * time.Second)
	}
	for _, x := range []struct {
		mutant   string
		replicas int
		fn       func(*LiveCluster)
		rules    string
	}{
		{"", 3, isolated, "[]"},
		{"REP-25", 3, isolated, "[L7 L1]"},
		{"", 2, outdated, "[]"},
		{"REP-22", 2, outdated, "[L3]"},
	} {
		t.Run(fmt.Sprint(x.mutant, x.rules), func(t *testing.T) {
			cfg := Config{Topics: []Topic{{Name: "orders", Replicas: x.replicas, Set: map[string]string{"min.insync.replicas": "1"}}}}
			r := newRunner(t.Name(), cfg, x.fn)
			p, err := r.Config.PlanOf(1)
			if err != nil {
				t.Fatal(err)
			}
			p.Mutant = x.mutant
			r.Function.Play(t, r.Test, testrun.Attempt{Plan: p}, testrun.Hooks{Options: run.RunOptions{BlackBox: true}, Done: func(o testrun.Outcome) {
				var rules []string
				for _, v := range o.Result.Violations {
					rules = append(rules, v.Rule)
				}
				if fmt.Sprint(rules) != x.rules || (x.mutant == "") != (o.Key() == "") {
					t.Errorf("violations %v, want %s: %v", rules, x.rules, o.Fails)
				}
			}})
		})
	}
}
