package responses_test

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
)

// leads gives a topic a single partition, which is on n1 and n2.
func (b *bench) leads(leader int32, topic string, epoch int32) {
	id := [16]byte{byte(len(topic))}
	if b.image.Topic(topic) == nil {
		b.apply(&image.TopicRecord{Name: topic, TopicID: id})
	}
	b.apply(&image.PartitionRecord{TopicID: id, Replicas: []int32{1, 2}, ISR: []int32{1, 2}, Leader: leader, LeaderEpoch: epoch})
}

func TestDutiesToRefuse(t *testing.T) {
	loads := func(b *bench) {
		b.leads(1, checks.GroupTopic, 0)
		b.OnFact(b.now, 1, view.CoordinatorLog{TP: view.TP{Topic: checks.GroupTopic}, Step: view.CoordinatorLoaded})
	}
	offsets := func(b *bench, code int16) {
		b.send(&kmsg.OffsetFetchRequest{Version: 2, Group: "g"})(&kmsg.OffsetFetchResponse{ErrorCode: code})
	}
	finds := func(b *bench, node int32) {
		b.send(&kmsg.FindCoordinatorRequest{CoordinatorKey: "g"})(&kmsg.FindCoordinatorResponse{NodeID: node})
	}
	fetchesFromFollower := func(b *bench, replica int32) {
		b.leads(2, "t", 1)
		req := kmsg.NewPtrFetchRequest()
		req.Version, req.ReplicaID, req.ClusterID = 12, replica, new("any")
		req.Topics = []kmsg.FetchRequestTopic{{Topic: "t", Partitions: []kmsg.FetchRequestTopicPartition{{}}}}
		b.send(req)(&kmsg.FetchResponse{Topics: []kmsg.FetchResponseTopic{{Topic: "t", Partitions: []kmsg.FetchResponseTopicPartition{{RecordBatches: batch(0)}}}}})
	}
	for _, c := range []struct {
		name, want string
		do         func(b *bench)
	}{
		{"a leader accepts a batch", "", func(b *bench) { b.produce(5)(0) }},
		{"a former one", "R5", func(b *bench) { b.leads(2, "t", 1); b.produce(5)(0) }},
		{"that led when it arrived", "", func(b *bench) { answer := b.produce(5); b.leads(2, "t", 1); answer(0) }},
		{"a follower serves an old consumer", "R5", func(b *bench) { b.leads(2, "t", 1); b.fetch(5, 0) }},
		{"a new one that sends a cluster id", "", func(b *bench) { fetchesFromFollower(b, -1) }},
		{"another follower", "R5", func(b *bench) { fetchesFromFollower(b, 3) }},
		{"a coordinator returns offsets", "", func(b *bench) { loads(b); offsets(b, 0) }},
		{"a former one", "R5", func(b *bench) { loads(b); b.leads(2, checks.GroupTopic, 1); offsets(b, 0) }},
		{"which refuses", "", func(b *bench) { loads(b); b.leads(2, checks.GroupTopic, 1); offsets(b, kerr.NotCoordinator.Code) }},
		{"which fences a member", "R5", func(b *bench) { b.leads(2, checks.GroupTopic, 1); b.beat(1, kerr.UnknownMemberID.Code) }},
		{"one that has not loaded again", "R5", func(b *bench) { loads(b); b.leads(1, checks.GroupTopic, 2); offsets(b, 0) }},
		{"which accepts a heartbeat", "", func(b *bench) { b.leads(1, checks.GroupTopic, 2); b.beat(1, 0) }},
		{"one that has loaded, and says that it loads", "R4", func(b *bench) { loads(b); offsets(b, kerr.CoordinatorLoadInProgress.Code) }},
		{"the coordinator is found", "", func(b *bench) { loads(b); finds(b, 1) }},
		{"another broker", "R3", func(b *bench) { loads(b); finds(b, 2) }},
		{"a batch at the limit", "", func(b *bench) { b.set("max.message.bytes", "73"); b.produce(5)(0) }},
		{"above it", "R3", func(b *bench) { b.set("max.message.bytes", "72"); b.produce(5)(0) }},
		{"without a key", "R3", func(b *bench) { b.set("cleanup.policy", "compact"); b.produce(5)(0) }},
		{"too old", "R3", func(b *bench) { b.set("message.timestamp.before.max.ms", "1000"); b.produce(5)(0) }},
	} {
		b := newBench(true)
		c.do(b)
		var got []string
		for _, v := range b.Findings().Violations() {
			got = append(got, v.Rule)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %v, want %q", c.name, b.Findings().Violations(), c.want)
		}
	}
}
