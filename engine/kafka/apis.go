package kafka

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/internal/must"
)

// api is an API key that this broker serves. Only the APIs in the table are
// served and advertised.
type api struct {
	key      int16
	min, max int16 // versions served
	// advertised is the lowest version in ApiVersions. It differs from min for
	// Produce only: librdkafka up to 2.11 drops compression silently unless the
	// advertised range holds its oldest version (KAFKA-18659).
	advertised int16
	handle     func(r *request)
	guard      guard              // called only if the client may lack a permission
	enabled    func(*Broker) bool // nil: always
}

func serve(key kmsg.Key, min, max int16, handle func(r *request)) api {
	return api{key: int16(key), min: min, max: max, advertised: min, handle: handle}
}

// only makes an API depend on a feature. Without it Kafka still advertises the API, and answers UNSUPPORTED_VERSION
// whoever asks.
func (a api) only(enabled func(*Broker) bool) api {
	a.enabled = enabled
	return a
}

// OldestVersion returns the lowest version of an API that the broker serves to clients, or 0 for an unknown key.
func OldestVersion(key int16) int16 {
	for _, a := range clientAPIs() {
		if a.key == key {
			return a.min
		}
	}
	return 0
}

// clientAPIs is what the client listener serves, by key. Long because it is a table.
func clientAPIs() []api {
	produce := serve(kmsg.Produce, 3, 13, handleProduce)
	produce.advertised = 0
	return guarded(clientGuards(), []api{
		produce,
		serve(kmsg.Fetch, 4, 18, handleBrokerFetch),
		serve(kmsg.ListOffsets, 1, 11, handleListOffsets),
		serve(kmsg.Metadata, 0, 13, handleMetadata),
		serve(kmsg.OffsetCommit, 2, 10, handleOffsetCommit),
		serve(kmsg.OffsetFetch, 1, 10, handleOffsetFetch),
		serve(kmsg.FindCoordinator, 0, 6, handleFindCoordinator),
		serve(kmsg.JoinGroup, 0, 9, handleJoinGroup),
		serve(kmsg.Heartbeat, 0, 4, handleHeartbeat),
		serve(kmsg.LeaveGroup, 0, 5, handleLeaveGroup),
		serve(kmsg.SyncGroup, 0, 5, handleSyncGroup),
		serve(kmsg.DescribeGroups, 0, 6, handleDescribeGroups),
		serve(kmsg.ListGroups, 0, 5, handleListGroups),
		serve(kmsg.SASLHandshake, 0, 1, handleSASLHandshake),
		serve(kmsg.ApiVersions, 0, 5, handleApiVersions),
		serve(kmsg.CreateTopics, 2, 7, forward),
		serve(kmsg.DeleteTopics, 1, 6, forward),
		serve(kmsg.DeleteRecords, 0, 2, handleDeleteRecords),
		serve(kmsg.InitProducerID, 0, 5, handleInitProducerID),
		serve(kmsg.OffsetForLeaderEpoch, 2, 4, handleOffsetForLeaderEpoch),
		serve(kmsg.AddPartitionsToTxn, 0, 5, handleAddPartitionsToTxn),
		serve(kmsg.AddOffsetsToTxn, 0, 4, handleAddOffsetsToTxn),
		serve(kmsg.EndTxn, 0, 5, handleEndTxn),
		serve(kmsg.WriteTxnMarkers, 1, 2, handleWriteTxnMarkers),
		serve(kmsg.TxnOffsetCommit, 0, 6, handleTxnOffsetCommit),
		serve(kmsg.DescribeACLs, 1, 3, handleDescribeACLs),
		serve(kmsg.CreateACLs, 1, 3, handleACLs),
		serve(kmsg.DeleteACLs, 1, 3, handleACLs),
		serve(kmsg.DescribeConfigs, 1, 4, handleDescribeConfigs),
		serve(kmsg.AlterConfigs, 0, 2, handleAlterConfigs),
		serve(kmsg.AlterReplicaLogDirs, 1, 2, handleAlterReplicaLogDirs),
		serve(kmsg.DescribeLogDirs, 1, 5, handleDescribeLogDirs),
		serve(kmsg.SASLAuthenticate, 0, 2, handleSASLAuthenticate),
		serve(kmsg.CreatePartitions, 0, 3, forward),
		serve(kmsg.CreateDelegationToken, 1, 3, handleCreateToken),
		serve(kmsg.RenewDelegationToken, 1, 2, handleRenewToken),
		serve(kmsg.ExpireDelegationToken, 1, 2, handleExpireToken),
		serve(kmsg.DescribeDelegationToken, 1, 3, handleDescribeTokens),
		serve(kmsg.DeleteGroups, 0, 3, handleDeleteGroups),
		serve(kmsg.ElectLeaders, 0, 2, forward),
		serve(kmsg.IncrementalAlterConfigs, 0, 1, handleIncrementalAlterConfigs),
		serve(kmsg.AlterPartitionAssignments, 0, 1, forward),
		serve(kmsg.ListPartitionReassignments, 0, 0, forward),
		serve(kmsg.OffsetDelete, 0, 0, handleOffsetDelete),
		serve(kmsg.DescribeClientQuotas, 0, 1, handleDescribeClientQuotas),
		serve(kmsg.AlterClientQuotas, 0, 1, forward),
		serve(kmsg.DescribeUserSCRAMCredentials, 0, 0, handleDescribeCredentials),
		serve(kmsg.AlterUserSCRAMCredentials, 0, 0, forward),
		serve(kmsg.DescribeQuorum, 0, 2, forward),
		serve(kmsg.UpdateFeatures, 0, 2, forward),
		serve(kmsg.DescribeCluster, 0, 2, handleDescribeCluster),
		serve(kmsg.DescribeProducers, 0, 0, handleDescribeProducers),
		serve(kmsg.UnregisterBroker, 0, 0, forward),
		serve(kmsg.DescribeTransactions, 0, 0, handleDescribeTransactions),
		serve(kmsg.ListTransactions, 0, 2, handleListTransactions),
		serve(kmsg.ConsumerGroupHeartbeat, 0, 1, handleConsumerGroupHeartbeat).only((*Broker).hasConsumerGroups),
		serve(kmsg.ConsumerGroupDescribe, 0, 1, handleConsumerGroupDescribe).only((*Broker).hasConsumerGroups),
		serve(kmsg.ListConfigResources, 0, 1, handleListConfigResources),
		serve(kmsg.DescribeTopicPartitions, 0, 0, handleDescribeTopicPartitions),
		serve(kmsg.ShareGroupHeartbeat, 1, 1, handleShareGroupHeartbeat).only((*Broker).hasShareGroups),
		serve(kmsg.ShareGroupDescribe, 1, 1, handleShareGroupDescribe).only((*Broker).hasShareGroups),
		serve(kmsg.ShareFetch, 1, 2, handleShareFetch).only((*Broker).hasShareGroups),
		serve(kmsg.ShareAcknowledge, 1, 2, handleShareAcknowledge).only((*Broker).hasShareGroups),
		serve(kmsg.AddRaftVoter, 0, 1, forward),
		serve(kmsg.RemoveRaftVoter, 0, 0, forward),
		serve(kmsg.InitializeShareGroupState, 0, 0, handleShareState),
		serve(kmsg.ReadShareGroupState, 0, 0, handleShareState),
		serve(kmsg.WriteShareGroupState, 0, 1, handleShareState),
		serve(kmsg.DeleteShareGroupState, 0, 0, handleShareState),
		serve(kmsg.ReadShareGroupStateSummary, 0, 1, handleShareState),
		serve(kmsg.StreamsGroupHeartbeat, 0, 1, handleStreamsGroupHeartbeat).only((*Broker).hasStreamsGroups),
		serve(kmsg.StreamsGroupDescribe, 0, 1, handleStreamsGroupDescribe).only((*Broker).hasStreamsGroups),
		serve(kmsg.DescribeShareGroupOffsets, 0, 1, handleDescribeShareGroupOffsets).only((*Broker).hasShareGroups),
		serve(kmsg.AlterShareGroupOffsets, 0, 0, handleAlterShareGroupOffsets).only((*Broker).hasShareGroups),
		serve(kmsg.DeleteShareGroupOffsets, 0, 0, handleDeleteShareGroupOffsets).only((*Broker).hasShareGroups),
		serve(kmsg.StreamsGroupTopologyDescriptionUpdate, 0, 0, handleTopologyDescription).only((*Broker).hasStreamsGroups),
		serve(kmsg.UnregisterController, 0, 0, forward),
	})
}

// guarded gives each API of a listener its guard.
func guarded(guards map[kmsg.Key]guard, apis []api) []api {
	for i := range apis {
		apis[i].guard = guards[kmsg.Key(apis[i].key)]
		must.Hold(apis[i].guard != nil, "API key %d has no guard", apis[i].key)
	}
	return apis
}

// controllerAPIs is what the controller listener serves, by key. The quorum and
// the controller handle most of them, see handleControl.
func controllerAPIs() []api {
	return guarded(controllerGuards(), []api{
		serve(kmsg.Fetch, 4, 18, handleControl),
		serve(kmsg.SASLHandshake, 0, 1, handleSASLHandshake),
		serve(kmsg.ApiVersions, 0, 5, handleApiVersions),
		serve(kmsg.CreateTopics, 2, 7, handleControl),
		serve(kmsg.DeleteTopics, 1, 6, handleControl),
		serve(kmsg.DescribeConfigs, 1, 4, handleDescribeConfigs),
		serve(kmsg.DescribeACLs, 1, 3, handleDescribeACLs),
		serve(kmsg.CreateACLs, 1, 3, handleACLs),
		serve(kmsg.DeleteACLs, 1, 3, handleACLs),
		serve(kmsg.AlterConfigs, 0, 2, handleControl),
		serve(kmsg.SASLAuthenticate, 0, 2, handleSASLAuthenticate),
		serve(kmsg.CreatePartitions, 0, 3, handleControl),
		serve(kmsg.CreateDelegationToken, 1, 3, handleCreateToken),
		serve(kmsg.RenewDelegationToken, 1, 2, handleRenewToken),
		serve(kmsg.ExpireDelegationToken, 1, 2, handleExpireToken),
		serve(kmsg.DescribeDelegationToken, 1, 3, handleDescribeTokens),
		serve(kmsg.ElectLeaders, 0, 2, handleControl),
		serve(kmsg.IncrementalAlterConfigs, 0, 1, handleControl),
		serve(kmsg.AlterPartitionAssignments, 0, 1, handleControl),
		serve(kmsg.ListPartitionReassignments, 0, 0, handleControl),
		serve(kmsg.AlterClientQuotas, 0, 1, handleControl),
		serve(kmsg.DescribeUserSCRAMCredentials, 0, 0, handleDescribeCredentials),
		serve(kmsg.AlterUserSCRAMCredentials, 0, 0, handleControl),
		serve(kmsg.Vote, 0, 2, handleControl),
		serve(kmsg.BeginQuorumEpoch, 0, 1, handleControl),
		serve(kmsg.EndQuorumEpoch, 0, 1, handleControl),
		serve(kmsg.DescribeQuorum, 0, 2, handleControl),
		serve(kmsg.UpdateFeatures, 0, 2, handleControl),
		serve(kmsg.FetchSnapshot, 0, 1, handleControl),
		serve(kmsg.AlterPartition, 2, 3, handleControl),
		serve(kmsg.BrokerRegistration, 0, 4, handleControl),
		serve(kmsg.BrokerHeartbeat, 0, 2, handleControl),
		serve(kmsg.DescribeCluster, 0, 2, handleDescribeControllers),
		serve(kmsg.Envelope, 0, 0, handleEnvelope),
		serve(kmsg.UnregisterBroker, 0, 0, handleControl),
		serve(kmsg.AllocateProducerIDs, 0, 0, handleControl),
		serve(kmsg.ControllerRegistration, 0, 0, handleControl),
		serve(kmsg.AssignReplicasToDirs, 0, 0, handleControl),
		serve(kmsg.AddRaftVoter, 0, 1, handleControl),
		serve(kmsg.RemoveRaftVoter, 0, 0, handleControl),
		serve(kmsg.UpdateRaftVoter, 0, 0, handleControl),
		serve(kmsg.UnregisterController, 0, 0, handleControl),
	})
}

func (b *Broker) listenerAPIs(l engine.ListenerID) []api {
	if l == controllerListener {
		return b.controllerAPIs
	}
	return b.clientAPIs
}

// lookupAPI finds an API key on a listener; nil if it is not served there.
func (b *Broker) lookupAPI(key int16, l engine.ListenerID) *api {
	table := b.listenerAPIs(l)
	for i := range table {
		if table[i].key == key {
			return &table[i]
		}
	}
	return nil
}

// handleControl passes a request to the quorum and the controller of this node.
func handleControl(r *request) {
	if !r.b.node.Handle(r, r.hdr, r.body) {
		r.closeConnection("the controller does not serve this request")
	}
}
