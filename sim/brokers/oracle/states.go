package oracle

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// state is a set of the parts of a broker's state that belong to one sequence. After a request has changed a part differently
// in two engines, the responses that depend on it would only repeat that difference.
type state uint8

const (
	topics state = 1 << iota
	configs
	logs
	members
	offsets
	transactions
	shares
	others
)

// use is what the response to an API depends on, and what its request changes.
type use struct{ reads, writes state }

var uses = map[kmsg.Key]use{
	kmsg.ApiVersions: {}, kmsg.FindCoordinator: {}, kmsg.DescribeCluster: {},

	kmsg.Metadata: {topics, topics}, kmsg.CreateTopics: {topics, topics}, kmsg.DeleteTopics: {topics, topics}, kmsg.CreatePartitions: {topics, topics},
	kmsg.DescribeTopicPartitions: {topics, 0}, kmsg.DescribeConfigs: {topics, 0},
	kmsg.AlterConfigs: {topics, configs}, kmsg.IncrementalAlterConfigs: {topics, configs},

	kmsg.Produce: {topics | configs | logs | transactions, logs}, kmsg.DeleteRecords: {topics | logs, logs}, kmsg.WriteTxnMarkers: {logs, logs},
	kmsg.Fetch: {topics | logs, 0}, kmsg.ListOffsets: {topics | logs, 0}, kmsg.OffsetForLeaderEpoch: {topics | logs, 0},
	kmsg.DescribeProducers: {topics | logs, 0},

	kmsg.JoinGroup: {members, members}, kmsg.SyncGroup: {members, members}, kmsg.Heartbeat: {members, members}, kmsg.LeaveGroup: {members, members},
	kmsg.ConsumerGroupHeartbeat: {topics | configs | members, members}, kmsg.ShareGroupHeartbeat: {topics | configs | members, members},
	kmsg.StreamsGroupHeartbeat: {topics | members, members}, kmsg.DeleteGroups: {members | offsets, members | offsets},
	kmsg.DescribeGroups: {members | offsets, 0}, kmsg.ListGroups: {members | offsets, 0}, kmsg.ConsumerGroupDescribe: {members | offsets, 0},
	kmsg.OffsetCommit: {topics | members, offsets}, kmsg.OffsetDelete: {topics | members | offsets, offsets}, kmsg.OffsetFetch: {members | offsets, 0},

	kmsg.InitProducerID: {transactions, transactions}, kmsg.AddPartitionsToTxn: {topics | transactions, transactions},
	kmsg.AddOffsetsToTxn: {transactions, transactions}, kmsg.TxnOffsetCommit: {topics | members | transactions, offsets | transactions},
	kmsg.EndTxn: {transactions, transactions | logs | offsets}, kmsg.DescribeTransactions: {transactions, 0}, kmsg.ListTransactions: {transactions, 0},
}

func useOf(key kmsg.Key) use {
	u, known := uses[key]
	switch {
	case known:
		return u
	case strings.Contains(key.Name(), "Share"), strings.Contains(key.Name(), "Streams"):
		return use{^others, shares}
	}
	return use{topics | others, others}
}

// stateFields are the fields in which the response to a change shows the new state.
var stateFields = []string{"BaseOffset", "LowWatermark", "Generation", "MemberEpoch", "ProducerEpoch", "AcquiredRecords"}

// isChoice reports whether a field shows the leader of a group or the assignment of a coordinator. Kafka chooses both by random ids.
func isChoice(key kmsg.Key, field string) bool {
	return key == kmsg.JoinGroup && (field == "LeaderID" || field == "Members") || strings.Contains(field, "Assignment.")
}

// mayHaveChanged reports whether a request may have had an effect, by its response or the lack of one.
func mayHaveChanged(resp kmsg.Response) bool {
	if _, only := resp.(*kmsg.MetadataResponse); only { // otherReplay.lacksTopic has its effect
		return false
	}
	codes := codesOf(resp)
	return len(codes) == 0 || slices.Contains(codes, 0) || slices.Contains(codes, kerr.MemberIDRequired.Code)
}
