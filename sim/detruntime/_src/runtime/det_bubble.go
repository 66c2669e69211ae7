package runtime

import "unsafe"

// detState is the state of a deterministic bubble, the field det of a synctestBubble.
//
// Only one goroutine of such a bubble runs at a time: the holder of the token. So
// everything here except the queue is changed by one goroutine at a time.
type detState struct {
	on      bool             // since detStart
	random  int32            // chance in 256 that the next goroutine is chosen at random
	rng     uint64           // state of the random numbers
	mapSeed uint64           // hash seed of all maps that the bubble makes
	ids     uint64           // object numbers given, see detPtrID
	kept    []unsafe.Pointer // see detKeep
	naps    int64            // see detPoll
	network any              // see detUseNetwork

	mu       mutex    // guards the fields below
	holder   guintptr // goroutine that has the token
	parking  bool     // the last holder is parking, and nobody has the token yet
	runnable detQueue // goroutines that wait for the token

	detProcesses // the holder of the token changes them

	lockLeft bool // a goroutine ended and left a lock to be unlocked by another one
}

// detStart makes the bubble of the calling goroutine deterministic. It must be called
// before the bubble has a second goroutine and before it takes a lock. random is the
// chance in 256 that the next goroutine to run is chosen at random and not in order.
//
//go:linkname detStart
func detStart(seed uint64, random int32) {
	gp := getg()
	b := gp.bubble
	if b == nil {
		panic("detStart: the calling goroutine is not in a synctest bubble")
	}
	for !b.detStartersWait(gp) {
		Gosched()
	}
	d := &b.det
	lock(&d.mu)
	d.rng = ^seed
	d.mapSeed = d.next()
	d.rng = seed
	d.random = random
	d.holder.set(gp)
	d.on = true
	unlock(&d.mu)
	if !traceEnabled() { // a trace identifies goroutines by number
		gp.goid = detFirstGoid
	}
}

// detStartersWait reports whether the goroutines that have started gp wait by now. On a busy machine their threads can
// be late. They would then run without the token, and the root would fire timers beside its holder.
func (b *synctestBubble) detStartersWait(gp *g) bool {
	waits := func(o *g) bool {
		return o == gp || readgstatus(o)&^_Gscan == _Gwaiting && o.waitreason.isIdleInSynctest()
	}
	if !waits(b.root) || !waits(b.main) {
		return false
	}
	lock(&b.mu)
	parked := b.active == 0
	unlock(&b.mu)
	return parked
}

// detOf returns the state of gp's bubble, or nil if gp is in none that is deterministic.
//
//go:nosplit
func detOf(gp *g) *detState {
	if b := gp.bubble; b != nil && b.det.on {
		return &b.det
	}
	return nil
}

// detOn reports whether the calling goroutine is in a deterministic bubble.
//
//go:linkname detOn
func detOn() bool { return detOf(getg()) != nil }
