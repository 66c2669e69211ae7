package simtest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
)

func TestAnAdminCallSucceedsIfOnlyItsResponseIsLost(t *testing.T) {
	for name, x := range map[string]struct {
		call func(c *Cluster) error
		want error
		says string
	}{
		"more partitions":  {call: func(c *Cluster) error { return c.CreatePartitions("orders", 5) }},
		"new topic":        {call: func(c *Cluster) error { return c.CreateTopic(Topic{Name: "new"}) }},
		"deletion":         {call: func(c *Cluster) error { return c.DeleteTopic("orders") }},
		"fewer partitions": {func(c *Cluster) error { return c.CreatePartitions("orders", 1) }, kerr.InvalidPartitions, "1 would not be an increase"},
		"existing topic":   {func(c *Cluster) error { return c.CreateTopic(Topic{Name: "orders"}) }, kerr.TopicAlreadyExists, "already exists"},
		"missing topic":    {func(c *Cluster) error { return c.DeleteTopic("missing") }, kerr.UnknownTopicOrPartition, "delete missing"},
	} {
		text := failureOf(t, func(c *Cluster) {
			for range 6 { // opens its connections
				c.Must(c.SetTopicConfig("orders", "retention.ms", "999999999"))
			}
			begun := c.Now()
			c.Fault("cut rest > admin for 31s")
			err := x.call(c)
			c.Check(c.Now()-begun >= 30*time.Second, "the call was not retried")
			c.Check(errors.Is(err, x.want) && (err == nil || strings.Contains(err.Error(), x.says)), "got %v, want %v", err, x.want)
		})
		if text != "" {
			t.Errorf("%s: %s", name, text)
		}
	}
}

func TestAReassignmentChangesTheReplicationFactor(t *testing.T) {
	cfg := Config{Brokers: 4, Topics: []Topic{{Name: "orders"}}, Set: map[string]string{"min.insync.replicas": "2"}}
	_, _, o := try(t, cfg, func(c *Cluster) error {
		shop, audit := c.Producer("shop"), c.Consumer("audit", "orders")
		shop.SendEvery(100*time.Millisecond, 200, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
		isOn := func(brokers ...string) Condition {
			return That(fmt.Sprint("in sync on ", brokers), func() bool {
				return slices.Equal(slices.Sorted(slices.Values(c.Replicas("orders", 0))), brokers) && len(c.ISR("orders", 0)) == len(brokers)
			})
		}
		for _, brokers := range [][]string{{"n1", "n2", "n3", "n4"}, {"n2"}, {"n1", "n3"}} {
			c.Must(c.Reassign("orders", 0, brokers...))
			c.Await(isOn(brokers...))
			c.RunFor(2 * time.Second)
		}
		c.Check(errors.Is(c.CancelReassignment("orders", 0), kerr.NoReassignmentInProgress), "a completed move was cancelled")
		c.Check(errors.Is(c.Reassign("orders", 0, "n1", "n1"), kerr.InvalidReplicaAssignment), "a broker has two replicas")
		c.Stop("n4")
		c.RunFor(5 * time.Second)
		c.Must(c.Reassign("orders", 0, "n1", "n3", "n4"))
		c.Await(That("n4 added", func() bool { return len(c.Replicas("orders", 0)) == 3 }))
		c.Must(c.CancelReassignment("orders", 0))
		c.Await(isOn("n1", "n3"), shop.Settled())
		c.Calm()
		c.Await(audit.HasAllOf(shop))
		return nil
	})
	says(t, o, "")
}

func TestALeaderMayNotKnowOfItsNewReplicasYet(t *testing.T) {
	cfg := Config{Brokers: 4, Topics: []Topic{{Name: "orders"}}, Set: map[string]string{"min.insync.replicas": "2"}}
	_, _, o := try(t, cfg, func(c *Cluster) error {
		shop, leader := c.Producer("shop"), "n1"
		if c.Controller() == leader {
			leader = "n2"
		}
		shop.SendEvery(100*time.Millisecond, 100, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
		c.Must(c.Reassign("orders", 0, leader))
		c.RunFor(3 * time.Second)
		c.Fault("cut controller > " + leader + " for 1s")
		c.Must(c.Reassign("orders", 0, leader, "n3", "n4"))
		c.Await(shop.Settled())
		c.Calm()
		return nil
	})
	says(t, o, "")
}
