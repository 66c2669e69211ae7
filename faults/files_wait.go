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
		a := &wait{in: in, f: f, node: v.node}
		a.stop = w.OnFile(f, v.node, v.volumes, func(what string) bool { return a.hit(w.Now(), what) })
		in.fileWaits = append(in.fileWaits, a)
	}
}

// hit is called for each operation for which the fault waits. A slow disk delays all of them, and other faults affect the first.
func (a *wait) hit(now clock.Instant, what string) bool {
	slow := a.f.Action == SlowDisk || a.f.Action == SlowSync
	if a.begun {
		return slow && !a.ended
	}
	f := a.f
	f.File.Hit = what
	return a.begin(f, now, !slow)
}
