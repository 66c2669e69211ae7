package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/report/recording"
)

// wrongResponse is a response that violates a rule by itself.
type wrongResponse struct {
	did  string // what the broker has done; "" if the violation says all that is known
	apis []kmsg.Key
}

func wrongIn(did string, apis ...kmsg.Key) wrongResponse { return wrongResponse{did, apis} }

// wrongResponses is by rule, or by one kind of it. In other violations two responses contradict each other, and either may be the
// wrong one.
var wrongResponses = map[string]wrongResponse{
	"L1/wrong-offset":      wrongIn("", kmsg.Produce),
	"L6":                   wrongIn("", kmsg.Fetch, kmsg.OffsetForLeaderEpoch),
	"L8":                   wrongIn("", kmsg.ListOffsets, kmsg.Fetch),
	"L9":                   wrongIn("", kmsg.Fetch),
	"L9/impossible-offset": wrongIn("", kmsg.Produce),
	"C5/never-sent":        wrongIn("", kmsg.Fetch),
	"T1/aborted-visible":   wrongIn("returned the record without marking it as aborted", kmsg.Fetch),
	"T2":                   wrongIn("returned the record as if it were committed", kmsg.Fetch),
	"T3/skipped":           wrongIn("", kmsg.Fetch),
	"T5":                   wrongIn("did not fence the old producer", kmsg.Produce, kmsg.EndTxn, kmsg.TxnOffsetCommit),
	"V6":                   wrongIn("did not move the last stable offset past the transaction", kmsg.Fetch),
	"G2":                   wrongIn("assigned a partition that still had an owner", kmsg.SyncGroup, kmsg.ConsumerGroupHeartbeat),
	"G5":                   wrongIn("did not refuse the commit of a former owner", kmsg.OffsetCommit, kmsg.TxnOffsetCommit),
	"G5/same-generation":   {},
	"G6":                   wrongIn("", kmsg.OffsetFetch),
	"G6/wrong-offset":      wrongIn("did not return the offset whose commit was confirmed", kmsg.OffsetFetch),
	"G10":                  wrongIn("", kmsg.OffsetFetch),
}

// findCause decides whether the central request was answered wrongly, and says why the rule is violated, as far as the run shows it.
func (e *Evidence) findCause() {
	q := e.Central
	if q == nil {
		return
	}
	response, ofKind := wrongResponses[e.v.Rule+"/"+e.v.Code]
	if !ofKind {
		response = wrongResponses[e.v.Rule]
	}
	e.Wrong = e.Wrong || q.Answered != 0 && isOf(q, response.apis...)
	switch {
	case e.Why != "":
	case e.v.Rule == "L1" && !e.Wrong:
		e.reusedOffset()
	case e.v.Rule == "L2":
		e.duplicate()
	case (e.v.Rule == "L3" || e.v.Rule == "L10") && isOf(q, kmsg.Produce) && succeeded(q):
		e.loss()
	case e.v.Rule == "T8" && isOf(q, kmsg.OffsetFetch):
		e.pendingOffset()
	case e.v.Rule == "L3" && q.Code == kerr.DuplicateSequenceNumber.Code:
		e.Why = e.r.Name(q.To) + " called the batch a duplicate, which a producer takes as an acknowledgement."
	case e.Wrong:
		e.done = q.Answered
		first := slices.MinFunc(e.Shown, func(a, b *recording.Request) int { return cmp.Compare(a.At, b.At) })
		retry := first != q && len(q.Records) > 0 && slices.Equal(first.Records, q.Records)
		did := cmp.Or(response.did, "gave a wrong response to "+chosen(retry, "a retry of ", "")+q.API)
		e.Why = fmt.Sprintf("%s %s%s.", e.r.Name(q.To), did, e.ends(", after ", first.At, q.At))
	}
}

func succeeded(q *recording.Request) bool { return q.Answered != 0 && q.Code == 0 }

// ends tells the ends of brokers in a time after a prefix. It returns "" without any.
func (e *Evidence) ends(prefix string, from, until clock.Instant) string {
	var words []string
	for _, c := range brokerEnds(e.r, from, until) {
		words = xslices.AppendNew(words, endWords(e.r, c))
	}
	return chosen(words == nil, "", prefix+enumerate(words))
}

// reads returns the events in which a client has got a record of the violation's partition.
func (e *Evidence) reads() []history.Event {
	return xslices.Filter(e.r.History, func(x history.Event) bool {
		return (x.Kind == history.Delivered || x.Kind == history.Dumped) && e.partitionOf(&x) == e.v.Partition
	})
}

// reusedOffset tells that the central request has got an offset that an earlier response had for another record.
func (e *Evidence) reusedOffset() {
	first, q := e.Shown[0], e.Central
	if isOf(q, kmsg.Produce) && succeeded(q) && first.At < q.At {
		e.Why = fmt.Sprintf("%s acknowledged a record with an offset that was already used%s.", e.r.Name(q.To), e.ends(", after ", first.At, q.At))
	}
}

// duplicate finds the response that has led to the second copy of a record. A broker must store a batch with new numbers, so then
// the mistake is the refusal that has made the producer change them.
func (e *Evidence) duplicate() {
	last := e.Central
	var same, other []*recording.Request // the earlier attempts, by their numbers
	for i := range e.all {
		switch q := &e.all[i]; {
		case q.At >= last.At || q.Producer < 0 || !slices.Contains(q.Records, e.v.Record):
		case q.Producer == last.Producer && q.Epoch == last.Epoch && q.First == last.First:
			same = append(same, q)
		default:
			other = append(other, q)
		}
	}
	hasEarlierCopy := slices.ContainsFunc(e.reads(), func(x history.Event) bool { return x.Record == e.v.Record && x.Offset < last.Offset })
	if other == nil && same != nil && succeeded(last) && hasEarlierCopy {
		e.Wrong, e.done = true, last.Answered
		e.Why = fmt.Sprintf("%s stored a retry with the same producer id, epoch and sequence number again%s.", e.r.Name(last.To), e.ends(", after ", same[0].At, last.At))
	}
	if other == nil {
		return
	}
	q := other[len(other)-1]
	e.Shown = xslices.AppendNew(e.Shown, q)
	oneEpoch := q.Producer == other[0].Producer && q.Epoch == other[0].Epoch
	if same == nil && oneEpoch && (q.Code == kerr.OutOfOrderSequenceNumber.Code || q.Code == kerr.UnknownProducerID.Code) {
		e.Central, e.Wrong, e.done = q, true, last.Answered
		e.Why = fmt.Sprintf("%s refused a batch that it had already stored%s. So %s sent it again as a new batch.",
			e.r.Name(q.To), e.ends(", after ", other[0].At, q.At), e.r.Name(q.From))
	}
}

// loss tells between which events an acknowledged record has disappeared. The acknowledgement may have been right at its time, so
// it is not called wrong.
func (e *Evidence) loss() {
	ack := e.Central
	var read clock.Instant
	for _, x := range e.reads() {
		if x.Record == e.v.Record {
			read, e.done = x.At, 0
		} else if x.Offset == e.v.Offset && x.At > ack.Answered {
			e.done = cmp.Or(e.done, x.At)
		}
	}
	e.since = max(read, ack.At)
	e.show(func(q *recording.Request) bool {
		return isOf(q, kmsg.DeleteRecords) && q.Partition == ack.Partition && q.At > ack.At && succeeded(q)
	})
	switch ends := e.ends("", e.since, cmp.Or(e.done, clock.Never)); {
	case ends == "":
		e.Why = "No broker has restarted since the record was " + chosen(read == 0, "acknowledged.", "last read.")
	case read != 0:
		e.Why = fmt.Sprintf("The record was still read at %s, and was missing after %s.", instant(read), ends)
	default:
		e.Why = fmt.Sprintf("No client has read the record, so it is unknown whether the log had it before %s.", ends)
	}
	if slices.ContainsFunc(e.r.Changes, func(c checks.FaultEvent) bool {
		return c.Kind == checks.DiskFail && c.Node == ack.To && c.At <= ack.Answered && len(brokerEnds(e.r, c.At, ack.At)) == 0
	}) {
		e.Why = e.r.Name(ack.To) + " acknowledged the record after a fault of its disk. " + e.Why
	}
	for _, t := range e.r.Plan.Topics {
		for _, c := range t.Configs {
			if t.Name == partOf(ack.Partition).topic && c.Key == "cleanup.policy" && strings.Contains(c.Value, "compact") {
				e.Why += fmt.Sprintf(" The topic has %s=%s.", c.Key, c.Value)
			}
		}
	}
}

// pendingOffset finds a transaction that had a newer offset, and had not ended, when the central OffsetFetch was answered.
func (e *Evidence) pendingOffset() {
	fetch := e.Central
	for _, q := range e.Shown {
		if !isOf(q, kmsg.TxnOffsetCommit) || !succeeded(q) || q.Answered > fetch.At || !succeeded(fetch) {
			continue
		}
		end := xslices.Find(e.all, func(x *recording.Request) bool {
			return isOf(x, kmsg.EndTxn) && x.Producer == q.Producer && x.At > q.At
		})
		if end != nil && end.At > fetch.Answered && succeeded(end) {
			e.Wrong = true
			e.Why = fmt.Sprintf("%s returned a committed offset while an open transaction of %s had a newer one. Kafka returns UNSTABLE_OFFSET_COMMIT then.",
				e.r.Name(fetch.To), e.r.Name(q.From))
		}
	}
}

// cause returns the sentence that says why the rule is violated.
func (e *Evidence) cause() string {
	if e.v.Rule == "EXIT" || e.v.Rule == "ASSERT" { // the violation quotes the process
		return ""
	}
	return cmp.Or(e.Why, "The requests do not show the cause.")
}
