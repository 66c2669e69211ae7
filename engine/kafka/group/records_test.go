package group

import (
	"fmt"
	"testing"

	"trial/clock"
	"trial/engine/kafka/coord"
	"trial/engine/kafka/group/assign"
)

// The records have the encoding of GroupCoordinatorRecordSerde in Apache Kafka 4.3.0, which
// parsed each of them and wrote the same bytes.
func TestRecordsHaveKafkasEncoding(t *testing.T) {
	a := assign.Partition{Topic: [16]byte{1}, Index: 3}
	m := &consumerMember{
		memberState: memberState{id: "m", epoch: 7, previousEpoch: 6, state: unrevokedPartitions, instance: new("i"), client: Client{"app", "/10.0.0.1"}, rebalanceTimeoutMs: 30_000},
		topicNames:  []string{"a", "b"}, regex: "b.*", assigned: map[assign.Partition]int32{a: 5}, revoking: map[assign.Partition]int32{{Topic: [16]byte{2}}: 4},
	}
	g := &classicGroup{id: "g", phaseStartMs: 99, protocolType: "consumer", protocol: "range", generation: 2, leader: "m"}
	g.members = []*classicMember{{id: "m", instance: new("i"), client: Client{"app", "/h"}, sessionTimeout: 10 * clock.Second, rebalanceTimeout: clock.Minute, protocols: []protocol{{"range", []byte{1}}}, assignment: []byte{2}}}
	for _, c := range []struct {
		what   string
		record coord.Record
		want   string
	}{
		{"offset", offsetRecord("g", topicPartition{"a", 1}, &offset{position: 5, leaderEpoch: 7, metadata: "m", commitMs: 99, expireMs: -1, topicID: [16]byte{1}}),
			"000100016700016100000001 0004000000000000000500000007026d000000000000006301001001000000000000000000000000000000"},
		{"offset that expires", offsetRecord("g", topicPartition{"a", 1}, &offset{position: 5, commitMs: 99, expireMs: 100}),
			"000100016700016100000001 00010000000000000005000000000000000000630000000000000064"},
		{"offset tombstone", offsetTombstone("g", topicPartition{"a", 1}),
			"000100016700016100000001 "},
		{"classic group", classicRecord(g, (*classicMember).storedAssignment),
			"0002000167 00030008636f6e73756d657200000002000572616e676500016d00000000000000630000000100016d000169000361707000022f680000ea600000271000000001010000000102"},
		{"empty group", emptyGroupRecord("g", 99),
			"0002000167 0003000000000000ffffffff000000000000006300000000"},
		{"group epoch", groupEpochRecord("g", 3, 4),
			"0003000167 0000000000030100080000000000000004"},
		{"member", memberRecord("g", m),
			"000500016700016d 0000026900046170700a2f31302e302e302e31030261026204622e2a000075300001000100"},
		{"member of the classic protocol", memberRecord("g", &consumerMember{memberState: memberState{id: "m", rebalanceTimeoutMs: 9, classic: &classicMetadata{8, []protocol{{"range", []byte{1, 2}}}}}}),
			"000500016700016d 000000000101010100000009000100110100000008020672616e67650301020000"},
		{"target epoch", targetEpochRecord(consumerKind, "g", 3, 99),
			"0006000167 0000000000030100080000000000000063"},
		{"target of a member", targetAssignmentRecord("g", "m", []assign.Partition{a}),
			"000700016700016d 0000020100000000000000000000000000000002000000030000"},
		{"current assignment of a member", currentAssignmentRecord("g", m),
			"000800016700016d 000000000007000000060102010000000000000000000000000000000200000003010005020000000502020000000000000000000000000000000200000000010005020000000400"},
		{"expression", regexRecord("g", "b.*", resolvedRegex{[]string{"b"}, 2, 99}),
			"00100001670003622e2a 00000202620000000000000002000000000000006300"},
	} {
		if got := fmt.Sprintf("%x %x", c.record.Key, c.record.Value); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.what, got, c.want)
		}
	}
}
