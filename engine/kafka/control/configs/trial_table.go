package configs

import "github.com/twmb/franz-go/pkg/kmsg"

// Prefix is the prefix of the broker settings that Apache Kafka does not have.
const Prefix = "trial."

// The settings of this engine. Each turns on a behaviour that is safer or faster than Kafka's, or
// easier for clients.
const (
	// AwaitTopicChanges makes brokers respond to CreateTopics, CreatePartitions and
	// DeleteTopics only after all live brokers have applied the change. Kafka responds earlier.
	AwaitTopicChanges = Prefix + "await.topic.changes"
	// FlushTimer makes flush.ms sync a log as soon as that time has passed. Kafka syncs only
	// when its log flusher runs, see log.flush.scheduler.interval.ms.
	FlushTimer = Prefix + "flush.timer"
	// StoredDeletions makes DeleteRecords succeed only after the new log start offset is
	// durable on all live replicas, and keeps the other replicas out of the ISR until they have
	// it. Kafka does neither, so after a crash or an election the deleted records may be visible again.
	StoredDeletions = Prefix + "delete.records.stored"
	// KeptLastLeader allows the last known leader of a partition without a leader to lead again
	// after a change of min.insync.replicas. In Kafka the partition then waits for an unclean
	// election.
	KeptLastLeader = Prefix + "last.known.leader.kept"
	// AwaitedMinISR makes the controller use a larger min.insync.replicas for the ELR only
	// after the leader has applied it. Kafka may elect a replica that lacks committed records.
	AwaitedMinISR = Prefix + "min.insync.replicas.awaited"
	// ShareFromEarliest lets a share group without its own share.auto.offset.reset begin at the
	// first record. In Kafka it begins at the end of the log, and brokers cannot change that default.
	ShareFromEarliest = Prefix + "share.from.earliest"
	// AwaitedMarkers lets a transaction coordinator wait for the leader of a partition that has
	// none. Kafka takes the partition for a deleted one, and completes the transaction without a
	// marker there.
	AwaitedMarkers = Prefix + "transaction.markers.awaited"
	// ProducePipelining starts a produce request before the earlier ones of its connection have
	// their responses. Kafka handles one request of a connection at a time.
	ProducePipelining = Prefix + "produce.pipelining"
	// BatchedLogCreation creates many logs at once, with fewer syncs. A log is still durable before it
	// gets records.
	BatchedLogCreation = Prefix + "log.creation.batched"
	// ShutdownEndsSession lets a broker register again at once after a graceful shutdown. In Kafka it waits
	// until its old session has expired, as it does after a crash.
	ShutdownEndsSession = Prefix + "shutdown.ends.session"
	// WeaknessesRepaired turns off the weaknesses in Kafka's failure handling that have no setting of their own, such as
	// leading before the registration. docs/reference/kafka.md lists them.
	WeaknessesRepaired = Prefix + "weaknesses.repaired"
)

// trialDefs are the definitions of the settings above. All are off by default, so that a run has
// the weaknesses of a Kafka cluster. docs/reference/kafka.md has the same table for users.
var trialDefs = []Def{
	trialSetting(AwaitTopicChanges),
	trialSetting(StoredDeletions),
	trialSetting(FlushTimer),
	trialSetting(KeptLastLeader),
	trialSetting(BatchedLogCreation),
	trialSetting(AwaitedMinISR),
	trialSetting(ProducePipelining),
	trialSetting(ShareFromEarliest),
	trialSetting(ShutdownEndsSession),
	trialSetting(AwaitedMarkers),
	trialSetting(WeaknessesRepaired),
}

func trialSetting(name string) Def {
	return Def{Name: name, Type: kmsg.ConfigTypeBoolean, Default: "false", minUsed: anyValue}
}

// Own returns the settings that Apache Kafka does not have, by name. Read only.
func Own() []Def { return trialDefs }
