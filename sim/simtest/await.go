package simtest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/testconfig"
)

// Condition is something that [Cluster.Await] can wait for. Creating a condition doesn't wait.
type Condition struct {
	what  string
	yours bool // the condition is code of the test, which may wait
	group bool // it depends on a consumer group, see groupLimit
	holds func(c *Cluster) bool
	state func(c *Cluster) string // progress so far, for the failure message; may be nil
	// blame returns the weakness of Kafka that keeps the condition from holding, or nil. It may be nil.
	blame func(c *Cluster) *promise.Weakness
}

// That returns a custom condition. what describes it in failure messages, as in "the cart is empty".
func That(what string, holds func() bool) Condition {
	return Condition{what: what, yours: true, holds: func(*Cluster) bool { return holds() }}
}

// LeaderElected holds when the partition has a leader.
func LeaderElected(topic string, partition int) Condition {
	return Condition{
		what:  fmt.Sprintf("a leader of %s-%d", topic, partition),
		holds: func(c *Cluster) bool { return c.Leader(topic, partition) != "" },
		blame: func(c *Cluster) *promise.Weakness {
			return c.saw.Impairing(func(t string, p int) bool { return t == topic && p == partition })
		},
	}
}

// LeaderIsNot holds when a node other than the given one leads the partition.
func LeaderIsNot(node, topic string, partition int) Condition {
	return Condition{
		what:  fmt.Sprintf("a leader of %s-%d other than %s", topic, partition, node),
		holds: func(c *Cluster) bool { n := c.Leader(topic, partition); return n != "" && n != node },
	}
}

// ISRFull holds when all replicas of the given topics are in sync. Without arguments, it covers all topics in the
// Config.
func ISRFull(topics ...string) Condition {
	short := func(c *Cluster) string {
		if len(topics) == 0 {
			return run.ShortISR(c.stage, c.topicNames)
		}
		return run.ShortISR(c.stage, topics)
	}
	return Condition{
		what:  strings.TrimSpace("all replicas in sync " + strings.Join(topics, ", ")),
		holds: func(c *Cluster) bool { return short(c) == "" },
		state: short,
		blame: impaired(topics...),
	}
}

// Up holds when the nodes' processes are running.
func Up(nodes ...string) Condition {
	return Condition{
		what: strings.Join(nodes, ", ") + " up",
		holds: func(c *Cluster) bool {
			return !slices.ContainsFunc(nodes, func(n string) bool { return !c.stage.Up(n) })
		},
	}
}

// Await advances virtual time until all conditions hold at once. It checks them after every simulation step. If
// Config.Limit passes first, the test fails and lists the conditions that were false.
func (c *Cluster) Await(conds ...Condition) {
	limit := c.limit()
	if slices.ContainsFunc(conds, func(x Condition) bool { return x.group }) || c.clientFaults.Begun {
		limit = c.limitForGroups()
	}
	c.await(limit, conds)
}

func (c *Cluster) limitForGroups() time.Duration {
	return cmp.Or(c.ownLimit(), groupLimit+c.limit()-testconfig.DefaultLimit)
}

// groupLimit is the default limit for conditions of consumer groups. If a coordinator loses its power, a Java
// client waits for the response to its JoinGroup request for five minutes (max.poll.interval.ms), and other
// members may do so afterwards.
const groupLimit = 15 * time.Minute

// Holds reports whether all conditions are true now.
func (c *Cluster) Holds(conds ...Condition) bool { return c.hold(conds) }

// AwaitWithin is like [Cluster.Await], with its own time limit. In a fault scenario with a long outage, the limit is
// extended by the time that the outage may last.
func (c *Cluster) AwaitWithin(limit time.Duration, conds ...Condition) {
	c.await(limit+c.situation.patience(), conds)
}

func (c *Cluster) await(limit time.Duration, conds []Condition) {
	var words []string
	for _, x := range conds {
		words = append(words, x.what)
	}
	c.call("Await %s", strings.Join(words, ", "))
	unmetAt := 0
	err := c.until("", limit, func() bool { return c.holdFrom(&unmetAt, conds) })
	var late *run.LimitError
	if !errors.As(err, &late) {
		c.judge(err)
		return
	}
	unmet := xslices.Filter(conds, func(x Condition) bool { return !c.hold([]Condition{x}) })
	missing := xslices.Map(unmet, func(x Condition) string { return x.what + c.progress(x) })
	text := fmt.Sprintf("timed out after %v of virtual time, waiting for: %s", limit, strings.Join(missing, "; "))
	if w := c.blameKafka(unmet); w != nil {
		c.stalledBy(w, text)
	}
	c.mu.Lock()
	c.seen.StandsStill = c.seen.StandsStill || !c.log.HasOwnFailure()
	c.mu.Unlock()
	c.fatal(c.where(), "%s%s", text, c.restrictions())
}

// hold reports whether all conditions are true.
func (c *Cluster) hold(conds []Condition) bool { return c.holdFrom(new(0), conds) }

// holdFrom is hold for repeated calls. It first checks the built-in condition that was false last time.
func (c *Cluster) holdFrom(unmetAt *int, conds []Condition) bool {
	known := func() bool {
		defer c.own()()
		return xslices.AllFrom(unmetAt, len(conds), func(i int) bool { return conds[i].yours || conds[i].holds(c) })
	}
	return known() && !slices.ContainsFunc(conds, func(x Condition) bool { return x.yours && !x.holds(c) })
}

func (c *Cluster) progress(x Condition) string {
	if x.state == nil {
		return ""
	}
	defer c.own()()
	return " (" + x.state(c) + ")"
}
