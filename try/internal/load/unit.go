package load

import (
	"cmp"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
)

// sendFollowers sends the other units of the entity of u.
func (t *Traffic) sendFollowers(u unit) {
	for k, l := range t.w.Spec.Loads {
		if t.w.Spec.Leader(l) != t.w.Spec.Loads[u.load] {
			continue
		}
		t.later(l.After, func() {
			t.sendUnit(unit{load: k, index: u.index, number: u.number, at: t.w.Now(), jumped: t.w.Jumped(), twist: u.twist})
		})
	}
}

// exemptIncomplete calls OnIncomplete if a part of the entity of u was not acknowledged.
func (t *Traffic) exemptIncomplete(u *unit) {
	if t.w.Spec.Loads[u.load].Entity == "" || t.refused == 0 {
		return
	}
	parts := xslices.Filter(t.units, func(o *unit) bool { return o.number == u.number })
	if !slices.ContainsFunc(parts, func(o *unit) bool { return o.result == unitRefused || o.result == unitUnknown }) {
		return
	}
	for _, o := range parts {
		for _, x := range o.records {
			t.OnIncomplete(x)
		}
	}
}

// unit is what a load sends as a whole: a record, a request, a sequence of steps, or an execution of a command.
type unit struct {
	load, index int // it is the index-th of Spec.Loads[load]
	number      int // in the run; its placeholders follow from it
	// at is when it was sent, and ended when it got its result.
	at, ended time.Duration
	jumped    time.Duration // how far the time in its content is ahead of at
	result    unitResult
	why       string // it is no success
	// records are its acknowledged records and requests, which a story can follow.
	records promise.Records
	twist
}

// timeOf returns the time that a unit has in its content.
func (t *Traffic) timeOf(u *unit) time.Time { return t.w.Epoch.Add(u.at + u.jumped) }

// unitResult is what the sender of a unit knows about it.
type unitResult int

const (
	unitPending unitResult = iota
	unitAcked
	unitRefused // it cannot have an effect
	unitUnknown // it may have all of its effects, some, or none
)

// SendOne sends the next unit of the k-th load.
func (t *Traffic) SendOne(k int) {
	if t.counts[k] >= t.w.Spec.Loads[k].Size() || t.w.Now() < t.silentUntil || t.w.Spec.Leader(t.w.Spec.Loads[k]) != nil {
		return
	}
	if t.w.Now() < t.hotUntil && t.w.Spec.CanHaveHotKey(t.w.Spec.Loads[k]) {
		return
	}
	if t.w.Now() < t.singleUntil {
		if t.w.Now() < t.nextSingle[k] {
			return
		}
		t.nextSingle[k] = t.w.Now() + time.Duration(service.SingleGap)
	}
	if t.hasEnded(k) {
		t.skip(k)
	} else if c := t.commander(k); c == nil || c.isDue(t.w.Now()) {
		t.sendNext(k)
	}
}

// SendToEachInstance sends one unit of each load, or as many as the largest service has instances if it sends requests.
func (t *Traffic) SendToEachInstance() {
	for k, l := range t.w.Spec.Loads {
		n := 1
		if c := t.commander(k); c != nil {
			c.next = 0 // whatever its rate
		} else if l.Request != "" || l.Steps != nil {
			n = slices.Max(xslices.Map(t.w.Machines, func(m *linux.Machine) int { return len(m.Service.Machines()) }))
		}
		for range n {
			t.SendOne(k)
		}
	}
}

// sendNext is SendOne without its conditions.
func (t *Traffic) sendNext(k int) {
	u := t.next(k, twist{})
	t.sendUnit(u)
	t.sendFollowers(u)
}

// sendUnit sends a unit now. That of another run gets the same content again.
func (t *Traffic) sendUnit(like unit) *unit {
	l := t.w.Spec.Loads[like.load]
	u := &unit{load: like.load, index: like.index, number: like.number, at: like.at, jumped: like.jumped, twist: like.twist}
	t.units, t.Times = append(t.units, u), append(t.Times, t.w.Now())
	t.Sent = max(t.Sent, u.number)
	if !u.optional { // it takes no line of a file
		t.counts[u.load] = max(t.counts[u.load], u.index+1)
	}
	switch {
	case l.IsCommand():
		t.sendCommand(t.commander(u.load), u)
	case l.Steps != nil:
		t.sendSteps(l, u)
	case l.Request != "":
		t.sendRequest(l, u)
	default:
		t.sendRecord(l, u)
	}
	return u
}

// endUnit gives a unit its result. why is the reason of one that is no success.
func (t *Traffic) endUnit(u *unit, result unitResult, why string) {
	u.result, u.ended = result, t.w.Now()
	if result != unitAcked {
		u.why = why
	}
	if result != unitAcked && !u.optional {
		t.refused++
		l := t.w.Spec.Loads[u.load]
		t.refusers = xslices.AppendNew(t.refusers, cmp.Or(l.Service, l.Source()))
		t.Refusal = why
	}
	t.exemptIncomplete(u)
}

// acknowledge adds a record of a unit to those that promises cover, unless the unit is optional.
func (t *Traffic) acknowledge(u *unit, source string, x promise.Record) {
	if u.optional {
		if u.change != nil && t.w.Spec.Loads[u.load].Finite { // it may have the id of its line
			t.OnIncomplete(x)
		}
		return
	}
	u.records, t.Acked[source] = append(u.records, x), append(t.Acked[source], x)
	if source == spec.Requests { // Collect sees the acknowledgements of brokers too late for an injection point
		t.w.Programs.Acknowledged()
	}
}
