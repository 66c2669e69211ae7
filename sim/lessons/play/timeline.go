package play

import (
	"io"

	"trial/sim/report/recording"
	"trial/sim/report/timeline"
)

// Timeline returns a function that writes the timeline page of the session. The function repeats the run, so it may be called while the
// session goes on. Only the final read shows what was lost, so the page also has the rest of the run, and marks it.
func (s *Session) Timeline() func(io.Writer) error {
	p, now := s.Plan(), s.stage.Now()
	return func(w io.Writer) error {
		d := timeline.Of(recording.Run(p))
		if d.Run.Title, d.Run.Replay = "session", "simrun replay session.plan"; d.Run.Ended == 0 || d.Run.Ended > us(now) {
			d.Run.Ended = us(now)
		}
		return timeline.Write(w, d)
	}
}
