package responses

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/xkerr"
)

type apis = []kmsg.Key

// cause is a state that justifies an error.
type cause struct {
	err   *kerr.Error
	apis  apis // nil: all
	text  string
	holds func(*refusal) bool
}

// unjudged are the ranges of API keys whose responses are not checked. Any other API needs rows in causes.
var unjudged = [][2]kmsg.Key{
	// Telemetry, which Trial's engine does not serve.
	{kmsg.GetTelemetrySubscriptions, kmsg.PushTelemetry},
	// Requests between nodes.
	{kmsg.LeaderAndISR, kmsg.ControlledShutdown}, {kmsg.Vote, kmsg.EndQuorumEpoch}, {kmsg.AlterPartition, kmsg.AlterPartition},
	{kmsg.Envelope, kmsg.FetchSnapshot}, {kmsg.BrokerRegistration, kmsg.BrokerHeartbeat}, {kmsg.AllocateProducerIDs, kmsg.AllocateProducerIDs},
	{kmsg.ControllerRegistration, kmsg.ControllerRegistration}, {kmsg.AssignReplicasToDirs, kmsg.AssignReplicasToDirs},
	{kmsg.UpdateRaftVoter, kmsg.ReadShareGroupStateSummary},
}

// judged reports whether the responses of an API are checked.
func judged(key kmsg.Key) bool {
	return !slices.ContainsFunc(unjudged, func(r [2]kmsg.Key) bool { return r[0] <= key && key <= r[1] })
}

var (
	produce       = apis{kmsg.Produce}
	join          = apis{kmsg.JoinGroup}
	heartbeat     = apis{kmsg.ConsumerGroupHeartbeat}
	commits       = apis{kmsg.OffsetCommit, kmsg.TxnOffsetCommit}
	ofMembers     = slices.Concat(commits, join, heartbeat, apis{kmsg.SyncGroup, kmsg.Heartbeat, kmsg.LeaveGroup, kmsg.OffsetFetch})
	groupRemovals = apis{kmsg.DeleteGroups, kmsg.OffsetDelete}
	ofGroups      = slices.Concat(ofMembers, groupRemovals, apis{kmsg.DescribeGroups, kmsg.ConsumerGroupDescribe})
	ofTxns        = apis{kmsg.InitProducerID, kmsg.AddPartitionsToTxn, kmsg.AddOffsetsToTxn, kmsg.EndTxn, kmsg.TxnOffsetCommit}
	ofProducers   = slices.Concat(ofTxns, produce)
	inTxn         = apis{kmsg.Produce, kmsg.TxnOffsetCommit, kmsg.AddPartitionsToTxn, kmsg.EndTxn}
	markers       = apis{kmsg.WriteTxnMarkers}
	alterConfigs  = apis{kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs}
	creations     = apis{kmsg.CreateTopics, kmsg.CreatePartitions}
	placements    = slices.Concat(creations, apis{kmsg.AlterPartitionAssignments})
	logins        = apis{kmsg.SASLHandshake, kmsg.SASLAuthenticate}
	credentials   = apis{kmsg.DescribeUserSCRAMCredentials, kmsg.AlterUserSCRAMCredentials}
	tokenChanges  = apis{kmsg.RenewDelegationToken, kmsg.ExpireDelegationToken}
	tokens        = slices.Concat(tokenChanges, apis{kmsg.CreateDelegationToken, kmsg.DescribeDelegationToken})
	voters        = apis{kmsg.AddRaftVoter, kmsg.RemoveRaftVoter}

	shareSessions = apis{kmsg.ShareFetch, kmsg.ShareAcknowledge}
	shareResets   = apis{kmsg.AlterShareGroupOffsets, kmsg.DeleteShareGroupOffsets}
	shareOffsets  = slices.Concat(shareResets, apis{kmsg.DescribeShareGroupOffsets})
	streamsBeat   = apis{kmsg.StreamsGroupHeartbeat}
	otherBeats    = apis{kmsg.ShareGroupHeartbeat, kmsg.StreamsGroupHeartbeat}
	ofShares      = slices.Concat(shareSessions, shareOffsets, apis{kmsg.ShareGroupHeartbeat, kmsg.ShareGroupDescribe})
	ofStreams     = apis{kmsg.StreamsGroupHeartbeat, kmsg.StreamsGroupDescribe, kmsg.StreamsGroupTopologyDescriptionUpdate}
	ofOtherGroups = slices.Concat(ofShares, ofStreams)

	coordinatorWrites = slices.Concat(ofMembers, groupRemovals, ofTxns, otherBeats, shareResets)
	withTopicNames    = slices.Concat(alterConfigs, creations, apis{
		kmsg.Produce, kmsg.Metadata, kmsg.DeleteRecords, kmsg.DescribeConfigs, kmsg.DescribeProducers, kmsg.DescribeTopicPartitions,
	})
)

const (
	byAuthorizer = "the cluster has an authorizer" // A2 checks its decision
	byDenial     = "a fault has withdrawn a permission of the client"
	byRelease    = "the broker is another release or implementation"
	notTheHolder = "the producer id and epoch may not be the current ones of the transactional id"
	notInTxn     = "the transaction may not be open, or may lack the partition"
	notCurrent   = "the member may have another generation or member epoch"
)

// causes has, for each API and each error that is not retriable, the states that justify it. One of them must hold. A pair
// without a row is a violation. Long because it is a table.
var causes = []cause{
	// Any request.
	{kerr.InvalidRequest, nil, "the request is malformed", malformed},
	{kerr.UnsupportedVersion, nil, "the version or a feature level lacks what the request uses", unsupported},
	{kerr.UnknownServerError, nil, "Kafka has no error code for what is wrong with the request", withoutCode},
	{kerr.UnknownServerError, nil, "an authorizer may not be ready", authorizes},
	{kerr.UnknownServerError, coordinatorWrites, "a record of the coordinator may be too large for its topic", recordTooLarge},
	{kerr.UnknownServerError, slices.Concat(join, heartbeat), "the uniform assignor fails for a partition that does not exist", missingAssigned},
	{kerr.InvalidTopicException, withTopicNames, "the name is invalid or internal, or collides with another", badTopicName},
	{kerr.PolicyViolation, ofController, "the request may need too many metadata records", tooManyRecords},

	// Records.
	{kerr.InvalidRequiredAcks, produce, "acks is not 0, 1 or -1", badAcks},
	{kerr.InvalidRecord, produce, "the batch is malformed", badBatch},
	{kerr.InvalidRecord, produce, "a record for a compacted topic has no key", lacksKey},
	{kerr.InvalidTimestamp, produce, "a timestamp is outside the limits of the topic", badTimestamp},
	{kerr.MessageTooLarge, produce, "the batch is larger than max.message.bytes", largerThan("max.message.bytes")},
	{kerr.RecordListTooLarge, produce, "the batch is larger than a segment", largerThan("segment.bytes", "internal.segment.bytes")},
	{kerr.UnsupportedCompressionType, apis{kmsg.Produce, kmsg.Fetch}, "the version is older than zstd", beforeZstd},
	{kerr.OutOfOrderSequenceNumber, produce, "the batch does not continue the sequence of its producer", outOfSequence},
	{kerr.InvalidProducerEpoch, produce, "the log has a newer epoch of the producer", newerEpochInLog},
	{kerr.InvalidTxnState, produce, "a batch without a transaction interrupts one", interruptsTxn},
	{kerr.OffsetOutOfRange, apis{kmsg.Fetch}, "the offset is outside the log", outsideLog},
	{kerr.OffsetOutOfRange, apis{kmsg.DeleteRecords}, "the offset is negative or above the high watermark", aboveHW},
	{kerr.PolicyViolation, apis{kmsg.DeleteRecords}, "cleanup.policy lacks delete", undeletable},

	// Transactions.
	{kerr.ProducerFenced, ofTxns, notTheHolder, outdatedProducer},
	{kerr.InvalidProducerEpoch, ofProducers, notTheHolder, outdatedProducer},
	{kerr.InvalidProducerIDMapping, ofProducers, notTheHolder, outdatedProducer},
	{kerr.InvalidTxnState, inTxn, notInTxn, outsideTxn},
	{kerr.TransactionAbortable, inTxn, notInTxn, outsideTxn},
	{kerr.InvalidTxnState, apis{kmsg.InitProducerID}, "the transaction that it aborts may just have ended", outdatedProducer},
	{kerr.InvalidTransactionTimeout, apis{kmsg.InitProducerID}, "the timeout is outside 1 to transaction.max.timeout.ms", badTxnTimeout},
	{kerr.OperationNotAttempted, apis{kmsg.AddPartitionsToTxn, kmsg.Produce}, "another partition of the transaction has an error", otherPartitionFailed},
	{kerr.TopicAuthorizationFailed, apis{kmsg.AddPartitionsToTxn}, "the topic is internal", internalTopic},
	{kerr.TransactionalIDNotFound, apis{kmsg.DescribeTransactions}, "the transactional id may not exist", unknownTxn},
	{kerr.TransactionalIDAuthorizationFailed, produce, "a transactional batch comes without a transactional id", lacksTxnID},
	{kerr.InvalidProducerEpoch, markers, "the log has this or a newer epoch of the producer", outdatedMarker},
	{kerr.TransactionCoordinatorFenced, markers, "the log has a marker of a newer coordinator", outdatedMarker},
	{kerr.MessageTooLarge, markers, "a marker is larger than max.message.bytes", markerTooLarge},
	{kerr.RecordListTooLarge, markers, "a marker is larger than a segment", markerTooLarge},

	// Groups.
	{kerr.InvalidGroupID, ofGroups, "the group id is empty", emptyGroupID},
	{kerr.GroupIDNotFound, ofGroups, "the group may not exist, or may have another type", unknownGroup},
	{kerr.UnknownMemberID, ofMembers, "the sender may not be a member", unknownMember},
	{kerr.IllegalGeneration, ofMembers, notCurrent, outdatedMember},
	{kerr.StaleMemberEpoch, slices.Concat(commits, apis{kmsg.OffsetFetch}), notCurrent, outdatedMember},
	{kerr.FencedMemberEpoch, heartbeat, notCurrent, outdatedMember},
	{kerr.FencedInstanceID, ofMembers, "another member may have the instance id", replacedMember},
	{kerr.UnreleasedInstanceID, heartbeat, "a member of the consumer protocol has joined with this instance id before", instanceInUse},
	{kerr.RebalanceInProgress, ofMembers, "a member has joined the group", mayHaveMembers}, // G8 checks the reason of a rebalance
	{kerr.MemberIDRequired, join, "a request from version 4 on has no member id", lacksMemberID},
	{kerr.InvalidSessionTimeout, join, "the timeout is outside the limits of the broker", badSessionTimeout},
	{kerr.InconsistentGroupProtocol, apis{kmsg.JoinGroup, kmsg.SyncGroup}, "the members have no common protocol", otherProtocol},
	{kerr.GroupMaxSizeReached, slices.Concat(join, heartbeat), "more members have joined than a group may have", groupFull},
	{kerr.UnsupportedAssignor, heartbeat, "group.consumer.assignors lacks the assignor", unknownAssignor},
	{xkerr.InvalidRegularExpression, apis{kmsg.ConsumerGroupHeartbeat, kmsg.ListTransactions}, "the pattern is invalid", badPattern},
	{kerr.OffsetMetadataTooLarge, commits, "the metadata is longer than offset.metadata.max.bytes", longMetadata},
	{kerr.NonEmptyGroup, groupRemovals, "a member has joined the group", mayHaveMembers},
	{kerr.GroupSubscribedToTopic, apis{kmsg.OffsetDelete}, "a member has joined the group", mayHaveMembers},
	{xkerr.GroupDeletionFailed, apis{kmsg.DeleteGroups}, "it may be a share or streams group", otherGroupType},

	// Share groups and streams groups. The rules S and G12 follow their members and records.
	{kerr.InvalidGroupID, ofOtherGroups, "the group id is empty", emptyGroupID},
	{kerr.UnsupportedVersion, ofOtherGroups, "share.version or streams.version is 0, or the broker lacks the plug-in", lacksGroupType},
	{kerr.GroupMaxSizeReached, otherBeats, "more members have joined than a group may have", otherGroupFull},
	{kerr.NonEmptyGroup, shareResets, "a member has joined the group", mayHaveMembers},
	{xkerr.InvalidRecordState, shareSessions, "the request acknowledges records", acknowledges},
	{kerr.InvalidRequest, shareSessions, "the request acknowledges offsets that may not be acquired", acknowledges},
	{xkerr.StreamsInvalidTopology, streamsBeat, "the request has a topology", hasTopology},
	{xkerr.StreamsInvalidTopologyEpoch, streamsBeat, "the request has a topology", hasTopology},
	{xkerr.StreamsTopologyFenced, streamsBeat, "the request has a topology", hasTopology},
	{kerr.InvalidRequest, streamsBeat, "the request has a topology or tasks, which may differ from the group's", hasTopologyOrTasks},
	{kerr.FencedInstanceID, streamsBeat, "the request has an instance id", hasInstanceID},
	{kerr.UnreleasedInstanceID, streamsBeat, "the request has an instance id", hasInstanceID},
	{xkerr.ShareSessionNotFound, shareSessions, "the request does not open a session", continuesSession},
	{xkerr.InvalidShareSessionEpoch, shareSessions, "another request may have used the session", notFollowed},
	{kerr.GroupIDNotFound, ofOtherGroups, "the group may not exist, or may have another type", notFollowed},
	{kerr.UnknownMemberID, slices.Concat(otherBeats, ofStreams), "the sender may not be a member", notFollowed},
	{kerr.FencedMemberEpoch, otherBeats, notCurrent, notFollowed},
	{kerr.UnknownServerError, slices.Concat(shareSessions, shareOffsets), "a share coordinator has failed, or has no state", notFollowed},
	{xkerr.FencedStateEpoch, shareResets, "the share coordinator has the epoch of an earlier group", notFollowed},

	// Topics, configs and brokers.
	{kerr.TopicAlreadyExists, apis{kmsg.CreateTopics}, "the topic exists", topicExists},
	{kerr.TopicDeletionDisabled, apis{kmsg.DeleteTopics}, "delete.topic.enable is false", deletionDisabled},
	{kerr.InvalidRequest, apis{kmsg.DeleteTopics}, "delete.topic.enable is false", deletionDisabled},
	{kerr.InvalidPartitions, creations, "the number adds no partition", badPartitionCount},
	{kerr.InvalidReplicationFactor, placements, "there are too few brokers, or the factor is invalid or must not change", badFactor},
	{kerr.InvalidReplicaAssignment, placements, "the replicas are not distinct, usable brokers for each partition", badAssignment},
	{kerr.UnknownServerError, apis{kmsg.AlterPartitionAssignments}, "it adds a former replica that is still in the ELR", addsFormerReplica},
	{kerr.NoReassignmentInProgress, apis{kmsg.AlterPartitionAssignments}, "it cancels a reassignment that does not exist", nothingToCancel},
	{kerr.InvalidConfig, slices.Concat(alterConfigs, apis{kmsg.CreateTopics}), "the resulting configs are invalid", badConfigs},
	{kerr.BrokerIDNotRegistered, slices.Concat(alterConfigs, apis{kmsg.UnregisterBroker}), "the broker is not registered", unknownBroker},
	{kerr.InvalidTopicException, apis{kmsg.AlterReplicaLogDirs}, "the name of the copy would be too long", longDirName},
	{kerr.InvalidReplicaAssignment, apis{kmsg.AlterReplicaLogDirs}, "a log directory is cordoned", cordoned},
	{kerr.LogDirNotFound, apis{kmsg.AlterReplicaLogDirs}, "the broker has not described this directory", unknownDir},
	{kerr.UnsupportedEndpointType, apis{kmsg.DescribeCluster}, "the endpoint type is unknown", badEndpointType},
	{kerr.InvalidUpdateVersion, apis{kmsg.UpdateFeatures}, "the request changes a level, or is malformed", changesFeature},
	{kerr.InconsistentClusterID, voters, "the request has another cluster id", otherCluster},
	{xkerr.RebootstrapRequired, apis{kmsg.ApiVersions}, "the request has another cluster id or node id", otherNode},

	// Access.
	{kerr.TopicAuthorizationFailed, nil, byAuthorizer, authorizes},
	{kerr.GroupAuthorizationFailed, nil, byAuthorizer, authorizes},
	{kerr.TopicAuthorizationFailed, nil, byDenial, wasDenied},
	{kerr.GroupAuthorizationFailed, nil, byDenial, wasDenied},
	{kerr.ClusterAuthorizationFailed, nil, byAuthorizer, authorizes},
	{kerr.TransactionalIDAuthorizationFailed, nil, byAuthorizer, authorizes},
	{kerr.DelegationTokenAuthorizationFailed, tokens, byAuthorizer, authorizes},
	{kerr.SecurityDisabled, apis{kmsg.DescribeACLs, kmsg.CreateACLs, kmsg.DeleteACLs}, "the cluster has no authorizer", lacksAuthorizer},
	{kerr.UnsupportedSaslMechanism, apis{kmsg.SASLHandshake}, "the response does not list the mechanism", unlistedMechanism},
	{kerr.UnsupportedSaslMechanism, credentials, "the credential is malformed", badCredential},
	{kerr.UnacceptableCredential, credentials, "the credential is malformed", badCredential},
	{kerr.DuplicateResource, credentials, "the request names the user twice", repeatedUser},
	{kerr.ResourceNotFound, credentials, "the credential does not exist", unknownCredential},
	{kerr.DelegationTokenAuthDisabled, tokens, "delegation.token.secret.key is not set", tokensDisabled},
	{kerr.InvalidPrincipalType, apis{kmsg.CreateDelegationToken}, "a principal is not a user", badPrincipal},

	// The checker does not follow the state of these errors: listeners, sessions (see A4), tokens and voters.
	{kerr.MismatchedEndpointType, apis{kmsg.DescribeCluster}, "the listener has another type", notFollowed},
	{kerr.SaslAuthenticationFailed, logins, "the client has not proved a credential", notFollowed},
	{kerr.IllegalSaslState, nil, "the connection expects another step of a login", duringLogin},
	{kerr.DelegationTokenRequestNotAllowed, tokens, "the client is anonymous, or uses a token", notFollowed},
	{kerr.DelegationTokenNotFound, tokenChanges, "the token does not exist", notFollowed},
	{kerr.DelegationTokenExpired, tokenChanges, "the token has expired", notFollowed},
	{kerr.DelegationTokenOwnerMismatch, tokenChanges, "the client may not renew the token", notFollowed},
	{xkerr.ControllerIDNotRegistered, apis{kmsg.UnregisterController}, "the controller is not registered", notFollowed},
	{kerr.InvalidRequest, apis{kmsg.UnregisterController}, "the controller is a voter", notFollowed},
	{kerr.UnsupportedVersion, apis{kmsg.UnregisterController}, "metadata.version is below 4.4-IV2", notFollowed},
	{xkerr.DuplicateVoter, apis{kmsg.AddRaftVoter}, "the node is a voter", notFollowed},
	{xkerr.VoterNotFound, apis{kmsg.RemoveRaftVoter}, "the node is no voter, or the last one", notFollowed},
	{kerr.InvalidRequest, voters, "the node cannot be a voter", notFollowed},
	{kerr.UnsupportedVersion, voters, "kraft.version is 0", notFollowed},

	// Errors of other releases of Kafka, from 2.1 on. Any exception in a broker is an UNKNOWN_SERVER_ERROR.
	{kerr.UnknownServerError, nil, byRelease, otherEngine},
	{kerr.UnsupportedVersion, nil, byRelease, otherEngine},
	{kerr.InvalidRequest, ofController, byRelease, otherEngine},
	{kerr.UnknownProducerID, apis{kmsg.Produce, kmsg.TxnOffsetCommit}, byRelease, otherEngine},
	{kerr.DuplicateSequenceNumber, produce, byRelease, otherEngine},
	{kerr.ProducerFenced, slices.Concat(produce, markers), byRelease, otherEngine},
	{kerr.UnsupportedForMessageFormat, slices.Concat(ofProducers, markers, apis{kmsg.ListOffsets}), byRelease, otherEngine},
	{kerr.InvalidCommitOffsetSize, commits, byRelease, otherEngine},
	{kerr.InvalidReplicationFactor, apis{kmsg.Metadata}, byRelease, otherEngine},
	{kerr.TopicAlreadyExists, apis{kmsg.Metadata}, byRelease, otherEngine},
	{xkerr.RebootstrapRequired, apis{kmsg.Metadata}, byRelease, otherEngine},
	{kerr.InvalidTopicException, apis{kmsg.CreatePartitions, kmsg.ElectLeaders}, byRelease, otherEngine}, // ZooKeeper is deleting it
	{kerr.ReassignmentInProgress, placements, byRelease, otherEngine},
	{kerr.FeatureUpdateFailed, apis{kmsg.UpdateFeatures}, byRelease, otherEngine},
}

func notFollowed(*refusal) bool   { return true }
func otherEngine(r *refusal) bool { return r.cfg.State == nil }
