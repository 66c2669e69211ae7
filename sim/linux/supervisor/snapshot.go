//go:build linux && (amd64 || arm64)

package supervisor

import (
	"cmp"
	"context"
	"runtime"
	"slices"
	"sync"
)

// Snapshot lets runs with the same beginning pay for it once. The first run records a tape, and takes images of its processes at the
// branch point. A later run executes the same Go code against the tape, without processes, and gets copies of the images at
// that point. So it has the hash that it would have without a snapshot.
//
// The zero value is empty. Any goroutine may use it. Its owner ends with Release.
type Snapshot struct {
	mu        sync.Mutex
	recording chan struct{} // is closed when the run that records has reached the branch point, or has ended
	worlds    []*worldImage // one for each supervisor of a run; nil until they are complete
	base      *Branch       // from which worlds were taken, or nil
	hash      uint64
	why       error // no further branch is made
	runs      int
	released  bool
	freed     chan struct{} // ends the thread that is the parent of the images
}

// Branch is one run of a Snapshot. Each supervisor of the run gets it in its Config. A nil Branch is a cold run.
type Branch struct {
	of          *Snapshot
	worlds      []*worldImage // nil while it records
	supervisors []*Supervisor
	base        *Branch // of the run that records, or nil
	inBase      bool    // it has not passed the point of the base
	records     bool
	passed      bool  // the branch point
	spoiled     error // the run may differ from a cold one
}

// Run calls f on a thread of its own, and waits for it. f gets nil if the snapshot has no copy. While another run records, Run
// waits for that first. An error means that the result of f is void, and that the caller must repeat the run cold.
func (sn *Snapshot) Run(ctx context.Context, f func(*Branch)) error { return sn.RunOn(ctx, nil, f) }

// RunOn is Run for a snapshot that shares its beginning with others, up to Branch.BasePoint. base may be nil.
func (sn *Snapshot) RunOn(ctx context.Context, base *Snapshot, f func(*Branch)) error {
	b, done := sn.begin(ctx), make(chan error)
	if b != nil && b.records && base != nil {
		b.base = base.begin(ctx)
		b.inBase = b.base != nil
	}
	var recording []*Branch
	for x := b; x != nil && x.records; x = x.base {
		recording = append(recording, x)
	}
	go func() {
		runtime.LockOSThread()
		f(b)
		done <- b.end(ctx)
		for _, x := range recording {
			if x.worlds != nil { // the kernel kills the images when this thread ends
				<-x.of.freed
			}
		}
	}()
	return <-done
}

func (sn *Snapshot) begin(ctx context.Context) *Branch {
	sn.mu.Lock()
	defer sn.mu.Unlock()
	for sn.recording != nil && ctx.Err() == nil {
		recording := sn.recording
		sn.mu.Unlock()
		select {
		case <-recording:
		case <-ctx.Done():
		}
		sn.mu.Lock()
	}
	if sn.why != nil || sn.released || ctx.Err() != nil {
		return nil
	}
	sn.runs++
	if sn.worlds == nil {
		sn.recording = make(chan struct{})
	}
	return &Branch{of: sn, worlds: sn.worlds, base: sn.base, inBase: sn.base != nil, records: sn.worlds == nil}
}

func (b *Branch) end(ctx context.Context) error {
	if b == nil {
		return nil
	}
	if b.base != nil && b.worlds == nil {
		b.endBase(ctx)
	}
	if b.records {
		b.endRecording(0) // the next run tries again
	} else if !b.passed && ctx.Err() == nil {
		b.spoiled = errLeftTape
		b.of.refuse(errLeftTape)
	}
	sn := b.of
	sn.mu.Lock()
	defer sn.mu.Unlock()
	sn.runs--
	sn.freeIfUnused()
	return b.spoiled
}

// Ready reports whether the next run starts from a copy.
func (sn *Snapshot) Ready() bool {
	sn.mu.Lock()
	defer sn.mu.Unlock()
	return sn.worlds != nil && sn.why == nil && !sn.released
}

// Err returns why the processes cannot be copied, or nil.
func (sn *Snapshot) Err() error {
	sn.mu.Lock()
	defer sn.mu.Unlock()
	return sn.why
}

func (sn *Snapshot) refuse(why error) {
	sn.mu.Lock()
	defer sn.mu.Unlock()
	sn.why = cmp.Or(sn.why, why)
}

// Release kills the images and frees their files, at once or after the last branch in progress. Later runs are cold.
func (sn *Snapshot) Release() {
	sn.mu.Lock()
	defer sn.mu.Unlock()
	sn.released = true
	sn.freeIfUnused()
}

// freeIfUnused also frees images that have failed, because the cold runs may need their memory and descriptors.
func (sn *Snapshot) freeIfUnused() {
	if !sn.released && sn.why == nil || sn.runs > 0 || sn.worlds == nil {
		return
	}
	for _, w := range sn.worlds {
		w.free()
	}
	sn.worlds = nil
	close(sn.freed)
	_ = sn.base.end(context.Background()) // its run has reported its error
}

// join gives a new supervisor its tape.
func (b *Branch) join(s *Supervisor) {
	if b == nil || b.passed {
		return
	}
	worlds := b.worlds
	if b.inBase {
		worlds = b.base.worlds
	}
	switch i := len(b.supervisors); {
	case b.records && b.inBase:
		b.base.join(s)
	case b.records:
		s.tape = tape{mode: tapeRecords}
	case i < len(worlds):
		s.tape = tape{mode: tapeReplays, answers: worlds[i].answers}
	default:
		s.tape = tape{mode: tapeReplays, broken: true}
	}
	b.supervisors = append(b.supervisors, s)
}

// Point is the end of what all runs of the snapshot have in common. A run calls it once, between two steps. hash stands for its
// state outside the supervisors. After an error the run must end. A run whose processes cannot be copied just continues.
func (b *Branch) Point(hash uint64) error {
	if b == nil {
		return nil
	}
	b.passed = true
	if b.records {
		b.spoiled = b.takeImage()
		b.of.refuse(b.spoiled)
		b.endRecording(hash)
	} else if hash != b.of.hash || !slices.EqualFunc(b.supervisors, b.worlds, (*Supervisor).hasReached) {
		b.spoiled = errLeftTape
	}
	for i := 0; i < len(b.worlds) && b.spoiled == nil; i++ {
		s := b.supervisors[i]
		b.spoiled = s.guard(func() { s.thaw(b.worlds[i]) })
	}
	b.of.refuse(b.spoiled)
	return b.spoiled
}

// IsCopy reports whether the run has copies of the images.
func (b *Branch) IsCopy() bool { return b != nil && b.passed && b.worlds != nil }

// hasReached reports whether a replay is at the end of its tape, with the same events.
func (s *Supervisor) hasReached(w *worldImage) bool {
	tp := &s.tape
	return !tp.broken && len(tp.rest)+len(tp.chunks)+len(tp.values) == 0 && s.hash == w.hash && s.now == w.now
}

// takeImage ends the processes of the run that records. It continues with copies, as all branches do, so its files stay as they are
// and need not be copied.
func (b *Branch) takeImage() error {
	var worlds []*worldImage
	var obstacle error
	for _, s := range b.supervisors {
		worlds = append(worlds, &worldImage{answers: s.tape.answers, hash: s.hash, now: s.now})
		obstacle = cmp.Or(obstacle, when(s.tape.broken, errLongTape), s.Obstacle())
		s.tape = tape{}
	}
	if obstacle != nil {
		b.of.refuse(obstacle)
		return nil
	}
	b.worlds = worlds
	for i, s := range b.supervisors {
		err := s.guard(func() { s.takeImage(worlds[i]) })
		if err != nil {
			return err
		}
	}
	return nil
}

func (b *Branch) endRecording(hash uint64) {
	sn := b.of
	sn.mu.Lock()
	defer sn.mu.Unlock()
	b.records = false
	sn.worlds, sn.hash, sn.freed = b.worlds, hash, make(chan struct{})
	if b.worlds != nil {
		sn.base = b.base
	}
	close(sn.recording)
	sn.recording = nil
}

// spoil ends a branch that would differ from its cold run.
func (b *Branch) spoil(why error) {
	b.spoiled = why
	check(why)
}
