// Package timers (internal) names the classes of the timers of brokers, controllers and clients. A fault can delay the
// timers of one class.
//
// # Invariants
//
//   - each timer of the engine and of the simulated clients has a class of this table
//   - a class contains timers that one thread, one scheduled task or one purgatory of Kafka has
//
// Not here: the delay of timers (sim), the faults (faults).
package timers

import "trial/engine"

// ID is the number of a class.
type ID = engine.TimerClass

// The classes. 0 is no class.
const (
	_ ID = iota
	Deferred

	Election
	QuorumFetchTimeout
	CheckQuorum
	BeginQuorumEpoch
	QuorumRetry
	VoterChange
	MetadataCleaning

	BrokerSession
	NoOpRecord
	LeaderBalance
	UncleanElection

	BrokerHeartbeat
	ControlledShutdown
	LogDirFailure
	DirectoryAssignment
	ControllerRegistration
	ControllerChannel
	RequestTimeout
	ISRExpiration
	AlterPartition
	ReplicaFetcher
	FetchPurgatory
	ProducePurgatory
	DeleteRecordsPurgatory
	CoordinatorWrite
	LogFlush
	HighWatermarkCheckpoint
	RecoveryPointCheckpoint
	LogStartOffsetCheckpoint
	LogRetention
	LogCleaner
	ProducerIDExpiration
	FileDeletion
	LogDirMove
	IdleConnections
	ConnectionRate
	MetadataPropagation
	FailedAuthentication
	ThrottledConnection
	TxnVerification

	GroupSession
	GroupRebalance
	OffsetExpiration
	TxnTimeout
	TxnIDExpiration
	CoordinatorRetry

	Sender
	ConsumerFetcher
	GroupHeartbeat
	OffsetCommit
	OffsetFetch
	MetadataRefresh
	ReconnectBackoff
	TxnRequest
	AdminRetry
	Application

	DelayedResponse
	TokenExpiration
	ShareLock
	ShareRetry
	ShareStatePruning

	end
)

// Nodes are the nodes that have timers of a class.
type Nodes uint8

// The nodes. Brokers include controllers.
const (
	Brokers Nodes = 1 << iota
	Clients
)

// Class is a row of the table.
type Class struct {
	ID   ID
	Name string // in fault schedules
	On   Nodes  // 0: faults do not delay these timers
	Does string // what happens when such a timer fires, with the config of its duration
}

// Classes are all classes, ordered by ID.
var Classes = [...]Class{
	{Deferred, "deferred", 0, "a function runs in a later event"},

	{Election, "election", Brokers, "a voter starts an election, or the next one (`controller.quorum.election.timeout.ms`)"},
	{QuorumFetchTimeout, "quorum-fetch-timeout", Brokers, "a voter starts an election, because it has received no response from the active controller (`controller.quorum.fetch.timeout.ms`)"},
	{CheckQuorum, "check-quorum", Brokers, "the active controller resigns, because a majority of the voters does not fetch"},
	{BeginQuorumEpoch, "begin-quorum-epoch", Brokers, "the active controller announces itself to voters that do not fetch"},
	{QuorumRetry, "quorum-retry", Brokers, "a controller sends a request to other controllers again (`controller.quorum.retry.backoff.ms`)"},
	{VoterChange, "voter-change", Brokers, "a change of the voters ends or times out"},
	{MetadataCleaning, "metadata-cleaning", Brokers, "old snapshots and the metadata log before them are deleted"},

	{BrokerSession, "broker-session", Brokers, "the active controller fences brokers without heartbeats (`broker.session.timeout.ms`)"},
	{NoOpRecord, "no-op-record", Brokers, "the active controller appends a NoOpRecord (`metadata.max.idle.interval.ms`)"},
	{LeaderBalance, "leader-balance", Brokers, "preferred replicas become leaders again (`leader.imbalance.check.interval.seconds`)"},
	{UncleanElection, "unclean-election", Brokers, "partitions without a leader get one, if their topics allow unclean elections"},

	{BrokerHeartbeat, "broker-heartbeat", Brokers, "a broker sends its heartbeat or registration to the controller (`broker.heartbeat.interval.ms`)"},
	{ControlledShutdown, "controlled-shutdown", Brokers, "a broker that shuts down stops waiting for others"},
	{LogDirFailure, "log-dir-failure", Brokers, "a broker stops, because the controller does not know about a failed log directory (`log.dir.failure.timeout.ms`)"},
	{DirectoryAssignment, "directory-assignment", Brokers, "a broker sends the log directories of its replicas to the controller again"},
	{ControllerRegistration, "controller-registration", Brokers, "a controller sends its registration again"},
	{ControllerChannel, "controller-channel", Brokers, "a broker sends requests to the active controller again, or connects to a new one"},
	{RequestTimeout, "request-timeout", Brokers | Clients, "a request times out (`request.timeout.ms`), or a connection is not established in time"},
	{ISRExpiration, "isr-expiration", Brokers, "a leader removes slow replicas from the ISR (`replica.lag.time.max.ms`)"},
	{AlterPartition, "alter-partition", Brokers, "a leader sends a change of the ISR again"},
	{ReplicaFetcher, "replica-fetcher", Brokers, "a follower fetches again after a pause (`replica.fetch.backoff.ms`)"},
	{FetchPurgatory, "fetch-purgatory", Brokers, "a fetch request is answered with the data that there is (`fetch.max.wait.ms`)"},
	{ProducePurgatory, "produce-purgatory", Brokers, "a produce request times out, because too few replicas have its records"},
	{DeleteRecordsPurgatory, "delete-records-purgatory", Brokers, "a DeleteRecords request times out"},
	{CoordinatorWrite, "coordinator-write", Brokers, "a write of a coordinator times out (`offsets.commit.timeout.ms`)"},
	{LogFlush, "log-flush", Brokers, "a log is synced (`flush.ms`)"},
	{HighWatermarkCheckpoint, "high-watermark-checkpoint", Brokers, "`replication-offset-checkpoint` is written"},
	{RecoveryPointCheckpoint, "recovery-point-checkpoint", Brokers, "`recovery-point-offset-checkpoint` is written"},
	{LogStartOffsetCheckpoint, "log-start-offset-checkpoint", Brokers, "`log-start-offset-checkpoint` is written"},
	{LogRetention, "log-retention", Brokers, "old segments are deleted (`log.retention.check.interval.ms`)"},
	{LogCleaner, "log-cleaner", Brokers, "the log cleaner looks for work (`log.cleaner.backoff.ms`), or continues after a throttle"},
	{ProducerIDExpiration, "producer-id-expiration", Brokers, "brokers forget producers that have sent nothing (`producer.id.expiration.ms`)"},
	{FileDeletion, "file-deletion", Brokers, "segments with the suffix `.deleted` are deleted (`file.delete.delay.ms`)"},
	{LogDirMove, "log-dir-move", Brokers, "the copy of a log to another log directory continues after a pause"},
	{IdleConnections, "idle-connections", Brokers, "a broker closes idle connections (`connections.max.idle.ms`)"},
	{ConnectionRate, "connection-rate", Brokers, "a broker accepts a connection that waited (`max.connection.creation.rate`)"},
	{MetadataPropagation, "metadata-propagation", Brokers, "a broker asks others again whether they know new topics"},
	{FailedAuthentication, "failed-authentication", Brokers, "a broker responds to a failed authentication (`connection.failed.authentication.delay.ms`)"},
	{ThrottledConnection, "throttled-connection", Brokers, "a broker reads the next request of a client that exceeded its quota"},
	{TxnVerification, "transaction-verification", Brokers, "a broker asks again whether a partition belongs to a transaction (`add.partitions.to.txn.retry.backoff.ms`)"},

	{GroupSession, "group-session", Brokers, "a group coordinator removes a member without heartbeats (`session.timeout.ms`)"},
	{GroupRebalance, "group-rebalance", Brokers, "a group coordinator stops waiting for members in a rebalance (`max.poll.interval.ms`)"},
	{OffsetExpiration, "offset-expiration", Brokers, "old offsets and empty groups are deleted (`offsets.retention.check.interval.ms`)"},
	{TxnTimeout, "transaction-timeout", Brokers, "a transaction coordinator aborts transactions that are too old (`transaction.timeout.ms`)"},
	{TxnIDExpiration, "transactional-id-expiration", Brokers, "unused transactional ids are deleted (`transactional.id.expiration.ms`)"},
	{CoordinatorRetry, "coordinator-retry", Brokers, "a coordinator sends transaction markers again"},

	{Sender, "sender", Clients, "the Sender thread of a producer continues: after `linger.ms`, `retry.backoff.ms` or `delivery.timeout.ms`"},
	{ConsumerFetcher, "consumer-fetcher", Clients, "a consumer fetches or looks up offsets again after a pause"},
	{GroupHeartbeat, "group-heartbeat", Clients, "a member of a group sends its heartbeat (`heartbeat.interval.ms`), or joins again"},
	{OffsetCommit, "offset-commit", Clients, "a consumer commits its offsets (`auto.commit.interval.ms`), also again after an error"},
	{OffsetFetch, "offset-fetch", Clients, "a consumer requests committed offsets again"},
	{MetadataRefresh, "metadata-refresh", Clients, "a client requests metadata (`metadata.max.age.ms`)"},
	{ReconnectBackoff, "reconnect-backoff", Clients, "a client connects to a broker again (`reconnect.backoff.ms`)"},
	{TxnRequest, "transaction-retry", Clients, "a transactional producer sends a request to its coordinator again"},
	{AdminRetry, "admin-retry", Clients, "an admin client sends a request again"},
	{Application, "application", Clients, "an application does its next step: it sends, polls, or has processed a record"},

	{DelayedResponse, "delayed-response", 0, "a broker sends a response that was delayed on demand"},
	{TokenExpiration, "token-expiration", 0, "the active controller removes expired delegation tokens (`delegation.token.expiry.check.interval.ms`)"},
	{ShareLock, "share-lock", Brokers, "a leader releases records that a share consumer has not acknowledged (`share.record.lock.duration.ms`)"},
	{ShareRetry, "share-retry", Brokers, "a broker sends a request to a share coordinator or a dead-letter topic again"},
	{ShareStatePruning, "share-state-pruning", Brokers, "a share coordinator repeats old snapshots, or deletes the start of its log"},
}

// Name returns the name of a class, or "" if there is no such class.
func Name(id ID) string {
	if id == 0 || id >= end {
		return ""
	}
	return Classes[id-1].Name
}

// Find returns the class with this name.
func Find(name string) (Class, bool) {
	for _, c := range Classes {
		if c.Name == name {
			return c, true
		}
	}
	return Class{}, false
}
