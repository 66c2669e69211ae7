package search

import (
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/promise"
)

// warningEntry returns the mistake of a run that has kept its promises.
func (p *Plan) warningEntry(o *Outcome, kind promise.Symptom) baseline.Entry {
	return baseline.Entry{Trial: p.Trial, Kind: kind, Situation: p.EntryOf(o).Situation, Seed: o.Seed, Faults: p.hide(o.Faults),
		Version: service.Version, Since: p.since(o.Attempt)}
}

func (p *Plan) repairEntry(o *Outcome, w exits.Warning) baseline.Entry {
	e := p.warningEntry(o, promise.Symptom(w.Kind))
	e.Service, e.Subject = w.Service, p.hide(w.Subject)
	return e
}

// acceptingRepair returns the entries that accept a warning, also in the form that an earlier release has given its mistake.
func (p *Plan) acceptingRepair(o *Outcome, w exits.Warning) baseline.List {
	entries := p.Mistakes.Accepting(p.repairEntry(o, w))
	if w.Kind == exits.Standstill {
		entries = append(entries, p.Mistakes.AcceptingStandstill(p.EntryOf(o))...)
	}
	isHandover := w.Kind == exits.Duplicates && w.Subject == string(promise.NoHandoverCommit)
	for _, e := range p.Mistakes.Accepted() { // a service that commits too little shows that in several ways
		isNever, isStuck := e.Kind == promise.Symptom(exits.Duplicates) && e.Subject == string(promise.NeverCommitted), e.Kind == promise.Symptom(exits.StuckCommit)
		if isNever && w.Kind == exits.StuckCommit || isHandover && (isNever || isStuck) {
			entries = append(entries, p.Mistakes.Accepting(p.repairEntry(o, exits.Warning{Kind: exits.Kind(e.Kind), Service: w.Service, Subject: e.Subject}))...)
		}
	}
	if w.AsCrash != "" {
		w.Kind, w.Subject = exits.Crash, w.AsCrash
		entries = append(entries, p.Mistakes.Accepting(p.repairEntry(o, w))...)
	}
	return entries
}

func (s *Search) exitWarnings(o *Outcome, planned ...exits.Exit) []exits.Warning {
	if s.calm == nil {
		return exits.Warnings(o.Exits, planned)
	}
	return exits.Warnings(o.Exits, slices.Concat(s.calm.Exits, planned))
}

// plannedExits returns the clean exits that need no fault, but only more records or time than the first run has. One run without
// faults shows them, when a warning first depends on that. If that run fails, the warning stays.
func (s *Search) plannedExits(o *Outcome) (list []exits.Exit) {
	isClean := func(e exits.Exit) bool { return e.Clean && e.Counts() }
	first := xslices.Find(o.Exits, func(e *exits.Exit) bool { return isClean(*e) && len(e.Under) > 0 })
	if s.control == nil && first != nil && s.Situations != nil && s.hasNewExit(o) {
		const burst = 4 * clock.Second
		load := service.Round{{Action: service.Burst, For: burst}, {At: clock.Instant(burst), Action: service.Silence, For: clock.Duration(first.At)}}
		load = xslices.Filter(load, func(f faults.Fault) bool { return slices.Contains(s.Situations.Map.Events, f.Action) })
		s.control = s.Executor.Run(s.ctx, At(service.Situation{Name: "more records and time", Round: load}, s.Seed, Shrinking))
	}
	if s.control == nil || s.control.Result != Pass {
		return nil
	}
	for _, e := range xslices.Filter(s.control.Exits, isClean) {
		e.Unprovoked = true
		list = append(list, e)
	}
	return list
}

// hasNewExit reports whether a run has a warning about an exit that no entry accepts.
func (s *Search) hasNewExit(o *Outcome) bool {
	return slices.ContainsFunc(s.exitWarnings(o), func(w exits.Warning) bool { return len(s.acceptingRepair(o, w)) == 0 })
}

// warnOfRepairs reports the exits, stops and standstills of a run that has passed, and offers those that no entry accepts.
func (s *Search) warnOfRepairs(o *Outcome) {
	var all, warnings []exits.Warning
	var accepted []string
	if o.Result == Pass {
		planned := s.plannedExits(o)
		all = slices.Concat(s.exitWarnings(o, planned...), exits.Standstills(o.Standstill.Subject, o.Standstill.Warning), s.hangingStops(o), o.Warnings)
	}
	for _, w := range all {
		if entries := s.acceptingRepair(o, w); len(entries) > 0 {
			accepted = append(accepted, entries[0].ID())
			continue
		}
		warnings, s.Offers = append(warnings, w), append(s.Offers, Offer{Entry: s.repairEntry(o, w)})
	}
	isCounted := !o.Minor && (o.Result == Pass || !o.WarnsOnly())
	if e := s.warningEntry(o, baseline.Misplaced); o.Misplaced && isCounted && s.isNew(e) {
		s.Offers = append(s.Offers, Offer{Entry: e})
	}
	s.Observer.Repaired(o, warnings, accepted)
}

// hangingStops repeats a run for its overdue stops. Such a run has no checks at its end, so only the stop counts.
func (s *Search) hangingStops(o *Outcome) []exits.Warning {
	for i, stop := range o.Overdue {
		o.Overdue[i].Idle = len(o.Schedule) == 1 && o.Schedule[0].WithoutReturn(stop.Machine) != nil
	}
	return s.stops.Examine(o.Overdue, func(index int) *exits.Warning {
		stop, a := o.Overdue[index], o.with(Judging, o.Schedule)
		if stop.Idle {
			a.Schedule = service.Schedule{o.Schedule[0].WithoutReturn(stop.Machine)}
		}
		a.Branch = o.Branch
		return s.Executor.Overtime(s.ctx, a, index, stop)
	})
}
