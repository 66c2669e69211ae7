package aiming

import (
	"hash/maphash"
	"math/bits"
	"runtime"
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
)

// A step of a service is a poll, call, send or commit, and its call stack identifies it. A run records the injection points that the
// services reach between their steps, so that a repeat can aim a fault at one of them.

// Gap is an injection point of a service, whenever and in whichever instance it is reached.
type Gap struct {
	moment            faults.RequestFault
	From, To          uint64 // the latest step and, at a call, the one before it
	inPoll, afterPoll bool   // whether each of these is a poll
	After             aftermath
}

// aftermath is the latest fault before a gap. The code that starts a service also recovers it, but then finds other state.
type aftermath struct {
	action faults.Action
	IsOwn  bool // it hit this instance
}

// visit is one occurrence of a gap, in the terms of a fault that waits for it.
type visit struct {
	machine string
	at      clock.Instant // of the plan
	skip    int           // the same moment came so often since then
}

type visited struct {
	Gap
	count  int
	Sample []visit
}

// Steps has the gaps of a run, in the order of their first visits.
type Steps struct {
	gaps  []*visited
	index map[Gap]*visited
	// latest is the latest fault, unless the run has so many that none explains what follows.
	latest    run.Struck
	isCrowded bool
	isCalm    bool     // the plan has no faults, but Calm waits as it would for an aimed one
	Pairs     []uint64 // hashes of each fault's action with the step at which it hit an instance
}

// Trail is the part of the Steps for one instance.
type Trail struct {
	from, to          uint64
	InPoll, afterPoll bool
	recent            []reached // within the latest millisecond of the plan
	// left is a gap after a step. If the next step follows at once, the gap before that one is the same.
	left *reached
}

type reached struct {
	Gap
	visit
	now clock.Instant
}

var stepSeed = maphash.MakeSeed() // the hashes are only compared

// add keeps the first 16 visits of a gap, and eight more each time that their number doubles.
func (log *Steps) add(x reached) {
	g := log.index[x.Gap]
	if g == nil {
		g = &visited{Gap: x.Gap}
		log.index[x.Gap], log.gaps = g, append(log.gaps, g)
	}
	if g.count++; g.count%(1<<max(bits.Len(uint(g.count))-4, 0)) == 0 {
		g.Sample = append(g.Sample, x.visit)
	}
}

// NewSteps returns the log for a plan without faults, or with so many that none explains what follows, or else with a few.
func NewSteps(isCalm, isCrowded bool) *Steps {
	return &Steps{index: map[Gap]*visited{}, isCrowded: isCrowded, isCalm: isCalm}
}

// Step records the step that the caller's caller is about to take.
func (t *Trail) Step() {
	var stack [14]uintptr // enough to tell steps apart that go through the same helper function
	runtime.Callers(3, stack[:])
	t.from, t.afterPoll, t.to, t.InPoll = t.to, t.InPoll, maphash.Comparable(stepSeed, stack), false
}

// Restart forgets the steps of the previous process.
func (t *Trail) Restart() { t.from, t.to = 0, 0 }

// Reach records that an instance is at an injection point. The times of the plan count from origin.
func (log *Steps) Reach(t *Trail, machine string, moment faults.RequestFault, origin, now clock.Instant) {
	x := reached{Gap{moment: moment, To: t.to, inPoll: t.InPoll}, visit{machine: machine, at: clock.Instant(clock.Ms(max(now.Sub(origin)-1, 0).Ms()))}, now}
	if moment.Kind == faults.CallRequest { // a client sends its requests in the background, whatever its service did earlier
		x.From, x.afterPoll = t.from, t.afterPoll
	}
	x.After = aftermath{log.latest.Fault.Action, slices.Contains(log.latest.Nodes, machine)}
	for len(t.recent) > 0 && t.recent[0].now < origin.Add(clock.Duration(x.at)) {
		t.recent = t.recent[1:]
	}
	for _, earlier := range slices.Backward(t.recent) {
		if earlier.moment == moment && earlier.at == x.at {
			x.skip += earlier.skip + 1
			break
		} else if earlier.moment == moment {
			x.skip++
		}
	}
	t.recent = append(t.recent, x)
	if t.left != nil && (t.left.now < now || moment.When == faults.After) {
		log.add(*t.left)
	}
	if t.left = nil; moment.When == faults.After {
		t.left = &x
	} else {
		log.add(x)
	}
}

// Strike records a fault that has begun, and the instances that it has hit.
func (log *Steps) Strike(f run.Struck, hit []*Trail) {
	if !log.isCrowded {
		log.latest = f
	}
	for _, t := range hit {
		log.Pairs = xslices.AppendNew(log.Pairs, maphash.Comparable(stepSeed, Gap{To: t.to, After: aftermath{action: f.Fault.Action}}))
	}
}
