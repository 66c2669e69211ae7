package simtest

import (
	"errors"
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
