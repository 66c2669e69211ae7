package service

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/verdict"
)

// Pace says how long a record waits without faults: for its effect, and for its commit. A time is 0 if the usual waits cover it.
type Pace struct{ Effects, Commits clock.Duration }

// LongestPace is the slowest pace that faults follow.
const LongestPace = 15 * clock.Minute

// followedPace allows for the error of a measurement, so that a timer of LongestPace is within the limit.
const followedPace = LongestPace + clock.Minute

// PaceOf returns the pace for the longest waits of a run.
func PaceOf(effects, commits clock.Duration) Pace {
	slow := func(d clock.Duration) clock.Duration {
		if d <= faults.RequestWait {
			return 0
		}
		return (d + clock.Second - 1) / clock.Second * clock.Second
	}
	return Pace{slow(effects), slow(commits)}
}

// WithMargin returns the time within which something comes that has a measured interval.
func WithMargin(d clock.Duration) clock.Duration { return d + d/8/clock.Second*clock.Second }

// Notes tells the user of a slow pace.
func (p Pace) Notes() []string {
	switch {
	case p.Effects > 0:
		return []string{fmt.Sprintf("even without faults, a record takes up to %v to produce its output, so Trial extends its faults and timeouts", p.Effects)}
	case p.Commits > 0:
		return []string{fmt.Sprintf("even without faults, a record takes up to %v to be committed, so Trial waits longer for commits", p.Commits)}
	}
	return nil
}

// Shortfalls has one if the services are too slow for the faults.
func (p Pace) Shortfalls() []verdict.Shortfall {
	slowest := max(p.Effects, p.Commits)
	if slowest <= followedPace {
		return nil
	}
	const format = "the services write or commit only every %v, but faults wait at most about %d minutes for that; shorten the interval for the test"
	return []verdict.Shortfall{{Code: "too-slow", Subject: "pace", Text: fmt.Sprintf(format, slowest, LongestPace/clock.Minute)}}
}

// Classes of requests and permissions that a service needs only when it writes, or when it commits.
var (
	writingClasses    = []string{"produce", "write", "add-to-txn", plan.CallClass, plan.StatementClass}
	committingClasses = []string{"offset-commit", "end-txn", "txn-offsets", "add-offsets-to-txn"}
)

// turn returns how long the next write or commit may take to come.
func (p Pace) turn(ofCommit bool) clock.Duration {
	if ofCommit {
		return min(max(p.Effects, p.Commits), followedPace)
	}
	return min(p.Effects, followedPace)
}

// mostTurns limits the wait for a later call, and for one of several refusals. A service may send only one request at each turn.
const mostTurns = 3

// untilMoment returns how much longer a fault waits for a moment.
func (p Pace) untilMoment(m faults.RequestFault) clock.Duration {
	if m.When == "" || m.Kind == faults.JoinRequest {
		return 0
	}
	return WithMargin(p.turn(m.Kind == faults.CommitRequest)) * clock.Duration(min(m.Skip+1, mostTurns))
}

// untilWrite returns how much longer a fault must last to meet a write or a commit. It is 0 for one that hits no output.
func (s *Service) untilWrite(f faults.Fault) clock.Duration {
	isOutput := func(t faults.Target) bool {
		isLeader := f.Action == faults.Cut && slices.Contains(f.Right, t) && slices.Contains(s.Leaders, t.Node) && t.Node != s.Coordinator
		return isLeader || slices.ContainsFunc(s.Peers, func(p Peer) bool { return target(p.Name) == t })
	}
	switch class := strings.TrimSuffix(strings.TrimPrefix(f.Class, plan.OnePrefix), plan.AnswerSuffix); {
	case f.For == 0 || f.Request.When != "" || IsEvent(f) || ChangesClocks(f) || Stays(f) || !s.mayWait():
	case slices.Contains(committingClasses, class):
		return s.Pace.turn(true)
	case slices.Contains(writingClasses, class), catalog.Of(f.Action).HitsVolumes(), slices.ContainsFunc(slices.Concat(f.Left, f.Right), isOutput):
		return s.Pace.turn(false)
	}
	return 0
}

// insertion is a time that a round gains just after one of its instants.
type insertion struct {
	after clock.Instant
	time  clock.Duration
}

// insertedIn returns what a round gains from one instant to another.
func insertedIn(list []insertion, from, to clock.Instant) (sum clock.Duration) {
	for _, x := range list {
		if from <= x.after && x.after < to {
			sum += x.time
		}
	}
	return sum
}

// AwaitsRequest reports whether the duration of a fault is only the limit of its wait for a single request.
func AwaitsRequest(f faults.Fault) bool {
	return f.Action == faults.Refuse && strings.HasPrefix(f.Class, plan.OnePrefix) && f.For > shortRefusal && f.Until.When == ""
}

// insertions keep the order of a round: a fault that follows an outage or a moment still follows it.
func (s *Service) insertions(round Round) (list []insertion) {
	for _, f := range round {
		x := insertion{f.At, s.untilWrite(f)}
		if f.Request.When != "" {
			x = insertion{f.At.Add(f.Request.Limit()), s.Pace.untilMoment(f.Request)}
		}
		if !AwaitsRequest(f) || plan.RefusesCalls(f) {
			known := xslices.FindOrAdd(&list, x, func(y *insertion) bool { return y.after == x.after })
			known.time = max(known.time, x.time)
		}
	}
	return list
}

// Paced returns a round whose faults wait for the next write or commit of the service, or last until then. The text of the faults
// has these times, so a replay has them too. A round that would exceed LongestRound stays as it is, and may count as not reached.
func (s *Service) Paced(round Round) Round {
	if s == nil || s.Pace == (Pace{}) {
		return round
	}
	inserted, paced := s.insertions(round), slices.Clone(round)
	for i, f := range round {
		own := &paced[i]
		own.At = f.At.Add(insertedIn(inserted, 0, f.At))
		switch moment, write := s.Pace.untilMoment(f.Request), s.untilWrite(f); {
		case moment > 0:
			own.Request.Within = f.Request.Limit() + moment
			overlaps := func(g faults.Fault) bool { return f.At.Add(f.Request.Limit()) < g.At && g.At < f.At.Add(f.For) }
			if slices.ContainsFunc(round, overlaps) { // it must still last when that fault begins
				own.For += moment
			}
		case AwaitsRequest(f) && !plan.RefusesCalls(f):
			own.For += write * clock.Duration(min(xslices.Count(round[:i+1], AwaitsRequest), mostTurns))
		case write > 0:
			own.For += insertedIn(inserted, f.At, f.At.Add(f.For))
		}
		if clock.Duration(own.At)+own.Longest()+own.Request.Within > LongestRound {
			return round
		}
	}
	return paced
}

// SetPace gives all services the pace of a trial. One slow service delays the records for all that follow it.
func (m *Map) SetPace(p Pace) {
	for i := range m.Services {
		m.Services[i].Pace = p
	}
}
