package ledger

import (
	"cmp"
	"maps"
	"slices"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/service"
)

// Path is the way of an input through the topics of a pipeline.
type Path struct {
	Hops []Hop
	// Unsent is the next copy, if a service tried to pass the record on and failed.
	Unsent *Record
	// Requeues are the copies that consumers wrote back to a topic that the record had already passed.
	Requeues Records
	// Record is the last acknowledged copy, or the input itself.
	Record Record
}

// Hop is a service that read a record from one topic, and wrote it to the next. Got is nil if its delivery is not known.
type Hop struct {
	Got *Delivery
	To  Record
}

// Follow follows an input to the topic from which the effects come, and from there to topics for retries.
func (l *Ledger) Follow(r Record) (path Path) {
	copies, source, working := l.Copies(r, true), l.source(r.Topic), xslices.Keys(l.Effects, Effect.by)
	read, retried := map[string]bool{}, map[string]bool{} // topics with a consumer, and with one on a machine with effects
	for _, e := range l.EventsOf(history.Positioned, history.Assigned) {
		if topic := e.In.Topic; !service.IsChangelog(topic) && (e.Kind == history.Positioned || e.Shared) {
			read[topic], retried[topic] = true, retried[topic] || working[e.Machine]
		}
	}
	seen := map[string]bool{l.Output: true}
	for r.sent != nil && path.Unsent == nil {
		if seen[r.Topic] = true; r.Topic == source {
			read = retried
		}
		later := xslices.Filter(copies, func(x Record) bool { return !seen[x.Topic] && x.sent.At >= r.sent.At && read[x.Topic] })
		if len(later) == 0 {
			break
		}
		if next := xslices.Find(later, func(x *Record) bool { return x.Topic == later[0].Topic && Acked(*x) }); next != nil {
			path.Hops, r = append(path.Hops, Hop{Preceding(l.DeliveriesOf(Records{r}), AsEffect(*next), nil), *next}), *next
		} else {
			path.Unsent = &later[0]
		}
	}
	if l.scope != nil && r.sent != nil {
		l.scope.topics = maps.Clone(read)
		maps.Copy(l.scope.topics, seen)
		delete(l.scope.topics, l.Output)
		for next := l.requeue(r, copies); next != nil && path.Unsent == nil; next = l.requeue(r, copies) {
			path.Requeues, r = append(path.Requeues, *next), *next
		}
	}
	path.Record = r
	return path
}

// source returns the topic whose records cause the effects for the inputs of a topic; "" if no effect shows it.
func (l *Ledger) source(topic string) string {
	first := FirstEffects(l.Effects)
	for _, r := range l.Inputs {
		if x, has := first[r.ID()]; has && r.Topic == topic {
			return cmp.Or(l.DeliveryFor(r, x), &Delivery{}).Record.Topic
		}
	}
	return ""
}

// requeue returns the copy that a consumer of a record wrote back to a topic on its path, or nil.
func (l *Ledger) requeue(r Record, copies Records) *Record {
	got := l.DeliveriesOf(Records{r})
	return xslices.Find(copies, func(x *Record) bool {
		return l.scope.topics[x.Topic] && Acked(*x) && x.sent.At > r.sent.At && Preceding(got, AsEffect(*x), nil) != nil
	})
}

// scope says which sends count as attempts for a lost record. Without one, all that have its id do.
type scope struct {
	input  Record
	marks  []string        // see Marks
	topics map[string]bool // through which the record must pass
	beside map[string]bool // see isBeside
}

// scopedTo returns a ledger for the loss of an input, whose missing output has some words.
func (l Ledger) scopedTo(input Record, words []string) *Ledger {
	// A word that no output has, or a number, may have been generated in the run without faults.
	marks := xslices.Filter(words, func(word string) bool {
		has := func(r Record) bool { return r.Topic == l.Output && slices.Contains(WordsOf(r), word) }
		own := l.Outputs(input.ID())
		return !isNumber.MatchString(word) && xslices.Count(own, has) < len(own) && slices.ContainsFunc(l.Sends, has)
	})
	l.scope, l.outputs = &scope{input: input, marks: marks}, nil
	return &l
}

func services(machines []string) []string {
	return slices.DeleteFunc(xslices.Union(xslices.Map(machines, ServiceOf)), func(s string) bool { return s == "" })
}

// AmongServices reports whether the run has several services.
func (x *Loss) AmongServices() bool { return len(services(x.Machines)) > 1 }

// InPipeline reports whether the records of the check pass through several stages: a retry topic, or more than one service.
func (x *Loss) InPipeline() bool {
	if len(x.Requeues) > 0 || x.Handoff.ChangesService() {
		return true
	} else if !x.AmongServices() {
		return false
	}
	first := xslices.Filter(x.Machines, func(m string) bool { return slices.Contains(x.Tap.UseOf(m).Reads, x.Input.Topic) })
	if x.Input.IsRequest() {
		first = xslices.Map(x.Inputs, func(r Record) string { return cmp.Or(r.sent, &Send{}).Broker })
	}
	last := services(xslices.Map(x.Effects, Effect.by))
	if len(last) == 0 { // rows in a store don't show who wrote them
		last = services(x.Machines)
	}
	return len(x.Hops) > 0 || slices.ContainsFunc(last, func(s string) bool { return !slices.Contains(services(first), s) })
}

// Marks returns the words that tell the missing output from the record's other outputs.
func (x *Loss) Marks() []string { return x.scope.marks }

// Siblings returns the acknowledged sends with the record's id that do nothing towards its missing effect.
func (x *Loss) Siblings() Records {
	return xslices.Filter(x.Sends, func(r Record) bool {
		isLater := x.Record.sent != nil && Acked(r) && r.sent.At > x.Record.sent.At && HasID(x.ID, r.Key, r.Value)
		return isLater && (r.Topic == x.Output && x.isSibling(r) || r.Topic != x.Output && x.isBeside(r))
	})
}

// isSibling reports whether an output is another one of its record than the missing one.
func (l *Ledger) isSibling(x Record) bool {
	return l.scope != nil && slices.ContainsFunc(l.scope.marks, func(word string) bool { return !slices.Contains(WordsOf(x), word) })
}

// isBeside reports whether a record in another topic than that of the effects does nothing towards the effect, as an audit record
// does. The first input that has its effect then has one there, too. Other topics may be for retries or dead letters.
func (l *Ledger) isBeside(x Record) bool {
	s := l.scope
	if s == nil || s.topics[x.Topic] {
		return false
	}
	if s.beside == nil {
		s.beside = map[string]bool{}
		if r, id := l.healthyInput(s.input); id != "" {
			for _, y := range l.Sends {
				s.beside[y.Topic] = s.beside[y.Topic] || y.Topic != r.Topic && HasID(id, y.Key, y.Value)
			}
		}
	}
	return s.beside[x.Topic]
}

// healthyInput returns the first input that has its effect, with an id like that of another input. The id is "" without one.
func (l *Ledger) healthyInput(like Record) (Record, string) {
	first := FirstEffects(l.Effects)
	for _, r := range l.Inputs {
		if id, _ := ForeignID(r, like); id != "" && (first[id].ID != "" || slices.ContainsFunc(l.Outputs(id), Acked)) {
			return r, id
		}
	}
	return Record{}, ""
}

// isRequeued reports whether a consumer of the topic of r has sent x back to it.
func (l *Ledger) isRequeued(x, r Record) bool {
	return l.scope != nil && x.sent.At > r.sent.At && slices.Contains(l.Tap.UseOf(x.sent.Producer).Reads, r.Topic)
}

// Handoff is a hop through a database, as in the outbox pattern: one machine stores the record, and a relay reads it from there.
type Handoff struct {
	Write *wiretap.Statement
	Read  *wiretap.Statement // the last one that returned the record, or nil
	Next  *wiretap.Statement // the first write that its machine committed from then on, or nil
	Relay string             // the service that has read the record, or else the one that reads the others
}

// ChangesService reports whether there is a handoff, and its relay is not the service that stored the record.
func (h *Handoff) ChangesService() bool { return h != nil && h.Relay != ServiceOf(h.Write.Machine) }

// findHandoff returns the hop that follows the last delivery of a lost record, or nil. A read by the same service may only check for
// a duplicate, so it counts only if healthy records also come back from the database before their effect.
func (x *Loss) findHandoff() *Handoff {
	all := slices.Concat(x.Tap.Stores.Statements, x.Transactions)
	find := func(id string) *Handoff {
		h := &Handoff{}
		for _, s := range all {
			if h.Write == nil && s.Took() && Names(s, id) {
				h.Write = s
			} else if h.Write != nil && HasID(id, s.Values...) && !slices.Contains(x.Stores, s.Machine) {
				h.Read = s
			}
		}
		return h
	}
	h := find(x.ID)
	if h.Write == nil || !x.Record.IsRequest() && (x.Got == nil || ServiceOf(h.Write.Machine) != ServiceOf(x.Got.Machine)) {
		return nil
	}
	if h.Read == nil || ServiceOf(h.Read.Machine) == ServiceOf(h.Write.Machine) {
		_, id := x.healthyInput(x.Input)
		usual, effect := find(id), FirstEffects(x.Effects)[id]
		isRelayed := usual.Write != nil && slices.ContainsFunc(all, func(s *wiretap.Statement) bool {
			return usual.Write.Sent < s.Sent && s.Sent <= effect.At && s.Machine == effect.Machine && HasID(id, s.Values...)
		})
		if h.Relay = ServiceOf(effect.Machine); !isRelayed {
			return nil
		}
	}
	if h.Read != nil {
		h.Relay = ServiceOf(h.Read.Machine)
		for _, s := range slices.Backward(all) {
			if s.Took() && s.Machine == h.Read.Machine && s.Sent >= h.Read.Sent && s != h.Write {
				h.Next = s
			}
		}
	}
	return h
}
