package sim

import (
	"trial/clock"
	"trial/disk/simdisk"
	"trial/engine"
)

// DiskLoss lists the data that one volume lost in a power failure.
type DiskLoss struct {
	At     clock.Instant
	Node   engine.NodeID
	Volume engine.VolumeID
	Files  []simdisk.Loss
}

// Losses returns the data lost in all power failures so far.
func (w *World) Losses() []DiskLoss { return w.losses }

// Start begins the next incarnation of a node; false if one is running.
func (w *World) Start(id engine.NodeID) bool {
	n := w.node(id)
	if n.proc != nil {
		return false
	}
	w.fault(id, "start")
	n.inc++
	n.exit.ended, n.exit.err = false, nil
	n.busy = w.tl.Now()
	n.proc = &proc{
		n: n, w: w, inc: n.inc, program: n.spec.Factory(),
		streams: map[string]*engine.Stream{}, sites: map[string]*engine.Site{},
	}
	n.proc.watcher, _ = n.proc.program.(interface{ AfterEvent() })
	n.machine.Boot()
	n.post(work{kind: workBoot})
	return true
}

// Kill ends the process of a node at once, as SIGKILL does; false if none runs.
func (w *World) Kill(id engine.NodeID) bool {
	n := w.node(id)
	if n.proc == nil {
		return false
	}
	w.fault(id, "kill")
	n.machine.Kill()
	for _, v := range n.volumes {
		v.Kill()
	}
	n.end()
	return true
}

// PowerFail simulates a power failure of a node: data that was not synced may be lost
// or torn, and peers get no notice. It also works on a node without a process. The next
// Start restores the power.
func (w *World) PowerFail(id engine.NodeID) {
	n := w.node(id)
	w.fault(id, "power-fail")
	n.machine.PowerOff()
	for i, v := range n.volumes {
		if files := v.PowerFail(); len(files) > 0 {
			w.losses = append(w.losses, DiskLoss{w.tl.Now(), id, engine.VolumeID(i), files})
			for _, f := range files {
				w.line("n%d lost v%d %+v", id, i, f)
			}
		}
	}
	if n.proc != nil {
		n.end()
	}
}

// Stop requests a clean shutdown of the program of a node; false if none runs.
func (w *World) Stop(id engine.NodeID) bool {
	n := w.node(id)
	if n.proc == nil {
		return false
	}
	w.fault(id, "stop")
	n.post(work{kind: workStop})
	return true
}

// Restart kills a node if it runs and starts it again.
func (w *World) Restart(id engine.NodeID) {
	w.Kill(id)
	w.Start(id)
}

// Pause freezes the process of a node: it receives no events, its timers fire late and
// it sends nothing to its peers. The simulated operating system continues to accept
// data. It returns false if the node is not running or is already paused.
func (w *World) Pause(id engine.NodeID) bool {
	n := w.node(id)
	if n.proc == nil || n.paused {
		return false
	}
	w.fault(id, "pause")
	n.paused = true
	return true
}

// Resume ends a pause.
func (w *World) Resume(id engine.NodeID) bool {
	n := w.node(id)
	if !n.paused {
		return false
	}
	w.fault(id, "resume")
	n.paused = false
	n.schedule()
	return true
}

// Ended reports whether the latest incarnation ended by Host.Exit, and how.
func (w *World) Ended(id engine.NodeID) (bool, error) {
	n := w.node(id)
	return n.exit.ended, n.exit.err
}

// Connections returns the number of connections that the process of a node has opened or accepted, and still has.
func (w *World) Connections(id engine.NodeID) int {
	if !w.Running(id) {
		return 0
	}
	p := w.node(id).proc
	return len(p.conns) - len(p.freeConns)
}

// SkewClock sets how far the wall clock of a node is ahead.
func (w *World) SkewClock(id engine.NodeID, ahead clock.Duration) {
	w.fault(id, "skew", int64(ahead))
	w.node(id).wall = ahead
}
