package effect

import (
	"cmp"
	"slices"
	"time"

	"trial/internal/phrase"
	"trial/internal/program"
	"trial/internal/service/promise"
	"trial/internal/service/rounds"
	"trial/internal/xslices"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

const (
	// longestHang outlasts the 15 minutes for which Linux retransmits on a dead connection.
	longestHang = 20 * time.Minute
	// leastIgnored tells a deadlock from a single request that waits by design, such as a long poll.
	leastIgnored = 3
	probeEvery   = 5 * time.Second
)

// CheckResponses finds an instance that has stopped responding to requests, as after a deadlock. No guarantee would notice, because
// those cover only the accepted requests. It sends further input for as long as an instance ignores that.
func (t *Tracker) CheckResponses() (v ruling.Ruling) {
	w, began := t.w, t.w.Now()
	ignored := func(m *program.Machine) []time.Duration { return w.Responses[m.Name()].Ignored }
	hangs := func(m *program.Machine) bool {
		return len(ignored(m)) > 0 && w.Now() < max(began, slices.Max(ignored(m)))+3*world.RequestTimeout
	}
	if w.RealTime || !slices.ContainsFunc(w.Machines, hangs) {
		return v
	}
	w.TellWait("waiting for a response to the workload")
	defer w.TellWait("")
	t.traffic.Resume()
	for ; !w.Over() && slices.ContainsFunc(w.Machines, hangs) && w.Now() < began+cmp.Or(w.Waiting.Limit, longestHang); t.Watch(probeEvery) {
		for k, l := range w.Spec.Loads {
			if l.Topic == "" && !l.IsCommand() {
				t.traffic.SendOne(k)
			}
		}
	}
	// If the input has ended, only a run without faults shows that the instance has not recovered.
	stuck := xslices.Filter(w.Machines, func(m *program.Machine) bool {
		return len(ignored(m)) >= leastIgnored && (hangs(m) || len(w.Faults()) == 0)
	})
	if len(stuck) == 0 || w.Over() {
		return v
	}
	m := stuck[0]
	return replicaFails(stopped(m, rounds.ReplicasWork, "%s has not responded to any request since %s; %s timed out after %v",
		m.Name(), promise.When(ignored(m)[0]), phrase.Count(len(ignored(m)), "request"), world.RequestTimeout))
}
