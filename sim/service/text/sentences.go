package text

import (
	"cmp"
	"strings"

	"trial/sim/service/causes"
)

// Sentence returns the words for a claim. It returns "" if the proof lacks an event that they need.
func Sentence(c causes.Claim) string {
	return fill(cmp.Or(wordings[c.Wording], advice[c.Wording], codeSentences[c.Code]), func(name string, isOptional bool) (text string, has bool) {
		role, name, hasField := strings.Cut(name, ".")
		switch e := c.Proof[role]; {
		case role == "then" && c.Then != nil:
			text = Sentence(*c.Then)
			return text, text != ""
		case e == nil || !hasField:
			return "", e != nil
		case name == "line":
			text = Line(e)
		default:
			text = field(e, name)
		}
		return text, text != "" || !isOptional
	})
}

const (
	notRetried = "{attempt.attempt} and was not retried[, not even after the redelivery at {again.at}][, but {release.who} {release.released} anyway]"
	stalling   = "[; its last send, for another record at {other.at}, {other.result}]; {activity.activity}"
	evicted    = "{eviction.machine} was evicted from group {eviction.group}, because {eviction.timeout}"
	inFlight   = "whether {holder.who} was still working on it at the {release.release}, "
)

// codeSentences has the usual sentence of each code.
var codeSentences = map[causes.Code]string{
	causes.BrokerLoss:       "the brokers lost it: {writer.machine} acknowledged {record.place}, and {election.machine} became leader without it[: {allowed.allowed}]",
	causes.Acks1:            "{then}, because {send.machine} had not waited for other replicas (acks=1)",
	causes.Acks0:            "{attempt.machine} sent the output with acks=0, so its loss went unnoticed, and {release.who} {release.released}",
	causes.Deleted:          "retention or DeleteRecords removed {send.place} before the service had processed it",
	causes.NotInLog:         "the record was no longer in the log when {read.machine} fetched its offset",
	causes.OffsetReused:     "the brokers lost the records of {election.partition} from offset {election.offset} on when {election.machine} became leader, and the group had already read past that offset[: {allowed.allowed-cause}]",
	causes.LostCommit:       "the brokers lost records of {election.topic}, and with them the commit of offset {commit.offset} by {commit.machine}",
	causes.MissedTruncation: "{start.machine} kept its position although a leader election had truncated the log to offset {election.offset}",
	causes.ResetToLatest:    "group {lookup.group} had no committed offset, so {start.machine} started at the end of the partition (auto.offset.reset=latest)",
	causes.LookupFailed:     "{error.machine}'s OffsetFetch failed with {error.error}. Its client did not retry, and started at offset {start.offset} by auto.offset.reset, as if the group had no committed offset",
	causes.JumpToEnd:        "{start.machine} jumped to the end of the partition without asking a group for its offset",
	causes.Jump:             "{start.machine} skipped ahead to an offset that is neither the group's committed offset nor the end of the partition",
	causes.RestartedPast:    "{fetch.machine} stopped at {end.at} before it had processed the record, and {start.machine} then started at offset {start.offset}, which was never committed to Kafka",
	causes.CommittedUnread:  "{commit.machine} committed past the record, although no member had received it",
	causes.OtherMember:      "{commit.machine} committed offset {commit.offset} of {commit.partition}, which group {owner.group} had assigned to {owner.machine}, before the record was processed",
	causes.ShareStart:       "the stored start offset of share group {start.group} is past the record",
	causes.ShareRejected:    "{end.machine} rejected the record, so the group does not deliver it again",
	causes.ShareLimit:       "the group archived it, because delivery {end.count} was the last one (share.delivery.count.limit)",
	causes.EarlyCommit: "[{shutdown}while shutting down, ]{release.who} {release.early}[, and {end.ended}][{rerun}. In a rerun without that fault, the record is processed]" +
		"[. In this run, {release.release}s also came too early for {others.records}]",
	causes.CommitBeforeAck: "{release.who} {release.released} without waiting for the output's ack; {attempt.attempt} and was not retried",
	causes.NoOutput:        "{then}, and kept running",
	causes.CommitThenStall: "{then}; it is still running, but processed no later record of the partition either",
	causes.ErrorThenCommit: "{release.who} hit an error while processing the record, did not retry, and {release.released}",
	causes.OtherPath:       "{release.who} took a different code path for this record than for healthy ones, and {release.released}",
	causes.SendDropped:     notRetried,
	causes.AttemptDropped:  notRetried,
	causes.KeyReused:       "the call at {attempt.at} had the Idempotency-Key of an earlier call for other data, so the endpoint did not execute it",
	causes.NoRewind:        "the output was in a transaction that was not committed, and {release.who} {release.released} in a later one, without reading it again",
	causes.ReusedSequence:  "{send.machine}'s client library gave two batches the same sequence number. A broker acknowledges both batches, and stores only the first",
	causes.MarkedEarly:     "{write.machine} committed a database write for the record and {end.ended} before the {check.effect} existed, and never completed that work afterwards",
	causes.RowSkipped:      "{after.machine} read other rows while the insert was still uncommitted, and never read this row afterwards",
	causes.StoreLoss:       "the side effect was in {seen.word} at {seen.at}, and was gone after {store.machine} went down at {end.at}",
	causes.OffsetsOutside:  "the offsets were committed outside the transaction, so {output.place} was committed without offset {input.next}, and the input was processed again",

	causes.OpenTransaction: "{blocked.machine} waits for the end of a transaction that is open at offset {blocked.offset} (isolation.level=read_committed)",
	causes.NoConsumer:      "no consumer was assigned partition {unread.partition} or fetched from it",
	causes.Exits:           "{exit.machine} exited {exit.times}, last at {exit.at}: {exit.error}",
	causes.Down:            "{last.machine} was the last owner of partition {last.partition}, and is not running",
	causes.NotFetching:     "{fetch.machine} was assigned partition {fetch.partition} at {fetch.at}, but never fetched the record" + stalling,
	causes.Retrying:        "{fetch.machine} is still retrying: {attempt.attempt}; {activity.activity}",
	causes.Stalled:         "{fetch.machine} fetched the record, but Trial saw no attempt to process it" + stalling,
	causes.ThreadExited:    "{thread.machine} made no progress after [it got {error.error} for {error.api}, and ]one of its threads printed an error and exited. {then}",
	causes.ErrorThenSkip:   "{fetch.machine} hit an error while processing the record, and neither retried it nor went back to its offset",
	causes.SilentProducer:  "{error.machine}'s producer got {error.error} for {error.api} at {error.at}, and sent nothing after that",
	causes.NotProducing:    "{send.machine} stopped producing at {send.at}, although input kept arriving; {activity.activity}",
	causes.NoRejoin:        "{activity.machine} never asked to rejoin its group; {activity.activity}",
	causes.RejoinFails:     "{activity.machine} asked to rejoin its group, but no coordinator accepted it; {activity.activity}",
	causes.MembersRemoved:  "the group removed {removal.tries} members, because {removal.went}",
	causes.SharedID:        "{fencing}several instances use this id, but Kafka allows only one at a time",
	causes.SendRefused:     "the broker refuses {send.machine}'s output to {send.topic} with {send.error}, and {send.machine} then reads the record again",
	causes.Aborts:          "{abort.machine} aborts its transaction each time, and then reads the record again",

	causes.SameID:            "{a.place} and {b.place} have the same id",
	causes.TwoCopies:         "the log has the record twice, as {fetch.place} and {again.place}, and each copy was processed",
	causes.RetryStored:       "{send.machine} retried its send, and the broker did not recognise the retry",
	causes.NoIdempotence:     "{send.machine}'s first send was stored but {send.result}; the retry was stored too, because the producer is not idempotent",
	causes.TwicePerDelivery:  "{fetch.machine} fetched the record once, but processed it {effect.often}[, after a {failure.noun} for {failure.other} {failure.result}]",
	causes.SeparateGroups:    "{fetch.machine} and {again.machine} both consumed the record, because they are not in the same consumer group",
	causes.LostPosition:      "the brokers lost the records of {election.partition} from offset {election.offset} on, which left the group's position beyond the end of the log",
	causes.LowCommit:         "{commit.machine} commits the offset of the record that it just processed, but a committed offset names the next record to read",
	causes.ZombieCommit:      "{commit.machine} committed its transaction although group {owner.group} had given the partition to {owner.machine} at {owner.at}",
	causes.ReadUncommitted:   "{fetch.machine} read {fetch.place} from {fetch.transaction}",
	causes.Uncommitted:       "no member had committed offset {again.next} yet[; a fault had hit the group's coordinator, {coordinator.machine}]",
	causes.Revoked:           "{revoked.machine} gave up the partition without committing offset {again.next}",
	causes.Evicted:           evicted + ". Offset {again.next} was not committed by then, so the record was redelivered and processed again",
	causes.Rewound:           "{start.machine} went back to offset {start.offset} without asking a group for the offset",
	causes.CommitRejected:    "{commit}the offset commit was rejected",
	causes.CommitUnanswered:  "{commit}the offset commit got no response",
	causes.CommitLate:        "{commit}{start.machine} started before the offset commit was confirmed",
	causes.CommitIgnored:     "{start.machine} went back, although {commit.machine} had committed offset {commit.offset} at {effective.at}",
	causes.CommitMovedBack:   "{low.machine} committed offset {low.offset} after {commit.machine} had committed offset {commit.offset}, which moved the group back[; the partition belonged to {owner.machine}]",
	causes.OffsetExpired:     "{expiry}the group's committed offset had expired (offsets.retention.minutes)",
	causes.TransactionFailed: "{commit}the transaction with its offset was not confirmed",
	causes.TransactionOpen:   "{start.machine} started before the commit of {commit.machine}'s transaction was confirmed",
	causes.ShareRedelivery:   "{end.share-end}",

	causes.RetryOvertaken:  "{other.place} overtook the retry of {retried.place}, after a {failure.noun} for {retried.place} {failure.result}",
	causes.OutOfOrder:      "{early.machine} processed {other.place} before {retried.place}[{received}, although it had received them in the right order, and Trial saw no failed attempt]",
	causes.LateWork:        "[" + evicted + ". ]{effect.machine} processed {effect.place}, although it had lost the partition to {owner.machine}",
	causes.StoredLate:      "{sent.machine} sent its output for {sent.place} at {sent.at}, but it reached the log only at {stored.at}, after a newer output",
	causes.SwappedUpstream: "the order was already wrong in topic {early.topic}: {early.place} is for {early.other}, and {late.place} for {late.other}",
	causes.ShareOrder:      "a share group delivers records in any order, even those with the same key",
	causes.LostUpdate:      "lost update: {first.machine} and {second.machine} read the same value, and each then wrote its own result",
	causes.StaleOverwrite:  "{older.machine} overwrote the row with older values after {newer.machine} had written the newer ones",

	causes.FactNoOutput:       "the service never sent a record with its id[ and {marks.and}] to {check.topic}",
	causes.FactNoCall:         "the endpoint got no call for it",
	causes.FactNoLaterCall:    "the endpoint got no call for it after {call.at}",
	causes.FactNoStatement:    "no statement after {last.at} mentions {id.and} in its text, parameters or result",
	causes.FactKeptRunning:    "{attempt.machine} kept running after its attempt at {attempt.at}, and no later one was seen",
	causes.FactNoProgress:     "{idle.machine} still runs at {idle.until}, but has sent no record and committed no new offset since {idle.at}",
	causes.FactOld:            "the record was {age.lasted} old at its delivery",
	causes.FactOffsetsOutside: "the offsets were committed outside the transaction",
	causes.FactUnordered:      "{a.place} and {b.place} are in different partitions, so a consumer may read them in either order",

	causes.DoubtInFlight:   inFlight + "or had dropped or skipped it",
	causes.DoubtStored:     "what {fetch.machine} stored for the record in {stores.or}",
	causes.DoubtGroup:      "which of the groups {groups.and} does the work, so these events may belong to either",
	causes.DoubtHowLost:    "whether it was outside a volume, was not synced, or was deleted at the start",
	causes.DoubtPower:      "whether {stores.or} had the effect, and lost it in the power failure",
	causes.DoubtLetter:     "whether the letter was written. It counts only if the guarantee names the dead-letter topic of the group",
	causes.DoubtShareStart: "where the group began. A new share group skips older records, unless it has the config share.auto.offset.reset=earliest",
	causes.DoubtRecord:     "whether this record caused the wrong result",
	causes.DoubtUpdates:    "whether these updates explain the whole difference",
}

// wordings has the sentences that a rule selects with Claim.Wording.
var wordings = map[string]string{
	"lost-by-same-leader":   "the brokers lost {record.place}: {writer.machine} acknowledged it, and no longer had it when it became leader again[: {allowed.allowed}]",
	"output-offset-reused":  "the brokers lost the outputs in partition {election.partition} from offset {election.offset} on. This record's output then got the offset of a lost one, so consumers that were already past it miss it",
	"compacted":             "compaction removed the record before the service had processed it, because {newer.place} has the same key",
	"reset-after-loss":      "{then}, so {start.machine} started at the end of the partition (auto.offset.reset=latest)",
	"jumped-out-of-range":   "{start.machine} jumped to the end of the partition after a fetch returned OFFSET_OUT_OF_RANGE, as auto.offset.reset=latest does",
	"jumped-despite-offset": "{start.machine} jumped to the end of the partition, although group {lookup.group} had committed offset {lookup.offset}",
	"sought-past":           "{next.machine} moved its position past the record, as a seek does: Poll never returned {fetch.place}, and went on with {next.place}",
	"share-reset":           "share group {start.group} started past the record, because no start offset was stored (share.auto.offset.reset)",
	"no-send":               "{release.who} {release.released} without sending the missing output",
	"no-side-effect":        "{release.who} {release.released} without attempting its side effect",
	"resent-late":           "{sent.machine} sent its output for {sent.place} at {sent.at}, got no acknowledgement, and resent it at {resent.at}, after a newer output",
	"lost-in-rerun":         "{then}. That also happens in a rerun in which it keeps running",
	"committed-outside":     "the offsets were committed outside the transaction, so they took effect without the output[: {then}]",
	"marked-by-relay":       "{read.machine} read the record from the database, committed a write, and {end.ended} before the {check.effect} existed. Nothing read the record again",
	"marked-on-volume": "{write.machine} stored the record in a database on its volume, and {end.ended} before its work was done. " +
		"After the restart it queried that database, skipped the work, and {release.released}",

	"partition-left-out":    "{owner.machine} owns partition {owner.partition}, but no longer fetches it, as after a pause without a resume. It still fetches other partitions",
	"paused":                "{owner.machine} owns partition {owner.partition} and keeps polling, but no longer fetches it, as after a pause without a resume[; before that, {attempt.attempt}]",
	"stalled-after-attempt": "{fetch.machine} stalled on the record: {attempt.attempt}; {activity.activity}",
	"after-error":           "{error.machine} made no progress after it got {error.error} for {error.api}. {then}",
	"retries-in-code":       "{fetch.machine} keeps retrying one record, and fails with the same error each time",
	"silent-and-waiting":    "{then}, although records are waiting; {activity.activity}",
	"silent-and-left":       "{then}. The instance then dropped out of its group; {activity.activity}",
	"silent-then-released":  "{then}, but {release.who} {release.released} anyway",
	"evicts-each":           "group {eviction.group} evicts each member before it commits, because {eviction.timeout}",
	"exits-before-commit":   "{exit.machine} exits before it commits the record: {exit.error}",
	"seeks-back":            "{fetch.machine} seeks back to the record each time",

	"processed-again":      "the record was redelivered and processed again: {then}",
	"delivered-again":      "the record was redelivered: {then}",
	"read-again":           "{then}, so the group read the record again",
	"transaction-was-open": "{start.machine} started while {commit.machine}'s transaction was open",
	"lock-lost":            "its lock was lost when {load.machine} loaded the group's state",
	"overtook-rollback":    "{other.place} overtook the retry of {retried.place}{failure}, after its database transaction failed",

	"no-part":             "the service never sent the missing output[ and {marks.and}] to {check.topic}",
	"same-id-unordered":   "{a.record} and {b.record} have the same id. They[{keyless} have no key, and] are in different partitions, so Kafka keeps no order between them",
	"neither-had-offset":  "the offsets of group {input.group} were committed outside the transactions, so neither of the two included offset {input.next}",
	"large-record":        "{fetch.place} has {size.count} bytes; a producer fails an output above its own size limit (max.request.size) with MESSAGE_TOO_LARGE, without sending it",
	"repeated-error":      "{error.line}",
	"in-flight-or-stored": inFlight + "had dropped or skipped it, or had kept it in {stores.or}",

	"intro-received-twice": "{record.record} was received twice" + withExcess,
	"intro-near-fault":     "{record.record} mentions {word.and}, and was consumed close to a fault" + withExcess,
	"intro-mentions":       "{record.record} mentions {word.and}" + withExcess,
	"intro-stale":          "The result has the values of {record.record}. The last input with {word.and} is {newer.record}:",
	"intro-updates":        "Two concurrent updates of {word.and}:",
	"intro-last-record":    "The last record that {send.machine} produced:",
}

const withExcess = "[{excess}, and contains the amount by which the result is off]:"

// StartEarliest is the advice for a share group that skips old records.
const StartEarliest = "set the group config share.auto.offset.reset=earliest"

// advice has the sentences that say how to fix a service.
var advice = map[string]string{
	"fix-acks":           "set acks=all on the producer",
	"fix-flush":          "every replica lost power before it had flushed the record; to survive that, set flush.messages=1 on the topic",
	"fix-allowed-loss":   "{allowed.allowed-advice}, or set flush.messages=1 on the topic",
	"fix-replicas":       "topic {record.topic} has only one replica; give it three, and set min.insync.replicas=2",
	"fix-truncation":     "use a client that detects log truncation (KIP-320)",
	"fix-earliest":       "set auto.offset.reset=earliest",
	"fix-share-earliest": StartEarliest,
	"fix-lookup":         RetryLookup,
	"fix-own-partitions": "commit only the partitions that the member owns, and forget a partition's offsets when it is revoked or lost",
	"fix-rewind":         "after an abort, seek back to the committed offsets before consuming more",
	"fix-retry":          "retry until the record succeeds, send it to a dead-letter topic, or exit without committing",
	"fix-own-key":        "give each record its own Idempotency-Key",
	"fix-dead-letters":   "process {record.place}, or give the group a dead-letter topic (errors.deadletterqueue.topic.name)",

	"fix-deduplicate":          "make the side effect idempotent, for example by deduplicating on the record's id in a durable store[; {successor.machine} had processed {record.place} in the meantime]",
	"fix-any-key":              "send the same Idempotency-Key with every call for a record; the calls for {record.place} had none",
	"fix-same-key":             "send the same Idempotency-Key with every call for a record; the calls for {record.place} had different keys",
	"fix-idempotence":          "set enable.idempotence=true",
	"fix-isolation":            "set isolation.level=read_committed",
	"fix-plus-one":             "commit the record's offset plus 1, here {commit.next}",
	"fix-poll-less":            "process less per poll (max.poll.records), or raise max.poll.interval.ms",
	"fix-commit-at-revocation": "finish in-flight records and commit their offsets before giving up a partition",
	"fix-transaction":          "write the output and the offsets in one transaction",
	"fix-output-outside":       "produce all output in transactions; one of the two records was outside any",
	"fix-produce-once":         "produce the output once; both records are in the same transaction",
	"fix-send-offsets":         "commit the offsets in the output's transaction (sendOffsetsToTransaction)",
	"fix-this-offset":          "commit offset {record.next} in the same transaction as the output; the first transaction lacked it",
	"fix-resume":               "resume from the committed offset; the first output for {record.place} was committed together with it",
	"fix-fencing":              "use a client that sends its member id with transactional offsets, and fetches stable offsets (KIP-447)",
	"fix-stable-offsets":       "use a client that fetches stable offsets, so that it waits for open transactions (KIP-447)",
	"fix-member-id":            "send the member id with transactional offsets, so that the group fences a former owner (KIP-447)",

	"fix-key-order":      "finish each record before the next one with its key, for example by giving each key to a single worker",
	"fix-consumer-group": "use a consumer group",
	"fix-versions": "[{several}stop processing a partition's records when it is revoked or lost. A write that is under way can still come late, so also ]" +
		"[{plain}write the output and the offsets in one transaction, which fences a former owner; or ]put the input's offset in each output as a version, and let readers ignore older versions",

	"fix-limit-retries":   "limit the retries, and then send the record to a dead-letter topic",
	"fix-shorter-batches": "finish each batch within that timeout: poll fewer records at once (max.poll.records), or raise the timeout",
	"fix-rejoin":          "rejoin the group, or exit so that the instance is restarted",
	"fix-new-producer":    "after an error that the producer does not recover from, create a new producer or exit",
}

// RetryLookup is the advice for a client that ignores a failed OffsetFetch.
const RetryLookup = "use a client version that retries a failed OffsetFetch, or set auto.offset.reset=none and restart on the error"
