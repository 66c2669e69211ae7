package promise

import (
	"regexp"
	"strings"
	"sync"
)

// withOlderWording returns a text in the words of released_text.txt, followed by the phrases that still earlier releases printed for it.
func withOlderWording(text string) string {
	if !strings.Contains(text, "\n  cause: ") && eventLine.MatchString(text) {
		text += "\n" + withdrawn
	}
	for i, newer := range newerPhrases() {
		for _, match := range newer.FindAllStringSubmatchIndex(text, -1) {
			text += "\n" + string(newer.ExpandString(nil, reworded[i].older, text, match))
		}
	}
	for _, advice := range unnamedAdvice.FindAllStringSubmatch(text, -1) {
		for _, machine := range machineName.FindAllStringSubmatch(text, -1) {
			text += "\nright: " + machine[1] + advice[1]
		}
	}
	return text
}

var (
	eventLine     = regexp.MustCompile(`\n +\d+\.\d{3}s  `)
	unnamedAdvice = regexp.MustCompile(`\n…( should .*)`)
	machineName   = regexp.MustCompile(`s  (\S+) (?:consumed|received|produced|sent|committed|processed) `)
)

var newerPhrases = sync.OnceValue(func() (all []*regexp.Regexp) {
	values := strings.NewReplacer(`\{\}`, `([^\s()]+)`, `\{\*\}`, `(.*)`)
	for _, x := range reworded {
		all = append(all, regexp.MustCompile(values.Replace(regexp.QuoteMeta(x.newer))))
	}
	return all
})

// withdrawn has what earlier releases printed where the run establishes no cause.
const withdrawn = `why: the run does not show the cause
why: committed before its work: … committed an offset past it at …, and no attempt to give it its effect was seen, and a fault ended its process at …
, and its process ended by itself at …, and its process got the signal to stop at …; the run does not show whether it was still in work or had been dropped
why: lost in the output: its send at … was acknowledged and … committed an offset past it at …, but the effect is missing; the run does not show the cause
why: lost in the output: its statement at … why: lost in the output: the last of its … statements at … why: given up: its statement at …
why: given up: … received it and went on with later records, and no attempt for it was seen; the run does not show the cause
why: still waiting: no consumer has received it; the run does not show the cause
its statement at … left no committed change; it was not repeated, and yet … succeeded and … got an effect after the later record …`

// reworded maps the phrases of released_text.txt to older ones. Both are frozen, so never add an entry. {} matches a word and {*} the
// rest of a phrase; … stands for a value that the newer phrase lacks. An entry also applies to the results of those before it.
var reworded = []struct{ newer, older string }{
	// Events.
	{"{} produced (acked{*}", "load produced $1 (acked$2"},
	{"{} produced in a transaction", "load produced $1 in a transaction"},
	{"{} produced {} (acked by {} at {})", "$1 sent $2 to $3, which acknowledged it at $4"},
	{"{} produced {} (acked at {})", "$1 sent $2, which was acknowledged at $3"},
	{"{} produced {} (acked by {} at {} with acks=1)", "$1 sent $2 to $3, which acknowledged it at $4 without waiting for other replicas (acks=1)"},
	{"{} produced {} (acked at {} with acks=1)", "$1 sent $2, which was acknowledged at $3 without waiting for other replicas (acks=1)"},
	{"{} produced {} in a transaction", "$1 sent $2 to …, in a transaction"},
	{", for another record", ", and received no response. That is the output of another record"},
	{", a copy of {}", ". That is a copy of $1"},
	{"{} consumed {}", "$1 received $2"},
	{"{} consumed {} ({*}group {})", "$1 received $2 as a member of ${3}group $4"},
	{"{} consumed {} (uncommitted)", "$1 received $2, so it does not read with isolation.level=read_committed"},
	{"{} committed offset {}", "$1 committed offset $2, so the group does not read … again"},
	{"{} committed offset {} in a later transaction", " again. That was in a later transaction"},
	{"(the later record {} was done)", " again. At that time … was not finished, but $1 was\n (when the later record $1 was finished)"},
	{"(none of the {*} was done)", " again. At that time none of the $1 was finished"},
	{"(the later record {} was processed)", " again. The later record $1 has its effect"},
	{"(none of the {*} was processed)", " again. None of the $1 has an effect"},
	{"; it commits every {}", ". It commits every $1"},
	{"{} resumed at offset {}", "$1 began to read the partition at offset $2\n$1 began at offset $2"},
	{"{} started reading at offset {*}", "$1 began to read the partition at offset $2\nwhy: skipped by a position: $1 began to read the partition at offset $2"},
	{"FAULT: {*}", "fault: $1"},
	{"{} exited: {*}", "$1 ended: $2"},
	{"the workload {*}", "the load $1"},
	{". Each transaction marker takes up an offset", ". Each ends with a marker, which takes an offset and is no record"},
	{"{} was the last member to be assigned {}", "$1 was the last member that got $2"},
	{"began a rebalance, which never finished", "began a rebalance, which has not ended"},
	{"{} was revoked from {}", "$1 was revoked from $2, which gave it up without committing offset …"},
	{"{} joined a new generation", "$1 has joined a new generation"},
	{"{} took over the id", "$1 has taken the id"},
	{"{} moved on to {} without resending that output", "$1 had given that output up: without a restart it went on with $2, and never sent the output again"},
	{"{} kept running, and never sent that output again", "$1 never sent that output again, although no fault or crash ended it"},
	{"{} sent a commit of offset {}, and received no response", ". An earlier commit of offset $2 by $1 got no response, and may have taken effect after that"},
	{"{} called the endpoint and got HTTP {}", "$1 called the endpoint for it, which refused the call with status $2"},
	{"{} called the endpoint and got no response", "$1 called the endpoint for it, which never responded"},
	{"got HTTP {}, although the call was executed", "called the endpoint for it, which executed the call, but responded with status $1"},
	{"got no response, although the call was executed", "called the endpoint for it, which executed the call, but never responded"},
	{"{} committed {}'s transaction", "$1 committed the transaction of $2"},
	{"{} rolled back {}'s transaction", "$1 rolled back the transaction of $2"},
	{"{} never asked {} to commit the transaction", "$1 never asked $2 to commit this transaction"},
	{"more statements mentioned {*}", "more statements had $1"},
	{"no statement after {} mentions {*}", "no statement after that of $1 had $2"},
	{"what {} stored for the record in {*}", "not known: what $1 has kept of it in $2"},
	{"the partition was revoked from {} at {}", "kept running; the partition was revoked from it at $2"},
	{"the record was {} old at its delivery", "kept running; the record was $1 old at its delivery"},
	{"s  its effect was in {*}", "why: lost in the output: its effect was in $1"},
	{"{} accepted it", "$1 accepted it, so the group does not deliver it again"},
	{"but Trial found none", "began to write a dead letter, but the promise has found none"},
	{"if the guarantee names", "It counts only if the promise names the dead-letter topic of the group"},

	// Parts of causes.
	{"the send to {} at {*}", "its send at $2"},
	{"the call at {*}", "its call at $1"},
	{"the statement at {*}", "its statement at $1"},
	{"the last of {} sends to {} at {*}", "the last of its $1 sends at $3"},
	{"the last of {} calls at {*}", "the last of its $1 calls at $2"},
	{"the last of {} statements at {*}", "the last of its $1 statements at $2"},
	{"got HTTP {*}", "got the status $1"},
	{"was rolled back", "left no committed change"},
	{" was not acknowledged yet)", " got no response from …"},
	{"{} committed past the record", "$1 committed an offset past it at …"},
	{"{} accepted the record", "$1 accepted it at …"},
	{"{} answered the request", "$1 answered its request at …"},
	{" was killed", ", and a fault ended its process at …"},
	{", and {} exited", ", and exited"},
	{", and exited", ", and its process ended by itself at …"},
	{" was told to shut down", ", and its process got the signal to stop at …"},
	{", and sent its last {*}", ", and has sent its last $1"},
	{"; its last send, for another record {*}", "; the last send, of another record $1"},

	// Causes of a loss, with the advice that they now make needless.
	{"{} committed before its work on the record was done", "why: committed before its work: $1 committed an offset past it at …, before its work was finished\n" +
		" (when the later record … was finished) while its work still went on\n again. At that time it was not finished\nright: $1 should have committed at most offset …, because … was not finished"},
	{"{} accepted the record before its work", "why: committed before its work: $1 accepted it at …, before its work was finished\n while its work still went on\n" +
		" again. At that time it was not finished\nright: $1 should have accepted … only when it was finished"},
	{"{} answered the request before its work", "why: committed before its work: $1 answered its request at …, before its work was finished\n" +
		" while its work still went on\nright: $1 should have answered only when its work was durable"},
	{"The {} also came too early for {*}", " was not finished. The work on $2 also went on after the $1"},
	{"cause: {} {*} without waiting for the output's ack", "why: lost in the output: $1 committed an offset past it at … without waiting for the result of its output; " +
		"its send at …, and was not repeated\n again. At that time it was not finished\nright: $1 should have committed at most offset …, because … was not finished"},
	{"cause: {} {*} without {*}, and kept running",
		"why: given up: $1 committed an offset past it at …, and no attempt to give it its effect was seen, although $1 kept running"},
	{"cause: {} {*}; it is still running, but processed no later record", "why: committed before its work: $1 committed an offset past it at …, and no attempt to " +
		"give it its effect was seen; $1 still runs, but the later records of the partition have no effect either"},
	{"{*} and was not retried, but {} ", "$1; it was not repeated, and yet $2 committed an offset past it at …"},
	{"{*} and was not retried", "$1, and no later attempt was seen"},
	{"without the output: the send to", "why: lost in the output: its send at …"},
	{"cause: the send to", "why: lost in the output: its send at …"},
	{"cause: the last of {} sends", "why: lost in the output: the last of its $1 sends at …"},
	{"cause: the call at", "why: given up: its call at …"},
	{"cause: the statement at", "why: given up: its statement at …"},
	{"cause: the last of {} calls", "why: given up: the last of its $1 calls at …"},
	{"cause: the last of {} statements", "why: given up: the last of its $1 statements at …"},
	{"had the Idempotency-Key of an earlier call", "why: lost in the output: its call at …"},
	{"the output was in a transaction that was not committed, and {}", "why: lost in the output: its output was in a transaction that was not committed, and $1 committed an offset past it at …"},
	{"sent the output with acks=0", "why: lost in the output: its send at … asked for no response (acks=0), so its loss went unnoticed, and …"},
	{"{} hit an error while processing the record", "why: given up: $1 met an error in its work on the record, did not try it again, and committed an offset past it"},
	{"{} took a different code path", "why: given up: the code of $1 took another path for it than for healthy records, and committed an offset past it without its effect"},
	{"committed a database write for the record and", "why: given up: a statement stored or passed it before it had its effect, and nothing gave it that effect afterwards"},
	{"while the insert was still uncommitted", "why: given up: a statement stored or passed it before it had its effect, and nothing gave it that effect afterwards"},
	{"cause: the brokers lost {*}", "why: not stored: the brokers lost $1\nwhy: lost in the output: the brokers lost $1\nwhy: skipped after a loss in the brokers: the brokers lost $1"},
	{"retention or DeleteRecords removed", "why: not stored: … deleted the records below offset … (retention or DeleteRecords)"},
	{"no longer in the log when {} fetched", "why: not stored: $1 read past offset …, but the log did not have the record anymore"},
	{". Compaction removed it{*}", " anymore. Compaction removes it$1"},
	{"{}'s client library gave two batches", "why: lost in the output: $1 used the sequence number of this batch for other records, too. A broker acknowledges both batches\n" +
		"right: the client library of $1 should have given each batch its own sequence numbers"},
	{"the side effect was in {*}, and was gone after {} went down at {}",
		"why: lost in the output: its effect was in $1, and was gone after $2 had ended at $3\nright: $2 should have kept the effect across its restart"},
	{"{} kept its position although a leader election had truncated the log to offset {}",
		"why: skipped by a position: $1 continued at offset …, although an election had cut the log back to offset $2"},
	{"group {} had no committed offset, so {} started", "why: skipped by a position: $2 began to read the partition at its end, offset …, because group $1 had no committed offset there (auto.offset.reset=latest)"},
	{"so {} started at the end of the partition", "$1 began to read the partition at its end, offset … (auto.offset.reset=latest)"},
	{"jumped to the end of the partition{*}", ", after it had asked for its end$1"},
	{"after a fetch returned OFFSET_OUT_OF_RANGE", ", after it had asked for its end, as auto.offset.reset=latest does: a fetch had got OFFSET_OUT_OF_RANGE"},
	{"without asking a group for its offset", ", after it had asked for its end; it had got no offset from a group"},
	{"{} committed past the record, although no member", "why: skipped by a position: $1 committed offset … of …, although no member had received the record"},
	{"skipped ahead to an offset", ", which it has taken neither from a group nor from the end of the partition"},
	{"{} stopped at {} before it had processed the record, and {} then started at offset {},",
		"why: skipped by a position: the process of $1 ended at $2 before the record had its effect, and $3 then began at offset $4, which no commit to Kafka had asked for"},
	{"the stored start offset of share group {}", "why: skipped by a position: … read the start offset … of share group $1, so the group does not deliver the record"},
	{"share group {} started past the record{*}", "why: skipped by a position: … began at offset … for share group $1$2"},
	{"{} rejected the record{*}", "why: given up: $1 rejected it$2"},
	{"cause: the group archived{*}", "why: given up: the group archived$1"},

	// Causes of a record that waits.
	{"cause: {} waits for {*}", "why: still waiting: $1 waits for $2"},
	{"no consumer was assigned {} or fetched", "why: still waiting: no consumer has got $1, or has asked for its records"},
	{"cause: {} exited {*}", "why: still waiting: $1 has ended by itself $2\nwhy: $1 has ended by itself $2"},
	{"{} was the last owner of {}, and is not running", "why: still waiting: $1 was the last one to have $2, and does not run"},
	{"{} consumed the record, but Trial saw no attempt to process it{*}", "why: still waiting: $1 received it, and no attempt to give it its effect was seen$2"},
	{"{} was assigned {} at {}, but never fetched the record{*}", "why: still waiting: $1 got $2 at $3, and has not fetched the record since$4"},
	{"{} is still retrying: ", "why: still waiting: $1 still tries: its send at …\n still tries: the last of its …"},
	{"stalled without retrying: the last of {}", "why: still waiting: the last of its $1"},
	{"{} stalled on the record: {*}; the process {*}", "why: still waiting: its send at … $2, and $1 has not gone on; the process $3"},
	{"{} stalled without retrying: {*}; the process {*}", "why: still waiting: its send at … $2, and $1 has not repeated it; the process $3"},
	{"{} never asked to rejoin its group{*}", "why: $1 has not asked to join again$2"},
	{"{} asked to rejoin its group, but no coordinator accepted it{*}", "why: $1 has not been accepted by a coordinator again$2"},
	{"the group removed {*}", "why: the group has removed $1"},
	{"several instances use this id", "why: several machines use this id, and Kafka allows it to only one"},

	// Causes of a duplicate and of a wrong order.
	{"the record was redelivered and processed twice: {*}", "why: it was delivered twice, and got an effect each time: $1"},
	{": no member had committed {*}", " began at offset …, because no member had committed $1"},
	{"a fault had hit the group's coordinator, {}", " yet. $1 was the coordinator of the group"},
	{"{} went back, although {*}", "$1 began at offset …, although $2"},
	{"'s transaction was open", " began at offset …, while that transaction was open"},
	{"'s transaction was confirmed", " began at offset …, before the commit of that transaction was confirmed"},
	{"gave up the partition without committing", "why: it was delivered again after its effect, because …"},
	{"and the input was processed again", "; it was delivered twice, and got an effect each time: … began at offset …, because no member had committed offset … yet"},
	{"the log has the record twice, as {*}, and each copy", "why: the log has it twice, as $1, and each copy got an effect"},
	{"{} consumed the record once, but processed it twice{*}", "why: $1 received it once, and made its effect twice$2"},
	{"{} and {} both consumed the record", "why: $1 and $2 both read it, because they are not in one group\n received it. The two machines are not in one group"},
	{"{} retried its send, and the broker", "why: $1 sent it more than once, and the broker did not recognise the retry"},
	{"{}'s first send was stored but {*}; the retry", "why: the first send of $1 was stored but $2, and its retry was stored again, because it has no sequence numbers"},
	{"{} commits the offset of the record that", "why: $1 committed offset … after it had finished that record, but a committed offset names the next record to read"},
	{"committed its transaction although {*}", " committed the transaction of …, although $1"},
	{"cause: {} read {} from {*}", "why: $1 has read $2 from $3, because it lacks isolation.level=read_committed"},
	{"a share group delivers records in any order", "why: a share group gives the records of one key to its members in any order"},
	{"{} processed {} before {}, although no attempt", "why: $1 itself made the effect of $2 before that of $3, for which no attempt had failed"},
	{"{} overtook the retry of {}", "why: $2 got an effect after the later record $1"},
	{"cause: {*}", "why: $1"},

	{"{} is still unavailable at {}, and no fault has hit the other instances", "$1 is still away at $2, and the other replicas have had no fault"},
	{"{} is still unavailable at {}, and other brokers", "$1 is still away at $2, and all partitions and coordinators have had leaders on other brokers"},
	{"Trial waited at least {} after that", "Trial has waited at least $1 since then; the longest timeout that the clients have announced is"},
	{"all instances of {} were group members", "Before the faults all replicas of $1 were members. Another one is a member now"},
	{"fix: rejoin the group", "… should have joined its group again, or have ended so that it is restarted"},

	{"the service never sent {*}", "no machine sent $1"},
	{"sent an edge-case record {*}", "sent a varied record $1"},

	// Advice. It began with the name of a machine.
	{"fix: retry after the error", "… should have tried again after the error, or have written the record to a dead-letter topic, or have ended before it went on"},
	{"fix: after an abort, seek back", "… should have gone back to its committed offsets, because the transaction with the output of … was not committed"},
	{"fix: set isolation.level", "… should have read only committed records (isolation.level=read_committed)"},
	{"fix: use a client that detects log truncation", "right: The client of … should have noticed the truncation, and have gone back to offset … (KIP-320)"},
	{"fix: set acks=all", "… should have waited for all in-sync replicas (acks=all)"},
	{"fix: set auto.offset.reset", "… should have begun at the first record (auto.offset.reset=earliest)"},
	{"fix: set the group config", "right: group … should have begun at the first record (the group config share.auto.offset.reset=earliest)"},
	{"fix: set enable.idempotence", "… should have used idempotence, so that the broker recognises a retry (enable.idempotence=true)"},
	{"the calls for {} had none", "… should have sent one Idempotency-Key in all calls for $1, but they have none"},
	{"the calls for {} had different keys", "… should have sent the same Idempotency-Key in each call for $1, but the keys differ"},
	{"fix: give each record its own", "… should have given each record its own Idempotency-Key"},
	{"fix: finish in-flight records", "… should have finished its work and committed offset … before it gave up …"},
	{"fix: stop processing a partition", "… should have stopped its work on … when it lost the partition"},
	{"fix: use a consumer group", "right: The service should read as a consumer group. A share group keeps no order, also for records with the same key"},
	{"fix: commit the offsets in the output's", "… should have added its offsets to the transaction of its output (sendOffsetsToTransaction)"},
	{"fix: make the side effect idempotent", "… should have given … no effect when it came again, because it had one already"},
	{"; {} had processed {} in the meantime", "… should have given $2 no effect, because $1 had given it one in the meantime"},
	{"fix: produce all output in transactions", "right: The service should have written all its output in its transactions, but one of the two records was in none"},
	{"fix: produce the output once", "… should have written the output once. Both records are in the same transaction"},
	{"fix: write the output and the offsets", "… should have written its output and its offsets in one transaction"},
	{"fix: commit offset {} in the same", "… should have committed offset $1 together with the first output, which was committed without it"},
	{"fix: use a client that sends its member id", "right: The client should have sent its member id with the offsets, and have asked for stable offsets (KIP-447)"},
	{"the first output for {} was committed together", "… should not have written the output for $1 again, because the first one was committed together with its offset"},
	{"fix: use a client that fetches stable", "… should have waited for the offsets of the open transaction, but its client did not ask for stable offsets (KIP-447)"},
	{"fix: send the member id", "… should have sent its member id with the offsets, so that the group refuses them after a rebalance (KIP-447)"},
	{"offset plus 1, here {}", "… should have committed offset $1. None of its commits has passed the last record that it had received"},
	{"fix: process {}, or give the group", "… should have finished $1, or the group should have a dead-letter topic (errors.deadletterqueue.topic.name)"},
	{"fix: {*}", "right: $1"},
}
