package runner

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux/supervisor"
)

// beginning has what a run depends on before its first round, beside the spec.
type beginning struct {
	seed     uint64
	epoch    int64
	archives int
	previous bool // see staysOnPrevious
	spares   bool
	size     string // of a shared shape, or ""
}

// warmState is the world of a beginning just before the first round.
type warmState struct {
	beginning
	supervisor.Snapshot
	// base is the world before spares are added. The states with and without them share it.
	base *supervisor.Snapshot
}

// Release also frees the base, as soon as no other state is made from it.
func (s *warmState) Release() {
	s.Snapshot.Release()
	s.base.Release()
}

// warmStates has the snapshots of a trial.
type warmStates struct {
	mu     sync.Mutex
	states []*warmState // the one that was used last is at the end
	notes  []string     // why runs were cold
	point  atomic.Int64 // the time of the latest branch point; 0 before the first
}

// mostWarmStates is enough for a search and the shrinking of another seed. Each takes the memory of all programs. Those with
// spares and the wide ones count apart.
const mostWarmStates = 2

// of returns the state of a beginning, which may be empty.
func (w *warmStates) of(b beginning) *warmState {
	w.mu.Lock()
	defer w.mu.Unlock()
	state, twin := &warmState{beginning: b, base: new(supervisor.Snapshot)}, b
	twin.spares = !b.spares
	if i := slices.IndexFunc(w.states, func(s *warmState) bool { return s.beginning == twin }); i >= 0 {
		state.base = w.states[i].base
	}
	isAlike := func(s *warmState) bool { return s.spares == b.spares && (s.size == "") == (b.size == "") }
	if i := slices.IndexFunc(w.states, func(s *warmState) bool { return s.beginning == b }); i >= 0 {
		state = w.states[i]
		w.states = slices.Delete(w.states, i, i+1)
	} else if xslices.Count(w.states, isAlike) == mostWarmStates {
		oldest := slices.IndexFunc(w.states, isAlike)
		w.states[oldest].Release()
		w.states = slices.Delete(w.states, oldest, oldest+1)
	}
	w.states = append(w.states, state)
	return state
}

// release frees all snapshots.
func (w *warmStates) release() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, state := range w.states {
		state.Release()
	}
	w.states = nil
}

func (w *warmStates) noteCold(why error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if why != nil {
		w.notes = xslices.AppendNew(w.notes, "each run restarted the services, which is slower, because Trial cannot snapshot them: "+why.Error())
	}
}

func (w *warmStates) coldNotes() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.notes)
}

// branches reports whether the world of the latest attempt with branch can be copied.
func (t *trial) branches() bool {
	w := &t.warm
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.states) > 0 && w.states[len(w.states)-1].Ready()
}

// execute runs an attempt. Several goroutines may call it.
func (t *trial) execute(ctx context.Context, a attempt) outcome {
	shape := a.Schedule.Shape()
	if shape.StartsEmpty() {
		a.profile = new(t.usualProfile(ctx, a.Branch))
	}
	if a.Branch && isShared(shape) && !t.o.Cold && !t.o.RealTime {
		snapshot := t.warm.of(beginning{a.Seed, t.epoch.UnixNano(), len(t.archives), t.staysOnPrevious(a), a.Spares, shape.Numbers()})
		o := t.executeFrom(ctx, a, snapshot)
		t.warm.noteCold(cmp.Or(snapshot.Err(), o.void))
		if o.void == nil {
			return o
		} else if a.onVoid != nil {
			a.onVoid()
		}
	}
	return t.executeFrom(ctx, a, nil)
}

// allFrom is all in a branch of a snapshot, or cold if that is nil.
func (r *run) allFrom(snapshot *warmState) (o outcome) {
	if snapshot == nil {
		return r.all()
	}
	o = r.a.outcome()
	var base *supervisor.Snapshot
	if hasCostlyStarts(r.w.Spec) {
		base = snapshot.base
	}
	void := snapshot.RunOn(r.w.Ctx, base, func(b *supervisor.Branch) {
		r.w.Branch = b
		o = r.all()
	})
	o.void = void
	return o
}

// basePoint ends what the runs with and without spares have in common.
func (r *run) basePoint() {
	if !r.w.Over() {
		r.w.Abort(r.w.Branch.BasePoint(r.w.Programs.Hash()))
	}
}

// branchPoint ends what all runs of a seed have in common. Nothing before it may depend on the rest of the attempt.
func (r *run) branchPoint() {
	r.w.Await(time.Second, r.w.Programs.Steady) // a cold run waits, too, because it must have the same hash
	if !r.w.Over() {
		r.w.Abort(r.w.Branch.Point(r.w.Programs.Hash()))
		r.branched = r.w.Branch.IsCopy()
	}
	if r.branched {
		r.trial.warm.point.Store(int64(r.w.Now()))
	}
}
