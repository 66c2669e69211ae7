package coverage

import (
	"cmp"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/verdict"
)

// Status says how a promise was checked in a round. JSON has its values.
type Status string

// The statuses.
const (
	Checked    Status = "checked"
	Partly     Status = "partly"     // some inputs may have any effects, so only the rest of a result was compared
	Suspended  Status = "suspended"  // by one of its exceptions
	Unreadable Status = "unreadable" // Trial could not read what the check needs
	Empty      Status = "empty"      // nothing in the round could have broken it
	Broken     Status = "broken"
)

// Held reports whether a check has shown that the promise holds.
func (s Status) Held() bool { return s == Checked || s == Partly }

// Records counts acknowledged records and requests.
type Records struct {
	Checked    int `json:"checked"`
	Suspended  int `json:"suspended"`
	Unreadable int `json:"unreadable"`
}

func (r *Records) add(more Records) {
	r.Checked, r.Suspended, r.Unreadable = r.Checked+more.Checked, r.Suspended+more.Suspended, r.Unreadable+more.Unreadable
}

// Entry counts the rounds of one situation in which a promise has had one status.
type Entry struct {
	// Situation is its name, or WithoutFaults, or OtherFaults.
	Situation string  `json:"situation"`
	Status    Status  `json:"status"`
	Why       string  `json:"why,omitempty"`
	Rounds    int     `json:"rounds"` // 0 without faults
	Records   Records `json:"records"`
}

// The values of Entry.Situation beside the listed situations. Other faults are random, given, or those of a longer search.
const WithoutFaults, OtherFaults = "without faults", "other faults"

// PromiseAccount says where and how one promise was checked.
type PromiseAccount struct {
	Promise string         `json:"promise"`
	Rounds  map[Status]int `json:"rounds"`
	Records Records        `json:"records"`
	Entries []Entry        `json:"entries"`

	of   Promise
	runs int // of AddStated that have had it
}

func (p *PromiseAccount) add(situation string, x Round) {
	if x.Number == 0 {
		situation = WithoutFaults
	}
	p.count(Entry{Situation: situation, Status: x.Status, Why: x.Why, Rounds: min(x.Number, 1), Records: x.Records})
}

func (p *PromiseAccount) entry(like Entry) *Entry {
	return xslices.FindOrAdd(&p.Entries, Entry{Situation: like.Situation, Status: like.Status, Why: like.Why}, func(e *Entry) bool {
		return e.Situation == like.Situation && e.Status == like.Status
	})
}

func (p *PromiseAccount) count(x Entry) {
	e := p.entry(x)
	e.Records.add(x.Records)
	p.Records.add(x.Records)
	if x.Rounds > 0 {
		e.Rounds += x.Rounds
		p.Rounds[x.Status] += x.Rounds
	}
}

func (p *PromiseAccount) merge(x Entry) {
	if x.Situation == WithoutFaults {
		has, all := p.entry(x).Records, x.Records
		x.Records = Records{max(all.Checked-has.Checked, 0), max(all.Suspended-has.Suspended, 0), max(all.Unreadable-has.Unreadable, 0)}
	}
	p.count(x)
}

// Account says what the runs of a trial or of a test have checked. In the zero value nothing is expected.
type Account[F Failure] struct {
	Promises []PromiseAccount
	Passed   int // rounds
	gaps     []verdict.Shortfall
	runs     int // of AddStated
}

// Expect adds a promise, unless the account has it. Nothing is checked of it yet.
func (a *Account[F]) Expect(p Promise) {
	if a.Of(p) == nil {
		a.Promises = append(a.Promises, PromiseAccount{Promise: p.String(), Rounds: map[Status]int{}, Entries: []Entry{}, of: p})
	}
}

// Add counts a run; passed is the number of its passed rounds. situation is "" unless the run is a listed one. Those share their first
// records with the run without faults, so these count only there.
func (a *Account[F]) Add(situation string, run Ruling[F], passed int) {
	a.Passed += passed
	name := cmp.Or(situation, OtherFaults)
	for i := range a.Promises {
		p := &a.Promises[i]
		for n := range passed + 1 {
			x := xslices.Find(run.Account, func(x *Round) bool { return x.Promise == p.of && x.Number == n })
			if n > 0 || x != nil && situation == "" {
				p.add(name, *cmp.Or(x, &Round{Number: n, Status: Empty}))
			}
		}
		if !run.hasFailure() {
			continue
		}
		if broken, round := run.Failure.Breaks(); broken == p.Promise {
			p.add(name, Round{Number: round, Status: Broken})
		}
	}
	for _, gap := range run.Gaps {
		if !run.Failed() {
			a.LeaveOut(gap)
		}
	}
}

// Merge adds the account of a shard, which has the same promises. All shards have the same run without faults, so it counts once.
func (a *Account[F]) Merge(promises []PromiseAccount, passed int) {
	a.Passed += passed
	for i, from := range promises {
		if i == len(a.Promises) {
			a.Promises = append(a.Promises, PromiseAccount{Promise: from.Promise, Rounds: map[Status]int{}, Entries: []Entry{}})
		}
		for _, x := range from.Entries {
			a.Promises[i].merge(x)
		}
	}
}

// Of returns the account of one of its promises.
func (a *Account[F]) Of(p Promise) *PromiseAccount {
	return xslices.Find(a.Promises, func(x *PromiseAccount) bool { return x.of == p })
}

// Shown reports whether the promise has held in a round with faults. If rounds is 0, the run without faults counts.
func (p *PromiseAccount) Shown(rounds int) bool {
	return slices.ContainsFunc(p.Entries, func(e Entry) bool { return e.Status.Held() && (e.Rounds > 0 || rounds == 0) })
}

// Unchecked says why the rounds of a run have shown of no promise that it holds, or "".
func (r Ruling[F]) Unchecked() string {
	rounds := xslices.Filter(r.Account, func(x Round) bool { return x.Number > 0 })
	if slices.ContainsFunc(rounds, func(x Round) bool { return x.Status.Held() }) {
		return ""
	}
	return cmp.Or(append(xslices.Map(rounds, func(x Round) string { return x.Why }), "no guarantee had anything to check")...)
}
