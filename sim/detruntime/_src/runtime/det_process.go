package runtime

import _ "unsafe" // for go:linkname

// detGoroutine is what a goroutine has beside Go's own fields, the field det of a g.
type detGoroutine struct {
	locks   detHeld
	polls   detPolls
	process uint32     // see detProcess
	birth   uint32     // order in which the goroutines of the bubble were started
	sema    uintptr    // address of the semaphore that woke it, until it runs
	owns    bool       // the semaphore was handed to it directly
	waited  waitReason // wait reason before the process was paused
	outside bool       // it waits for a goroutine outside the bubble and keeps the token
}

// detProcesses has the simulated processes of a bubble. A process is a number that goroutines and
// timers inherit from the goroutine that starts them. Zero is the rest of the test.
type detProcesses struct {
	births  uint32
	ended   []uint32
	left    []detLeft
	paused  []uint32
	stopped detQueue // goroutines of paused processes that would run otherwise
}

// detProcess moves the calling goroutine to a process, and returns its former one. Goroutines
// and timers that it starts from now on belong to the new process.
//
//go:linkname detProcess
func detProcess(id uint32) (former uint32) {
	gp := getg()
	former = gp.det.process
	gp.det.process = id
	return former
}

// detBorn is called when by starts gp.
func detBorn(gp, by *g) {
	gp.det = detGoroutine{process: by.det.process}
	if d := detOf(gp); d != nil {
		d.births++
		gp.det.birth = d.births
	}
}

func (p *detProcesses) hasEnded(id uint32) bool { return detContains(p.ended, id) }

func (p *detProcesses) isPaused(id uint32) bool { return detContains(p.paused, id) }

func detContains(ids []uint32, id uint32) bool {
	for _, x := range ids {
		if x == id {
			return true
		}
	}
	return false
}

// detTimer is called before the function f of t runs on gp, the stack of the scheduler. The goroutine
// that f starts belongs to the process of the timer. A living goroutine can reset a timer of an
// ended process: then nothing runs.
func detTimer(gp *g, t *timer, f func(any, uintptr, int64)) func(any, uintptr, int64) {
	gp.det.process = t.detProcess
	if d := detOf(gp); d != nil && !t.isChan && d.hasEnded(t.detProcess) {
		return func(any, uintptr, int64) {}
	}
	return f
}

// detCallback is called in a new goroutine for a function that a process has registered, when
// another process may have started the goroutine. It returns false if the process has ended.
//
//go:linkname detCallback
func detCallback(process uint32) bool {
	gp := getg()
	if d := detOf(gp); d != nil && d.hasEnded(process) {
		return false
	}
	gp.det.process = process
	if d := detOf(gp); d != nil && d.isPaused(process) {
		Gosched()
	}
	return true
}

//go:linkname detProcessNow
func detProcessNow() uint32 { return getg().det.process }

// detOsExit is what os.Exit calls in a process.
var detOsExit func(code int)

//go:linkname detOnExit
func detOnExit(f func(code int)) { detOsExit = f }

// detExitFunc returns nil outside of processes.
//
//go:linkname detExitFunc
func detExitFunc() func(code int) {
	if getg().det.process == 0 {
		return nil
	}
	return detOsExit
}
