package world

import (
	"fmt"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/linux"
	"trial/sim/service"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/ruling"
)

// addPlatform gives a service its previous release and the names of its pods.
func (w *World) addPlatform(s *linux.Service, v *spec.Service) {
	if p := v.Previous; p != nil {
		s.Previous = &linux.Release{Dir: p.Dir, Root: w.rootOf(p), Files: w.Archives[p.ReleaseName()], Probes: p.Probes}
	}
	if v.StatefulSet != "" {
		s.Hostnames = nil
		for i := range s.Names {
			s.Hostnames = append(s.Hostnames, fmt.Sprint(v.StatefulSet, "-", i))
		}
	}
	w.Programs.OnSurge = func(m *linux.Machine) { w.Machines = append(w.Machines, m) }
}

// ProbeTime returns how long the probes of the services may delay their start.
func (w *World) ProbeTime() (sum time.Duration) {
	for _, v := range w.Spec.Services {
		own := v.Probes.Longest()
		if v.Previous != nil {
			own = max(own, v.Previous.Probes.Longest())
		}
		sum += own
		if v.OrderedStart {
			sum += own * time.Duration(v.Replicas-1)
		}
	}
	return sum
}

// AwaitLiveness lets the initial delays of the liveness probes pass, because short rounds would end within them.
func (w *World) AwaitLiveness() {
	w.Await(w.ProbeTime(), func() bool { return !slices.ContainsFunc(w.Machines, (*linux.Machine).AwaitsLiveness) })
}

// stalledAfter is how long a round waits for the next step of a rollout, beside the times that the user has configured.
const stalledAfter = time.Minute

// StepTime returns how long the replacement of a machine may take by its configuration.
func StepTime(m *linux.Machine) time.Duration {
	return m.Service.Grace + m.Service.Strategy.MinReady + m.Release().Probes.Longest()
}

// RolloutCheck is the name of the check that each rollout ends.
const RolloutCheck = "rollout"

// Roll begins rollouts. They count as a fault in progress until they end or stall.
func (w *World) Roll(list []linux.Rollout) {
	w.rolled = true
	w.Programs.Roll(list...)
	var follow func()
	follow = func() {
		m, last := w.Programs.Rolling()
		if m != nil && w.Now() < last+StepTime(m)+stalledAfter {
			w.Injector.Until = max(w.Injector.Until, w.Now()+time.Second)
			w.At(w.Now()+time.Second, follow)
		}
	}
	follow()
}

// mostChanges limits the lines about probes in a failure.
const mostChanges = 4

// platformEvents returns all changes of releases, and the latest acts of probes, unless the failure is about these.
func (w *World) platformEvents(f *ruling.Failure) []promise.Event {
	type line struct {
		linux.Change
		machines []string
	}
	var lines []line
	probes := 0
	for _, c := range slices.Backward(w.Programs.Changes) {
		if c.Kind != linux.NewRelease {
			probes++
			if probes > mostChanges || f.Kind == promise.Crashing || f.Promise == string(service.WatchLiveness) {
				continue
			}
		}
		if len(lines) == 0 || lines[0].Text != c.Text || lines[0].At != c.At || c.Kind != linux.NewRelease {
			lines = slices.Insert(lines, 0, line{Change: c})
		}
		lines[0].machines = slices.Insert(lines[0].machines, 0, c.Machine)
	}
	return xslices.Map(lines, func(l line) promise.Event {
		return promise.Event{At: l.At, Data: promise.Data{Kind: ledger.Platform, Machine: l.machines[0]}, Text: phrase.List(l.machines, "and") + " " + l.Text}
	})
}
