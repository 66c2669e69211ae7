package sequences

import (
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const adminMs = 60_000

// create returns the step that creates a topic. A config is NAME=VALUE.
func (s *sequence) create(letters string, partitions int32, configs ...string) func() {
	return func() {
		req := &kmsg.CreateTopicsRequest{Version: s.version(2, 7), TimeoutMillis: adminMs}
		t := add(&req.Topics)
		t.Topic, t.NumPartitions, t.ReplicationFactor = s.name(letters), partitions, 1
		for _, c := range configs {
			name, value, _ := strings.Cut(c, "=")
			t.Configs = append(t.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: name, Value: &value})
		}
		s.send(admin, req)
	}
}

// alter returns the step that changes configs of a topic or a group.
func (s *sequence) alter(kind kmsg.ConfigResourceType, letters string, op kmsg.IncrementalAlterConfigOp, configs ...string) func() {
	return func() {
		req := &kmsg.IncrementalAlterConfigsRequest{Version: 1}
		r := add(&req.Resources)
		r.ResourceType, r.ResourceName = kind, s.name(letters)
		for _, c := range configs {
			name, value, _ := strings.Cut(c, "=")
			r.Configs = append(r.Configs, kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: name, Op: op, Value: &value})
		}
		s.send(admin, req)
	}
}

func (s *sequence) setForGroup(configs ...string) func() {
	return s.alter(kmsg.ConfigResourceTypeGroupConfig, "g", kmsg.IncrementalAlterConfigOpSet, configs...)
}

func (s *sequence) setForTopic(configs ...string) func() {
	return s.alter(kmsg.ConfigResourceTypeTopic, "a", kmsg.IncrementalAlterConfigOpSet, configs...)
}

// changeTopic creates a topic, deletes it or adds a partition.
func (s *sequence) changeTopic(letters string) {
	name, id := s.topic(letters)
	switch t := s.image().Topic(name); {
	case t == nil:
		s.create(name[:1], 1+s.Int32N(3))()
	case s.oneIn(2):
		s.send(admin, &kmsg.DeleteTopicsRequest{
			Version: s.version(1, 6), TimeoutMillis: adminMs, TopicNames: []string{name},
			Topics: []kmsg.DeleteTopicsRequestTopic{oneOf(s, kmsg.DeleteTopicsRequestTopic{Topic: &name}, kmsg.DeleteTopicsRequestTopic{TopicID: id})},
		})
	default:
		s.send(admin, &kmsg.CreatePartitionsRequest{
			Version: s.version(0, 3), TimeoutMillis: adminMs, Topics: []kmsg.CreatePartitionsRequestTopic{{Topic: name, Count: s.nearly(int32(len(t.Partitions)) + 1)}},
		})
	}
}

// topics changes topics and their configs, and describes them.
func topics(s *sequence) func() {
	config := func() string {
		return oneOf(s, "cleanup.policy=compact", "cleanup.policy=delete", "cleanup.policy=compact,delete", "retention.ms=5000000", "retention.ms=x",
			"min.insync.replicas=2", "compression.type=lz4", "min.compaction.lag.ms=9", "max.compaction.lag.ms=5", "leader.replication.throttled.replicas=0:1")
	}
	s.then(s.create("a", 3, config()))
	return func() {
		switch s.IntN(8) {
		case 0:
			s.changeTopic("abb")
		case 1, 2:
			s.alter(kmsg.ConfigResourceTypeTopic, "aab", oneOf[kmsg.IncrementalAlterConfigOp](s, 0, 0, 1, 2, 3), config())()
		case 3:
			req := &kmsg.AlterConfigsRequest{Version: s.version(0, 2), ValidateOnly: s.oneIn(3)}
			r := add(&req.Resources)
			name, value, _ := strings.Cut(config(), "=")
			r.ResourceType, r.ResourceName, r.Configs = kmsg.ConfigResourceTypeTopic, s.name("aab"), []kmsg.AlterConfigsRequestResourceConfig{{Name: name, Value: &value}}
			s.send(oneOf(s, admin, controller), req)
		case 4, 5:
			req := &kmsg.DescribeConfigsRequest{Version: s.version(1, 4), IncludeSynonyms: s.oneIn(2)}
			r := add(&req.Resources)
			r.ResourceType, r.ResourceName, r.ConfigNames = kmsg.ConfigResourceTypeTopic, s.name("aab"), oneOf(s, nil, []string{"cleanup.policy", "retention.ms"})
			s.send(admin, req)
		case 6:
			s.describeTopics()
		default:
			s.metadata(s.name("abz"), s.oneIn(3))
		}
	}
}

func (s *sequence) metadata(topic string, create bool) {
	s.send(admin, &kmsg.MetadataRequest{
		Version: s.version(1, 13), Topics: []kmsg.MetadataRequestTopic{{Topic: &topic}}, AllowAutoTopicCreation: create,
		IncludeTopicAuthorizedOperations: s.oneIn(2), IncludeClusterAuthorizedOperations: s.oneIn(2),
	})
}

func (s *sequence) describeTopics() {
	req := &kmsg.DescribeTopicPartitionsRequest{ResponsePartitionLimit: 1 + s.Int32N(6)}
	req.Topics = []kmsg.DescribeTopicPartitionsRequestTopic{{Topic: s.name("b")}, {Topic: s.name("a")}}
	if s.oneIn(3) {
		req.Cursor = &kmsg.DescribeTopicPartitionsRequestCursor{Topic: s.name("aab"), Partition: s.Int32N(3)}
	}
	s.send(admin, req)
}
