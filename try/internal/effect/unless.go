package effect

import (
	"slices"

	"trial/internal/wiretap"
	"trial/internal/xslices"
	"trial/sim/program"
	"trial/sim/service/promise"
	"trial/try/internal/checker"
	"trial/try/internal/load"
)

// exemptSuspended takes the records out of a promise that its exceptions cover.
func (t *Tracker) exemptSuspended(r checker.Run, f *flow) {
	until := r.SuspendedUntil(f.Promise)
	for _, x := range t.traffic.Acked[f.From] {
		if x.At < until {
			f.leaveOut(x)
		}
	}
}

// exemptCopies takes the records that the load has sent twice out of a promise. Those with concurrent copies stay if the service has
// removed the copy that came later.
func (t *Tracker) exemptCopies(f *flow) {
	for _, c := range xslices.Filter(t.traffic.Copies, func(c load.Copies) bool { return c.Source == f.From }) {
		effects := 0
		for _, x := range c.Control() {
			effects += xslices.Count(f.log.Effects, func(e promise.Effect) bool { return e.ID == f.by.ID(x) && !e.Mention })
			f.leaveOut(x)
		}
		for _, x := range c.Raced() {
			if effects != 1 {
				f.leaveOut(x)
			}
		}
	}
}

// exemptResent allows two outputs for an input that the load has sent twice, if only transactions write the output topic. Kafka's
// exactly-once semantics process each record of the log once, and do not deduplicate the input.
func (t *Tracker) exemptResent(f *flow) {
	if len(t.traffic.Odd) == 0 {
		return
	}
	uses := xslices.Map(t.w.Machines, func(m *program.Machine) wiretap.Use { return t.w.Witness.Tap.UseOf(m.Name()) })
	writers := xslices.Filter(uses, func(u wiretap.Use) bool { return slices.Contains(u.Writes, f.Topic) })
	if len(writers) == 0 || slices.ContainsFunc(writers, func(u wiretap.Use) bool { return !u.Transactional }) {
		return
	}
	for _, odd := range t.traffic.Odd {
		x := t.w.Decoded(odd.Record())
		if xslices.Count(f.log.Effects, func(e promise.Effect) bool { return e.ID == f.by.ID(x) && !e.Mention }) == 2 {
			f.leaveOut(x)
		}
	}
}
