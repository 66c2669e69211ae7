package effect

import (
	"cmp"
	"slices"
	"time"

	"trial/internal/phrase"
	"trial/internal/service/promise"
	"trial/internal/service/rounds"
	"trial/internal/xslices"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

const (
	// longestHang outlasts the 15 minutes for which Linux retransmits on a dead connection.
	longestHang = 20 * time.Minute
	// leastIgnored is how many requests in a row must time out to count as a deadlock. A single one may be a long poll.
	leastIgnored = 3
	probeEvery   = 5 * time.Second
)

// CheckResponses finds an instance that has stopped responding to one kind of request, as after a deadlock. No guarantee would notice, because
// those cover only the accepted requests. It sends further input for as long as an instance ignores that.
func (t *Tracker) CheckResponses() (v ruling.Ruling) {
	w, began := t.w, t.w.Now()
	hangs := func(r world.Responsiveness) bool {
		return len(r.Ignored) > 0 && w.Now() < max(began, slices.Max(r.Ignored))+3*world.RequestTimeout
	}
	if w.RealTime || !slices.ContainsFunc(w.Responses, hangs) {
		return v
	}
	w.TellWait("waiting for a response to the workload")
	defer w.TellWait("")
	t.traffic.Resume()
	for ; !w.Over() && slices.ContainsFunc(w.Responses, hangs) && w.Now() < began+cmp.Or(w.Waiting.Limit, longestHang); t.Watch(probeEvery) {
		for k, l := range w.Spec.Loads {
			if l.Topic == "" && !l.IsCommand() {
				t.traffic.SendOne(k)
			}
		}
	}
	// If the input has ended, only a run without faults shows that the instance has not recovered.
	r := xslices.Find(w.Responses, func(r *world.Responsiveness) bool {
		return len(r.Ignored) >= leastIgnored && (hangs(*r) || len(w.Faults()) == 0)
	})
	if r == nil || w.Over() {
		return v
	}
	return replicaFails(stopped(w.Machine(r.Machine), rounds.ReplicasWork, "%s has not responded to %s since %s; %s timed out after %v",
		r.Machine, r.Request, promise.When(r.Ignored[0]), phrase.Count(len(r.Ignored), "request"), world.RequestTimeout))
}
