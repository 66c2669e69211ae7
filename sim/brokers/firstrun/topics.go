package firstrun

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/ask"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/cluster/plan"
)

// topicName is the topic for the records of the first run.
const topicName = "first-run"

// partitions returns their number in that topic. Two of them get the same leader.
func (s *session) partitions() int { return len(s.links) + 1 }

// askTopics finds out how a topic is created, and what it then has.
func (s *session) askTopics() error {
	replicas := len(s.links)
	err := s.insist(startsWithin/2, func() error { return s.create(replicas) })
	refusal := s.reason(err)
	if err != nil { // plans do not wait for what the engine refuses
		s.Start = -clock.Duration(s.w.Now())
	}
	if err != nil && replicas > 1 {
		err = s.retry(worksWithin, func() error { return s.create(1) })
		s.Replicas = 1
	}
	if err != nil {
		s.ByMetadata, s.Replicas = true, 0
		refusal = cmp.Or(s.Versions.Lacks(ask.Versions{kmsg.CreateTopics: 0}), refusal)
	}
	err = s.insist(2*worksWithin, s.findLeader)
	switch {
	case err != nil && s.ByMetadata:
		return fmt.Errorf("no topic can be created: %s, and Metadata creates none (%w). The broker must allow one of the two", refusal, err)
	case err != nil:
		return fmt.Errorf("a new topic gets no leader: %s", s.reason(err))
	}
	s.noteShape(refusal)
	return nil
}

// create does not trust TOPIC_ALREADY_EXISTS, which some brokers have for any failure.
func (s *session) create(replicas int) error {
	err := ask.CreateTopic(s.send, topicName, s.partitions(), replicas, nil)
	if !errors.Is(err, kerr.TopicAlreadyExists) {
		return err
	}
	m, unknown := ask.Call[*kmsg.MetadataResponse](s.send, ask.AnyBroker, kmsg.NewPtrMetadataRequest())
	if unknown == nil && len(ask.TopicIn(m, topicName).Partitions) > 0 {
		return nil
	}
	s.sent = kmsg.CreateTopics
	return err
}

// tryCreation asks for a topic like the one that a Metadata request has created.
func (s *session) tryCreation() error {
	return ask.CreateTopic(s.send, s.unused(topicName+"-created"), len(s.topic.Partitions), max(len(s.partition().Replicas), 1), nil)
}

// findLeader reads the metadata of the topic, whose first partition must have a leader.
func (s *session) findLeader() error {
	t, err := ask.Topic(func(broker int32, req kmsg.Request) (kmsg.Response, error) {
		req.(*kmsg.MetadataRequest).AllowAutoTopicCreation = s.ByMetadata
		return s.send(broker, req)
	}, topicName)
	if err != nil {
		return err
	}
	slices.SortFunc(t.Partitions, func(a, b kmsg.MetadataResponseTopicPartition) int { return cmp.Compare(a.Partition, b.Partition) })
	if s.byID[t.Partitions[0].Leader] == nil {
		return fmt.Errorf("its leader %d is none of the brokers", t.Partitions[0].Leader)
	}
	s.topic = t
	return nil
}

func (s *session) partition() kmsg.MetadataResponseTopicPartition { return s.topic.Partitions[0] }

// noteShape compares the topic with the request for it. refusal is why the first such request has failed, or "".
func (s *session) noteShape(refusal string) {
	if n := int32(len(s.topic.Partitions)); s.ByMetadata {
		s.Partitions = n
		s.lack("topics with configs, or without exactly "+phrase.Count(n, "partition"), refusal)
		s.lack(plan.TopicDeletion, refusal)
	} else if int(n) != s.partitions() {
		s.Partitions = n
		s.lack("topics without exactly "+phrase.Count(n, "partition"), "CreateTopics ignores their number")
	}
	if n := int32(max(len(s.partition().Replicas), 1)); int(n) < len(s.links) {
		s.Replicas = n
		s.lack("topics with more than "+phrase.Count(n, "replica"), cmp.Or(refusal, "CreateTopics ignores their number"))
	}
	if s.topic.TopicID == [16]byte{} {
		const byName = 12 // the last version of both requests with the names of topics
		s.Versions[kmsg.Produce], s.Versions[kmsg.Fetch] = min(s.Versions[kmsg.Produce], byName), min(s.Versions[kmsg.Fetch], byName)
		s.lack(plan.TopicIDs, "Metadata has none")
	}
}

// drawnConfigs are the topic configs of generated plans, each with the value that a broker is most likely to refuse.
var drawnConfigs = map[string]string{
	plan.CleanupPolicy: "compact,delete", "compression.type": "lz4", plan.DeleteRetention: "1", "file.delete.delay.ms": "1", "index.interval.bytes": "1",
	"max.compaction.lag.ms": "500", "max.message.bytes": "2000", "message.timestamp.type": "LogAppendTime", "min.cleanable.dirty.ratio": "0.01",
	plan.MinCompactionLag: "1", plan.MinISR: "2", "retention.bytes": "5000", "retention.ms": "3000", "segment.ms": "400",
}

// askConfigs tries all topic configs at once, and each alone if the broker refuses that.
func (s *session) askConfigs() error {
	keys := slices.Sorted(maps.Keys(drawnConfigs))
	if s.ByMetadata {
		s.Configs = xslices.Map(keys, func(key string) plan.Lack { return plan.Lack{What: key, Why: "only Metadata creates topics"} })
		return nil
	}
	const absent = topicName + "-absent"
	_, _ = ask.Topic(s.send, absent) // the second response counts, because a creation may take some time
	err := s.tryConfigs(topicName+"-configs", keys)
	for i := 0; err != nil && i < len(keys); i++ {
		refusal := s.tryConfigs(fmt.Sprint(topicName, "-", i), keys[i:i+1])
		if refusal != nil {
			s.Configs = append(s.Configs, plan.Lack{What: keys[i], Why: s.reason(refusal)})
		}
	}
	s.mergeMessages()
	_, err = ask.Topic(s.send, absent)
	s.Unasked = err == nil || errors.Is(err, kerr.LeaderNotAvailable)
	if s.Unasked {
		s.note("the broker creates each topic that a Metadata request names, so the clients wait until the topics of the plan exist")
	}
	return nil
}

// mergeMessages gives the configs whose messages differ only by their names the first of these, so that they share a line.
func (s *session) mergeMessages() {
	first := map[string]string{}
	for i, l := range s.Configs {
		form := strings.ReplaceAll(l.Why, l.What, "")
		first[form] = cmp.Or(first[form], l.Why)
		s.Configs[i].Why = first[form]
	}
}

// tryConfigs creates a topic with some configs, and notes those that it does not have afterwards.
func (s *session) tryConfigs(name string, keys []string) error {
	replicas, set := cmp.Or(int(s.Replicas), len(s.links)), map[string]string{}
	for _, key := range keys {
		set[key] = drawnConfigs[key]
	}
	if set[plan.MinISR] != "" && replicas == 1 {
		set[plan.MinISR] = "1"
	}
	err := s.retry(clock.Second, func() error { return ask.CreateTopic(s.send, name, 1, replicas, set) })
	if err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
		return err
	}
	var has map[string]string
	err = s.retry(3*clock.Second, func() (err error) {
		has, err = ask.TopicConfigs(s.send, name)
		return err
	})
	if err != nil {
		s.Notes = xslices.AppendNew(s.Notes, "the broker may ignore topic configs: "+cmp.Or(s.Versions.Lacks(ask.Versions{kmsg.DescribeConfigs: 0}), s.reason(err)))
		return nil
	}
	for _, key := range keys {
		// The second condition is for a list in another order or form.
		if !strings.EqualFold(has[key], set[key]) && !strings.Contains(has[key], "compact") {
			s.Configs = append(s.Configs, plan.Lack{What: key, Why: "CreateTopics accepts the value, but DescribeConfigs does not show it"})
		}
	}
	return nil
}
