package kafka

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
)

func joinStreams() *kmsg.StreamsGroupHeartbeatRequest {
	none := []kmsg.TaskIDs{}
	return &kmsg.StreamsGroupHeartbeatRequest{
		Group: "g", MemberID: "m", ActiveTasks: none, StandbyTasks: none, WarmupTasks: none,
		Topology: &kmsg.StreamsGroupHeartbeatRequestTopology{Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{{
			SourceTopics: []string{"t"}, StateChangelogTopics: []kmsg.TopicInfo{{Topic: "store"}, {Topic: "wide", ReplicationFactor: 2}},
		}}},
	}
}

func TestOldDataKeepsItsFeaturesUntilTheyAreRaised(t *testing.T) {
	release := Release43
	c := newCluster(t, 1, 1, func(cfg *Config) {
		small(cfg)
		cfg.Release, cfg.Settings["offsets.topic.replication.factor"] = release, "1"
	})
	c.up()
	c.createTopic("t", 3, 1)
	release = Release44
	c.Kill(1)
	c.Start(1)
	c.Run(30 * clock.Second)
	c.up()
	join := func() *kmsg.StreamsGroupHeartbeatResponse {
		code := func(r kmsg.Response) int16 { return r.(*kmsg.StreamsGroupHeartbeatResponse).ErrorCode }
		return c.ask(0, "g", 1, joinStreams(), code).(*kmsg.StreamsGroupHeartbeatResponse)
	}
	unregister := func() int16 {
		return c.conn(1).call(&kmsg.UnregisterControllerRequest{ControllerID: 7}, 0).(*kmsg.UnregisterControllerResponse).ErrorCode
	}
	c.client.dial("n1:9093").call(&kmsg.ControllerRegistrationRequest{ControllerID: 7, Features: []kmsg.ControllerRegistrationRequestFeature{
		{Name: metadataFeature, MaxSupportedVersion: 33},
	}}, 0)
	raise := func(name string, level int16) int16 {
		defer c.Run(clock.Second)
		req := &kmsg.UpdateFeaturesRequest{FeatureUpdates: []kmsg.UpdateFeaturesRequestFeatureUpdate{{Feature: name, MaxVersionLevel: level, UpgradeType: 1}}}
		return c.conn(1).call(req, 2).(*kmsg.UpdateFeaturesResponse).ErrorCode
	}
	got := []int16{join().ErrorCode, unregister(), raise(metadataFeature, 33), raise(streamsFeature, 1), unregister(), unregister(), raise(streamsFeature, 1), join().ErrorCode}
	unsupported := kerr.UnsupportedVersion.Code
	if want := []int16{unsupported, unsupported, 0, kerr.InvalidUpdateVersion.Code, 0, kerr.ControllerIDNotRegistered.Code, 0, 0}; !slices.Equal(got, want) {
		t.Fatalf("error codes %v, want %v", got, want)
	}
	c.awaitTopic("store")
	c.Run(clock.Second)
	if status := fmt.Sprint(join().Status); len(c.broker(1).image.Topic("store").Partitions) != 3 || !strings.Contains(status, "missing: wide; Creation failed: wide (Unable to replicate") {
		t.Errorf("status %s", status)
	}
}

func TestAClientLearnsThatItHasReachedAnotherBroker(t *testing.T) {
	c := single(t)
	own := &c.broker(1).cfg.ClusterID
	for _, x := range []struct {
		cluster *string
		node    int32
		want    error
	}{{nil, -1, nil}, {own, 1, nil}, {own, 2, kerr.RebootstrapRequired}, {new("other"), 1, kerr.RebootstrapRequired}, {own, -1, kerr.InvalidRequest}} {
		req := &kmsg.ApiVersionsRequest{ClientSoftwareName: "a", ClientSoftwareVersion: "1", ClusterID: x.cluster, NodeID: x.node}
		if got := kerr.ErrorForCode(c.conn(1).call(req, 5).(*kmsg.ApiVersionsResponse).ErrorCode); got != x.want {
			t.Errorf("node %d: %v, want %v", x.node, got, x.want)
		}
	}
}
