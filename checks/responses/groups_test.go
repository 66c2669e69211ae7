package responses_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
)

func TestADowngradeKeepsAPartitionOfADeletedTopic(t *testing.T) {
	for _, c := range []struct {
		name       string
		classic    bool
		partitions int32 // of the new topic; the old one had two
		violations int
	}{
		{"the new topic is smaller", true, 1, 0},
		{"it has the same size", true, 2, 1},
		{"the group was never classic", false, 1, 1},
	} {
		b := newBench(true)
		add := func(topic image.UUID, partition int32) {
			b.apply(&image.PartitionRecord{TopicID: topic, PartitionID: partition, Replicas: []int32{1}, ISR: []int32{1}, Leader: 1})
		}
		add(tp.ID, 1)
		b.list()
		if c.classic {
			b.join()
		}
		again := image.UUID{99}
		b.apply(&image.RemoveTopic{TopicID: tp.ID})
		b.apply(&image.TopicRecord{Name: "t", TopicID: again})
		for p := range c.partitions {
			add(again, p)
		}
		join := &kmsg.ConsumerGroupHeartbeatRequest{Group: "g", MemberID: "new", RebalanceTimeoutMillis: 6000, SubscribedTopicNames: []string{"t"}}
		b.send(join)(&kmsg.ConsumerGroupHeartbeatResponse{ErrorCode: kerr.UnknownServerError.Code})
		if got := b.Findings().Violations(); len(got) != c.violations {
			t.Errorf("%s: got %v, want %d violations", c.name, got, c.violations)
		}
	}
}
