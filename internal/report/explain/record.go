package explain

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/report/recording"
	"trial/internal/wire"
)

// ParseRecord parses the name of a record: 1/33 is record 33 of producer 1.
func ParseRecord(s string) (history.RecordID, error) {
	a, b, ok := strings.Cut(strings.TrimPrefix(s, "record "), "/")
	instance, err1 := strconv.ParseUint(a, 10, 24)
	counter, err2 := strconv.ParseUint(b, 10, 40)
	if !ok || err1 != nil || err2 != nil {
		return 0, fmt.Errorf("%q is not a record: write PRODUCER/NUMBER, as in 1/33", s)
	}
	return history.MakeID(uint32(instance), counter), nil
}

// life is what happened to one record.
type life struct {
	*teller
	id     history.RecordID
	sent   *history.Event // nil if no client has sent it
	done   *history.Event // the result that the producer got; nil without one
	offset int64          // -1 if it is in no log
	leader int32          // that appended it
	epoch  int32          // in which leader epoch
	added  clock.Instant  // when
	gone   clock.Instant  // when a log without it replaced that of its leader; 0 if it stayed
	next   int32          // the first later leader without it; 0 if there is none

	crashed   bool // its leader came back from a crash without it
	deleted   bool // by retention or DeleteRecords
	deletedAt clock.Instant
}

// Record tells the story of a record, from its producer to its consumers.
func Record(r *recording.Recording, id history.RecordID) (Story, error) {
	l := follow(r, id)
	if l.sent == nil {
		return Story{}, fmt.Errorf("no client has sent %s; there are %s", id.Name(), sentRecords(r))
	}
	l.steps()
	s := Story{Tone: Kept, Headline: l.fate(), Partition: l.part.name, Offset: l.offset, Record: id}
	s.Steps = l.chosen(mostLines - 2) // after fate, which adds steps
	if l.lost() {
		s.Tone, s.Gone = Allowed, l.gone
		if slices.ContainsFunc(r.Result.Violations, func(v checks.Violation) bool { return v.Record == id }) {
			s.Tone = Broken
		}
	}
	return s, nil
}

// steps adds all that happened to the record.
func (l *life) steps() {
	l.produced()
	l.replicated()
	l.read()
	l.copied()
	if l.offset >= 0 {
		l.shareSteps(l.offset)
	}
}

// follow finds where a record was sent, and where it was appended.
func follow(r *recording.Recording, id history.RecordID) *life {
	l := &life{teller: newTeller(r, checks.Violation{At: math.MaxInt64 - 1, Offset: -1}), id: id, offset: -1}
	for i := range r.History {
		switch e := &r.History[i]; {
		case e.Kind == history.SendInvoked && e.Record == id:
			l.sent = e
			l.part = partOf(fmt.Sprintf("%s-%d", r.Topic(e.Topic), e.Partition))
			l.v.Partition = l.part.name
		case e.Kind == history.SendDone && l.sent != nil && e.Op == l.sent.Op:
			l.done = e
			if e.Outcome == history.OK {
				l.offset = e.Offset
			}
		case (e.Kind == history.Dumped || e.Kind == history.Delivered) && e.Record == id && l.offset < 0:
			l.offset = e.Offset
		}
	}
	if l.sent != nil && l.sent.Acks == 0 && l.offset < 0 {
		l.unanswered()
	}
	if l.offset >= 0 && l.sent != nil {
		if a, at, node := l.appended(l.offset); at >= 0 {
			l.leader, l.epoch, l.added = node, a.LeaderEpoch, at
		}
	}
	return l
}

// appended returns the batch in which a leader appended the record at an offset. Around an election two leaders may use that
// offset, so it prefers the request that was acknowledged with it.
func (l *life) appended(offset int64) (view.Appended, clock.Instant, int32) {
	has := func(a *view.Appended) bool {
		return a.AsLeader && a.Base <= offset && offset <= a.Last && l.part.is(&a.TP)
	}
	requests := l.attempts()
	for _, q := range slices.Backward(requests) { // a retry that is recognized as a duplicate appends nothing
		a, at, node := earliest(l.r.Facts, func(node int32, a *view.Appended) bool {
			return node == q.To && has(a) && a.Base+int64(slices.Index(q.Records, l.id)) == offset
		}, q.At)
		if at >= 0 && (q.Answered == 0 || at <= q.Answered) {
			return a, at, node
		}
	}
	return earliest(l.r.Facts, func(_ int32, a *view.Appended) bool { return has(a) }, l.sent.At)
}

// unanswered finds where a record with acks=0 was appended: by the broker that got its request, at that time.
func (l *life) unanswered() {
	for _, q := range l.attempts() {
		a, at, _ := earliest(l.r.Facts, func(node int32, a *view.Appended) bool { return node == q.To && a.AsLeader && l.part.is(&a.TP) }, q.At)
		if at >= 0 && at.Sub(q.At) < 100*clock.Millisecond {
			l.offset = a.Base + int64(slices.Index(q.Records, l.id))
		}
	}
}

// produced tells how the record was sent and what the producer was told.
func (l *life) produced() {
	who, acks := l.client(l.sent.Client), acksName(l.sent.Acks)
	requests := l.attempts()
	for i, q := range requests {
		last := l.leader != 0 && q.To == l.leader && (l.sent.Acks == 0 || q.Offset >= 0 && q.Offset <= l.offset)
		if last || i >= 2 && i < len(requests)-1 {
			continue
		}
		switch {
		case l.sent.Acks != 0 && q.Result == "":
			l.tell(6, q.At, q.From, "%s sent %s to n%d (%s), and got no response", who, l.name(), q.To, acks)
		case l.sent.Acks != 0:
			l.tell(6, q.At, q.From, "%s sent %s to n%d (%s), which answered: %s", who, l.name(), q.To, acks, q.Result)
		case l.r.Plan.Engine != nil: // nothing shows what its broker did with the request
			l.tell(6, q.At, q.From, "%s sent %s to n%d (%s)", who, l.name(), q.To, acks)
			l.fault(6, q.To, q.At, q.At+clock.Instant(clock.Second), "")
		case l.leaderAt(q.At) != q.To:
			l.tell(6, q.At, q.From, "%s sent %s to n%d (%s). n%d was not the leader of %s and dropped it", who, l.name(), q.To, acks, q.To, l.part.name)
		case !l.leads(q.To, q.At):
			l.tell(6, q.At, q.From, "%s sent %s to n%d (%s). n%d did not know yet that it was the leader of %s, and dropped it", who, l.name(), q.To, acks, q.To, l.part.name)
		default:
			l.tell(6, q.At, q.From, "%s sent %s to n%d, the leader of %s (%s)", who, l.name(), q.To, l.part.name, acks)
			l.fault(6, q.To, q.At, q.At+clock.Instant(clock.Second), " before it had written the record")
		}
	}
	switch {
	case l.leader != 0 && l.r.Plan.Engine == nil && l.leaderAt(l.added) != l.leader:
		l.tell(10, l.added, l.leader, "%s sent %s to n%d, which still acted as the leader of %s (%s). n%d appended it at offset %d", who, l.name(), l.leader, l.part.name, acks, l.leader, l.offset)
	case l.leader != 0:
		l.tell(10, l.added, l.leader, "%s sent %s to n%d, the leader of %s (%s). n%d appended it at offset %d", who, l.name(), l.leader, l.part.name, acks, l.leader, l.offset)
	case len(requests) == 0:
		l.tell(10, l.sent.At, l.sent.Client, "%s wanted to send %s to %s (%s), but no request with it arrived at a broker", who, l.name(), l.part.name, acks)
	}
	switch {
	case l.sent.Acks == 0:
	case l.done == nil:
		l.tell(9, l.sent.At, l.sent.Client, "%s handed %s to its producer, and never got a result", who, l.name())
	case l.done.Outcome == history.OK:
		l.tell(10, l.done.At, l.sent.Client, "%s got the acknowledgement%s%s", who, l.acknowledger(), l.copies())
	default:
		l.tell(9, l.done.At, l.sent.Client, "%s reported an error to its application: %s", who, cmp.Or(wire.ErrorName(l.done.Err), "no error code"))
	}
}

// attempts returns the produce requests that had the record.
func (l *life) attempts() []recording.Request {
	return slices.DeleteFunc(l.r.Requests(l.sent.At, l.sent.At+10*requestTime, kmsg.Produce), func(q recording.Request) bool {
		return q.From != l.sent.Client || !slices.Contains(q.Records, l.id)
	})
}

// leaderAt returns the leader of the partition at a time, by the committed metadata; -1 without one.
func (l *life) leaderAt(at clock.Instant) int32 {
	leader := int32(-1)
	for _, c := range l.isrChanges() {
		if c.at <= at {
			leader = c.leader
		}
	}
	return leader
}

// leads reports whether a broker had begun to lead the partition at a time.
func (l *life) leads(node int32, at clock.Instant) bool {
	_, since, _ := earliest(l.r.Facts, func(n int32, f *view.BecameLeader) bool { return n == node && l.part.is(&f.TP) }, 0)
	return since >= 0 && since <= at
}

// acknowledger names the broker that acknowledged the record, if a response shows it.
func (l *life) acknowledger() string {
	for _, q := range slices.Backward(l.attempts()) {
		if q.Answered == l.done.At && q.Code == 0 {
			return fmt.Sprintf(" from n%d", q.To)
		}
	}
	return ""
}

// name returns the record as its reader knows it: by its place and content in a test, and otherwise by its id.
func (l *life) name() string {
	content, isOfTest := l.r.Contents[l.id]
	switch {
	case !isOfTest:
		return l.id.Name()
	case l.offset < 0:
		return "a record for " + l.part.name + content
	}
	return fmt.Sprintf("%s@%d%s", l.part.name, l.offset, content)
}

// other names a record that has taken the offset of this one.
func (l *life) other(id history.RecordID) string {
	if l.r.Contents == nil {
		return id.Name()
	}
	return "another record" + l.r.Contents[id]
}

// copies says who had the record when it was acknowledged.
func (l *life) copies() string {
	if l.leader == 0 {
		return ""
	}
	has := l.holders(l.done.At)
	if len(has) == 1 {
		return fmt.Sprintf(". Only n%d had written the record by then", l.leader)
	}
	return fmt.Sprintf(". By then %s had written the record", brokers(has))
}

// holders returns the replicas that have appended the record until a time, sorted.
func (l *life) holders(until clock.Instant) []int32 {
	has := []int32{l.leader}
	for i := range l.r.Facts {
		f := &l.r.Facts[i]
		if f.At > until {
			break
		}
		if a, ok := f.Fact.(view.Appended); ok && f.At >= l.added && l.isCopy(&a) && !slices.Contains(has, int32(f.Node)) {
			has = append(has, int32(f.Node))
		}
	}
	slices.Sort(has)
	return has
}

func acksName(acks int8) string { return chosen(acks < 0, "acks=all", fmt.Sprintf("acks=%d", acks)) }

// sentRecords lists the records of a run by producer.
func sentRecords(r *recording.Recording) string {
	type producer struct {
		client      int32
		first, last uint64
	}
	by := map[uint32]*producer{}
	for i := range r.History {
		e := &r.History[i]
		if e.Kind != history.SendInvoked {
			continue
		}
		n := e.Record.Instance()
		if by[n] == nil {
			by[n] = &producer{e.Client, e.Record.Counter(), 0}
		}
		by[n].last = e.Record.Counter()
	}
	order := slices.Sorted(maps.Keys(by))
	var list []string
	for _, n := range order[:min(len(order), 12)] {
		p := by[n]
		list = append(list, fmt.Sprintf("%d/%d to %d/%d of %s", n, p.first, n, p.last, cmp.Or(r.Name(p.client), "a client")))
	}
	if len(order) > len(list) {
		list = append(list, "more")
	}
	return enumerate(list)
}
