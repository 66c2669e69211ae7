package fencing

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/internal/model/traffic"
)

// The values by which Kafka fences.
const (
	leaderEpoch      = "leader epoch"
	quorumEpoch      = "quorum epoch"
	producerEpoch    = "producer epoch"
	coordinatorEpoch = "coordinator epoch"
	generation       = "generation"
	memberEpoch      = "member epoch"
	memberID         = "member id"
	instanceID       = "instance id"
)

// row says how the requests of an API are checked. Either function may be nil.
type row struct {
	// epochs compares the epochs in an exchange with those that the node has had before.
	epochs func(*Model, *traffic.Exchange)
	// claim returns who the sender says it is, for a comparison with the state of its coordinator; or nil.
	claim func(kmsg.Request) claim
}

var table = [...]row{
	kmsg.Fetch:                {epochs: (*Model).fetch},
	kmsg.ListOffsets:          {epochs: (*Model).listOffsets},
	kmsg.OffsetForLeaderEpoch: {epochs: (*Model).offsetForLeaderEpoch},
	kmsg.AlterPartition:       {epochs: (*Model).alterPartition},

	kmsg.Vote:             {epochs: (*Model).quorum},
	kmsg.BeginQuorumEpoch: {epochs: (*Model).quorum},
	kmsg.EndQuorumEpoch:   {epochs: (*Model).quorum},
	kmsg.FetchSnapshot:    {epochs: (*Model).quorum},

	kmsg.Produce:            {epochs: (*Model).produce},
	kmsg.WriteTxnMarkers:    {epochs: (*Model).markers},
	kmsg.InitProducerID:     {(*Model).transaction, producerOf},
	kmsg.AddPartitionsToTxn: {(*Model).transaction, producerOf},
	kmsg.AddOffsetsToTxn:    {(*Model).transaction, producerOf},
	kmsg.EndTxn:             {(*Model).transaction, producerOf},
	kmsg.TxnOffsetCommit:    {(*Model).txnOffsetCommit, memberOf},

	kmsg.JoinGroup:              {claim: memberOf},
	kmsg.SyncGroup:              {(*Model).classicMember, memberOf},
	kmsg.Heartbeat:              {claim: memberOf}, // a coordinator that loads its log accepts any heartbeat
	kmsg.LeaveGroup:             {claim: memberOf},
	kmsg.OffsetCommit:           {(*Model).classicMember, memberOf},
	kmsg.OffsetFetch:            {claim: memberOf},
	kmsg.ConsumerGroupHeartbeat: {(*Model).consumerMember, memberOf},
	kmsg.ShareGroupHeartbeat:    {claim: memberOf},
	kmsg.StreamsGroupHeartbeat:  {claim: memberOf},
}

func rowOf(key kmsg.Key) row {
	if key < 0 || int(key) >= len(table) {
		return row{}
	}
	return table[key]
}

// Reads reports whether the model needs the requests of an API.
func Reads(key kmsg.Key) bool {
	r := rowOf(key)
	return r.epochs != nil || r.claim != nil || key == kmsg.DeleteTopics
}
