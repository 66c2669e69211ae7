package runner

import (
	"trial/sim/service/search"
	"trial/try/internal/report"
	"trial/try/internal/ruling"
)

// isRecorded reports whether a run keeps its events for a timeline. Advisory runs do, because those that fail are the longest to repeat.
func (t *trial) isRecorded(a attempt) bool {
	return a.Purpose == search.Showing || a.depicts != nil || a.Purpose == search.Advising && t.o.Artifacts != ""
}

// drawStories gives the new stories of a run their timelines. It repeats a run that was not recorded.
func (x *executor) drawStories(o *outcome) {
	x.rep.DrawStories(func(f *ruling.Failure) *report.Run {
		if o.Timeline != nil || x.o.RealTime {
			return &o.Run
		}
		a := o.attempt
		a.depicts, a.onRound = f, nil
		again := x.execute(x.ctx, a)
		if again.Hash != o.Hash {
			return &o.Run
		}
		return &again.Run
	})
}
