package partlog

import (
	"fmt"
	"strconv"

	"trial/checks"
	"trial/checks/history"
)

var outcomes = [...]string{"open", "acknowledged", "rejected", "outcome unknown"}

// DescribeAt is Describe for the event with a Seq, which may not exist.
func DescribeAt(h *history.History, seq int64) checks.Evidence {
	if seq < 0 || seq >= h.Len() {
		return checks.Evidence{Seq: -1, Text: "never"}
	}
	return Describe(h.At(seq))
}

// Describe returns an event of a history with a short text.
func Describe(e *history.Event) checks.Evidence { return checks.Evidence{Seq: e.Seq, Text: textOf(e)} }

func textOf(e *history.Event) string {
	head := fmt.Sprintf("event %d at %v: client %d ", e.Seq, e.At, e.Client)
	outcome := ""
	if int(e.Outcome) < len(outcomes) {
		outcome = outcomes[e.Outcome]
	}
	switch e.Kind {
	case history.SendInvoked:
		return fmt.Sprintf("%ssends %s with acks=%s (op %d)", head, e.Record.Name(), acksName(e.Acks), e.Op)
	case history.SendAttempt:
		return fmt.Sprintf("%ssends a request for op %d", head, e.Op)
	case history.SendDone:
		return fmt.Sprintf("%scompletes op %d: %s, offset %d, error %d", head, e.Op, outcome, max(e.Offset, -1), e.Err)
	case history.Delivered:
		return fmt.Sprintf("%sgets %s at offset %d, leader epoch %d (session %d)", head, e.Record.Name(), e.Offset,
			e.LeaderEpoch, e.Session)
	case history.DeliveredAgain:
		return fmt.Sprintf("%sgets %d records from offset %d on again (session %d)", head, e.Query, e.Offset, e.Session)
	case history.Positioned:
		return fmt.Sprintf("%ssets its position to offset %d, reason: %s (session %d)", head, e.Offset, e.Why, e.Session)
	case history.Sought:
		return fmt.Sprintf("%sseeks to %s (session %d)", head, sought(e), e.Session)
	case history.Paused:
		return fmt.Sprintf("%spauses the partition (session %d)", head, e.Session)
	case history.Resumed:
		return fmt.Sprintf("%sresumes the partition (session %d)", head, e.Session)
	case history.ListInvoked:
		return fmt.Sprintf("%squeries the %s (op %d)", head, queried(e.Query), e.Op)
	case history.FetchInvoked:
		return fmt.Sprintf("%sfetches from offset %d (op %d)", head, e.Offset, e.Op)
	case history.ListDone:
		return fmt.Sprintf("%sgets offset %d from leader epoch %d, %s (op %d)", head, e.Offset, e.LeaderEpoch, outcome, e.Op)
	case history.DeleteInvoked:
		return fmt.Sprintf("%srequests DeleteRecords below offset %d (op %d)", head, e.Offset, e.Op)
	case history.DeleteDone:
		return fmt.Sprintf("%sgets low watermark %d from DeleteRecords, %s, error %d (op %d)", head, e.Offset, outcome, e.Err, e.Op)
	case history.FetchDone:
		return fmt.Sprintf("%sgets a fetch response with high watermark %d from leader epoch %d, %s", head, e.Offset, e.LeaderEpoch, outcome)
	case history.Fetched:
		return fmt.Sprintf("%sgets a fetch response with high watermark %d from leader epoch %d, after a request for offset %d before event %d",
			head, e.Query, e.LeaderEpoch, e.Offset, e.Op)
	case history.Dumped:
		return fmt.Sprintf("%sfinal read: %s at offset %d, leader epoch %d", head, e.Record.Name(), e.Offset, e.LeaderEpoch)
	case history.DumpEnd:
		return fmt.Sprintf("%sfinal read ends at offset %d %s", head, e.Offset, e.Why)
	}
	return head + describeShared(e, outcome)
}

// acksName returns the value of the producer config acks.
func acksName(acks int8) string {
	if acks == -1 {
		return "all"
	}
	return strconv.Itoa(int(acks))
}

// queried names the offset that a ListOffsets request asks for, by its timestamp field.
func queried(timestamp int64) string {
	switch timestamp {
	case -1:
		return "latest offset"
	case -2:
		return "earliest offset"
	}
	return fmt.Sprintf("offset for timestamp %d", timestamp)
}

// describeShared is Describe for the events of transactions and groups.
func describeShared(e *history.Event, outcome string) string {
	end, of := "abort", fmt.Sprintf("partition %d in group %d, generation %d", e.Partition, e.Group, e.Generation)
	if e.Commit {
		end = "commit"
	}
	switch e.Kind {
	case history.TxnReady:
		return fmt.Sprintf("gets producer id %d with producer epoch %d for instance %d", e.Offset, e.Generation, e.Record.Instance())
	case history.TxnBegun:
		return fmt.Sprintf("begins transaction %d", e.Txn)
	case history.TxnEndInvoked:
		return fmt.Sprintf("requests the %s of transaction %d (op %d)", end, e.Txn, e.Op)
	case history.TxnEndDone:
		return fmt.Sprintf("completes the %s of transaction %d: %s, error %d (op %d)", end, e.Txn, outcome, e.Err, e.Op)
	case history.TxnOffsets:
		return fmt.Sprintf("commits offset %d of %s within transaction %d (op %d)", e.Offset, of, e.Txn, e.Op)
	case history.CommitInvoked:
		return fmt.Sprintf("commits offset %d of %s (op %d)", e.Offset, of, e.Op)
	case history.TxnOffsetsDone, history.CommitDone:
		return fmt.Sprintf("completes the offset commit: %s, error %d (op %d)", outcome, e.Err, e.Op)
	case history.Assigned:
		return fmt.Sprintf("is assigned %s (session %d)", of, e.Session)
	case history.Revoked:
		return fmt.Sprintf("revokes %s (session %d)", of, e.Session)
	case history.Lost:
		return fmt.Sprintf("loses %s (session %d)", of, e.Session)
	case history.Processed:
		return fmt.Sprintf("has processed %s, offset %d of %s (session %d)", e.Record.Name(), e.Offset, of, e.Session)
	case history.GroupOffset:
		return fmt.Sprintf("final committed offset of %s: %d", of, e.Offset)
	case history.CommittedDump:
		return fmt.Sprintf("final read with read_committed: %s at offset %d", e.Record.Name(), e.Offset)
	case history.CommittedDumpEnd:
		return fmt.Sprintf("final read with read_committed ends at offset %d %s", e.Offset, e.Why)
	}
	return fmt.Sprintf("kind %d", e.Kind)
}
