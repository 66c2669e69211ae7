package explain

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/world"
	"trial/sim/report/recording"
)

const finalReader = int32(world.DumpID)

// Evidence has the requests that show a violation. A checker of histories cites events, and each event has come from a request.
type Evidence struct {
	r   *recording.Recording
	v   checks.Violation
	all []recording.Request

	Shown   []*recording.Request
	Central *recording.Request // the one that shows it best; nil without any
	Wrong   bool               // the broker has answered Central wrongly, so that is the deciding request
	Why     string             // the cause; "" if it is unknown
	done    clock.Instant      // later faults cannot have caused the violation; 0 if that is unknown
	since   clock.Instant      // when a standstill or a transaction has begun, or a lost commit was sent; 0 if that is unknown
}

// FindEvidence searches the requests of a run's clients, which are in the order of time. The result points into them.
func FindEvidence(r *recording.Recording, v checks.Violation, requests []recording.Request) *Evidence {
	e := &Evidence{r: r, v: v, all: requests}
	switch {
	case ruleInfo(v.Rule).Area == checks.AreaRun:
		e.unanswered()
		return e
	case v.Seq < 0:
		e.standstill()
	default:
		e.cited()
	}
	if e.Central == nil && len(e.Shown) > 0 {
		e.Central = e.Shown[len(e.Shown)-1]
	}
	e.findCause()
	return e
}

// unanswered adds the last request of each API that a broker has read shortly before its end. Any of them may have ended it, so
// only a single one is central. A fetch usually just waits, and counts only if it is the latest of all.
func (e *Evidence) unanswered() {
	for i := len(e.all) - 1; i >= 0 && e.all[i].At >= e.v.At.Add(-clock.Second); i-- {
		q := &e.all[i]
		covered := slices.ContainsFunc(e.Shown, func(later *recording.Request) bool { return later.API == q.API || isOf(q, kmsg.Fetch) })
		if q.To == e.v.Node && q.Answered == 0 && q.At <= e.v.At && !covered {
			e.Shown = append(e.Shown, q)
		}
	}
	if len(e.Shown) == 1 {
		e.Central = e.Shown[0]
	}
}

// show adds the last request that matches, and returns it or nil.
func (e *Evidence) show(match func(*recording.Request) bool) *recording.Request {
	for i := len(e.all) - 1; i >= 0; i-- {
		if q := &e.all[i]; match(q) {
			e.Shown = xslices.AppendNew(e.Shown, q)
			return q
		}
	}
	return nil
}

func isOf(q *recording.Request, apis ...kmsg.Key) bool {
	return slices.ContainsFunc(apis, func(k kmsg.Key) bool { return k.Name() == q.API })
}

// event returns the last event that matches, or nil.
func (e *Evidence) event(match func(*history.Event) bool) *history.Event {
	for i := len(e.r.History) - 1; i >= 0; i-- {
		if x := &e.r.History[i]; match(x) {
			return x
		}
	}
	return nil
}

func (e *Evidence) partitionOf(x *history.Event) string {
	if topic := e.r.Topic(x.Topic); topic != "" {
		return fmt.Sprintf("%s-%d", topic, x.Partition)
	}
	return ""
}

// cited adds the requests of the events of the violation, and those that the events depend on.
func (e *Evidence) cited() {
	v := e.v
	var txns []int64
	for _, seq := range append(slices.Clip(v.Cited), v.Seq) {
		x := e.event(func(x *history.Event) bool { return x.Seq == seq })
		if x != nil && (v.Rule == "G6" || v.Rule == "G10") && !e.ofGroup(x) {
			continue // it only marks the time from which the new owner has asked
		}
		e.Central = cmp.Or(e.requestOf(x), e.Central)
		if x != nil && x.Txn != 0 {
			txns = xslices.AppendNew(txns, x.Txn)
		}
	}
	if ruleInfo(v.Rule).Area == checks.AreaTransactions || v.Rule == "G5" {
		for _, txn := range txns {
			e.requestOf(e.event(func(x *history.Event) bool { return x.Kind == history.TxnEndInvoked && x.Txn == txn }))
		}
	}
	switch v.Rule {
	case "L2":
		e.Central = cmp.Or(e.attempts(v.Record), e.Central)
	case "L3":
		e.sameNumbers(e.Central)
		e.finalRead()
	case "L7", "L8", "L10":
		e.finalRead()
	case "T1":
		if produce := xslices.Find(e.all, func(q *recording.Request) bool { return isOf(q, kmsg.Produce) && slices.Contains(e.Shown, q) }); produce != nil {
			e.since = produce.At
			e.nextEnd(produce)
		}
		e.Central = cmp.Or(e.finalRead(), e.Central)
	case "G6", "G10":
		if len(e.Shown) > 0 { // the crash that has lost a commit follows it
			e.since = e.Shown[0].At
		}
	case "T2":
		e.nextEnd(e.attempts(v.Record))
	case "T3", "G7":
		e.Central = cmp.Or(e.fetchOf(v.Client, v.Partition, v.Offset, v.At), e.Central)
	case "T8":
		e.Central = cmp.Or(e.staleCommit(txns), e.start(), e.Central)
	}
}

// ofGroup reports whether an event may belong to the group of the violation.
func (e *Evidence) ofGroup(x *history.Event) bool {
	first, _, _ := e.operationOf(x)
	return first.Group == 0 || e.v.Group == "" || fmt.Sprint("g", first.Group) == e.v.Group
}

// sources has the APIs from whose responses an event comes, or the end of its operation.
var sources = map[history.Kind][]kmsg.Key{
	history.ListInvoked: {kmsg.ListOffsets}, history.Sought: {kmsg.ListOffsets}, history.DumpEnd: {kmsg.ListOffsets},
	history.CommittedDumpEnd: {kmsg.Fetch}, history.FetchInvoked: {kmsg.Fetch}, history.Fetched: {kmsg.Fetch},
	history.Positioned:    {kmsg.ListOffsets, kmsg.OffsetFetch, kmsg.OffsetForLeaderEpoch},
	history.DeleteInvoked: {kmsg.DeleteRecords}, history.TxnReady: {kmsg.InitProducerID}, history.TxnEndInvoked: {kmsg.EndTxn},
	history.TxnOffsets: {kmsg.TxnOffsetCommit}, history.CommitInvoked: {kmsg.OffsetCommit}, history.GroupOffset: {kmsg.OffsetFetch},
	history.Assigned: {kmsg.SyncGroup, kmsg.ConsumerGroupHeartbeat},
}

// operations has the kinds of the first and the last event of each operation.
var operations = [][2]history.Kind{
	{history.SendInvoked, history.SendDone}, {history.SendInvoked, history.SendAttempt}, {history.ListInvoked, history.ListDone},
	{history.FetchInvoked, history.FetchDone}, {history.DeleteInvoked, history.DeleteDone}, {history.TxnEndInvoked, history.TxnEndDone},
	{history.TxnOffsets, history.TxnOffsetsDone}, {history.CommitInvoked, history.CommitDone},
}

// operationOf returns the invocation to which an event belongs, and the time in which its requests were read. For another event it
// returns that, and the time before it.
func (e *Evidence) operationOf(x *history.Event) (first *history.Event, from, until clock.Instant) {
	for _, kinds := range operations {
		if !slices.Contains(kinds[:], x.Kind) {
			continue
		}
		first = cmp.Or(e.event(func(o *history.Event) bool { return o.Op == x.Op && o.Kind == kinds[0] }), x)
		if last := e.event(func(o *history.Event) bool { return o.Op == x.Op && o.Kind == kinds[1] }); last != nil {
			return first, first.At, last.At
		}
		return first, first.At, first.At.Add(clock.Second) // its client has ended
	}
	return x, 0, x.At
}

// requestOf adds the requests that have led to an event, and returns the most important one. Both may be nil.
func (e *Evidence) requestOf(x *history.Event) *recording.Request {
	if x == nil {
		return nil
	}
	x, from, until := e.operationOf(x)
	partition := e.partitionOf(x)
	own := func(q *recording.Request) bool {
		inTime := from <= q.At && q.At <= until && (from > 0 || q.Answered != 0 && q.Answered <= until)
		inGroup := x.Group == 0 || q.Group == "" || q.Group == e.r.GroupName(x.Group)
		otherEnd := e.v.Code == "ends-early" && isOf(q, kmsg.ListOffsets) && q.Query != -1 // the final reader asks for both
		return q.From == x.Client && inTime && inGroup && !otherEnd && (q.Partition == partition || q.Partition == "")
	}
	switch x.Kind {
	case history.SendInvoked:
		return e.attempts(x.Record)
	case history.Delivered, history.DeliveredAgain, history.Processed, history.Dumped, history.CommittedDump:
		return e.fetchOf(x.Client, partition, x.Offset, x.At)
	}
	source := e.show(func(q *recording.Request) bool {
		return own(q) && isOf(q, sources[x.Kind]...) && (x.Kind != history.ListInvoked || q.Query == x.Query)
	})
	switch {
	case x.Kind != history.Positioned:
	case x.Why == history.WhyReset || x.Why == history.WhyLatest:
		return cmp.Or(e.show(func(q *recording.Request) bool { return own(q) && q.Code == kerr.OffsetOutOfRange.Code }), source)
	case x.Why == history.WhyTruncation: // if the epoch has no end, the consumer asks ListOffsets afterwards
		return cmp.Or(e.show(func(q *recording.Request) bool { return own(q) && isOf(q, kmsg.OffsetForLeaderEpoch) }), source)
	case x.Why == history.WhyPolicy:
		return cmp.Or(e.show(func(q *recording.Request) bool { return own(q) && isOf(q, kmsg.OffsetFetch) }), source)
	}
	return source
}

// attempts adds the first and the last Produce request with a record. It returns the acknowledged one, or else the last.
func (e *Evidence) attempts(id history.RecordID) *recording.Request {
	has := func(q *recording.Request) bool { return slices.Contains(q.Records, id) }
	if first := xslices.Find(e.all, has); first != nil {
		e.Shown = xslices.AppendNew(e.Shown, first)
	}
	last := e.show(has)
	return cmp.Or(e.show(func(q *recording.Request) bool { return has(q) && q.Answered != 0 && q.Code == 0 }), last)
}

// fetchOf adds the last fetch of a client that has returned an offset, or has passed over it.
func (e *Evidence) fetchOf(client int32, partition string, offset int64, until clock.Instant) *recording.Request {
	return e.show(func(q *recording.Request) bool {
		begins := q.Returned.From <= offset || 0 <= q.Offset && q.Offset <= offset
		return q.From == client && q.Partition == partition && q.Answered <= until && begins && offset < q.Returned.To
	})
}

// finalRead adds what the final reader has got for the offset of the violation: its records, or else the end of the log. It
// returns the fetch, or nil.
func (e *Evidence) finalRead() *recording.Request {
	fetch := e.fetchOf(finalReader, e.v.Partition, e.v.Offset, clock.Never)
	if fetch == nil && e.v.Rule != "L8" {
		e.show(func(q *recording.Request) bool {
			return q.From == finalReader && q.Partition == e.v.Partition && isOf(q, kmsg.ListOffsets) && q.Query == -1
		})
	}
	return fetch
}

// sameNumbers adds an earlier batch of other records with the producer id, epoch and sequence number of a request, which may be nil.
func (e *Evidence) sameNumbers(produce *recording.Request) {
	if produce == nil || produce.Producer < 0 || len(produce.Records) == 0 {
		return
	}
	earlier := e.show(func(q *recording.Request) bool {
		same := q.Partition == produce.Partition && q.Producer == produce.Producer && q.Epoch == produce.Epoch && q.First == produce.First
		return same && q.At < produce.At && len(q.Records) > 0 && !slices.Contains(q.Records, produce.Records[0])
	})
	if earlier != nil {
		e.Why = "An earlier batch of other records had the same producer id, epoch and sequence number."
	}
}

// nextEnd adds the next successful EndTxn with the producer id of a request, which may be nil, and the last InitProducerID before
// that. A marker decides all open records of its producer id, also those of an earlier transaction that has got none.
func (e *Evidence) nextEnd(produce *recording.Request) {
	if produce == nil || produce.Producer < 0 {
		return
	}
	follows := func(q *recording.Request) bool { return q.At > produce.At && q.Answered != 0 && q.Code == 0 }
	end := xslices.Find(e.all, func(q *recording.Request) bool {
		return follows(q) && isOf(q, kmsg.EndTxn) && q.Producer == produce.Producer
	})
	if end == nil {
		return
	}
	successor := e.show(func(q *recording.Request) bool {
		return follows(q) && isOf(q, kmsg.InitProducerID) && q.Txn == end.Txn && q.At < end.At
	})
	e.Shown = xslices.AppendNew(e.Shown, end)
	if successor != nil && (e.v.Code == "aborted-visible" || e.v.Code == "aborted") {
		e.Why = "The transaction was unfinished when InitProducerID replaced its producer, but the broker does not report it as aborted."
	}
}

// staleCommit adds the offset commits of some transactions. It returns one whose partition had a newer owner, or nil.
func (e *Evidence) staleCommit(txns []int64) (stale *recording.Request) {
	for _, txn := range txns {
		x := e.event(func(x *history.Event) bool {
			return x.Kind == history.TxnOffsets && x.Txn == txn && e.partitionOf(x) == e.v.Partition
		})
		q := e.requestOf(x)
		if q == nil {
			continue
		}
		newer := e.event(func(o *history.Event) bool {
			return o.Kind == history.Assigned && o.Group == x.Group && o.At <= q.At && e.partitionOf(o) == e.v.Partition
		})
		if newer != nil && newer.Client != x.Client && newer.Generation > x.Generation {
			e.requestOf(newer)
			stale, e.Wrong = q, succeeded(q)
			e.Why = fmt.Sprintf("An offset commit had a stale generation: the partition had an owner in generation %d.", newer.Generation)
		}
	}
	return stale
}

// start adds the request from which the client of the violation has its position.
func (e *Evidence) start() *recording.Request {
	return e.requestOf(e.event(func(x *history.Event) bool {
		return x.Kind == history.Positioned && x.Seq < e.v.Seq && x.Client == e.v.Client && e.partitionOf(x) == e.v.Partition
	}))
}
