package causes

// Code identifies a cause, a fact or a doubt in a report, whatever its wording. JSON has its values, so they must not change.
// Baselines do not compare it: see package identity.
type Code string

// The causes of a lost record. "Commit" also stands for a share group's acknowledgement and for the response to a request.
const (
	BrokerLoss       Code = "broker-lost-record"        // a new leader lacked the acknowledged input or output
	Acks1            Code = "acks-1"                    // the same, and the producer had used acks=1
	Acks0            Code = "acks-0"                    // the output was sent with acks=0, and is not in the log
	Deleted          Code = "deleted-before-read"       // by retention or DeleteRecords
	NotInLog         Code = "missing-from-log"          // a fetch returned later offsets, but not this one
	OffsetReused     Code = "offset-reused"             // the group had read a record at this offset, which the brokers lost
	LostCommit       Code = "broker-lost-commit"        // the brokers lost a committed offset; it can also cause a duplicate
	MissedTruncation Code = "missed-truncation"         // the consumer kept its position after the log was truncated
	ResetToLatest    Code = "reset-to-latest"           // the group had no offset, and the consumer started at the end
	LookupFailed     Code = "offset-fetch-failed"       // the client reset its position after an error; it can also cause a duplicate
	JumpToEnd        Code = "jumped-to-end"             // the consumer moved to the end for another reason
	Jump             Code = "jumped-ahead"              // it moved to an offset that came from neither the group nor the log end
	RestartedPast    Code = "restarted-past-record"     // the same, after its process had received the record and stopped
	CommittedUnread  Code = "committed-unread"          // a commit passed a record that no member had received
	OtherMember      Code = "commit-by-other-member"    // the commit came from a member that did not own the partition
	ShareStart       Code = "share-start-offset"        // a share group started past the record
	ShareRejected    Code = "share-rejected"            // a member rejected the record
	ShareLimit       Code = "share-delivery-limit"      // the group archived it after its last delivery
	EarlyCommit      Code = "commit-before-work"        // the commit came while the record was being processed
	CommitBeforeAck  Code = "commit-before-ack"         // it came while the output was in flight, and that send then failed
	NoOutput         Code = "commit-without-output"     // the service committed, never attempted the output, and kept running
	CommitThenStall  Code = "commit-then-stall"         // the same, and it processed no later record of the partition either
	ErrorThenCommit  Code = "error-then-commit"         // instrumented code shows an error, and no retry
	OtherPath        Code = "other-code-path"           // instrumented code shows lines that ran only for this record
	SendDropped      Code = "send-not-retried"          // the last send failed
	AttemptDropped   Code = "attempt-not-retried"       // the last call or statement failed, or was rolled back
	KeyReused        Code = "idempotency-key-reused"    // the call had the Idempotency-Key of other data
	NoRewind         Code = "no-rewind-after-abort"     // a later transaction committed the offset of an aborted one
	ReusedSequence   Code = "reused-sequence"           // the producer gave two batches the same sequence number
	MarkedEarly      Code = "marked-before-output"      // a database write for the record was committed, and the process stopped
	RowSkipped       Code = "row-skipped-by-reader"     // a poller read later rows before this one was committed
	StoreLoss        Code = "store-lost-side-effect"    // the side effect was gone after its store restarted
	OffsetsOutside   Code = "offsets-not-transactional" // the output is transactional, the commit is not; it can also cause a duplicate
)

// The causes of a record that still waits, and of a service that does not recover.
const (
	OpenTransaction Code = "open-transaction"        // it blocks a read_committed consumer
	NoConsumer      Code = "no-consumer"             // no consumer was assigned the partition, or fetched from it
	Exits           Code = "process-exits"           // the process exits without a fault
	Down            Code = "instance-down"           // the partition's last owner is not running
	NotFetching     Code = "not-fetching"            // the owner never fetched the record, or no longer fetches its partition
	Retrying        Code = "still-retrying"          // the service still attempts the output
	Stalled         Code = "stalled"                 // it received the record, and attempts nothing now
	ThreadExited    Code = "thread-exited"           // a thread printed an error and exited, and no record was processed after that
	ErrorThenSkip   Code = "error-then-skip"         // the same, and instrumented code shows an error for the record
	SilentProducer  Code = "silent-after-send-error" // its producer got an error, and never sent again
	NotProducing    Code = "stopped-producing"       // it stopped producing while input kept arriving
	NoRejoin        Code = "did-not-rejoin"          // an instance never asked to rejoin its group
	RejoinFails     Code = "rejoin-fails"            // it asked, and no coordinator accepted it
	MembersRemoved  Code = "members-removed"         // the group keeps removing members
	SharedID        Code = "shared-id"               // several instances use one transactional.id or group.instance.id
	SendRefused     Code = "send-refused"            // a broker refuses the output each time, and the service reads the record again
	Aborts          Code = "transaction-aborted"     // likewise, after the service has aborted its transaction
	CommitsRejected Code = "commits-rejected"        // the coordinator keeps rejecting an instance's commits without any fault

	// KnownProblem is a problem in a library, in Kafka or in Trial. A caveat or the reason names it. The code of a Weakness is its kind.
	KnownProblem Code = "known-problem"
)

// The causes of a duplicate. Those that begin with "redelivered" say why the group delivered the record again.
const (
	SameID            Code = "duplicate-input"                // two inputs have the same id
	TwoCopies         Code = "duplicate-in-log"               // the log has two copies, and each was processed
	RetryStored       Code = "retry-not-deduplicated"         // the broker stored a simulated producer's retry
	NoIdempotence     Code = "retry-without-idempotence"      // a producer without idempotence retried a stored batch
	TwicePerDelivery  Code = "processed-twice"                // one delivery had two side effects
	SeparateGroups    Code = "separate-groups"                // two instances are not in the same group
	LostPosition      Code = "broker-lost-position"           // after a loss, the group's position was past the log end
	LowCommit         Code = "commit-too-low"                 // the service commits the processed offset, not the next one
	ZombieCommit      Code = "commit-after-reassignment"      // a transaction was committed after the partition had moved
	ReadUncommitted   Code = "read-uncommitted"               // the consumer read from an open or aborted transaction
	Uncommitted       Code = "redelivered-uncommitted"        // no member had tried to commit
	Revoked           Code = "redelivered-after-revocation"   // the member could have committed when it gave up the partition
	Evicted           Code = "redelivered-after-eviction"     // a session, poll or rebalance timeout removed the member before its commit
	Rewound           Code = "redelivered-after-seek"         // the consumer went back without asking the group
	CommitRejected    Code = "redelivered-commit-rejected"    // the commit got an error
	CommitUnanswered  Code = "redelivered-commit-unanswered"  // it got no response
	CommitLate        Code = "redelivered-commit-late"        // it was confirmed after the next owner had started
	CommitIgnored     Code = "redelivered-despite-commit"     // the next owner started below a confirmed commit
	CommitMovedBack   Code = "redelivered-commit-moved-back"  // a later commit had a lower offset
	OffsetExpired     Code = "redelivered-offset-expired"     // the brokers had deleted the committed offset
	TransactionFailed Code = "redelivered-transaction-failed" // the transaction with the offset was not committed
	TransactionOpen   Code = "redelivered-transaction-open"   // it was committed after the next owner had started
	ShareRedelivery   Code = "redelivered-by-share-group"     // the first delivery was not acknowledged
)

// The causes of a wrong order and of a wrong result.
const (
	RetryOvertaken  Code = "retry-overtaken"            // a later record was processed before an earlier one's retry
	OutOfOrder      Code = "processed-out-of-order"     // one instance swapped two records, and Trial saw no failed attempt
	LateWork        Code = "processed-after-revocation" // an instance kept working on a partition that it had lost
	StoredLate      Code = "output-stored-late"         // two outputs were sent in one order, and stored in the other
	SwappedUpstream Code = "reordered-upstream"         // in a pipeline, an earlier topic already had the wrong order
	ShareOrder      Code = "share-group-order"          // a share group keeps no order
	LostUpdate      Code = "lost-update"                // two transactions read the same value, and both wrote
	StaleOverwrite  Code = "stale-overwrite"            // an older record's values were written after a newer one's
)

// Facts hold for the whole run. A fact can also have the code of a cause, if it explains a redelivery or a jump but not the failure.
const (
	FactNoOutput       Code = "no-output"            // no record with the id was sent to the output topic
	FactNoCall         Code = "no-call"              // the endpoint got no call for the record
	FactNoLaterCall    Code = "no-later-call"        // nor after the last one shown
	FactNoStatement    Code = "no-later-statement"   // no later database statement mentions the id
	FactKeptRunning    Code = "kept-running"         // the process outlived its last attempt
	FactNoProgress     Code = "no-progress"          // it runs, but neither produces nor commits
	FactOld            Code = "delivered-late"       // the record's age at its delivery
	FactOffsetsOutside Code = "offsets-outside"      // the group commits outside its transactions
	FactUnordered      Code = "different-partitions" // two records with one id or key have no order
	FactSampleEffect   Code = "sample-effect-id"     // shown when no id matches
	FactSampleRecord   Code = "sample-record-id"     // likewise
	FactUndecoded      Code = "undecoded-frames"     // events may be missing
	FactWaitedInVain   Code = "waited-in-vain"       // how long Trial waited for a missing result
	FactMoreVaried     Code = "more-varied-records"  // than the events show

	FactOutputsCounted Code = "outputs-counted"      // why a record needs several outputs, or may have only one
	FactBrokerAway     Code = "broker-unavailable"   // the failure came during a sustained outage of one broker, after the failover
	FactInstanceAway   Code = "instance-unavailable" // or of one instance
	FactDiverged       Code = "instance-differs"     // from the other instances of its service
	FactWaited         Code = "waited-past-timeouts" // how long Trial waited during that outage
)

// Doubts say what the run does not show.
const (
	DoubtInFlight   Code = "in-flight-or-dropped" // the state of the record at its commit
	DoubtStored     Code = "kept-in-store"        // what a store that Trial cannot read holds
	DoubtGroup      Code = "which-group"          // one instance reads the partition for several groups
	DoubtHowLost    Code = "how-store-lost-it"
	DoubtPower      Code = "lost-in-power-failure" // whether a store had the side effect
	DoubtLetter     Code = "dead-letter-written"
	DoubtShareStart Code = "where-share-group-began"
	DoubtRecord     Code = "record-is-cause"     // whether the record shown caused the wrong result
	DoubtUpdates    Code = "updates-explain-all" // whether the updates shown explain the whole difference
)

// Bug is a class of bugs that one change to a service removes. JSON and baselines display its values.
type Bug string

const (
	earlyRelease     Bug = "early-release" // a commit, an acceptance or a response during the work
	startsAtEnd      Bug = "starts-at-end"
	weakAcks         Bug = "weak-acks"
	notDurable       Bug = "not-durable"
	noDeadLetters    Bug = "no-dead-letters"
	missedTruncation Bug = "missed-truncation"
	noRewind         Bug = "no-rewind" // after a transaction has failed
	reusedSequence   Bug = "reused-sequence"

	notIdempotent     Bug = "not-idempotent" // an effect outside Kafka
	changingKey       Bug = "changing-idempotency-key"
	producerRetries   Bug = "producer-not-idempotent"
	noFinalCommit     Bug = "no-commit-at-revocation"
	lowCommit         Bug = "commit-too-low" // of the finished record, and not of the next one
	noTransaction     Bug = "no-transaction"
	outputOutside     Bug = "output-outside-transaction"
	offsetsOutside    Bug = "offsets-outside-transaction"
	writtenAgain      Bug = "written-again"
	Unfenced          Bug = "no-fencing" // KIP-447
	dirtyReads        Bug = "reads-uncommitted"
	worksAfterLoss    Bug = "works-after-revocation"
	orderInShareGroup Bug = "order-in-share-group"
)

// Loss says where a record was lost between the log and its effect. JSON has its values.
type Loss string

// The places, in the order of the way: the log, the position of a consumer, the work, and its output.
const (
	NotStored       Loss = "not-stored"
	AfterBrokerLoss Loss = "skipped-after-broker-loss"
	Skipped         Loss = "skipped"
	CommittedEarly  Loss = "committed-before-work"
	GivenUp         Loss = "given-up"
	LostInOutput    Loss = "lost-in-output"
	StillWaiting    Loss = "still-waiting"
)
