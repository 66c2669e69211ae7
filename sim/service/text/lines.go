package text

import (
	"cmp"
	"fmt"
	"strings"

	"trial/internal/text/phrase"
	"trial/sim/service/causes"
	"trial/sim/service/ledger"
)

// FaultLabel makes faults stand out among the events.
const FaultLabel = "FAULT: "

// kindLines has the sentences of the kinds of events that have only one.
var kindLines = map[ledger.Kind]string{
	ledger.Appended:       "broker {machine} stored {place}",
	ledger.Positioned:     "{machine} started reading at offset {offset}",
	ledger.ReadUpTo:       "{machine} had read the partition up to offset {offset}",
	ledger.DBOpen:         "{machine} never asked {peer} to commit the transaction whose first write was at {until}",
	ledger.Vanished:       "its effect was in {word}, and later it was gone",
	ledger.Exited:         "{machine} exited: {error}",
	ledger.ThreadEnd:      "the thread that printed this exited, and {machine} kept running",
	ledger.Assigned:       "group {group} assigned partition {partition} to {machine}",
	ledger.Revoked:        "partition {partition} was revoked from {machine}",
	ledger.Rebalance:      "group {group} began a rebalance",
	ledger.Joined:         "{machine} joined a new generation",
	ledger.TookID:         "{machine} took over the id",
	ledger.Elected:        "broker {machine} became leader of partition {partition}. Its log ended at offset {offset}",
	ledger.Truncated:      "{machine} truncated its log to offset {offset}, which deleted the record",
	ledger.ISRChanged:     "the ISR of {partition} shrank to {machine} alone",
	ledger.AllowedLoss:    "Kafka allows this loss (case {outcome}): {allowed}",
	ledger.Compacted:      "{partition} was compacted below offset {offset}, so its offsets have gaps",
	ledger.Created:        "partition {partition} was created",
	ledger.Expired:        "the offset of group {group} for {partition} expired, and {machine} deleted it (offsets.retention.minutes)",
	ledger.ShareEnd:       "{share-end}",
	ledger.ShareState:     "{machine} started share group {group} at offset {offset}",
	ledger.DeadLetter:     "{machine} began to write a dead letter, but Trial found none",
	ledger.NotCommitted:   "no member has committed an offset above {offset} since",
	ledger.ConsumedOnce:   "{machine} fetched it only once before the second side effect",
	ledger.NotInLog:       "{machine} read past offset {offset} without receiving it",
	ledger.Blocked:        "{machine} is blocked at offset {offset}",
	ledger.ReusedSequence: "{machine} had already used this batch's sequence number",
}

// lineWordings has the sentences that a rule selects with Entry.Wording. {line} is the usual one.
var lineWordings = map[string]string{
	"retry-copy":                "{line}, its last retry copy",
	"copy-of":                   "{line}, a copy of {other}",
	"sent-for":                  "{line}, for {other}",
	"sent-part":                 "{line}, output {part}",
	"other-output":              "{line}, not the missing output",
	"other-side-effect":         "{line}, not the missing side effect",
	"of-another-record":         "{line}. That was the output of another record",
	"resent":                    "{word} sent it more than once",
	"batch-refused":             "{machine} sent to {partition}, and got {error}",
	"not-fetched-since-restart": "{machine} had not fetched the record since its restart, so it took it from stored state, as recovery code does",
	"moved-past":                "{machine} moved its position to offset {offset}, as a seek does, or a pause in some clients",
	"stored-output":             "broker {machine} stored {peer}'s output for {other}",
	"aborted-output":            "{machine} aborted the transaction of that output",

	"processed-part":     "it got output {part}: {word}",
	"processed-and-sent": "{line}, and sent {other}",
	"its-effect":         "[{machine} processed it: ]its side effect in {word}",
	"first-effect":       "[{machine} processed it: ]first side effect in {word}",
	"second-effect":      "[{machine} processed it: ]second side effect in {word}",
	"effect-count":       "the {word} have it {count} times",
	"last-write":         "{line} (the last committed write for {word})",
	"connection-broke":   "{machine}'s database transaction for {other} was not committed, because its connection broke",

	"committed":                    "{machine} committed offset {offset}",
	"committed-later":              "{machine} committed offset {offset} in a later transaction",
	"later-done":                   "{machine} committed offset {offset} (the later record {other} was done)",
	"later-processed":              "{machine} committed offset {offset} (the later record {other} was processed)",
	"none-done":                    "{machine} committed offset {offset} (none of the {tries} records from offset {word} on was done)",
	"none-processed":               "{machine} committed offset {offset} (none of the {tries} records from offset {word} on was processed)",
	"commit-unconfirmed":           "{machine} sent a commit of offset {offset}, and did not learn the result",
	"confirmed-late":               "{machine} sent a commit of offset {offset}, which was confirmed only at {until}",
	"offset-in-transaction":        "{machine} added offset {offset} to its transaction",
	"offset-in-failed-transaction": "{machine} sent offset {offset} in {transaction}",

	"resumed":           "{machine} resumed at offset {offset}",
	"continued":         "{machine} continued at offset {offset}",
	"started-at-commit": "{line}, the committed offset of group {word}",
	"out-of-range":      "{machine} went back to offset {offset} after OFFSET_OUT_OF_RANGE (auto.offset.reset)",
	"lookup-error":      "{machine} asked for the committed offset (OffsetFetch), and got {error}",
	"producer-error":    "{machine} got {error} for {api}, and its producer sent no request after that",

	"assigned-new":      "group {group} assigned the new partition to {machine}",
	"last-owner":        "{machine} was the last member to be assigned partition {partition}",
	"endless-rebalance": "{line}, which never finished",
	"evicted":           "{machine} was evicted from group {group}",
	"member-removed":    "group {group} removed the member {word}: {outcome}",
	"id-expired":        `the transactional id "{word}" expired, and {machine} deleted it (transactional.id.expiration.ms)`,
	"markers":           "{line}. Each transaction marker takes up an offset",

	"elected-without":      "{line}, so it did not have the record",
	"offsets-reused":       "{line}, so new records got the offsets of lost ones",
	"elected-with-another": "broker {machine} became leader of partition {partition}. Its log had another record at offset {word}",
	"elected-for-offsets":  "{machine} became leader of {allowed-partition} without committed records (case {outcome}): {allowed-cause}",

	"acquired":            "{machine} acquired it as a member of share group {group} (delivery {count}, locked for {lasted})",
	"acquired-unanswered": "{peer} locked it for {machine} (delivery {count}), but the response did not arrive",
	"share-ack-open":      "{machine} asked to {outcome} it",
	"share-locked":        "no leader has reported an end of this delivery, or a later one",
	"not-acquired-again":  "no member of share group {group} has acquired it since",
	"share-state-read":    "{machine} read the stored state of share group {group}, which has no locks",
}

// Line returns the sentence for an entry of a timeline.
func Line(e *causes.Entry) string { return fillLine(cmp.Or(lineWordings[e.Wording], "{line}"), e) }

func fillLine(template string, e *causes.Entry) string {
	return fill(template, func(name string, isOptional bool) (string, bool) {
		if name == "line" {
			return usualLine(e), true
		}
		text := field(e, name)
		return text, text != "" || !isOptional
	})
}

func usualLine(e *causes.Entry) string {
	switch e.Kind {
	case ledger.Produced:
		return sendLine(e)
	case ledger.Consumed:
		return deliveryLine(e)
	case ledger.Statement:
		return statementLine(e)
	case ledger.Repeats:
		return repeatsLine(e)
	case ledger.FaultInjected:
		text := cmp.Or(e.Step, Fault(*e.Injected))
		return FaultLabel + text + either(e.Step == "" && e.Machine != "" && !ledger.WholeWord(e.Machine).MatchString(text), " ("+e.Machine+")", "")
	case ledger.Workload:
		return Fault(*e.Injected)
	case ledger.ClockJump:
		return fmt.Sprintf("no record was sent until %s, and all clocks jumped by %s", ledger.When(e.Until), jump(e.Event))
	case ledger.Output:
		return e.Machine + " printed" + either(e.Count > 1, fmt.Sprintf(" %d lines like this", e.Count), "") + ": " + e.Line
	case ledger.DBRollback:
		if e.Statement != "" {
			return fmt.Sprintf("%s sent to %s: %s; that rolled back its writes since the savepoint", e.Machine, e.Peer, e.Statement)
		}
	}
	return fillLine(cmp.Or(kindLines[e.Kind], templateFor(e)), e)
}

// templateFor chooses the sentence of an event by its values.
func templateFor(e *causes.Entry) string {
	switch e.Kind {
	case ledger.Requested:
		if e.Status == 0 {
			return either(e.Peer != "", "{peer} committed the SQL of {place}", "{machine} reported that {place} was acknowledged")
		}
		return fmt.Sprintf("{machine} sent {place} to {who}, which answered with status %d at {until}", e.Status)
	case ledger.Processed:
		return either(e.Machine != "", "{machine} processed {place}", "side effect of {place}")
	case ledger.Committed:
		return map[string]string{ledger.Succeeded: "{machine} committed offset {offset}",
			ledger.Rejected:   "{machine} tried to commit offset {offset}, and the group refused it: {error}",
			ledger.NoResponse: "{machine} sent a commit of offset {offset}[ to the coordinator ({peer})], and received no response"}[e.Outcome]
	case ledger.Lookup:
		return "{machine} asked for the committed offset, and the coordinator returned " + either(*e.Offset < 0, "no offset", "offset {offset}")
	case ledger.TxnEnd:
		return either(e.Topic == "", "{machine} aborted its transaction", either(e.Transaction == ledger.TxnCommitted,
			"{machine} committed the transaction of {place}", "{machine} asked to commit the transaction of {place}, and did not learn the result"))
	case ledger.Called:
		if e.Outcome == "" {
			return either(e.Executed, "{machine} called the endpoint", "{machine} called the endpoint, which recognized the key and did nothing")
		}
		return "{machine} called the endpoint and {result}" + either(e.Executed, ", although the call was executed", "")
	case ledger.DBCommit:
		return either(e.Outcome == ledger.Succeeded, "{peer} committed {machine}'s transaction", "{machine} asked {peer} to commit the transaction; no response arrived")
	case ledger.DBRollback:
		return "{peer} rolled back {machine}'s transaction"
	case ledger.FileWrite:
		return "{machine} wrote to its volume" + either(ledger.When(e.Until) != ledger.When(e.At), ", until {until}", "") + ": {and}"
	case ledger.ErrorInjected:
		return "broker {peer} answered {machine}'s {api} request with {error}[, only for {topic}]" + either(e.Executed, ", although it had applied the request", "")
	case ledger.BrokerError:
		if e.Wording == "ignored-heartbeats" {
			return fmt.Sprintf("{machine} got {error} for this and %d later heartbeats, and did not join its group again", e.Count-1)
		}
		return either(e.Count > 0, "{machine} got the error {error} in {count} responses to {api}, the last at {until}", "{machine} got its last error from a broker: {error} for {api}")
	case ledger.Removed:
		who := either(e.Wording == "earlier-member", "an earlier member of {machine}", "{machine}")
		return either(e.Outcome == "left", who+" left group {group}",
			"group {group} removed "+who+", because "+either(e.Outcome == "late", "it did not join the rebalance in time", "its session timed out"))
	case ledger.Deleted:
		return either(e.Machine != "", "{machine} deleted the records below offset {offset}", "the records of {partition} below offset {offset} were deleted (retention or DeleteRecords)")
	case ledger.ShareAck:
		return either(e.Error == "", "{machine} {outcome}ed it", "{machine} tried to {outcome} it, and "+either(e.Error == ledger.NoResponse, "received no response", "got the error {error}"))
	case ledger.NotConsumed:
		return either(e.Shared, "no member of share group {group} acquired it",
			either(e.Machine != "", "{machine} had not received {place}", "no consumer received it[ as a member of group {group}]"))
	case ledger.NotRetried:
		return either(e.Topic != "", "{machine} wrote a later output, {place}, without resending the failed one", "{machine} kept running, and never sent that output again")
	}
	return ""
}

// loadMachine is the name of the workload's producer.
const loadMachine = "load"

func sendLine(e *causes.Entry) string {
	r := e.Record
	record := either(r.Offset < 0, fmt.Sprintf("a record for %s (partition %d)", r.Topic, r.Partition), "record "+r.Place())
	sent := e.Machine + " sent " + record + " to " + either(e.Peer != "", "broker "+e.Peer, "the broker")
	produced := either(e.Machine == loadMachine, "Trial produced the input", e.Machine+either(e.Lasted > 0, " sent", " produced")) + " " + record
	switch {
	case e.Outcome == ledger.Rejected:
		return sent + ", which refused it: " + e.Error
	case e.Txn != nil && e.Transaction != ledger.TxnCommitted:
		return sent + ", in " + unfinished(e.Txn)
	case e.Txn != nil && e.Outcome == ledger.Succeeded:
		return produced + " in a transaction"
	case e.Acks == "0":
		return sent + ", and did not ask for a response (acks=0)"
	case e.Outcome == ledger.Succeeded:
		return produced + " (acked" + either(e.Peer != "", " by broker "+e.Peer, "") + " at " + ledger.When(e.Until) + either(e.Acks == "1", " with acks=1", "") + ")"
	case e.Error != "":
		return sent + ", and did not learn whether it was written: " + e.Error
	}
	return sent + ", and received no response"
}

func deliveryLine(e *causes.Entry) string {
	if e.Wording == "earlier-acquisition" {
		text := fmt.Sprintf("delivery %d went to %s", e.Count, e.Machine)
		for _, end := range e.Series {
			text += ", and at " + ledger.When(end.At) + " " + shareEnd(end)
		}
		return text
	}
	text := e.Machine + either(e.Polled, " consumed ", " fetched ") + either(e.Named, e.Record.Place(), "it")
	switch {
	case e.Again:
		text += " again" + either(e.Tries > 0, fmt.Sprintf(" (delivery %d)", e.Tries), "")
	case e.Txn != nil:
		text += " (uncommitted)"
	case e.Group != "":
		text += " (" + either(e.Shared, "share ", "") + "group " + e.Group + ")"
	}
	return text + either(e.Outcome == ledger.Discarded, ", but Poll never returned it", "")
}

func statementLine(e *causes.Entry) string {
	x, args, rows := e.SQL, "("+strings.Join(e.Args, ", ")+")", "("+strings.Join(e.Rows, ", ")+")"
	if x.Text == "" { // of Cluster.Transaction
		return e.Machine + either(x.Writes, " committed a database transaction"+either(len(e.Args) > 0, " that set "+args, ""), " read "+rows+" from the database")
	}
	text := fmt.Sprintf("%s sent to %s: %s", e.Machine, e.Peer, e.Statement) + either(len(e.Args) > 0, " with "+args, "")
	switch {
	case x.Unread:
	case e.Outcome == ledger.NoResponse:
		text += "; no response arrived"
	case e.Error != "":
		text += "; it failed: " + e.Error
	case x.Declined:
		text += "; it changed nothing, because its condition was false"
	case len(e.Rows) > 0:
		text += "; it returned " + rows
	case x.Changed >= 0:
		text += "; it changed " + phrase.Count(x.Changed, "row")
	case !x.Writes || !x.Txn.Explicit:
		text += "; it returned nothing"
	}
	return text + either(x.Took() && x.Changed > 0 && !x.Txn.Explicit, ", and was committed", "")
}

func repeatsLine(e *causes.Entry) string {
	more, until := func(noun string) string { return phrase.Count(e.Count, "more "+noun) }, ", until "+ledger.When(e.Until)
	return map[ledger.Kind]string{
		ledger.Produced:  either(e.Wording == "requeued", "it was requeued "+more("time"), more("attempt")+" followed") + until,
		ledger.Consumed:  "it was delivered " + more("time") + until,
		ledger.Processed: more("side effect") + " followed" + until,
		ledger.Called:    more("call") + " failed" + until,
		ledger.Statement: more("statement") + " mentioned " + e.Word + until,
		ledger.Exited:    "it had been killed there " + more("time"),
	}[e.Of]
}
