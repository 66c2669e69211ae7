package responses

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/internal/kafka/wire"
)

var (
	ofReplicas     = apis{kmsg.Fetch, kmsg.ListOffsets, kmsg.OffsetForLeaderEpoch}
	ofPartitions   = slices.Concat(ofReplicas, produce)
	ofCoordinators = slices.Concat(ofMembers, ofTxns)
	ofOffsets      = slices.Concat(commits, apis{kmsg.OffsetFetch})

	// withListedErrors are the APIs of producers and consumers.
	withListedErrors = slices.Concat(ofPartitions, ofCoordinators, apis{kmsg.FindCoordinator})
)

// retriableErrors has all retriable errors of withListedErrors, and the first version with each. Real clients retry only the
// errors that they expect, so Kafka converts the others: for example, a coordinator never passes on the error of its log.
var retriableErrors = []struct {
	err   *kerr.Error
	apis  apis
	since int16
}{
	{kerr.UnknownTopicOrPartition, slices.Concat(ofPartitions, ofOffsets, apis{kmsg.AddPartitionsToTxn}), 0},
	{kerr.UnknownTopicID, apis{kmsg.Produce, kmsg.Fetch}, 13},
	{kerr.UnknownTopicID, apis{kmsg.OffsetCommit, kmsg.OffsetFetch}, 10},
	{kerr.UnknownTopicID, apis{kmsg.TxnOffsetCommit}, 6},
	{kerr.NotLeaderForPartition, ofPartitions, 0},
	{kerr.ReplicaNotAvailable, ofPartitions, 0},
	{kerr.KafkaStorageError, apis{kmsg.Produce, kmsg.ListOffsets, kmsg.OffsetForLeaderEpoch}, 0},
	{kerr.KafkaStorageError, apis{kmsg.Fetch}, 6},
	{kerr.CorruptMessage, ofPartitions, 0},
	{kerr.RequestTimedOut, apis{kmsg.Produce, kmsg.ListOffsets}, 0},
	{kerr.NotEnoughReplicas, produce, 0},
	{kerr.NotEnoughReplicasAfterAppend, produce, 0},
	{kerr.ConcurrentTransactions, produce, 12}, // KIP-890

	{kerr.FencedLeaderEpoch, ofReplicas, 0},
	{kerr.UnknownLeaderEpoch, ofReplicas, 0},
	{kerr.LeaderNotAvailable, apis{kmsg.ListOffsets}, 0},
	{kerr.OffsetNotAvailable, apis{kmsg.ListOffsets}, 5}, // KIP-207
	{kerr.OffsetNotAvailable, apis{kmsg.Fetch}, 0},
	{kerr.InconsistentTopicID, apis{kmsg.Fetch}, 0},
	{kerr.FetchSessionIDNotFound, apis{kmsg.Fetch}, 7},
	{kerr.InvalidFetchSessionEpoch, apis{kmsg.Fetch}, 7},
	{kerr.FetchSessionTopicIDError, apis{kmsg.Fetch}, 7},

	{kerr.CoordinatorNotAvailable, slices.Concat(ofCoordinators, apis{kmsg.FindCoordinator}), 0},
	{kerr.NotCoordinator, ofCoordinators, 0},
	{kerr.CoordinatorLoadInProgress, ofCoordinators, 0},
	{kerr.ConcurrentTransactions, ofTxns, 0},
	{kerr.UnstableOffsetCommit, apis{kmsg.OffsetFetch}, 7}, // KIP-447
}

// checkRetriableOfAPI checks R1 for a retriable error. Other releases of Kafka have other lists.
func (x *exchange) checkRetriableOfAPI(code int16) {
	if x.cfg.State == nil || !slices.Contains(withListedErrors, x.key) || x.forced(code) {
		return
	}
	x.r1.Evaluated++
	for _, e := range retriableErrors {
		if e.err.Code == code && x.version >= e.since && slices.Contains(e.apis, x.key) {
			return
		}
	}
	x.fail(x.r1, "%s, which is not an error of this version of the API", checks.Words(wire.ErrorName(code)))
}
