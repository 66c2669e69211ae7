package promise

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/sim/service/causes"
)

// HealthRule explains the failures of [Health.Check].
const HealthRule = "crashes, fencing, rebalances and rejected commits must not keep recurring without faults"

// Health is the fault-free part of a run. Unlike after faults, progress excuses nothing there.
type Health struct {
	Observation
	From, Until time.Duration
}

const (
	// mostRejections is in how many seconds an instance's commits may get the same error, as while its coordinator loads. A single
	// rebalance can reject many asynchronous commits at once.
	mostRejections = 10
	// A member leaves its group while it shuts down, or a session timeout after its exit, and joins again after a restart delay.
	beforeExit, afterExit = 30 * time.Second, time.Minute
)

// Check returns a failure if crashes, fencing, rebalances or rejected commits keep recurring. It also returns the time of the last
// event that could begin such a series, or 0. A caller that watches for [RestTime] after it can be sure that the run is healthy.
func (h Health) Check() (f *Failure, last time.Duration) {
	crashes := xslices.Filter(h.Surroundings.Crashes, func(c Crash) bool { return h.has(c.At) })
	for _, c := range crashes {
		last = max(last, c.At)
	}
	// counts decides about a rebalance of some groups, or a commit that they rejected. If a single exit explains it, only later events
	// can show whether that was the cause. A worker that keeps exiting would explain those too.
	counts := func(at time.Duration, groups ...string) bool {
		if !h.has(at) || slices.ContainsFunc(groups, h.hasOtherMembers) {
			return false
		}
		near := h.exitsNear(at, groups)
		if !slices.ContainsFunc(near, h.recurs) {
			last = max(last, at)
		}
		return len(near) == 0
	}
	var fencings, rebalances []wiretap.Churn
	for _, c := range h.Witness.Tap.Churn() {
		switch {
		case !slices.Contains(h.Surroundings.Machines, c.Machine):
		case c.Fencing && h.has(c.At):
			fencings, last = append(fencings, c), max(last, c.At)
		case !c.Fencing && counts(c.At, c.Group):
			rebalances = append(rebalances, c)
		}
	}
	endless := func(churn []wiretap.Churn) *Failure {
		return h.Witness.EndlessRebalancing(h.Name(NoEndlessRebalancing), churn, h.From, len(h.Surroundings.Machines), crashes)
	}
	// Fencing causes crashes, crashes cause rebalances, and rebalances reject commits.
	f = cmp.Or(endless(fencings), CrashLoop(h.Name(NoCrashLoop), crashes, h.From), endless(rebalances), h.rejectedCommits(counts))
	return f, last
}

func (h Health) has(at time.Duration) bool { return h.From <= at && at <= h.Until }

// hasOtherMembers reports whether a client of the test has joined a group. It may rebalance the group on purpose.
func (h Health) hasOtherMembers(group string) bool {
	return slices.ContainsFunc(h.Witness.Tap.Churn(), func(c wiretap.Churn) bool {
		return c.Group == group && !slices.Contains(h.Surroundings.Machines, c.Machine)
	})
}

// exitsNear returns the exits of members that explain a rebalance of one of some groups.
func (h Health) exitsNear(at time.Duration, groups []string) []Crash {
	return xslices.Filter(h.Exits, func(e Crash) bool {
		use := h.Witness.Tap.UseOf(e.Machine)
		return e.At-beforeExit <= at && at <= e.At+use.Session+afterExit && slices.ContainsFunc(use.Groups, func(g string) bool { return slices.Contains(groups, g) })
	})
}

// recurs reports whether the machine of an exit has exited more than once.
func (h Health) recurs(e Crash) bool {
	return xslices.Count(h.Exits, func(x Crash) bool { return x.Machine == e.Machine && h.has(x.At) }) > 1
}

func (h Health) rejectedCommits(counts func(at time.Duration, groups ...string) bool) (f *Failure) {
	const format = "%d offset commits of %s were rejected with %s"
	for _, s := range h.Witness.Tap.Errors() {
		if s.API != "OffsetCommit" || !slices.Contains(h.Surroundings.Machines, s.Machine) {
			continue
		}
		times := xslices.Filter(s.Times, func(at time.Duration) bool { return counts(at, h.Witness.Tap.UseOf(s.Machine).Groups...) })
		seconds := slices.Compact(xslices.Map(times, func(at time.Duration) time.Duration { return at / time.Second }))
		if len(seconds) > mostRejections && f == nil {
			f = &Failure{Kind: NotWorking, Subject: format, Code: causes.CommitsRejected, Service: ServiceOf(s.Machine), Replica: s.Machine,
				Headline: fmt.Sprintf(format, len(times), s.Machine, wire.ErrorName(s.Code))}
		}
	}
	return f
}
