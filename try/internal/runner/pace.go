package runner

import (
	"slices"
	"sync"
	"time"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/ruling"
)

// The first records meet the timer of a service at any point, so they only show that it may be slow. A further run without faults
// then measures the pace. It has a fixed seed, so all runs, shards and replays of a trial get the same value.

// measuredPace is the result of that run.
type measuredPace struct {
	service.Pace
	seen  *service.Map // with the steps that come late; nil if the run has failed
	notes []verdict.Note
	// uncommitted says that some records got no commit in the longest wait.
	uncommitted bool
}

// keptPace has that result for a trial.
type keptPace struct {
	mu sync.Mutex
	*measuredPace
}

// adoptPace follows the warm-up. The time of this run stands still meanwhile.
func (r *run) adoptPace() {
	if r.w.Over() || r.a.profile != nil || !r.mayBeSlow() {
		return
	}
	m := r.pace()
	r.w.Witness.Pace = promise.Pace{Effects: time.Duration(m.Effects)} // a replay does not measure the commits
	if r.w.Spec.Rounds > 0 {
		r.w.Accept(ruling.Ruling{Notes: append(verdict.Note{Code: "slow-service", Verbose: true}.Each(m.Notes()...), m.notes...), Gaps: m.Shortfalls()})
	}
	if seen := r.w.Outcome().Seen; len(r.a.Schedule) == 0 && m.Pace != (service.Pace{}) {
		if m.seen != nil {
			seen.Join(m.seen)
		}
		seen.SetPace(m.Pace)
	}
	for i := range r.w.Outcome().Seen.Services {
		r.w.Outcome().Seen.Services[i].LeavesUncommitted = m.uncommitted
	}
}

// mayBeSlow is false for most services, which then need no further run.
func (r *run) mayBeSlow() bool {
	_, uncommitted := r.w.Witness.CommitWait(r.traffic.Inputs())
	return r.effects.MayBatch(firstLoad) || r.lacksOutput() || uncommitted && r.hasOnlyResults() ||
		uncommitted && r.trial.drawsFaults() && len(r.a.Schedule) == 0
}

func (t *trial) drawsFaults() bool { return t.spec.Schedule == nil && t.spec.Rounds > 0 }

// hasOnlyResults reports whether the promises need output, and none tells when a record has its effect.
func (r *run) hasOnlyResults() bool {
	s := r.w.Spec
	return s.Promised(spec.ResultKinds...) && !slices.ContainsFunc(s.Promises, func(p *spec.Promise) bool { return spec.HasEffects(p.Kind) })
}

func (r *run) lacksOutput() bool {
	return r.hasOnlyResults() && len(r.traffic.Records) > 0 && r.outputs() == 0
}

// outputs counts the sends of the services on trial, and their calls and writes since the first record.
func (r *run) outputs() (n int) {
	used := r.usage()
	for _, v := range r.w.Outcome().Seen.Services {
		n += rounds.SentRequests(r.w.Witness.Tap, v.Machines, "produce") + used[v.Name].outputs() - r.atStart[v.Name].outputs()
	}
	return n
}

func (u usage) outputs() int {
	n := u.writes
	for _, c := range u.calls {
		n += c.Count
	}
	return n
}

// pace returns that of the trial. The first records must do in real time, where two runs would need the same ports.
func (r *run) pace() *measuredPace {
	estimate := &measuredPace{Pace: service.PaceOf(clock.Duration(r.effects.LongestWait(0)), 0)}
	if r.w.RealTime {
		return estimate
	}
	kept := &r.trial.pace
	kept.mu.Lock()
	defer kept.mu.Unlock()
	if kept.measuredPace == nil {
		const seed = 1
		a := attempt{Attempt: search.Attempt{Purpose: pacing, Seed: seed, Branch: r.a.Branch && r.trial.o.FirstSeed == seed}}
		m, _ := observe(r.w.Ctx, r.trial, a, (*run).measurePace)
		if r.w.Ctx.Err() != nil || m == nil {
			return estimate
		}
		kept.measuredPace = m
	}
	if kept.seen == nil {
		return estimate
	}
	return kept.measuredPace
}

// paced returns random rounds at the pace of the trial.
func (t *trial) paced(s service.Schedule) service.Schedule {
	t.pace.mu.Lock()
	defer t.pace.mu.Unlock()
	if t.pace.measuredPace == nil || t.pace.seen == nil {
		return s
	}
	all := &service.Service{Pace: t.pace.Pace}
	for _, v := range t.pace.seen.Services {
		all.Requests = append(all.Requests, v.Requests...)
	}
	return xslices.Map(s, all.Paced)
}

// paceLoads are the sizes of two loads. The second begins just after a write, so it waits for a whole interval. No size of a batch
// divides both, so a service that writes by count or by time shows its time.
var paceLoads = []int{11, 13}

// measurePace replaces the rounds of a run. It judges nothing.
func (r *run) measurePace() *measuredPace {
	m := &measuredPace{}
	r.warmUp()
	if r.w.Over() {
		return m
	}
	r.w.Enter("measuring the processing delay without faults")
	effects, commits, commitsCome := r.measureEffects(), time.Duration(0), true
	if r.trial.drawsFaults() || r.hasOnlyResults() {
		commits, commitsCome = r.measureCommits()
	}
	if m.uncommitted = !commitsCome; m.uncommitted {
		m.notes = []verdict.Note{verdict.Notef("no-commits", "a service fetches its group's offsets, but left some records uncommitted for %v without faults", longestTurn)}
	}
	if usualRest := time.Minute + firstRest; r.hasOnlyResults() && commits > usualRest { // other calls may hide its writes
		effects = max(effects, commits)
	}
	m.Pace, m.seen = service.PaceOf(clock.Duration(effects), clock.Duration(commits)), r.drawMap()
	return m
}

// longestTurn limits the wait for a commit or an output. Some services have none.
const longestTurn = 2 * promise.LongestPace

// sendFew sends some records of each load, and returns when it has begun.
func (r *run) sendFew(n int) (begun time.Duration) {
	begun = r.w.Now()
	r.traffic.SendLoad(begun+firstLoad, func(l *spec.Load) int { return min(n, max(l.Size()/5, 1)) })
	r.w.Sleep(firstLoad)
	return begun
}

func (r *run) measureEffects() (longest time.Duration) {
	since, sent, isBlind := r.w.Now(), r.traffic.Sent, r.lacksOutput()
	r.effects.Measures = true
	for _, n := range paceLoads {
		before, begun := r.outputs(), r.sendFew(n)
		r.effects.Settle(false)
		if isBlind {
			isBlind = r.w.Await(longestTurn, func() bool { return r.outputs() > before })
		}
		if isBlind {
			r.w.Sleep(firstRest) // for the rest of this write, and for the other replicas
			longest = max(longest, r.w.Now()-begun)
		}
	}
	if r.traffic.Sent == sent || r.effects.LongestWait(since) <= time.Microsecond { // the load has ended, or its ids repeat
		since = 0
	}
	return max(longest, r.effects.LongestWait(since))
}

// measureCommits sends further records while it waits, because many services commit only after a record.
func (r *run) measureCommits() (longest time.Duration, come bool) {
	for _, n := range paceLoads {
		begun := r.sendFew(n)
		r.effects.Update()
		records := xslices.Filter(r.traffic.Inputs(), func(x promise.Record) bool { return x.At >= begun })
		for trickled := begun; !r.w.Over(); r.w.Sleep(trickle) {
			waited, open := r.w.Witness.CommitWait(records)
			now := r.w.Now()
			if !open {
				longest = max(longest, waited)
				break
			} else if now > begun+longestTurn {
				return longest, false
			}
			if now < begun+firstRest { // as a fault that waits for its moment
				r.traffic.SendLoad(now+trickle, (*spec.Load).Size)
			} else if now >= trickled+min((now-begun)/16, firstRest*5) {
				trickled = now
				r.sendOneOfEach()
			}
		}
	}
	return longest, true
}
