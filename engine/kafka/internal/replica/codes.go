package replica

import "github.com/twmb/franz-go/pkg/kerr"

// The error codes that this package returns or handles.
var (
	codeStorageError                 = kerr.KafkaStorageError.Code
	codeNotLeader                    = kerr.NotLeaderForPartition.Code
	codeFencedEpoch                  = kerr.FencedLeaderEpoch.Code
	codeUnknownEpoch                 = kerr.UnknownLeaderEpoch.Code
	codeOutOfRange                   = kerr.OffsetOutOfRange.Code
	codeOffsetNotAvailable           = kerr.OffsetNotAvailable.Code
	codeNotEnoughReplicas            = kerr.NotEnoughReplicas.Code
	codePolicyViolation              = kerr.PolicyViolation.Code
	codeNotEnoughReplicasAfterAppend = kerr.NotEnoughReplicasAfterAppend.Code
	codeInvalidRequiredAcks          = kerr.InvalidRequiredAcks.Code
	codeTimedOut                     = kerr.RequestTimedOut.Code
	codeUnsupported                  = kerr.UnsupportedVersion.Code
	codeUnknownTopic                 = kerr.UnknownTopicOrPartition.Code
	codeUnknownTopicID               = kerr.UnknownTopicID.Code
	codeInvalidUpdateVersion         = kerr.InvalidUpdateVersion.Code
	codeInvalidRequest               = kerr.InvalidRequest.Code
	codeNewLeaderElected             = kerr.NewLeaderElected.Code
	codeOperationNotAttempted        = kerr.OperationNotAttempted.Code
	codeOutOfOrderSequence           = kerr.OutOfOrderSequenceNumber.Code
	codeInvalidProducerEpoch         = kerr.InvalidProducerEpoch.Code
	codeIneligibleReplica            = kerr.IneligibleReplica.Code
)
