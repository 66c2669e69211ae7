package promise

import (
	"cmp"
	"slices"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// A service may leave out an output by design, such as an offer while its API is down. So a missing output is a failure only if the
// run shows that the service meant to write it, or that something cut the record's processing short.

// outputEvidence answers questions about records with several outputs. It reads the history of the run at the first question.
type outputEvidence struct {
	check        *Check
	w            *Witness
	faults       Faults
	disturbances Disturbances
	outputs      map[string][]Effect

	written    map[string][]Effect // the outputs with their writers, in the order of time
	attempts   map[string]Records
	deliveries map[ledger.Position][]*ledger.ClientEvent
	revoked    ledger.ClientEvents
}

func (e *outputEvidence) read() {
	if e.written != nil {
		return
	}
	b, sent := e.check, e.check.Sent()
	e.attempts, e.deliveries, e.revoked = map[string]Records{}, e.w.DeliveriesByPosition(), e.w.EventsOf(history.Revoked, history.Lost)
	all := xslices.Filter(b.spread(), func(x Effect) bool { return isOwn(x) && e.outputs[x.ID] != nil })
	topics := xslices.Keys(all, func(x Effect) string { return destinationOf(x).topic })
	e.written = xslices.GroupBy(slices.SortedStableFunc(slices.Values(ledger.Attribute(all, sent)), func(x, y Effect) int { return cmp.Compare(x.At, y.At) }), ledger.IDOf)
	for _, x := range xslices.Filter(sent, func(x Record) bool { return topics[x.Topic] && b.IDs != nil }) {
		for _, id := range b.IDs(x) {
			e.attempts[id] = append(e.attempts[id], x)
		}
	}
}

// redeliveries returns the deliveries of a record to a service that has had it before.
func redeliveries(all []*ledger.ClientEvent) (again []*ledger.ClientEvent) {
	for i, d := range all {
		if slices.ContainsFunc(all[:i], func(old *ledger.ClientEvent) bool { return ServiceOf(old.Machine) == ServiceOf(d.Machine) }) {
			again = append(again, d)
		}
	}
	return again
}

// spansDeliveries reports whether the outputs of a record come from more than one delivery.
func (e *outputEvidence) spansDeliveries(r Record) bool {
	if len(e.outputs[r.ID()]) < 2 {
		return false
	}
	e.read()
	own := e.written[r.ID()]
	first, last := own[0], own[len(own)-1]
	// A paused instance may write its output after the new owner has.
	twoInstances := slices.ContainsFunc(own, func(x Effect) bool {
		return x.Machine != first.Machine && ServiceOf(x.Machine) == ServiceOf(first.Machine)
	})
	return slices.ContainsFunc(redeliveries(e.deliveries[ledger.PositionOf(r)]), func(d *ledger.ClientEvent) bool {
		return e.check.Untimed || twoInstances || first.At < d.At && d.At <= last.At
	})
}

// isIndirect reports whether the last output of a record comes from a service that hasn't consumed the record itself. Its deliveries
// then don't show how often that service got the work.
func (e *outputEvidence) isIndirect(r Record) bool {
	e.read()
	return !slices.ContainsFunc(e.deliveries[ledger.PositionOf(r)], func(d *ledger.ClientEvent) bool { return d.Machine == e.lastOutput(r).Machine })
}

func (e *outputEvidence) lastOutput(r Record) Effect {
	return e.written[r.ID()][len(e.written[r.ID()])-1]
}

// lastTry returns the machine and the time of the delivery that has led to a record's last output.
func (e *outputEvidence) lastTry(r Record) (consumer string, from time.Duration) {
	last := e.lastOutput(r)
	consumer, from = last.Machine, r.At
	if r.IsRequest() {
		consumer, from = cmp.Or(r.Send().Broker, consumer), r.Send().At
	}
	for i, d := range e.deliveries[ledger.PositionOf(r)] {
		if d.At <= last.At && (i == 0 || !e.check.Untimed) { // a row has only the time at which it was found
			consumer, from = d.Machine, d.At
		}
	}
	return consumer, from
}

// wasAttempted reports whether the service tried to write an output that a record lacks.
func (e *outputEvidence) wasAttempted(r Record, d difference, words constants) bool {
	e.read()
	id, b := r.ID(), e.check
	// Only the last try counts: after a redelivery, the service may rightly decide against an output that it had attempted.
	_, from := e.lastTry(r)
	var tried []Output
	for _, x := range xslices.Filter(e.attempts[id], func(x Record) bool { return x.Send().At >= from }) {
		tried = append(tried, Output{Topic: x.Topic, Content: ledger.ContentOf(x)})
	}
	if b.Calls != nil {
		for _, c := range xslices.Filter(b.Calls(id), func(c Call) bool { return c.At >= from }) {
			tried = append(tried, Output{Content: c.Content})
		}
	}
	// A failed attempt at an output that has succeeded later may differ from it by a timestamp.
	key := words.signer(r)
	has := xslices.Map(e.outputs[id], outputOf)
	if len(xslices.DistinctBy(append(slices.Clip(has), d.missing...), key)) < len(xslices.DistinctBy(has, key))+len(d.missing) {
		key = verbatim
	}
	isMissing := func(x Output) bool {
		x.End = d.missing[0].End
		return len(words.ofOtherType([]Output{x}, d.missing)) == 0 && !slices.Contains(xslices.Map(has, key), key(x))
	}
	isFailedWrite := func(x *wiretap.Statement) bool { return x.Writes && !x.Took() && ledger.Names(x, id) }
	return slices.ContainsFunc(tried, isMissing) || b.Untimed && slices.ContainsFunc(e.w.Tap.Stores.Statements, isFailedWrite)
}

const (
	// stillWorking is how long after a record's last output the next one may be due, although later records are complete.
	stillWorking = time.Second
	// circuitOpen is how long a service may avoid a dependency that has failed.
	circuitOpen = time.Minute
)

// wasInterrupted reports whether a process ended or lost the partition while it worked on a record, and nothing else explains the
// missing output.
func (e *outputEvidence) wasInterrupted(r Record, need int) bool {
	e.read()
	run, last := ledger.Ledger{Faults: e.faults, Sources: e.check.Sources}, e.lastOutput(r)
	consumer, from := e.lastTry(r)
	if e.check.Untimed {
		last.At = from
	}
	end := ledger.Forever
	for _, machine := range xslices.Filter([]string{consumer, last.Machine}, func(name string) bool { return name != "" }) {
		end = min(end, run.FirstEnd(machine, from))
	}
	if x := e.revoked.Next(from, func(x *ledger.ClientEvent) bool { return x.Machine == consumer && x.In == r.In() }); x != nil {
		end = min(end, x.At)
	}
	until := end
	if !last.InTopic() { // the dependency that fails next may be the one that takes the outputs
		until = last.At
	}
	own := append(xslices.Map([]string{consumer, last.Machine}, ServiceOf), e.w.compounds.brokers...)
	if end == ledger.Forever || e.disturbances.HitOthers(own, from-circuitOpen, until) {
		return false
	}
	return end <= last.At+stillWorking || !slices.ContainsFunc(e.check.Records, func(other Record) bool {
		later := e.written[other.ID()] // a complete one shows that the process had moved on
		return len(later) >= need && later[0].Machine == last.Machine && later[0].At > last.At && later[len(later)-1].At < end
	})
}
