package serve

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/internal/kafka/wire"
)

// Topic is a topic to create at startup.
type Topic struct {
	Name string
	// Partitions and Replicas are the number of partitions and the replication factor. Zero: the
	// defaults of the brokers, num.partitions and default.replication.factor.
	Partitions, Replicas int
	// Configs are topic configs with Kafka's names.
	Configs map[string]string
}

// topicConfig is the start of a config in the text of a topic. Values may contain commas and colons.
var topicConfig = regexp.MustCompile(`[:,]\s*([^:,=\s]+)=`)

// ParseTopic parses NAME[:PARTITIONS[:REPLICAS]][:CONFIG=VALUE,...], as in "orders:12:3" or
// "prices:1:3:cleanup.policy=compact,segment.ms=60000".
func ParseTopic(text string) (Topic, error) {
	var t Topic
	head, starts := text, topicConfig.FindAllStringSubmatchIndex(text, -1)
	for _, at := range slices.Backward(starts) {
		if t.Configs == nil {
			t.Configs = map[string]string{}
		}
		name := head[at[2]:at[3]]
		if _, twice := t.Configs[name]; twice {
			return Topic{}, fmt.Errorf("topic %q: %s is set twice", text, name)
		}
		t.Configs[name], head = head[at[1]:], head[:at[0]]
	}
	parts := strings.Split(head, ":")
	t.Name = parts[0]
	counts := []*int{&t.Partitions, &t.Replicas}
	for i, part := range parts[1:] {
		n, err := strconv.Atoi(part)
		if i >= len(counts) || part != "" && (err != nil || n < 1) {
			return Topic{}, fmt.Errorf("topic %q: write the name, the partitions and the replicas, as in orders:12:3; the numbers start at 1", text)
		}
		*counts[i] = n
	}
	return t, t.check()
}

// check returns the errors that do not depend on the cluster.
func (t Topic) check() error {
	if why := wire.InvalidTopicName(t.Name); why != "" {
		return fmt.Errorf("topic %q: %s", t.Name, strings.TrimPrefix(why, "Topic name is invalid: "))
	}
	if t.Partitions < 0 || t.Partitions > math.MaxInt32 || t.Replicas < 0 || t.Replicas > math.MaxInt16 {
		return fmt.Errorf("topic %s cannot have %d partitions with %d replicas", t.Name, t.Partitions, t.Replicas)
	}
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(t.Configs)) {
		if d := configs.Topic(name); d == nil {
			errs = append(errs, fmt.Errorf("topic %s: Kafka has no topic config %s", t.Name, name))
		} else if want, ok := d.Want(t.Configs[name]); !ok {
			errs = append(errs, fmt.Errorf("topic %s: %s = %q: must be %s", t.Name, name, t.Configs[name], want))
		}
	}
	return errors.Join(errs...)
}

// creation returns the part of a request that creates the topic.
func (t Topic) creation() kmsg.CreateTopicsRequestTopic {
	out := kmsg.NewCreateTopicsRequestTopic()
	out.Topic, out.NumPartitions, out.ReplicationFactor = t.Name, -1, -1
	if t.Partitions > 0 {
		out.NumPartitions = int32(t.Partitions)
	}
	if t.Replicas > 0 {
		out.ReplicationFactor = int16(t.Replicas)
	}
	for _, name := range slices.Sorted(maps.Keys(t.Configs)) {
		out.Configs = append(out.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: name, Value: kmsg.StringPtr(t.Configs[name])})
	}
	return out
}

// compare compares the topic with the existing one. unset are the configs that it does not have yet.
func (t Topic) compare(im *image.Image) (unset []string, conflict error) {
	differs := func(format string, args ...any) error {
		return fmt.Errorf("topic %s exists with %s: declare it as it is, change it with Kafka's tools, or use another data directory", t.Name, fmt.Sprintf(format, args...))
	}
	partitions := im.Topic(t.Name).Partitions
	if t.Partitions > 0 && len(partitions) != t.Partitions {
		return nil, differs("%d partitions, not %d", len(partitions), t.Partitions)
	}
	for _, p := range partitions {
		if n := len(p.Replicas) - len(p.Removing); t.Replicas > 0 && n != t.Replicas {
			return nil, differs("%d replicas, not %d", n, t.Replicas)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(t.Configs)) {
		if v, ok := im.Config(image.ResourceTopic, t.Name, name); !ok {
			unset = append(unset, name)
		} else if strings.TrimSpace(v) != strings.TrimSpace(t.Configs[name]) {
			return nil, differs("%s=%s, not %s", name, v, t.Configs[name])
		}
	}
	return unset, nil
}
