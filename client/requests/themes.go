package requests

import "github.com/twmb/franz-go/pkg/kmsg"

// Theme is a set of related requests, which use the same state. Themes are chosen by weight.
type Theme struct {
	Weight  int
	First   []kmsg.Key // requests at the start, with usual values
	Then    []kmsg.Key // following requests; empty means all APIs that the broker advertises
	Control bool       // most requests go to the controller listener, if it advertises them
	LogsIn  bool       // the requests from the first SaslHandshake on use a new connection
}

// Themes need no authentication.
var Themes = []Theme{
	{Weight: 8},
	{Weight: 4, First: []kmsg.Key{kmsg.CreateTopics}},
	{Weight: 5, First: []kmsg.Key{kmsg.CreateTopics}, Control: true},
	{Weight: 6, First: []kmsg.Key{kmsg.CreateTopics}, Then: []kmsg.Key{kmsg.Produce, kmsg.Produce, kmsg.Fetch, kmsg.Fetch, kmsg.ListOffsets, kmsg.DeleteRecords,
		kmsg.OffsetForLeaderEpoch, kmsg.DescribeProducers, kmsg.InitProducerID, kmsg.DescribeLogDirs, kmsg.Metadata}},
	{Weight: 6, First: []kmsg.Key{kmsg.CreateTopics, kmsg.InitProducerID}, Then: []kmsg.Key{kmsg.InitProducerID, kmsg.AddPartitionsToTxn, kmsg.AddPartitionsToTxn, kmsg.AddOffsetsToTxn,
		kmsg.TxnOffsetCommit, kmsg.EndTxn, kmsg.EndTxn, kmsg.Produce, kmsg.Fetch, kmsg.DescribeTransactions, kmsg.ListTransactions,
		kmsg.WriteTxnMarkers, kmsg.DescribeProducers, kmsg.OffsetFetch}},
	{Weight: 6, First: []kmsg.Key{kmsg.CreateTopics, kmsg.JoinGroup}, Then: []kmsg.Key{kmsg.JoinGroup, kmsg.JoinGroup, kmsg.SyncGroup, kmsg.SyncGroup, kmsg.Heartbeat, kmsg.LeaveGroup,
		kmsg.OffsetCommit, kmsg.OffsetFetch, kmsg.DescribeGroups, kmsg.ListGroups, kmsg.DeleteGroups, kmsg.OffsetDelete, kmsg.ConsumerGroupDescribe}},
	{Weight: 5, First: []kmsg.Key{kmsg.CreateTopics, kmsg.ConsumerGroupHeartbeat}, Then: []kmsg.Key{kmsg.ConsumerGroupHeartbeat, kmsg.ConsumerGroupHeartbeat, kmsg.ConsumerGroupDescribe,
		kmsg.DescribeGroups, kmsg.ListGroups, kmsg.OffsetCommit, kmsg.OffsetFetch, kmsg.DeleteGroups, kmsg.JoinGroup, kmsg.OffsetDelete}},
	{Weight: 6, First: []kmsg.Key{kmsg.CreateTopics}, Then: []kmsg.Key{kmsg.CreateTopics, kmsg.DeleteTopics, kmsg.CreatePartitions, kmsg.Metadata, kmsg.Metadata, kmsg.DescribeTopicPartitions,
		kmsg.DescribeConfigs, kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs, kmsg.ElectLeaders, kmsg.AlterPartitionAssignments,
		kmsg.ListPartitionReassignments, kmsg.AlterReplicaLogDirs, kmsg.DescribeLogDirs}},
}

// Choose returns one of some themes.
func Choose(all []Theme, intN func(int) int) (chosen Theme) {
	total := 0
	for _, t := range all {
		total += t.Weight
	}
	at := intN(total)
	for _, chosen = range all {
		if at -= chosen.Weight; at < 0 {
			break
		}
	}
	return chosen
}
