//go:build linux && (amd64 || arm64)

package brokers

import (
	"fmt"
	"syscall"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
	"trial/sim/linux/supervisor"
)

// exitRule is the rule for a process that ends without a reason.
const exitRule = "EXIT"

// A broker may end on purpose when it loses its store, its lease or its peers, and rely on a restart.
const (
	// exitsFor is how long after a fault it may do so.
	exitsFor = clock.Minute
	// restartsAfter is the time until its next start.
	restartsAfter = 2 * clock.Second
)

// The exit statuses of a panic.
const goPanic, rustPanic = 2, 101

// mayGiveUp reports whether faults explain the end of a broker with a description. A panic counts only while its services may be
// away, where some brokers end in that way. A broker with its data in memory cannot rely on a restart.
func (b *brokers) mayGiveUp(status supervisor.Status) bool {
	now := b.w.Now()
	_, changes := b.live.Changes() // they include the faults that the caller of a Stage makes
	switch {
	case !b.w.Plan.Engine.Described || b.w.Plan.Engine.Promise() == plan.InMemory || now.Add(-exitsFor) > b.faultsEnded:
		return false
	case status.Signal != 0 || status.Code == goPanic || status.Code == rustPanic:
		return now < b.mayPanicUntil
	}
	return b.hadFaults || changes > 0 && b.healed == clock.Never
}

// exited ends the node with its process. As a service manager does, it starts a failed process again. It waits until the
// old session has expired, because a broker with ZooKeeper ends if that still exists.
func (n *node) exited(status supervisor.Status) {
	w, ended := n.b.w, n.life
	n.software.collect(n.Computer)
	n.Computer.FlushDisks()
	n.Lost()
	cause := n.log.Cause()
	n.note(world.PlainNote, fmt.Sprint("has ended: ", status))
	fail := func(rule, code, what string) {
		code += ": " + phrase.WithoutValues(cause) // only the broker's own words tell its exits apart
		w.Fail(sim.Violation{Rule: rule, Code: code, Node: n.node(), Reason: fmt.Sprintf("%s (%v): %s", what, status, cause)})
	}
	if ended.stopping && !ended.diskFailed {
		ended.h.Exit(nil)
		return
	}
	err := fmt.Errorf("%v: %s", status, cause)
	if ended.stopping {
		err = world.UncleanStop{Err: err}
	}
	ended.h.Exit(err)
	if ended.diskFailed && w.Now() < n.b.healed {
		return // the fault starts it when the disk works again
	}
	if !ended.ready {
		n.failedStarts++
	}
	wait := (w.Plan.SessionTimeout() + clock.Second) << min(max(n.failedStarts-1, 0), 4)
	switch {
	case n.b.mayGiveUp(status):
		n.gaveUp, wait = true, restartsAfter
		n.b.notes = xslices.AppendNew(n.b.notes, fmt.Sprintf("a broker has ended by itself after a fault (%v), and was started again", status))
		n.b.delayDeadlines()
	case ended.ready && !ended.diskFailed && !n.b.excuse(n.name+" has ended by itself"):
		fail(exitRule, "ended", "the process has ended by itself")
	case !n.wasReady && n.starts == 1 && (w.Plan.FirstChange() == 0 || w.Now() < w.Plan.FirstChange()):
		fail(world.EngineRule, "no-start", n.name+" does not start")
	case n.failedStarts >= 2 && ended.begun.Add(-2*w.Plan.SessionTimeout()) >= n.b.faultsEnded:
		fail(exitRule, "no-restart", "the process cannot start again, although all faults have ended")
	}
	starts := n.starts
	w.At(w.Now().Add(wait), func() {
		if n.starts == starts {
			w.Target().Start(n.name)
		}
	})
}

// gracePeriod is the default of Kubernetes for the time between the request to stop and SIGKILL.
const gracePeriod = 30 * clock.Second

// killAfterGrace ends a described broker that does not finish its shutdown, as a service manager does. Some wait until all
// clients have disconnected.
func (n *node) killAfterGrace() {
	if !n.b.w.Plan.Engine.Described || n.grace.Fire != nil {
		return
	}
	n.grace.Fire = func() {
		n.note(world.WarningNote, "is killed, because it has not stopped")
		n.b.notes = xslices.AppendNew(n.b.notes, fmt.Sprintf("a broker has not ended within %v of the signal to stop, and was killed", gracePeriod))
		n.Signal(syscall.SIGKILL)
		n.b.delayDeadlines()
	}
	n.h.SetTimer(&n.grace, n.h.Now().Add(gracePeriod))
}

// delayDeadlines lets the deadlines of progress begin again, if they have begun: a fault still has an effect.
func (b *brokers) delayDeadlines() {
	if b.healed != clock.Never {
		b.w.At(b.w.Now(), func() { b.w.FaultLog.Note(0, 0, "heal") })
	}
}
