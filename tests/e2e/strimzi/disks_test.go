package strimzi

import (
	"strings"
	"testing"

	"trial/sim/strimzi"
)

func TestWhetherADiskFills(t *testing.T) {
	const hour = "partitions: 3, replicas: 3, config: {retention.ms: 3600000"
	all := func(rate float64) []strimzi.WriteRate { return []strimzi.WriteRate{{BytesPerSecond: rate}} }
	for _, x := range []struct {
		name, kafka string
		more        []string
		rates       []strimzi.WriteRate
		want        strimzi.Word
		reason      string
	}{
		// 3.6 GB of retention, 0.36 GB until the deletion, and three segments of 1.07 GB
		{"fits", "", []string{threeNodes, topicOf("t", hour+"}")}, all(1e6), strimzi.Fits, "volume 0 of k-p-0 (10 GB), with up to 7.18 GB"},
		{"segments decide", "", []string{threeNodes, topicOf("t", hour+"}")}, all(2e6), strimzi.Fills, "is full 83.3 minutes after it was empty, and would need 11.1 GB"},
		{"small segments", "", []string{threeNodes, topicOf("t", hour+", segment.bytes: 10000000}")}, all(2e6), strimzi.Fits, "7.95 GB"},
		{"no rate", "", []string{threeNodes, topicOf("t", hour+"}")}, nil, strimzi.Depends, "more than 1.71 MB/s in all to t"},
		{"a rate for one topic", "", []string{threeNodes, topicOf("t", hour+"}"), topicOf("u", hour+"}")}, []strimzi.WriteRate{{Topic: "t", BytesPerSecond: 1e5}}, strimzi.Depends, "in all to u;"},
		{"limits of the brokers", "    config: {log.retention.bytes: 1000000000}\n", []string{threeNodes, topicOf("t", hour+"}")}, nil, strimzi.Fits, "6.22 GB"},
		{"no limit", "    config: {log.retention.hours: -1}\n", []string{threeNodes, topicOf("t", "")}, nil, strimzi.Fills, "at any write rate: t has no limit"},
		{"one partition has one volume", "", []string{threeNodes, topicOf("t", "config: {retention.ms: 3600000}")}, all(3e6), strimzi.Fills, "k-p-0"},
		{"tiered", "", []string{threeNodes, topicOf("t", "config: {remote.storage.enable: true, retention.ms: -1, local.retention.ms: 3600000}")}, all(1e6), strimzi.Fits, "5.03 GB"},
		{"compacted", "", []string{threeNodes, topicOf("t", "config: {cleanup.policy: compact}")}, all(1e6), strimzi.Fits, "1.43 GB"},
		{"the only broker of a rack has everything", "    rack: {topologyKey: topology.kubernetes.io/zone}\n",
			[]string{poolOf("p", bothRoles, 5, ""), topicOf("t", hour+"}")}, all(2e6), strimzi.Fills, "k-p-2"},
		{"no size", "", []string{poolYAML}, all(1), strimzi.Depends, "no size or sizeLimit"},
	} {
		a := filesOf(t, x.kafka, x.more...).JudgeDisks(x.rates, 3)
		if a.Word != x.want || !strings.Contains(a.Reason, x.reason) || len(a.Assumptions) == 0 {
			t.Errorf("%s: %s (%s), want %s (%s)", x.name, a.Word, a.Reason, x.want, x.reason)
		}
	}
}
