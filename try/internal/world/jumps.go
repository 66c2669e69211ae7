package world

import (
	"time"

	"trial/faults"
	clusterrun "trial/sim/cluster/run"
	"trial/sim/linux"
	"trial/sim/service"
)

// A long time passes in several jumps, so that a program can renew what would expire in all of it. After each jump the programs
// run their timers, and only then do the brokers look for what has expired.
const (
	jumpEvery = linux.LongestJump + 2500*time.Millisecond
	// afterJumps is the end of the event that has no jump and no check, so that a further fault can begin there.
	afterJumps = 4 * time.Second
	// restBeforeJumps is longer than the interval of automatic commits.
	restBeforeJumps = 6 * time.Second
	// untilMidnight is the time from the end of the event month-end to that of the month.
	untilMidnight = time.Second
)

// Jumped returns how far the clocks are ahead of the time of the run.
func (w *World) Jumped() time.Duration {
	return time.Duration(clusterrun.JumpsOf(w.Stage).Until(w.Stage.Now()))
}

// FastForward begins an event of service.Jumps. The first jump waits until the services rest, for at most half of the time.
func (w *World) FastForward(f faults.Fault) {
	begun, end, by := w.Now(), w.Now()+time.Duration(f.For), time.Duration(f.By)
	if f.Action == service.MonthEnd {
		by = untilNextMonth(w.Epoch.Add(w.Jumped() + end + untilMidnight))
	}
	last := end - afterJumps - jumpEvery
	var await func()
	await = func() {
		now := w.Now()
		if now < max(w.Witness.Tap.LastMove(), begun)+restBeforeJumps && now+time.Second <= (begun+last)/2 {
			w.At(now+time.Second, await)
		} else {
			w.jump(by, int64((last-now)/jumpEvery)+1)
		}
	}
	await()
}

func untilNextMonth(t time.Time) time.Duration {
	year, month, _ := t.UTC().Date()
	return time.Date(year, month+1, 1, 0, 0, 0, 0, time.UTC).Sub(t)
}

// jump advances the clocks in so many steps.
func (w *World) jump(by time.Duration, steps int64) {
	step := by / time.Duration(steps)
	w.host.BeforeJump()
	w.Programs.Jump(step)
	w.At(w.Now()+jumpEvery, func() {
		clusterrun.CheckExpiry(w.Stage)
		if steps > 1 {
			w.jump(by-step, steps-1)
		}
	})
}
