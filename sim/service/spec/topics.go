package spec

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/internal/text/phrase"
	"trial/sim/cluster/plan"
)

// Topic is a topic that exists from the start.
type Topic struct {
	Place
	Name                 string
	Partitions, Replicas int
	Configs              map[string]string
	// The formats decode records that have no framing. Their defaults are those of a load for the topic.
	KeyFormat, ValueFormat Format
}

// completeTopics adds the topics that loads, promises and groups name.
func (s *Spec) completeTopics() error {
	add := func(at Place, name string) {
		if name != "" && !slices.ContainsFunc(s.Topics, func(t Topic) bool { return t.Name == name }) {
			s.Topics = append(s.Topics, Topic{Place: at, Name: name})
		}
	}
	for _, l := range s.LoadsAndSteps() {
		add(l.Place, l.Topic)
	}
	for _, p := range s.Promises {
		for _, name := range []string{p.Topic, p.DeadLetter, p.fromTopic()} {
			add(p.Place, name)
		}
		for _, e := range p.Ends {
			add(p.Place, e.Topic)
		}
	}
	for _, g := range s.Groups {
		add(g.Place, g.Configs[plan.DeadLetterTopic])
	}
	for i := range s.Topics {
		t := &s.Topics[i]
		t.Partitions, t.Replicas = cmp.Or(t.Partitions, s.defaultPartitions()), cmp.Or(t.Replicas, s.defaultReplicationFactor())
		if why := wire.InvalidTopicName(t.Name); why != "" {
			return t.Errorf("%s", why)
		} else if t.Replicas > s.Brokers {
			return t.Errorf("topic %s has %d replicas, but there are only %s", t.Name, t.Replicas, phrase.Count(s.Brokers, "broker"))
		}
	}
	return nil
}

// ProbeIn and ProbeOut stand in a probe for topics that are not known yet.
const ProbeIn, ProbeOut = "trial-probe-in", "trial-probe-out"

// OtherTopics returns the names without the others, and without the topics of a probe.
func OtherTopics(names []string, others ...string) []string {
	return xslices.Filter(names, func(name string) bool { return !slices.Contains(others, name) && name != ProbeIn && name != ProbeOut })
}

// IsInnerTopic reports whether a topic belongs to Kafka itself, or to Kafka Streams in one of the groups.
func IsInnerTopic(topic string, groups []string) bool {
	ofStreams := strings.HasSuffix(topic, "-changelog") || strings.HasSuffix(topic, "-repartition")
	return strings.HasPrefix(topic, "__") || ofStreams && slices.ContainsFunc(groups, func(g string) bool { return strings.HasPrefix(topic, g+"-") })
}

// ofFramework matches the topics in which Kafka Connect, Debezium and stream processors keep their own state.
var ofFramework = regexp.MustCompile(`(?i)^_|^changelog__|^repartition__|-(changelog|repartition|subscription-(registration|response).*-topic)$|` +
	`(connect|debezium).*(offsets?|configs?|status(es)?)$|schema[-_.]?(history|changes)|^dbhistory`)

// IsOfFramework reports whether a framework keeps its own state in a topic.
func (s *Spec) IsOfFramework(topic string) bool {
	return ofFramework.MatchString(topic) || slices.ContainsFunc(s.Services, func(v *Service) bool {
		return slices.ContainsFunc(v.Env, func(x string) bool { return strings.HasSuffix(x, "_STORAGE_TOPIC="+topic) })
	})
}
