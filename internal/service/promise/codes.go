package promise

// Code identifies a cause, a fact or a doubt in a report, whatever its wording. JSON has its values, so they must not change.
// Baselines do not compare it: see Mistake.
type Code string

// The causes of a lost record. "Commit" also stands for a share group's acknowledgement and for the response to a request.
const (
	whyBrokerLoss       Code = "broker-lost-record"        // a new leader lacked the acknowledged input or output
	whyAcks1            Code = "acks-1"                    // the same, and the producer had used acks=1
	whyAcks0            Code = "acks-0"                    // the output was sent with acks=0, and is not in the log
	whyDeleted          Code = "deleted-before-read"       // by retention or DeleteRecords
	whyNotInLog         Code = "missing-from-log"          // a fetch returned later offsets, but not this one
	whyOffsetReused     Code = "offset-reused"             // the group had read a record at this offset, which the brokers lost
	whyLostCommit       Code = "broker-lost-commit"        // the brokers lost a committed offset; it can also cause a duplicate
	whyMissedTruncation Code = "missed-truncation"         // the consumer kept its position after the log was truncated
	whyResetToLatest    Code = "reset-to-latest"           // the group had no offset, and the consumer started at the end
	whyLookupFailed     Code = "offset-fetch-failed"       // the client reset its position after an error; it can also cause a duplicate
	whyJumpToEnd        Code = "jumped-to-end"             // the consumer moved to the end for another reason
	whyJump             Code = "jumped-ahead"              // it started at an offset that came from neither the group nor the log end
	whyRestartedPast    Code = "restarted-past-record"     // the same, after its process had received the record and stopped
	whyCommittedUnread  Code = "committed-unread"          // a commit passed a record that no member had received
	whyShareStart       Code = "share-start-offset"        // a share group started past the record
	whyShareRejected    Code = "share-rejected"            // a member rejected the record
	whyShareLimit       Code = "share-delivery-limit"      // the group archived it after its last delivery
	whyEarlyCommit      Code = "commit-before-work"        // the commit came while the record was being processed
	whyCommitBeforeAck  Code = "commit-before-ack"         // it came while the output was in flight, and that send then failed
	whyNoOutput         Code = "commit-without-output"     // the service committed, never attempted the output, and kept running
	whyCommitThenStall  Code = "commit-then-stall"         // the same, and it processed no later record of the partition either
	whyErrorThenCommit  Code = "error-then-commit"         // instrumented code shows an error, and no retry
	whyOtherPath        Code = "other-code-path"           // instrumented code shows lines that ran only for this record
	whySendDropped      Code = "send-not-retried"          // the last send failed
	whyAttemptDropped   Code = "attempt-not-retried"       // the last call or statement failed, or was rolled back
	whyKeyReused        Code = "idempotency-key-reused"    // the call had the Idempotency-Key of other data
	whyNoRewind         Code = "no-rewind-after-abort"     // a later transaction committed the offset of an aborted one
	whyReusedSequence   Code = "reused-sequence"           // the producer gave two batches the same sequence number
	whyMarkedEarly      Code = "marked-before-output"      // a database write for the record was committed, and the process stopped
	whyRowSkipped       Code = "row-skipped-by-reader"     // a poller read later rows before this one was committed
	whyStoreLoss        Code = "store-lost-side-effect"    // the side effect was gone after its store restarted
	whyOffsetsOutside   Code = "offsets-not-transactional" // the output is transactional, the commit is not; it can also cause a duplicate
)

// The causes of a record that still waits, and of a service that does not recover.
const (
	whyOpenTransaction Code = "open-transaction"    // it blocks a read_committed consumer
	whyNoConsumer      Code = "no-consumer"         // no consumer was assigned the partition, or fetched from it
	whyExits           Code = "process-exits"       // the process exits without a fault
	whyDown            Code = "instance-down"       // the partition's last owner is not running
	whyNotFetching     Code = "not-fetching"        // the owner never fetched the record
	whyRetrying        Code = "still-retrying"      // the service still attempts the output
	whyStalled         Code = "stalled"             // it received the record, and attempts nothing now
	whyThreadExited    Code = "thread-exited"       // a thread printed an error and exited, and no record was processed after that
	whyErrorThenSkip   Code = "error-then-skip"     // the same, and instrumented code shows an error for the record
	whyNotProducing    Code = "stopped-producing"   // it stopped producing while input kept arriving
	whyNoRejoin        Code = "did-not-rejoin"      // an instance never asked to rejoin its group
	whyRejoinFails     Code = "rejoin-fails"        // it asked, and no coordinator accepted it
	whyMembersRemoved  Code = "members-removed"     // the group keeps removing members
	whySharedID        Code = "shared-id"           // several instances use one transactional.id or group.instance.id
	whySendRefused     Code = "send-refused"        // a broker refuses the output each time, and the service reads the record again
	whyAborts          Code = "transaction-aborted" // likewise, after the service has aborted its transaction
	whyCommitsRejected Code = "commits-rejected"    // the coordinator keeps rejecting an instance's commits without any fault

	// KnownProblem is a problem in a library, in Kafka or in Trial. A caveat or the reason names it. The code of a Weakness is its kind.
	KnownProblem Code = "known-problem"
)

// The causes of a duplicate. Those that begin with "redelivered" say why the group delivered the record again.
const (
	whySameID            Code = "duplicate-input"                // two inputs have the same id
	whyTwoCopies         Code = "duplicate-in-log"               // the log has two copies, and each was processed
	whyRetryStored       Code = "retry-not-deduplicated"         // the broker stored a simulated producer's retry
	whyNoIdempotence     Code = "retry-without-idempotence"      // a producer without idempotence retried a stored batch
	whyTwicePerDelivery  Code = "processed-twice"                // one delivery had two side effects
	whySeparateGroups    Code = "separate-groups"                // two instances are not in the same group
	whyLostPosition      Code = "broker-lost-position"           // after a loss, the group's position was past the log end
	whyLowCommit         Code = "commit-too-low"                 // the service commits the processed offset, not the next one
	whyZombieCommit      Code = "commit-after-reassignment"      // a transaction was committed after the partition had moved
	whyReadUncommitted   Code = "read-uncommitted"               // the consumer read from an open or aborted transaction
	whyUncommitted       Code = "redelivered-uncommitted"        // no member had tried to commit
	whyRevoked           Code = "redelivered-after-revocation"   // the member could have committed when it gave up the partition
	whyEvicted           Code = "redelivered-after-eviction"     // a session, poll or rebalance timeout removed the member before its commit
	whyRewound           Code = "redelivered-after-seek"         // the consumer went back without asking the group
	whyCommitRejected    Code = "redelivered-commit-rejected"    // the commit got an error
	whyCommitUnanswered  Code = "redelivered-commit-unanswered"  // it got no response
	whyCommitLate        Code = "redelivered-commit-late"        // it was confirmed after the next owner had started
	whyCommitIgnored     Code = "redelivered-despite-commit"     // the next owner started below a confirmed commit
	whyOffsetExpired     Code = "redelivered-offset-expired"     // the brokers had deleted the committed offset
	whyTransactionFailed Code = "redelivered-transaction-failed" // the transaction with the offset was not committed
	whyTransactionOpen   Code = "redelivered-transaction-open"   // it was committed after the next owner had started
	whyShareRedelivery   Code = "redelivered-by-share-group"     // the first delivery was not acknowledged
)

// The causes of a wrong order and of a wrong result.
const (
	whyRetryOvertaken  Code = "retry-overtaken"            // a later record was processed before an earlier one's retry
	whyOutOfOrder      Code = "processed-out-of-order"     // one instance swapped two records, and Trial saw no failed attempt
	whyLateWork        Code = "processed-after-revocation" // an instance kept working on a partition that it had lost
	whyStoredLate      Code = "output-stored-late"         // two outputs were sent in one order, and stored in the other
	whySwappedUpstream Code = "reordered-upstream"         // in a pipeline, an earlier topic already had the wrong order
	whyShareOrder      Code = "share-group-order"          // a share group keeps no order
	whyLostUpdate      Code = "lost-update"                // two transactions read the same value, and both wrote
	whyStaleOverwrite  Code = "stale-overwrite"            // an older record's values were written after a newer one's
)

// Facts hold for the whole run. A fact can also have the code of a cause, if it explains a redelivery or a jump but not the failure.
const (
	factNoOutput       Code = "no-output"            // no record with the id was sent to the output topic
	factNoCall         Code = "no-call"              // the endpoint got no call for the record
	factNoLaterCall    Code = "no-later-call"        // nor after the last one shown
	factNoStatement    Code = "no-later-statement"   // no later database statement mentions the id
	factKeptRunning    Code = "kept-running"         // the process outlived its last attempt
	factNoProgress     Code = "no-progress"          // it runs, but neither produces nor commits
	factOld            Code = "delivered-late"       // the record's age at its delivery
	factOffsetsOutside Code = "offsets-outside"      // the group commits outside its transactions
	factUnordered      Code = "different-partitions" // two records with one id or key have no order
	factSampleEffect   Code = "sample-effect-id"     // shown when no id matches
	factSampleRecord   Code = "sample-record-id"     // likewise
	factUndecoded      Code = "undecoded-frames"     // events may be missing
	factWaitedInVain   Code = "waited-in-vain"       // how long Trial waited for a missing result
	factMoreVaried     Code = "more-varied-records"  // than the events show

	FactOutputsCounted Code = "outputs-counted"      // why a record needs several outputs, or may have only one
	FactBrokerAway     Code = "broker-unavailable"   // the failure came during a sustained outage of one broker, after the failover
	FactInstanceAway   Code = "instance-unavailable" // or of one instance
	FactDiverged       Code = "instance-differs"     // from the other instances of its service
	FactWaited         Code = "waited-past-timeouts" // how long Trial waited during that outage
)

// Doubts say what the run does not show.
const (
	doubtInFlight   Code = "in-flight-or-dropped" // the state of the record at its commit
	doubtStored     Code = "kept-in-store"        // what a store that Trial cannot read holds
	doubtGroup      Code = "which-group"          // one instance reads the partition for several groups
	doubtHowLost    Code = "how-store-lost-it"
	doubtPower      Code = "lost-in-power-failure" // whether a store had the side effect
	doubtLetter     Code = "dead-letter-written"
	doubtShareStart Code = "where-share-group-began"
	doubtRecord     Code = "record-is-cause"     // whether the record shown caused the wrong result
	doubtUpdates    Code = "updates-explain-all" // whether the updates shown explain the whole difference
)
