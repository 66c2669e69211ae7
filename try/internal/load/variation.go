package load

import (
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
)

// twist is what an event has changed about a unit.
type twist struct {
	change *spec.Change // of one of its records, or nil
	// optional says that a service may skip it, so that no promise covers it.
	optional bool
	// loose says that a run without faults may rightly give it other effects.
	loose     bool
	replica   int   // is added to the number of the machine for its requests
	partition int32 // from 1; 0 leaves the choice to partitionFor
}

// variations is what these events have sent.
type variations struct {
	varied   []func() promise.Varied // the place of a record is known only later
	oddIDs   map[string]bool         // {{id}} of the unusual units; true for the varied ones that are optional
	hotUntil time.Duration
	Copies   []Copies
}

// Copies are the records of the event service.ConcurrentCopies for one load. A service that gives Control one effect removes
// duplicates, so it must also do that for Raced.
type Copies struct {
	Source  string
	control *Unit   // its copy has followed after a pause
	raced   []*Unit // their copies were sent at the same time
}

// Control returns the acknowledged record whose copy has followed after a pause, if there is one.
func (c Copies) Control() promise.Records { return c.control.Records }

// Raced returns the acknowledged records whose copies were sent at the same time.
func (c Copies) Raced() (all promise.Records) {
	for _, u := range c.raced {
		all = append(all, u.Records...)
	}
	return all
}

// later calls f after a time. Until then the load has something pending.
func (t *Traffic) later(d time.Duration, f func()) {
	t.requests++
	t.w.At(t.w.Now()+d, func() {
		t.requests--
		f()
	})
}

// next returns the next unit of the k-th load.
func (t *Traffic) next(k int, how twist) Unit {
	return Unit{load: k, index: t.counts[k], Number: t.Sent + 1, at: t.w.Now(), jumped: t.w.Jumped(), twist: how}
}

// sendVaried sends one more unit, with a variation.
func (t *Traffic) sendVaried(v service.Variation) {
	c, err := t.w.Spec.ChangeFor(v)
	if err != nil {
		t.w.Invalid(err)
		return
	}
	l := c.Load
	if first := t.w.Spec.Leader(l); first != nil {
		l = first
	}
	// A valid number may rightly change the effects of other records, as the last item in stock does. So a reference gets it, too.
	isNumber := c.Value != "" && c.Value != "null"
	u := t.next(slices.Index(t.w.Spec.Loads, l), twist{change: c, optional: !c.Valid, loose: !c.Valid || !isNumber})
	if u.optional || len(l.Templates) > 1 { // with keys, all optional units have the first one, so that the others can be compared
		u.index = c.Line
	}
	t.noteOdd(l, &u)
	sent := t.sendUnit(u)
	t.sendFollowers(u)
	if u.optional && l.IsEndless() && len(l.Templates) == 1 && l.Entity == "" {
		t.later(followAfter, func() { t.follow(sent) })
	}
}

// noteOdd marks all records of a unit as unusual, and those that services derive from them.
func (t *Traffic) noteOdd(l *spec.Load, u *Unit) {
	id, _ := t.valuesOf(l, u)("id")
	t.oddIDs[id] = u.optional
}

// IsOdd reports whether a record has the id of an unusual unit.
func (t *Traffic) IsOdd(x promise.Record) bool {
	_, isOdd := t.oddIDs[generatedID(x)]
	return isOdd
}

func generatedID(x promise.Record) string { return spec.GeneratedID.FindString(x.Key + " " + x.Value) }

// followAfter is enough for the acknowledgement of a record.
const followAfter = 33 * time.Millisecond

// follow sends an ordinary record to the partition of a varied one. The rest of the round may have none for it.
func (t *Traffic) follow(varied *Unit) {
	l, u := t.w.Spec.Loads[varied.load], t.next(varied.load, twist{})
	sent := xslices.Find(t.Records, func(s *SentRecord) bool { return s.unit == varied })
	switch {
	case l.Keys > 0 && !l.OwnKeys:
		u.index = varied.index
	case t.mayPlace(l) && sent.OK():
		u.partition = sent.Partition + 1
	default:
		return
	}
	t.sendUnit(u)
}

// valuesOf returns a function that looks up the value of a placeholder, such as {{id}}, for the unit u.
// l is the load of that unit, or one step of this load.
func (t *Traffic) valuesOf(l *spec.Load, u *Unit) func(string) (string, bool) {
	return u.change.Values(l, l.Values(u.index, u.Number, t.timeOf(u)))
}

// changed returns a record or a request of a unit with its variation.
func (t *Traffic) changed(l *spec.Load, u *Unit, x spec.Template) spec.Template {
	return u.change.Apply(l, x, u.index, u.Number, t.timeOf(u))
}

// noteVaried keeps a record or a request for the story of a failure, if it is the varied one of its unit. u may be nil.
func (t *Traffic) noteVaried(l *spec.Load, u *Unit, record func() promise.Record) {
	if u != nil && u.change != nil && u.change.Part == l {
		t.varied = append(t.varied, func() promise.Varied { return promise.Varied{Record: t.w.Decoded(record()), How: u.change.How()} })
	}
}

// HasVaried reports whether the run has sent a varied record. The expressions and judges of promises may fail for those.
func (t *Traffic) HasVaried() bool { return len(t.varied) > 0 }

// HasOptional reports whether the run has sent a unit that a service may skip.
func (t *Traffic) HasOptional() bool {
	return slices.ContainsFunc(t.Units, func(u *Unit) bool { return u.optional })
}

// comesFromOptional reports whether a service has written a record for a varied one that it may skip. So may the next service.
func (t *Traffic) comesFromOptional(x promise.Record) bool {
	return len(t.oddIDs) > 0 && t.oddIDs[generatedID(x)]
}

// TellVaried adds the varied records to the story of a failure. A failure without a record is about those before the first crash.
func (t *Traffic) TellVaried(f *promise.Failure) {
	f.BelongsToOdd = t.IsOdd(f.Record)
	if !t.HasVaried() {
		return
	}
	all := xslices.Map(t.varied, func(get func() promise.Varied) promise.Varied { return get() })
	until := t.w.Now()
	for _, c := range t.w.Crashes() {
		if c.At >= t.w.Began(t.w.Round()) {
			until = min(until, c.At)
		}
	}
	f.TellVaried(all, until)
}

// Loose is what a comparison with a run without faults must allow for.
type Loose struct {
	Numbers map[int]bool // of the units whose effects may differ
	Words   []string     // their ids and keys
}

// Loose returns the units of the run that events have changed in such a way.
func (t *Traffic) Loose() Loose {
	x := Loose{Numbers: map[int]bool{}}
	for _, u := range xslices.Filter(t.Units, func(u *Unit) bool { return u.loose }) {
		x.Numbers[u.Number] = true
		for _, name := range []string{"id", "key", "uuid"} {
			word, _ := t.valuesOf(t.w.Spec.Loads[u.load], u)(name)
			x.Words = xslices.AppendNew(x.Words, word)
		}
	}
	return x
}

// A hot key gets hotAtOnce units in each hotEvery.
const hotAtOnce, hotEvery = 6, 250 * time.Millisecond

// beginHotKey gives all units of the loads with repeating keys the first key. Units with times are a millisecond apart, because a
// service may take those with the same key and time for duplicates.
func (t *Traffic) beginHotKey(end time.Duration) {
	t.hotUntil = end
	for k, l := range t.w.Spec.Loads {
		if !t.w.Spec.CanHaveHotKey(l) {
			continue
		}
		var gap time.Duration
		if slices.ContainsFunc(t.w.Spec.Loads, (*spec.Load).HasTimes) {
			gap = time.Millisecond
		}
		for at := t.w.Now() + time.Millisecond; at+hotAtOnce*gap < end; at += hotEvery {
			for i := range hotAtOnce {
				t.w.At(at+time.Duration(i)*gap, func() {
					u := t.next(k, twist{replica: i, loose: l.Topic == ""}) // concurrent requests have no order
					u.index = 0
					t.sendUnit(u)
					t.sendFollowers(u)
				})
			}
		}
	}
}

// sendCopies sends one unit twice with a pause, and then some units twice at once. Requests go to two replicas.
func (t *Traffic) sendCopies() {
	const pause, races = 2 * time.Second, 3
	sendCopy := func(u Unit) {
		u.optional, u.replica = true, 1
		t.sendUnit(u)
	}
	for k, l := range t.w.Spec.Loads {
		if !l.CanCopy() {
			continue
		}
		control := t.next(k, twist{loose: true})
		c := Copies{Source: l.Source(), control: t.sendUnit(control)}
		t.later(pause, func() {
			sendCopy(control)
			for range races {
				u := t.next(k, twist{loose: true})
				c.raced = append(c.raced, t.sendUnit(u))
				sendCopy(u)
			}
			t.Copies = append(t.Copies, c)
		})
	}
}

// sendReversed sends one more of each entity, with its last part first. The times in the parts keep their order.
func (t *Traffic) sendReversed() {
	const gap = time.Second
	for k, l := range t.w.Spec.Loads {
		if !t.w.Spec.CanReverse(l) {
			continue
		}
		u := t.next(k, twist{loose: true})
		t.counts[k], t.Sent = u.index+1, u.Number
		t.noteOdd(l, &u)
		parts := t.w.Spec.PartsOf(l)
		for i, part := range slices.Backward(parts) {
			before := time.Duration(len(parts) - 1 - i)
			u := u
			u.load, u.at = slices.Index(t.w.Spec.Loads, part), u.at-before*time.Millisecond
			t.later(before*gap, func() { t.sendUnit(u) })
		}
	}
}
