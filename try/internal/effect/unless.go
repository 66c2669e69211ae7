package effect

import (
	"trial/internal/data/xslices"
	"trial/sim/service/promise"
	"trial/try/internal/checker"
	"trial/try/internal/load"
)

// exemptSuspended takes the records out of a promise that its exceptions cover.
func (t *Tracker) exemptSuspended(r checker.Run, f *Flow) {
	until := r.SuspendedUntil(f.Promise)
	for _, x := range t.traffic.Acked[f.From] {
		if x.At < until {
			f.leaveOut(x)
		}
	}
}

// exemptCopies takes the records that the load has sent twice out of a promise. Those with concurrent copies stay if the service has
// removed the copy that came later.
func (t *Tracker) exemptCopies(f *Flow) {
	for _, c := range xslices.Filter(t.traffic.Copies, func(c load.Copies) bool { return c.Source == f.From }) {
		effects, need := 0, 1
		for _, x := range c.Control() {
			effects += xslices.Count(f.log.Effects, func(e promise.Effect) bool { return e.ID == f.by.ID(x) && !e.Mention })
			need = f.fanout.Different(promise.Records{x}.By(f.by.ID)[0], t.records(f), f.log.Effects)
			f.leaveOut(x)
		}
		for _, x := range c.Raced() {
			if effects != need {
				f.leaveOut(x)
			}
		}
	}
}
