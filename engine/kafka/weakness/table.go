package weakness

import "strings"

// The weaknesses.
const (
	MissingMarker        Kind = "missing-marker"
	CompactedMarker      Kind = "compacted-marker"
	UncommittedDecision  Kind = "uncommitted-decision"
	ForgottenWrite       Kind = "forgotten-write"
	UnregisteredLeader   Kind = "unregistered-leader"
	InterruptedStart     Kind = "interrupted-start"
	CorruptLeader        Kind = "corrupt-leader"
	OfflineFollower      Kind = "offline-follower"
	StaleLogDirectory    Kind = "stale-log-directory"
	RemovedELRMember     Kind = "removed-elr-member"
	UncleanCancellation  Kind = "unclean-cancellation"
	RaisedMinISR         Kind = "raised-min-isr"
	ClearedELR           Kind = "cleared-elr"
	DelayedISRChange     Kind = "delayed-isr-change"
	RestoredRecords      Kind = "restored-records"
	DeletedTopic         Kind = "deleted-topic"
	DelayedJoin          Kind = "delayed-join"
	DelayedHeartbeat     Kind = "delayed-heartbeat"
	LostRebalance        Kind = "lost-rebalance"
	ReusedGeneration     Kind = "reused-generation"
	StaleOffset          Kind = "stale-offset"
	SkippedAssignment    Kind = "skipped-assignment"
	FollowerOffsetReset  Kind = "follower-offset-reset"
	LateShareStateChange Kind = "late-share-state-change"
)

func in(s Scope, rules string) Excuse { return Excuse{s, strings.Fields(rules)} }

// wrongMarker is for records that lack the marker of their own transaction: they have another one, or none.
func wrongMarker(more ...Excuse) []Excuse {
	return append(more, in(Records, "T1 T2 T4 T6 T7 T8 V5 V6 V7 V18"), in(Outputs, "T8"), in(Offsets, "G4 G6 G10 T1 T8 V7"), in(Group, "G3"))
}

const abortHanging = "alert on the last stable offset, and end a hanging transaction with kafka-transactions.sh abort"

var table = []Row{
	{
		Kind: MissingMarker, Case: "T", Excuses: wrongMarker(),
		Effect: "a partition without a leader gets no transaction marker, so the producer's next marker decides both transactions",
		Helps:  "never stop all in-sync replicas of a partition at once; " + abortHanging,
	},
	{
		Kind: CompactedMarker, Case: "T", Excuses: wrongMarker(in(Keys, "W17")), Avoidable: true,
		Effect: "compaction removes a transaction marker before a follower has fetched it",
		Helps:  "set delete.retention.ms above the longest outage of a broker",
	},
	{
		Kind: UncommittedDecision, Issue: "KAFKA-21349", Excuses: wrongMarker(in(Transaction, "T4 T6 T9 V7 V14")),
		Effect: "a new transaction coordinator acts on records that aren't replicated yet, so a second failover can split a transaction or leave it hanging",
		Helps:  "wait for a full ISR of __transaction_state before you stop the next broker; " + abortHanging,
	},
	{
		Kind: ForgottenWrite, Excuses: []Excuse{in(Transaction, "T9 V12 C4")},
		Effect: "a transaction coordinator keeps the old state after its write to __transaction_state times out, but the next coordinator loads the new one",
		Helps:  "after a failed commit, retry only the commit, or start a new producer",
	},
	{
		Kind: UnregisteredLeader, Excuses: wrongMarker(in(Replica, "W1 W2 W3 W12 W13 W17 W19 W22 W23 V4 C1"), in(Partition, "V5 V7 V14"), in(Transaction, "T4 T6 T9 V7 V14")),
		Effect: "a broker that restarts before its session expires still acts as leader, so if it lost unsynced records, its coordinators write others at the same offsets",
		Helps:  "after a power failure, start a broker only when broker.session.timeout.ms has passed",
	},
	{ // it excuses no rule: the stop counts as a crash, and the loss is an allowed one
		Kind: InterruptedStart, Avoidable: true,
		Effect: "a broker that is stopped during its start registers as unclean and leaves the ELR, so one more crash can lose acknowledged records",
		Helps:  "let a restarted broker finish its start before you stop it again",
	},
	{
		Kind: CorruptLeader, Case: "F", Excuses: []Excuse{in(Partition, "V4 V5 V7 L3")},
		Effect: "nothing repairs a corrupt batch, so followers and consumers can't fetch past it while its broker leads",
		Helps:  "stop that broker and delete its copy of the partition",
	},
	{
		Kind:   OfflineFollower,
		Effect: "a follower whose log directory has failed can rejoin the ISR, and then blocks acks=all for replica.lag.time.max.ms",
		Helps:  "stop a broker when one of its log directories fails",
	},
	{
		Kind: StaleLogDirectory, Excuses: []Excuse{in(Replica, "W18")},
		Effect: "a broker starts an empty log if the old one is in a failed directory, and the cluster metadata assigns the replica to another directory or none",
		Helps:  "repair a failed log directory before you start its broker",
	},
	{
		Kind: RemovedELRMember, Case: "X", Excuses: []Excuse{in(Replica, "W2 W3 W4"), in(Partition, "V3 V4")},
		Effect: "a replica that a reassignment removes stays in the ELR, where it can block an election, or win one with an empty log",
		Helps:  "reassign a partition only while its ISR is full",
	},
	{
		Kind: UncleanCancellation, Excuses: []Excuse{in(Replica, "W2 W3 W9 W10 W29")}, Avoidable: true,
		Effect: "cancelling a reassignment puts the first original replica into the ISR if none is in sync, even a dead one",
		Helps:  "set unclean.leader.election.enable=false, or cancel only while an original replica is in sync",
	},
	{
		Kind: RaisedMinISR, Case: "N", Excuses: []Excuse{in(Replica, "W2 W3 W4")}, Avoidable: true,
		Effect: "the controller applies a higher min.insync.replicas before the leader does, so a replica without all records becomes eligible",
		Helps:  "change min.insync.replicas only while all ISRs are full",
	},
	{
		Kind: ClearedELR, Case: "U", Excuses: []Excuse{in(Partition, "V3")}, Avoidable: true,
		Effect: "a change of min.insync.replicas clears the ELR, so a partition without a leader gets none",
		Helps:  "change min.insync.replicas only while all partitions have leaders; a stuck partition needs an unclean election",
	},
	{
		Kind: DelayedISRChange, Excuses: []Excuse{in(Replica, "W3 W4")},
		Effect: "a delayed AlterPartition request adds a replica to the ISR after its retry was refused, and the leader commits without that replica",
		Helps:  "nothing; the risk ends when the leader gets the new metadata",
	},
	{
		Kind: RestoredRecords, Case: "S", Excuses: []Excuse{in(Records, "G7 G10 L11 T1 T2 T3 T8 V6 W13 W17"), in(Outputs, "T8"), in(Inputs, "T1 T8")}, Avoidable: true,
		Effect: "deleted records reappear after a crash or an election",
		Helps:  "don't rely on DeleteRecords or retention to hide records from consumers",
	},
	{
		Kind: DeletedTopic, Case: "R", Avoidable: true,
		Excuses: []Excuse{in(Partition, "G3 L3 L6 L7 L8 T6 V7"), in(Offsets, "G4 G6 T1 T8"), in(Inputs, "T1 T8"), in(Position, "G5 G6 G7 G10 L6 T3")},
		Effect:  "clients use topic names, so their records, positions and commits can reach a new topic with the name of a deleted one",
		Helps:   "stop a topic's clients before you delete it, or give the new topic another name",
	},
	{
		Kind: DelayedJoin, Excuses: []Excuse{in(Group, "G2 G5 G6"), in(Inputs, "T1 T8")}, Avoidable: true,
		Effect: "in a KIP-848 group, a delayed join releases a partition that its member still consumes, so two members process it",
		Helps:  "set group.protocol=classic for exactly-once processing",
	},
	{
		Kind: DelayedHeartbeat, Excuses: []Excuse{in(Group, "G3 S9 V7 V18")}, Avoidable: true,
		Effect: "in a KIP-848 group or a share group, a delayed heartbeat or join changes the assignment without its member noticing",
		Helps:  "restart a member whose lag grows, or set group.protocol=classic in a consumer group",
	},
	{
		Kind: LostRebalance, Excuses: []Excuse{in(Group, "G3 V7")}, Avoidable: true,
		Effect: "a failover just after a group's downgrade to the classic protocol loses its rebalance, so partitions stay unassigned",
		Helps:  "restart one member after the last KIP-848 member has left",
	},
	{
		Kind: ReusedGeneration, Excuses: []Excuse{in(Group, "G2 G4 G5 G6")},
		Effect: "a new group coordinator answers SyncGroup from records that aren't replicated yet, so a second failover can reuse the generation id",
		Helps:  "wait for a full ISR of __consumer_offsets before you stop the next broker",
	},
	{
		Kind: StaleOffset, Excuses: []Excuse{in(Position, "G6")}, Avoidable: true,
		Effect: "a group coordinator returns an old committed offset just after a failover, or after it has missed a tombstone",
		Helps:  "fetch offsets with RequireStable, as Java's consumer does, and make processing idempotent",
	},
	{
		Kind: SkippedAssignment, Excuses: []Excuse{in(Group, "V7")}, Avoidable: true,
		Effect: "a static group leader that restarts computes no assignment (KIP-814), so newly added partitions stay unassigned",
		Helps:  "trigger a rebalance after you add partitions",
	},
	{
		Kind: FollowerOffsetReset, Excuses: []Excuse{in(Position, "L6")}, Avoidable: true,
		Effect: "Java's consumer applies auto.offset.reset if a lagging follower returns OFFSET_OUT_OF_RANGE just as its preferred read replica expires",
		Helps:  "fetch from leaders, or make processing idempotent",
	},
	{
		Kind: LateShareStateChange, Excuses: []Excuse{in(Group, "S9")}, Avoidable: true,
		Effect: "after a share group or its offsets are deleted, a delayed request to the share coordinator can keep the group from consuming a partition",
		Helps:  "reset the group's offsets, or use a new group id",
	},
}
