package explain

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/sim/report/recording"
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
	*recording.Record
	leader int32         // that appended it; 0 if none is known
	epoch  int32         // in which leader epoch
	added  clock.Instant // when
	gone   clock.Instant // when a log without it replaced that of its leader; 0 if it stayed
	next   int32         // the first later leader without it; 0 if there is none

	crashed   bool // its leader came back from a crash without it
	deleted   bool // by retention or DeleteRecords
	deletedAt clock.Instant
}

// Record tells the story of a record, from its producer to its consumers.
func Record(r *recording.Recording, id history.RecordID) (Story, error) {
	return narrator(r, "", "").record(id)
}

func (t *teller) record(id history.RecordID) (Story, error) {
	l := t.follow(id)
	if l == nil {
		return Story{}, fmt.Errorf("no client has sent %s; there are %s", id.Name(), t.sentRecords())
	}
	l.steps()
	s := Story{Tone: Kept, Headline: l.fate(), Partition: l.part.name, Offset: l.Offset, Record: id}
	s.Steps = l.chosen(mostLines - 2) // after fate, which adds steps
	if l.lost() {
		s.Tone, s.Gone = Allowed, l.gone
		if slices.ContainsFunc(t.r.Result.Violations, func(v checks.Violation) bool { return v.Record == id }) {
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
	if l.Offset >= 0 {
		l.shareSteps(l.Offset)
	}
}

// follow begins the story of a record. It returns nil if no client has sent it.
func (t *teller) follow(id history.RecordID) *life {
	x := t.index.Record(id)
	if x == nil {
		return nil
	}
	name := x.Partition.Name
	l := &life{teller: &teller{r: t.r, index: t.index, v: checks.Violation{Partition: name}, part: partOf(name)}, Record: x}
	l.move(clock.Never)
	if c := x.CopyAt(x.Offset); c.Append != nil {
		l.leader, l.epoch, l.added = c.Leader, c.LeaderEpoch, c.At
	}
	return l
}

// produced tells how the record was sent and what the producer was told.
func (l *life) produced() {
	who, acks := l.client(l.Client), acksName(l.Acks)
	requests := l.attempts()
	for i, q := range requests {
		last := l.leader != 0 && q.To == l.leader && (l.Acks == 0 || q.Offset >= 0 && q.Offset <= l.Offset)
		if last || i >= 2 && i < len(requests)-1 {
			continue
		}
		switch {
		case l.Acks != 0 && q.Result == "":
			l.tell(6, q.At, q.From, "%s sent %s to n%d (%s), and got no response", who, l.name(), q.To, acks)
		case l.Acks != 0:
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
		l.tell(10, l.added, l.leader, "%s sent %s to n%d, which still acted as the leader of %s (%s). n%d appended it at offset %d", who, l.name(), l.leader, l.part.name, acks, l.leader, l.Offset)
	case l.leader != 0:
		l.tell(10, l.added, l.leader, "%s sent %s to n%d, the leader of %s (%s). n%d appended it at offset %d", who, l.name(), l.leader, l.part.name, acks, l.leader, l.Offset)
	case len(requests) == 0:
		l.tell(10, l.Sent, l.Client, "%s wanted to send %s to %s (%s), but no request with it arrived at a broker", who, l.name(), l.part.name, acks)
	}
	switch {
	case l.Acks == 0:
	case l.Outcome == 0:
		l.tell(9, l.Sent, l.Client, "%s handed %s to its producer, and never got a result", who, l.name())
	case l.Outcome == history.OK:
		l.tell(10, l.Done, l.Client, "%s got the acknowledgement%s%s", who, l.acknowledger(), l.copies())
	default:
		l.tell(9, l.Done, l.Client, "%s reported an error to its application: %s", who, cmp.Or(wire.ErrorName(l.Err), "no error code"))
	}
}

// attempts returns the produce requests that had the record.
func (l *life) attempts() []recording.Request {
	return slices.DeleteFunc(l.r.Requests(l.Sent, l.Sent+10*requestTime, kmsg.Produce), func(q recording.Request) bool {
		return q.From != l.Client || !slices.Contains(q.Records, l.ID)
	})
}

// leaderAt returns the leader of the partition at a time, by the committed metadata; -1 without one.
func (l *life) leaderAt(at clock.Instant) int32 {
	leader := int32(-1)
	for _, c := range l.isrChanges() {
		if c.at <= at {
			leader = c.Leader
		}
	}
	return leader
}

// leads reports whether a broker had begun to lead the partition at a time.
func (l *life) leads(node int32, at clock.Instant) bool {
	return slices.ContainsFunc(l.Partition.Elections, func(e *recording.Election) bool { return e.Leader == node && e.At <= at })
}

// acknowledger names the broker that acknowledged the record, if a response shows it.
func (l *life) acknowledger() string {
	for _, q := range slices.Backward(l.attempts()) {
		if q.Answered == l.Done && q.Code == 0 {
			return fmt.Sprintf(" from n%d", q.To)
		}
	}
	return ""
}

// name returns the record as its reader knows it: by its place and content in a test, and otherwise by its id.
func (l *life) name() string {
	content, isOfTest := l.r.Contents[l.ID]
	switch {
	case !isOfTest:
		return l.ID.Name()
	case l.Offset < 0:
		return "a record for " + l.part.name + content
	}
	return fmt.Sprintf("%s@%d%s", l.part.name, l.Offset, content)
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
	has := l.holders(l.Done)
	if len(has) == 1 {
		return fmt.Sprintf(". Only n%d had written the record by then", l.leader)
	}
	return fmt.Sprintf(". By then %s had written the record", brokers(has))
}

// holders returns the replicas that have appended the record until a time, sorted.
func (l *life) holders(until clock.Instant) []int32 {
	has := []int32{l.leader}
	isCopy := func(a view.Appended) bool { // another epoch can have another record at its offset
		return !a.AsLeader && a.LeaderEpoch == l.epoch && a.Base <= l.Offset && l.Offset <= a.Last
	}
	for x := range l.partition().Since(l.added).Until(until).All(isCopy) {
		has = append(has, x.Node)
	}
	return xslices.Union(has)
}

func acksName(acks int8) string { return chosen(acks < 0, "acks=all", fmt.Sprintf("acks=%d", acks)) }

// sentRecords lists the records of a run by producer.
func (t *teller) sentRecords() string {
	by := xslices.GroupBy(t.index.Records, func(x *recording.Record) uint32 { return x.ID.Instance() })
	order := slices.Sorted(maps.Keys(by))
	var list []string
	for _, n := range order[:min(len(order), 12)] {
		first, last := by[n][0], by[n][len(by[n])-1]
		list = append(list, fmt.Sprintf("%d/%d to %d/%d of %s", n, first.ID.Counter(), n, last.ID.Counter(), t.client(first.Client)))
	}
	if len(order) > len(list) {
		list = append(list, "more")
	}
	return enumerate(list)
}
