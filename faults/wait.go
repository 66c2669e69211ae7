package faults

import "trial/clock"

// wait is the state of a fault that begins with an operation on a file, or with a timer.
type wait struct {
	in   *Injector
	f    Fault
	node string // that the fault affects
	stop func() // ends the calls of the world

	begun, ended bool
	until        clock.Instant // the end of a fault that has begun
	notBefore    clock.Instant // the budget is not asked again before
	refused      string        // why the budget did not allow the latest attempt
}

// budgetPause is the time after which the budget is asked again.
const budgetPause = 50 * clock.Millisecond

func (a *wait) isWaiting() bool { return !a.begun && !a.ended }

// begin injects f, if that is allowed now. With restarts, its end starts the node again.
func (a *wait) begin(f Fault, now clock.Instant, restarts bool) bool {
	in, n := a.in, a.node
	if !a.isWaiting() || in.quiet || now < a.notBefore || !in.world.Up(n) {
		return false
	}
	if in.budget != nil {
		if ok, why := in.budget.Allow(f.Action, n); !ok {
			a.refused, a.notBefore = why, now.Add(budgetPause)
			return false
		}
	}
	f.At, a.begun, a.until = now, true, now.Add(f.For)
	in.injected++
	in.log(f, []string{n}, "", false)
	switch f.Action {
	case Kill:
		in.world.Kill(n)
	case Power:
		in.world.PowerFail(n)
	}
	in.until(f, []string{n}, func() {
		a.ended = true
		a.stop()
		if restarts {
			in.restart(f, n)()
		}
	})
	return true
}

// skip ends the wait of a fault that has not begun. why is the reason, unless the budget has refused it.
func (a *wait) skip(why string) {
	if !a.isWaiting() {
		return
	}
	a.ended = true
	a.stop()
	if a.refused != "" {
		why = refusal(a.in.budget, a.refused)
	}
	a.in.skip(a.f, []string{a.node}, why)
}
