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
func (t *Traffic) sendFollowers(u Unit) {
	for k, l := range t.w.Spec.Loads {
		if t.w.Spec.Leader(l) != t.w.Spec.Loads[u.load] {
			continue
		}
		t.later(l.After, func() {
			t.sendUnit(Unit{load: k, index: u.index, Number: u.Number, at: t.w.Now(), jumped: t.w.Jumped(), twist: u.twist})
		})
	}
}

// exemptIncomplete calls OnIncomplete if a part of the entity of u was not acknowledged.
func (t *Traffic) exemptIncomplete(u *Unit) {
	if t.w.Spec.Loads[u.load].Entity == "" || t.refused == 0 {
		return
	}
	parts := xslices.Filter(t.Units, func(o *Unit) bool { return o.Number == u.Number })
	if !slices.ContainsFunc(parts, func(o *Unit) bool { return o.Result == UnitRefused || o.Result == UnitUnknown }) {
		return
	}
	for _, o := range parts {
		for _, x := range o.Records {
			t.OnIncomplete(x)
		}
	}
}

// Unit is what a load sends as a whole: a record, a request, a sequence of steps, or an execution of a command.
type Unit struct {
	load, index int // it is the index-th of Spec.Loads[load]
	Number      int // in the run; its placeholders follow from it
	// at is when it was sent, and ended when it got its result.
	at, ended time.Duration
	jumped    time.Duration // how far the time in its content is ahead of at
	Result    UnitResult
	Why       string // it is no success
	// Records are its acknowledged records and requests, which a story can follow.
	Records promise.Records
	twist
}

// timeOf returns the time that a unit has in its content.
func (t *Traffic) timeOf(u *Unit) time.Time { return t.w.Epoch.Add(u.at + u.jumped) }

// UnitResult is what the sender of a unit knows about it.
type UnitResult int

// The results of a unit.
const (
	UnitPending UnitResult = iota
	UnitAcked
	UnitRefused // it cannot have an effect
	UnitUnknown // it may have all of its effects, some, or none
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
func (t *Traffic) sendUnit(like Unit) *Unit {
	l := t.w.Spec.Loads[like.load]
	u := &Unit{load: like.load, index: like.index, Number: like.Number, at: like.at, jumped: like.jumped, twist: like.twist}
	t.Units, t.Times = append(t.Units, u), append(t.Times, t.w.Now())
	t.Sent = max(t.Sent, u.Number)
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
func (t *Traffic) endUnit(u *Unit, result UnitResult, why string) {
	u.Result, u.ended = result, t.w.Now()
	if result != UnitAcked {
		u.Why = why
	}
	if result != UnitAcked && !u.optional {
		t.refused++
		l := t.w.Spec.Loads[u.load]
		t.refusers = xslices.AppendNew(t.refusers, cmp.Or(l.Service, l.Source()))
		t.Refusal = why
	}
	t.exemptIncomplete(u)
}

// acknowledge adds a record of a unit to those that promises cover, unless the unit is optional.
func (t *Traffic) acknowledge(u *Unit, source string, x promise.Record) {
	if u.optional {
		if u.change != nil && t.w.Spec.Loads[u.load].Finite { // it may have the id of its line
			t.OnIncomplete(x)
		}
		return
	}
	u.Records, t.Acked[source] = append(u.Records, x), append(t.Acked[source], x)
	if source == spec.Requests { // Collect sees the acknowledgements of brokers too late for an injection point
		t.w.Programs.Acknowledged()
	}
}
