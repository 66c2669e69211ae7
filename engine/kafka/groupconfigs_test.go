package kafka

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The configs of a group override those of the broker, within the limits that the
// broker sets.
func TestAGroupHasItsOwnConfigs(t *testing.T) {
	c := single(t, "offsets.topic.num.partitions", "1", "offsets.topic.replication.factor", "1", "group.consumer.min.heartbeat.interval.ms", "2000")
	alter := func(group, name, value string) int16 {
		req := kmsg.NewPtrIncrementalAlterConfigsRequest()
		r := kmsg.NewIncrementalAlterConfigsRequestResource()
		r.ResourceType, r.ResourceName = kmsg.ConfigResourceTypeGroupConfig, group
		r.Configs = []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: name, Value: &value}}
		req.Resources = append(req.Resources, r)
		return c.conn(1).call(req, 1).(*kmsg.IncrementalAlterConfigsResponse).Resources[0].ErrorCode
	}
	const heartbeat, session = "consumer.heartbeat.interval.ms", "consumer.session.timeout.ms"
	for _, x := range []struct {
		group, name, value string
		want               int16
	}{
		{"g", heartbeat, "3000", 0},
		{"g", heartbeat, "1999", kerr.InvalidConfig.Code},
		{"g", session, "60001", kerr.InvalidConfig.Code},
		{"g", session, "soon", kerr.InvalidConfig.Code},
		{"g", "segment.ms", "1", kerr.InvalidConfig.Code},
		{"", heartbeat, "3000", kerr.InvalidRequest.Code},
	} {
		if got := alter(x.group, x.name, x.value); got != x.want {
			t.Errorf("%q %s=%s: code %d, want %d", x.group, x.name, x.value, got, x.want)
		}
	}
	for group, want := range map[string]int32{"g": 3000, "h": 5000} {
		beat := kmsg.NewPtrConsumerGroupHeartbeatRequest()
		beat.Group, beat.MemberID, beat.RebalanceTimeoutMillis, beat.Topics = group, "k", 10_000, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
		beat.SubscribedTopicNames = []string{"t"}
		code := func(r kmsg.Response) int16 { return r.(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode }
		if got := c.ask(0, group, 1, beat, code).(*kmsg.ConsumerGroupHeartbeatResponse); got.HeartbeatIntervalMillis != want {
			t.Errorf("members of %s are to send heartbeats each %d ms, want %d", group, got.HeartbeatIntervalMillis, want)
		}
	}
	req := kmsg.NewPtrDescribeConfigsRequest()
	r := kmsg.NewDescribeConfigsRequestResource()
	r.ResourceType, r.ResourceName = kmsg.ConfigResourceTypeGroupConfig, "g"
	req.Resources = append(req.Resources, r)
	got := c.conn(1).call(req, 4).(*kmsg.DescribeConfigsResponse).Resources[0]
	if len(got.Configs) != 21 || *got.Configs[1].Value != "3000" || got.Configs[1].Source != kmsg.ConfigSourceGroupConfig || *got.Configs[2].Value != "45000" ||
		got.Configs[2].Source != kmsg.ConfigSourceDefaultConfig {
		t.Errorf("described: %+v", got)
	}
}
