package faults

import (
	"fmt"

	"trial/clock"
)

// Disks is an optional interface of a World whose disks can be filled, corrupted and lost.
type Disks interface {
	// NumVolumes returns the number of volumes of a node.
	NumVolumes(node string) int
	// FillDisk uses up all free space, or frees it again with on=false. Overlapping faults are counted.
	FillDisk(node string, vs Volumes, on bool)
	// Rot chooses a synced byte in a log. It returns a function that flips bits of it, or the reason
	// why there is none. With sparing it chooses only bytes of which other replicas have good copies,
	// so that Kafka's guarantees must hold.
	Rot(node string, vs Volumes, sparing bool) (flip func(), why string)
	// Misdirect makes the next write to a log go to a wrong position; sparing is the same as for Rot.
	// on=false cancels it if it has not happened yet.
	Misdirect(node string, vs Volumes, sparing, on bool)
	// BreakDisk makes every later operation fail permanently. It returns false if one of the volumes is
	// already broken. NewDisk replaces them by empty volumes, while the process does not run.
	BreakDisk(node string, vs Volumes) bool
	NewDisk(node string, vs Volumes)
	// Limps reports whether the process of a node continues without a failed volume. Only a new process
	// uses that volume again.
	Limps(node string) bool
}

// victim is a target node of a fault, with the affected volumes.
type victim struct {
	node    string
	volumes Volumes
}

// victims returns the target nodes of a one-sided fault, each once.
func (in *Injector) victims(ts []Target) []victim {
	var out []victim
	for _, t := range ts {
		nodes, _ := in.group([]Target{t}, nil)
		for _, n := range nodes {
			v := victim{n, t.Volumes}
			known := false
			for _, o := range out {
				known = known || o.node == n && (o.volumes == 0 || o.volumes == v.volumes)
			}
			if !known {
				out = append(out, v)
			}
		}
	}
	return out
}

// injectIntoDisk injects a disk fault and schedules its end. It returns the reason if it could not.
func (in *Injector) injectIntoDisk(f Fault, v victim, restart func()) (why string) {
	w, nodes := in.world, []string{v.node}
	disks, ok := w.(Disks)
	if why := in.noVolume(v); why != "" {
		return why
	}
	switch f.Action {
	case SlowDisk, SlowSync:
		in.log(f, nodes, "", false)
		w.SlowDisk(v.node, v.volumes, f.By, f.Action == SlowSync, true)
		in.until(f, nodes, func() { w.SlowDisk(v.node, v.volumes, f.By, f.Action == SlowSync, false) })
		return ""
	case FailAppend, ShortAppend, FailSync, FailRead, ShortRead:
		in.log(f, nodes, "", false)
		w.FailNext(v.node, v.volumes, f.Action)
		in.until(f, nodes, func() { w.FailNext(v.node, v.volumes, ""); restart() })
		return ""
	}
	if !ok {
		return "this simulation does not support this disk fault"
	}
	return in.injectWithDisks(disks, f, v, restart)
}

// noVolume returns the reason if a node does not have the volume that a fault names.
func (in *Injector) noVolume(v victim) string {
	if disks, ok := in.world.(Disks); ok {
		if n := disks.NumVolumes(v.node); n == 0 || v.volumes != 0 && int(v.volumes) > n {
			return fmt.Sprintf("it has %d volumes, counted from 0", n)
		}
	}
	return ""
}

// injectWithDisks injects the disk faults that need the interface Disks.
func (in *Injector) injectWithDisks(disks Disks, f Fault, v victim, restart func()) (why string) {
	nodes := []string{v.node}
	strike := func() {}
	switch f.Action {
	case Rot:
		if strike, why = disks.Rot(v.node, v.volumes, in.budget != nil); why != "" {
			return why
		}
	case LoseDisk:
		if !disks.BreakDisk(v.node, v.volumes) {
			return "it is broken already"
		}
	}
	in.log(f, nodes, "", false)
	strike()
	switch f.Action {
	case Rot: // it is permanent
	case FullDisk:
		disks.FillDisk(v.node, v.volumes, true)
		in.untilTime(f, nodes, func(at clock.Instant) {
			disks.FillDisk(v.node, v.volumes, false)
			in.restartAfterFullDisk(v.node, at, restart)
		})
	case Misdirect:
		disks.Misdirect(v.node, v.volumes, in.budget != nil, true)
		in.until(f, nodes, func() { disks.Misdirect(v.node, v.volumes, false, false) })
	case LoseDisk:
		in.until(f, nodes, func() {
			if in.world.Up(v.node) {
				in.world.Kill(v.node)
			}
			disks.NewDisk(v.node, v.volumes)
			in.world.Start(v.node)
		})
	default:
		return noEffect
	}
	return ""
}

// resumer is a World whose nodes may write again without a restart when their full disk has room.
type resumer interface{ MayResume(node string) bool }

// resumeFor is how long such a node runs on. Only its writes after a partial one show whether it has removed that part.
const resumeFor = 2 * clock.Second

// restartAfterFullDisk calls restart at once, or later for a node that may resume. Heal does not wait for that time.
func (in *Injector) restartAfterFullDisk(node string, now clock.Instant, restart func()) {
	w := in.world
	if r, ok := w.(resumer); !ok || !r.MayResume(node) || !w.Up(node) || in.stopped {
		restart()
		return
	}
	life, slot := w.Life(node), len(in.ends)
	end := func() {
		if w.Up(node) && w.Life(node) == life {
			restart()
		}
	}
	in.ends = append(in.ends, end)
	w.At(now.Add(resumeFor), func() {
		if !in.stopped {
			in.ends[slot] = nil
			end()
		}
	})
}
