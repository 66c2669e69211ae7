package promise

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"trial/checks"
	"trial/checks/history"
	"trial/faults"
	"trial/internal/phrase"
	"trial/internal/wire"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// recordStory explains a wrong effect by the events of its record, in order. It contains only what frames, brokers,
// faults and the output of programs show.
type recordStory struct {
	w           *Witness
	losses      []checks.Loss
	faults      Faults
	effects     []Effect
	records     Records
	check       *Check
	all         Records        // every attempt to send a record, of all topics
	events      []*ClientEvent // of the partition
	group       string         // the consumer group of the service; "" if there is none
	lines       []Event        // in the order of telling
	work        work           // its machine is empty if none has got the record
	should      Advice         // what the service should have done instead of the wrong act
	now         time.Duration  // the end of the story
	running     func(machine string) bool
	told        Story // without its events
	trail       Trail
	why         reason   // see because
	onlySymptom bool     // the cause is printed as a fact
	jump        reason   // how a consumer has come to a position beyond the record
	reuse       reason   // how the brokers' loss of other records or of a commit made the group skip the record
	marked      reason   // how a statement made the service skip the record
	redelivery  reason   // see cameAgainBecause
	gone        bool     // the brokers lost the record itself
	mixed       []string // the groups for which one machine reads the partition, if there are several
	ofLoss

	focus    *focus
	instead  func(*recordStory) // tells a wrong result by a record that fits it better; may be nil
	inFlight int                // the number of other records whose work went on after their release

	byOutputID map[string]Records // see outputs
}

// longest is the number of lines from which a story leaves out details.
const longest = 9

func (s *recordStory) tell(at time.Duration, d Data, format string, args ...any) {
	s.tellFrom(origin{}, at, d, format, args...)
}

// tellFrom tells an event of a log. An event that was told before is told once, and stays wrong if it was.
func (s *recordStory) tellFrom(from origin, at time.Duration, d Data, format string, args ...any) {
	e := Event{At: at, Text: fmt.Sprintf(format, args...), Data: d, origin: from}
	if i := slices.IndexFunc(s.lines, func(x Event) bool { return x.At == at && x.Text == e.Text && x.origin == from }); i >= 0 {
		e = s.lines[i]
		e.detail = false
		s.lines = slices.Delete(s.lines, i, i+1)
	}
	s.lines = append(s.lines, e)
}

// latest returns the event that was told last.
func (s *recordStory) latest() *Event { return &s.lines[len(s.lines)-1] }

// blame marks an event as wrong. The machine is "" if no service has done it, and the step if it has lost no record.
func (e *Event) blame(step Step, machine string) { e.Wrong, e.step, e.machine = true, step, machine }

// act tells the wrong act of the story.
func (s *recordStory) act(step Step, machine string, at time.Duration, d Data, format string, args ...any) {
	s.tell(at, d, format, args...)
	s.latest().blame(step, machine)
}

func (s *recordStory) hasAct() bool {
	return slices.ContainsFunc(s.lines, func(e Event) bool { return e.Wrong })
}

// introduce says what the events are about.
func (s *recordStory) introduce(format string, args ...any) {
	s.told.Intro = append(s.told.Intro, fmt.Sprintf(format, args...))
}

// fact tells what is true of the whole run.
func (s *recordStory) fact(code Code, format string, args ...any) {
	s.told.Facts = xslices.AppendNew(s.told.Facts, s.told.remark(code, format, args...))
}

// doubt tells what the run does not show.
func (s *recordStory) doubt(code Code, format string, args ...any) {
	s.told.Doubts = xslices.AppendNew(s.told.Doubts, s.told.remark(code, format, args...))
}

func (s *recordStory) detail(at time.Duration, d Data, format string, args ...any) {
	s.tell(at, d, format, args...)
	s.latest().detail = true
}

// story returns what was told, in order.
func (s *recordStory) story() Story {
	told := s.told
	told.Add(s.lines...)
	return told
}

// trim removes the details that make a story too long, unless they prove the cause.
func (s *Story) trim() {
	for i := len(s.Events) - 1; i >= 0 && len(s.Events) > longest; i-- {
		if s.Events[i].detail && !s.Events[i].Proves {
			s.Events = slices.Delete(s.Events, i, i+1)
		}
	}
}

// about selects the events of a record's partition, and the group that the effects belong to. If machines with effects
// read the partition, other readers are left out, except for the members of their group.
func (s *recordStory) about(r Record) {
	s.group = ""
	s.events = s.w.ClientEvents(func(_ history.Kind, p wiretap.Partition) bool { return p.Topic == r.Topic && p.Number == r.Partition })
	working, readers := map[string]bool{}, map[string]bool{}
	for _, x := range s.effects {
		working[x.Machine] = true
	}
	for _, e := range s.events {
		if working[e.Machine] {
			readers[e.Machine] = true
		}
	}
	votes := map[string]int{}
	for _, e := range s.events {
		if inGroup(e) && (len(readers) == 0 || readers[e.Machine]) {
			if votes[e.Group]++; votes[e.Group] > votes[s.group] {
				s.group = e.Group
			}
		}
	}
	if s.group == "" && len(readers) == 0 {
		return
	}
	s.noteMixedGroups()
	members := map[string]bool{}
	for _, e := range s.events {
		if e.Group != "" && e.Group == s.group {
			members[e.Machine] = true
		}
	}
	s.events = slices.DeleteFunc(s.events, func(e *ClientEvent) bool {
		if members[e.Machine] {
			return e.Group != "" && e.Group != s.group
		}
		return !readers[e.Machine]
	})
}

// noteMixedGroups notes if a member of the group also reads the partition for another group. A fetch names no group, so its
// deliveries may belong to either.
func (s *recordStory) noteMixedGroups() {
	s.mixed = nil
	groups := map[string][]string{}
	for _, e := range xslices.Filter(s.events, inGroup) {
		own := xslices.AppendNew(groups[e.Machine], e.Group)
		if groups[e.Machine] = own; len(own) > 1 && slices.Contains(own, s.group) {
			s.mixed = own
		}
	}
}

// inGroup reports whether an event shows that its machine reads the partition for a group.
func inGroup(e *ClientEvent) bool {
	return e.Kind == history.Assigned || e.Kind == history.CommitInvoked || e.shared
}

// membership returns an event that shows the group for which a machine reads the partition, or an empty one.
func (s *recordStory) membership(machine string) *ClientEvent {
	isOwn := func(e *ClientEvent) bool {
		return e.Machine == machine && e.Group != "" && (inGroup(e) || e.Group == s.group)
	}
	return cmp.Or(s.next(0, isOwn), &ClientEvent{})
}

func (s *recordStory) groupOf(machine string) string { return s.membership(machine).Group }

// asMember names that group in parentheses, or returns "".
func (s *recordStory) asMember(machine string) string {
	e := s.membership(machine)
	if e.Group == "" {
		return ""
	}
	return " (" + map[bool]string{true: "share "}[e.shared] + "group " + e.Group + ")"
}

// last returns the last event before a time for which f is true, or nil.
func (s *recordStory) last(before time.Duration, f func(*ClientEvent) bool) *ClientEvent {
	for _, e := range slices.Backward(s.events) {
		if e.At <= before && f(e) {
			return e
		}
	}
	return nil
}

// next returns the first event from a time on for which f is true, or nil.
func (s *recordStory) next(from time.Duration, f func(*ClientEvent) bool) *ClientEvent {
	for _, e := range s.events {
		if e.At >= from && f(e) {
			return e
		}
	}
	return nil
}

// forever is after every event.
const forever = time.Duration(1<<63 - 1)

// received matches the deliveries of a record. After a loss another record may have its offset.
func received(r Record) func(*ClientEvent) bool {
	return func(e *ClientEvent) bool {
		return e.Kind == history.Delivered && e.Offset == r.Offset && (r.sent == nil || e.Label == r.sent.sum)
	}
}

// sent tells how a record came into the log.
func (s *recordStory) sent(r Record) {
	m := r.sent
	if m == nil {
		return
	}
	if r.isTransaction() {
		s.tell(m.answered, r.data(), "%s committed the SQL of %s", m.broker, r.place())
		return
	} else if r.IsRequest() && m.status == 0 {
		s.tell(m.answered, r.data(), "%s reported that %s was acknowledged", m.producer, r.place())
		return
	}
	if r.IsRequest() {
		s.tell(m.at, r.data(), "%s sent %s to %s, which answered with status %d at %s", m.producer, r.place(), cmp.Or(m.broker, "the service"), m.status, When(m.answered))
		return
	}
	record, broker, by := "record "+r.place(), "the broker", ""
	if r.Offset < 0 {
		record = fmt.Sprintf("a record for %s (partition %d)", r.Topic, r.Partition)
	}
	if m.broker != "" {
		broker, by = "broker "+m.broker, " by broker "+m.broker
	}
	what, produced := m.producer+" sent "+record+" to "+broker, m.producer+" produced "+record
	if m.producer == loadMachine {
		produced = "Trial produced the input " + record
	} else if s.storedLate(r, r.place()) > 0 {
		produced = m.producer + " sent " + record
	}
	switch {
	case m.outcome == history.Fail:
		what += ", which refused it: " + m.err
	case m.txn != nil && m.txn.State != wiretap.TxnCommitted:
		what += ", in " + unfinished(m.txn)
	case m.txn != nil && m.outcome == history.OK:
		what = produced + " in a transaction"
	case m.acks == 0:
		what += ", and did not ask for a response (acks=0)"
	case m.outcome == history.OK && m.acks == 1:
		what = produced + " (acked" + by + " at " + When(m.answered) + " with acks=1)"
	case m.outcome == history.OK:
		what = produced + " (acked" + by + " at " + When(m.answered) + ")"
	case m.err != "":
		what += ", and did not learn whether it was written: " + m.err
	default:
		what += ", and received no response"
	}
	s.tell(m.at, r.data(), "%s", what)
}

// loadMachine is the name of the workload's producer.
const loadMachine = "load"

// unfinished describes a transaction whose commit was not acknowledged.
func unfinished(x *wiretap.Txn) string {
	switch {
	case x.State == wiretap.TxnAborted:
		return "a transaction that it aborted at " + When(x.Ended)
	case x.State == wiretap.TxnOpen:
		return "a transaction that was not committed"
	case x.Code != 0:
		return "a transaction whose commit failed: " + wire.ErrorName(x.Code)
	}
	return "a transaction whose commit got no response"
}

func wholeWord(text string) *regexp.Regexp {
	return regexp.MustCompile(`(^|[^\w-])` + regexp.QuoteMeta(strings.ToValidUTF8(text, "\uFFFD")) + `($|[^\w-])`)
}

// hit tells the faults of a machine between two times. It returns their number.
func (s *recordStory) hit(machine string, from, to time.Duration) (told int) {
	word := wholeWord(machine)
	for _, f := range s.faults {
		at, steps := time.Duration(f.At), s.w.compounds.steps.Of(f)
		isNamed := f.Own >= 0 && from <= at && at <= to && word.MatchString(f.Text+" "+f.Who)
		downs := func(x FaultStep) bool {
			return x.Downs && x.Node == machine && from <= time.Duration(x.At) && time.Duration(x.At) <= to
		}
		if len(steps) > 0 && (isNamed || slices.ContainsFunc(steps, downs)) {
			s.tellSteps(f, steps, machine, told > 1)
			told++
		} else if isNamed {
			text := f.Sentence()
			if !word.MatchString(text) {
				text += " (" + machine + ")"
			}
			text = faultLabel + text
			if i := slices.IndexFunc(s.lines, func(e Event) bool { return e.fault != nil && *e.fault == f }); i >= 0 { // for another machine
				text = s.lines[i].Text
			}
			s.tell(at, f.data(EvFault, machine), "%s", text)
			s.latest().fault = &f
			s.latest().detail = told > 1 // the report of the failure has all faults
			told++
		}
	}
	return told
}

// tellSteps tells a compound fault. Of a rolling restart it tells only the part of one machine.
func (s *recordStory) tellSteps(f Fault, steps FaultSteps, machine string, isDetail bool) {
	for _, x := range steps {
		if f.Action() != faults.Roll || x.Node == machine || x.Node == "" {
			s.tell(time.Duration(x.At), f.data(EvFault, x.Node), "%s", faultLabel+x.Text)
			s.latest().fault, s.latest().detail = &f, isDetail || x.Ends
		}
	}
}

// mostDeliveries is the number of a record's earlier deliveries that a story tells one by one.
const mostDeliveries = 5

// earlier tells the deliveries of a record before the last one of a list, and what has happened to each receiver until the
// next delivery.
func (s *recordStory) earlier(all []*ClientEvent) {
	last := len(all) - 1
	for i, got := range all[:last] {
		if i == mostDeliveries {
			s.tell(got.At, repeats(last-i, EvConsumed), "it was delivered %s, until %s", phrase.Count(last-i, "more time"), When(all[last-1].At))
			break
		}
		s.receipt(got, i > 0)
		until := all[i+1].At
		s.hitOrCrashed(got.Machine, got.At, until)
		s.thrownOut(got.Machine, got.At, until)
		s.wrote(got.Machine, got.At, min(until, s.firstEnd(got.Machine, got.At)))
	}
}

func (s *recordStory) receipt(got *ClientEvent, again bool) {
	isSame := func(e *ClientEvent) bool {
		return e.Kind == history.Delivered && e.Offset == got.Offset && e.Label == got.Label
	}
	if first := s.next(0, isSame); again && first != nil && first.index != got.index {
		s.tellRedelivery(got, "")
	} else {
		s.tellDelivery(got, "it", s.asMember(got.Machine))
	}
}
