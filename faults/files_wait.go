package faults

import "trial/clock"

// FileWorld is an optional interface of a World whose faults can begin with an operation on a file.
type FileWorld interface {
	Now() clock.Instant
	// OnFile calls hit for each operation on the disks of a node for which the fault waits, until stop is
	// called. what describes the operation. If hit returns true, the fault affects this operation: it
	// fails or is delayed as the action says. For Kill and Power, hit ends the process itself.
	OnFile(f Fault, node string, vs Volumes, hit func(what string) bool) (stop func())
}

// fileWait is the state of a fault that waits for an operation on a file of one node.
type fileWait struct {
	in   *Injector
	w    FileWorld
	f    Fault
	v    victim
	stop func()

	begun, ended bool
	notBefore    clock.Instant // the budget is not asked again before
	why          string        // why the budget did not allow the latest operation
}

// awaitFile injects a fault into each of its nodes with the next operation on a file for which it waits.
// The process need not run yet: some files are only used during a start.
func (in *Injector) awaitFile(f Fault) {
	w, ok := in.world.(FileWorld)
	for _, v := range in.victims(f.Left) {
		if in.hitsMachineVolumes(f, v.node) {
			in.breakVolumes(f, v)
			continue
		}
		if !ok {
			in.skip(f, []string{v.node}, "this simulation does not report operations on files")
			continue
		}
		if why := in.noVolume(v); why != "" {
			in.skip(f, []string{v.node}, why)
			continue
		}
		a := &fileWait{in: in, w: w, f: f, v: v}
		a.stop = w.OnFile(f, v.node, v.volumes, a.hit)
		in.fileWaits = append(in.fileWaits, a)
	}
}

// budgetPause is the time after which the budget is asked again for the next operation.
const budgetPause = 50 * clock.Millisecond

// hit is called for each operation for which the fault waits.
func (a *fileWait) hit(what string) bool {
	in, n, now := a.in, a.v.node, a.w.Now()
	slow := a.f.Action == SlowDisk || a.f.Action == SlowSync
	if a.begun || a.ended || in.quiet || now < a.notBefore || !in.world.Up(n) {
		return a.begun && !a.ended && slow
	}
	if in.budget != nil {
		ok, why := in.budget.Allow(a.f.Action, n)
		if !ok {
			a.why, a.notBefore = why, now.Add(budgetPause)
			return false
		}
	}
	a.begun = true
	f := a.f
	f.At, f.File.Hit = now, what
	in.injected++
	in.log(f, []string{n}, "", false)
	switch f.Action {
	case Kill:
		in.world.Kill(n)
	case Power:
		in.world.PowerFail(n)
	}
	restart := in.restart(f, n)
	in.until(f, []string{n}, func() {
		a.ended = true
		a.stop()
		if !slow {
			restart()
		}
	})
	return true
}

// skip ends the wait of a fault that has not begun.
func (a *fileWait) skip() {
	if a.begun || a.ended {
		return
	}
	a.ended = true
	a.stop()
	why := "no such operation occurred"
	if a.why != "" {
		why = refusal(a.in.budget, a.why)
	}
	a.in.skip(a.f, []string{a.v.node}, why)
}
