package main

import (
	"slices"

	"trial/internal/service/rounds"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// neededSettings returns the configs of a failed run, as key=value for --set, that cannot be reset to Kafka's defaults without
// ending its loss. It returns nil if stop ends the search.
func neededSettings(failed *run.Result, stop func() bool) []string {
	s := settingSearch{failed: failed, best: failed.Plan, stop: stop}
	isMinISR := func(d rounds.Difference) bool { return d.Key == plan.MinISR }
	all := rounds.DifferencesOf(&s.best)
	needed := xslices.Filter(all, func(d rounds.Difference) bool { return !isMinISR(d) && d.Key != "broker.rack" }) // racks are topology
	// One config can be needed only for another one, such as a heartbeat interval for a short session.
	for before := -1; before != len(needed); {
		before, needed = len(needed), s.reset(needed, s.hasSameCause)
	}
	// This default comes last, because it allows losses of its own, which would hide that this one needs another config.
	needed = append(needed, s.reset(xslices.Filter(all, isMinISR), s.hasSameRule)...)
	if stop() {
		return nil
	}
	list := []string{}
	for _, d := range needed {
		list = xslices.AppendNew(list, d.Key+"="+d.Value)
	}
	return list
}

// settingSearch resets the configs of a failed plan as long as it fails.
type settingSearch struct {
	failed *run.Result
	best   plan.Plan
	stop   func() bool
}

// reset resets as many of the configs as it can, and returns the others.
func (s *settingSearch) reset(configs rounds.Differences, same func(*run.Result) bool) rounds.Differences {
	if len(configs) == 0 || s.stop() {
		return configs
	}
	p := s.best.Clone()
	for _, d := range configs {
		d.Reset(&p)
	}
	if p.Validate() == nil && failsWith(p, same) {
		s.best = p
		return nil
	}
	if len(configs) == 1 {
		return configs
	}
	half := len(configs) / 2
	return slices.Concat(s.reset(configs[:half], same), s.reset(configs[half:], same))
}

// failsWith reports whether a plan fails. Other configs change the timing, so in mode lossless an aimed power failure may also
// take the place of the last fault.
func failsWith(p plan.Plan, same func(*run.Result) bool) bool {
	res := run.Aimed(p)
	if n := len(p.Faults); !same(&res) && p.Mode == plan.Lossless && n > 0 {
		p.Faults = p.Faults[:n-1]
		res = run.Aimed(p)
	}
	return same(&res)
}

func (s *settingSearch) hasSameRule(r *run.Result) bool { return r.First() == s.failed.First() }

func (s *settingSearch) hasSameCause(r *run.Result) bool {
	isMissing := func(want run.LossLine) bool {
		return !slices.ContainsFunc(r.Losses, func(l run.LossLine) bool { return l.Case == want.Case })
	}
	return s.hasSameRule(r) && !slices.ContainsFunc(s.failed.Losses, isMissing)
}
