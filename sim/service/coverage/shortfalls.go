package coverage

import (
	"cmp"
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/verdict"
)

// LeaveOut adds something that was asked for and not tried. The texts of one subject may differ in numbers, so the first one stays.
func (a *Account[F]) LeaveOut(s verdict.Shortfall) {
	own := xslices.FindOrAdd(&a.gaps, s, func(old *verdict.Shortfall) bool { return *old == s || old.Subject == s.Subject && s.Subject != "" })
	own.Closed = own.Closed || s.Closed
}

// Gaps returns the shortfalls that are not about the checks of a promise.
func (a *Account[F]) Gaps() []verdict.Shortfall {
	return xslices.Filter(a.gaps, func(s verdict.Shortfall) bool { return !s.Closed })
}

// AllGaps also returns the closed ones, which may cancel those of another shard.
func (a *Account[F]) AllGaps() []verdict.Shortfall { return slices.Clone(a.gaps) }

// Shortfalls says why a pass with this account is incomplete.
func (a *Account[F]) Shortfalls() []verdict.Shortfall {
	list := a.Gaps()
	for _, p := range a.Promises {
		list = append(list, p.shortfalls(a.Passed)...)
	}
	return list
}

// Texts returns the distinct texts of shortfalls.
func Texts(list []verdict.Shortfall) (texts []string) {
	for _, s := range list {
		texts = xslices.AppendNew(texts, s.Text)
	}
	return texts
}

// GapCode returns the code of the gap about a guarantee with this status.
func (s Status) GapCode() string { return "guarantee-" + string(s) }

// Shortfall returns the text of the first of Shortfalls, or "".
func (p *PromiseAccount) Shortfall(rounds int) string { return cmp.Or(Texts(p.shortfalls(rounds))...) }

// shortfalls says what the passed rounds have left unchecked about the promise. A subject also says how far the other rounds have
// checked it, so that accepting a few suspended rounds does not accept a promise that no round checks.
func (p *PromiseAccount) shortfalls(rounds int) (list []verdict.Shortfall) {
	first := func(s Status) *Entry { return xslices.Find(p.Entries, func(e *Entry) bool { return e.Status == s }) }
	held, extent := p.Rounds[Checked]+p.Rounds[Partly], "in some rounds"
	switch {
	case !p.Shown(0):
		extent = "and never checked"
	case held == 0:
		extent = "and checked only without faults"
	case p.Rounds[Checked] == 0:
		extent = "and never checked as a whole"
	}
	add := func(s Status, text string) {
		list = append(list, verdict.Shortfall{Code: s.GapCode(), Subject: fmt.Sprintf("check of %s, %s %s", p.Promise, s, extent), Text: text})
	}
	why := ""
	if e := first(Empty); e != nil && e.Why != "" {
		why = ", because " + e.Why
	}
	if e := first(Unreadable); e != nil {
		add(Unreadable, cmp.Or(e.Why, fmt.Sprintf("%q could not be checked", p.Promise)))
	}
	switch {
	case rounds > 0 && p.Rounds[Suspended] == rounds:
		add(Suspended, fmt.Sprintf("%q was checked only without faults, because every round had a fault that it exempts", p.Promise))
	case p.Rounds[Suspended] > 0:
		add(Suspended, fmt.Sprintf("%q was checked in %d of %d rounds; %d had a fault that it exempts", p.Promise, held, rounds, p.Rounds[Suspended]))
	case len(list) > 0: // its subject has the extent, which is all that the other cases say
	case held > 0 && p.Rounds[Checked] == 0:
		add(Partly, "no run with faults could compare the whole result")
	case held == 0 && p.Rounds[Broken] > 0: // by an accepted mistake
		add(Broken, fmt.Sprintf("%q was violated in every round that checked it", p.Promise))
	case first(Checked) == nil:
		add(Empty, fmt.Sprintf("%q had nothing to check%s", p.Promise, why))
	case !p.Shown(rounds):
		add(Empty, fmt.Sprintf("%q had nothing to check under faults%s", p.Promise, why))
	}
	return list
}
