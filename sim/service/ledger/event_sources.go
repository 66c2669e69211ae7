package ledger

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/sim/report/recording"
)

// In returns the event with a partition.
func (e Event) In(p wiretap.Partition) Event {
	e.Topic, e.Partition = p.Topic, &p.Number
	return e
}

// WithOffset returns the event with an offset.
func (e Event) WithOffset(offset int64) Event {
	e.Offset = &offset
	return e
}

// On returns the event as one about a record.
func (e Event) On(r Record) Event {
	e.Record = r
	return e.In(r.In()).WithOffset(r.Offset)
}

// Within returns the event as a part of a transaction, which may be nil.
func (e Event) Within(x *wiretap.Txn) Event {
	if e.Txn = x; x != nil {
		e.Transaction = cmp.Or(map[wiretap.TxnState]string{wiretap.TxnCommitted: TxnCommitted, wiretap.TxnAborted: TxnAborted, wiretap.TxnOpen: TxnOpen}[x.State], TxnUnconfirmed)
	}
	return e
}

// As returns the event of a consumer with a kind.
func (c *ClientEvent) As(k Kind) Event {
	e := Event{At: c.At, Kind: k, Machine: c.Machine, Group: c.Group, Shared: c.Shared}.In(c.In)
	switch {
	case k == Assigned || k == Revoked:
		return e
	case k != Committed:
		return e.WithOffset(c.Offset)
	case c.Err != 0:
		e.Outcome, e.Error = Rejected, wire.ErrorName(c.Err)
	case c.Done > 0:
		e.Outcome, e.Until = Succeeded, c.Done
	default:
		e.Outcome = NoResponse
	}
	return e.Within(c.Txn).WithOffset(c.Offset)
}

// Consumption returns a delivery. If the machine reports its polls, it has the time at which the application got the record.
func (p *Partition) Consumption(got *ClientEvent) Event {
	e, member := got.As(Consumed), p.Membership(got.Machine)
	e.ID, e.Group, e.Shared = EventID{DeliveryLog, got.Index}, member.Group, member.Shared
	e.Record = Record{Topic: got.In.Topic, Partition: got.In.Number, Offset: got.Offset}
	polls := p.polls[got.Consumer()]
	if len(polls) == 0 {
		return e
	}
	all := p.selectEvents(func(k history.Kind, in wiretap.Partition) bool { return k == history.Delivered && in == got.In })
	again := all.Next(got.At+1, func(x *ClientEvent) bool { return x.Consumer() == got.Consumer() && x.Offset == got.Offset })
	poll := xslices.Find(polls, func(x *recording.OffsetRange) bool { return x.At >= got.At && x.Has(got.In, got.Offset) })
	if e.Polled = poll != nil && (again == nil || poll.At < again.At); e.Polled {
		e.At = poll.At
	} else {
		e.Outcome = Discarded
	}
	return e
}

// OfBroker returns the event of a broker.
func OfBroker(b recording.BrokerEvent) Event {
	e := Event{At: b.At, Kind: Kind(b.Kind), Machine: b.Node, Group: b.Group, Outcome: b.Why}
	if b.In.Topic == "" {
		return e
	} else if b.Kind == recording.Expired || b.Kind == recording.ISRChanged {
		return e.In(b.In)
	}
	return e.In(b.In).WithOffset(b.Offset)
}

// SendOf returns the send of a record, or the arrival of a request.
func SendOf(r Record) Event {
	m := r.sent
	e := Event{At: m.At, Until: m.Answered, Kind: Produced, Machine: m.Producer, Peer: m.Broker, Record: r}
	if r.IsRequest() {
		if e.Kind, e.Status = Requested, m.Status; m.Status == 0 {
			e.At = m.Answered
		}
		return e.WithOffset(r.Offset)
	}
	e.Error, e.Outcome = m.Err, cmp.Or(map[history.Outcome]string{history.Fail: Rejected, history.OK: Succeeded}[m.Outcome], NoResponse)
	if m.Acks >= 0 {
		e.Acks = fmt.Sprint(m.Acks)
	}
	return e.On(r).Within(m.Txn)
}

// Event returns that of a call.
func (c Call) Event() Event {
	e := Event{At: c.At, Kind: Called, Machine: c.Machine, Status: c.Status, Executed: c.Effect}
	if c.Status == 0 {
		e.Outcome = NoResponse
	} else if c.Status/100 != 2 {
		e.Outcome = Rejected
	}
	return e
}

// Event returns that of a crash.
func (c Crash) Event() Event { return Event{At: c.At, Kind: Exited, Machine: c.Machine, Error: c.Why} }

// As returns an event that shows the fault, or its effect on a machine. The machine may be "".
func (e Fault) As(k Kind, machine string) Event {
	return Event{At: e.Time(), Kind: k, Machine: machine, Fault: e.Shown().String(), Injected: &e}
}

// ErrorOf returns the error of a series at a time.
func ErrorOf(s wiretap.ErrorSeries, at time.Duration) Event {
	return Event{At: at, Kind: BrokerError, Machine: s.Machine, API: s.API, Error: wire.ErrorName(s.Code)}
}

// StatementOf returns a statement without secrets. Of many values it has the first ones, or those from an id on.
func (l *Ledger) StatementOf(k Kind, x *wiretap.Statement, id string) Event {
	const longest = 200
	e := Event{At: x.Sent, ID: EventID{StatementLog, slices.Index(l.Tap.Stores.Statements, x)}, Kind: k, Machine: x.Machine, Peer: x.Server, SQL: x,
		Statement: l.Shorten(strings.Join(strings.Fields(x.Text), " "), longest), Error: l.Shorten(x.Err, longest), Writes: x.Writes, Executed: x.Took(),
		Args: l.values(x.Args, id), Rows: l.values(x.Values, id), Count: int(max(x.Changed, 0))}
	if e.ID.Index < 0 {
		e.ID.Index = slices.Index(l.Transactions, x)
	}
	switch {
	case x.Unread:
	case x.Answered == 0 && x.Text != "":
		e.Outcome = NoResponse
	case x.Err != "":
		e.Outcome = Rejected
	default:
		e.Outcome = Succeeded
	}
	return e
}

// values formats parameters or results. Of many it shows the first ones, or those from the id on.
func (l *Ledger) values(all []string, id string) []string {
	const mostValues, longestValue = 6, 40
	from := 0
	if i := slices.IndexFunc(all, func(v string) bool { return HasID(id, v) }); i >= mostValues {
		from = i
	}
	to := min(len(all), from+mostValues)
	list := xslices.Map(all[from:to], func(v string) string {
		v = strings.Join(strings.Fields(v), " ")
		if !utf8.ValidString(v) || strings.ContainsFunc(v, unicode.IsControl) {
			return "binary data"
		}
		return l.Shorten(v, longestValue)
	})
	if from > 0 {
		list = slices.Insert(list, 0, "...")
	}
	if to < len(all) {
		list = append(list, "...")
	}
	return list
}

// stackInLine matches the stack that a structured log has in the line of its message.
var stackInLine = regexp.MustCompile(`,\s*"(stack|stack_?[tT]race|exc_info)":\s*"(\\.|[^"\\])*"`)

// Shorten returns a text of a program without secrets, and with at most some bytes. It cuts a stack and the middle, because a line of a
// log ends with its message, and a statement with its condition.
func (l *Ledger) Shorten(text string, most int) string {
	if l.Hide != nil {
		text = l.Hide(text)
	}
	if len(text) > most {
		text = stackInLine.ReplaceAllString(text, "")
	}
	if len(text) > most {
		text = text[:most/2] + "..." + text[len(text)-most/2:]
	}
	return strings.ToValidUTF8(text, "")
}

// StepEvent returns the event for a step of a compound fault.
func (e Fault) StepEvent(x FaultStep) Event {
	step := e.As(FaultInjected, x.Node)
	step.At, step.Step = time.Duration(x.At), x.Text
	return step
}
