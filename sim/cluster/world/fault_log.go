package world

import (
	"errors"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine"
	"trial/engine/kafka/plog"
	"trial/sim"
)

// FaultLog reports all injected faults to the checkers, with the data that they removed or changed.
// A loss is allowed only if this log explains it.
type FaultLog struct {
	w      *Cluster
	Emit   func(checks.FaultEvent)
	images map[checks.FileRef][]byte // content before a power failure, by volume and path
	order  []checks.FileRef
	hit    string // the operation on a file with which the current fault began, if any

	Blackouts int64 // power failures of running brokers
}

func (l *FaultLog) event(kind checks.FaultKind, node, peer engine.NodeID, text string) checks.FaultEvent {
	return checks.FaultEvent{
		At: l.w.Now(), Seq: l.w.History.Len(), Kind: kind, Node: int32(node), Peer: int32(peer), Text: text, Hit: l.hit,
	}
}

var noteKinds = map[string]checks.FaultKind{
	"pause": checks.Pause, "resume": checks.Resume, "cut": checks.Cut, "mend": checks.Mend,
	"slow": checks.Slow, "recovered": checks.Recovered, "reset": checks.Reset, "disk": checks.DiskFail, "heal": checks.HealAll,
}

// Note reports a fault that loses no data, such as a pause or a network partition.
func (l *FaultLog) Note(node, peer engine.NodeID, what string) {
	l.Emit(l.event(noteKinds[what], node, peer, what))
}

// Kill reports the end of a process.
func (l *FaultLog) Kill(node engine.NodeID) {
	l.w.noteCrash(node)
	l.Emit(l.event(checks.Kill, node, 0, "kill"))
}

// stop reports the signal for a graceful shutdown.
func (l *FaultLog) stop(node engine.NodeID, starting bool) {
	e := l.event(checks.Stop, node, 0, "stop")
	if e.Starting = starting; e.Crash() {
		l.w.noteCrash(node)
	}
	l.Emit(e)
}

// Exit reports a process that has ended with an error. It counts as killed.
func (l *FaultLog) Exit(node engine.NodeID, err error) {
	l.w.noteCrash(node)
	e := l.event(checks.Kill, node, 0, "kill")
	e.Damaged = errors.Is(err, plog.ErrDamaged)
	l.Emit(e)
}

func (l *FaultLog) restart(node engine.NodeID) { l.Emit(l.event(checks.Restart, node, 0, "restart")) }

// read returns a file without its damage. Damage would hide what a power failure removes after it, or with it.
func (l *FaultLog) read(node engine.NodeID, f checks.FileRef) []byte {
	return bytes.Intact(disks{l.w}).Read(int32(node), f)
}

// before saves the content of the node's disks, to find out later what a power failure removed.
func (l *FaultLog) before(node engine.NodeID) {
	l.images, l.order = map[checks.FileRef][]byte{}, l.order[:0]
	for v := range l.w.Volumes(node) {
		for _, f := range l.w.Volume(node, engine.VolumeID(v)).Snapshot() {
			if f.Dir {
				continue
			}
			ref := checks.FileRef{Volume: int32(v), Path: f.Path}
			l.images[ref] = l.read(node, ref)
			l.order = append(l.order, ref)
		}
	}
}

// power reports a power failure and the data that it removed.
func (l *FaultLog) power(node engine.NodeID, losses []sim.DiskLoss) {
	l.w.noteCrash(node)
	e := l.event(checks.PowerFail, node, 0, "power failure")
	for _, d := range losses {
		for _, f := range d.Files {
			l.w.Note("%s lost %s: gone %v, revived %v, size %d to %d, bytes %v", l.w.NodeName(node), f.Path, f.Gone, f.Revived, f.Before, f.After, f.Ranges)
			loss := checks.FileLoss{Volume: int32(d.Volume), Path: f.Path, Gone: f.Gone}
			ref := checks.FileRef{Volume: int32(d.Volume), Path: f.Path}
			loss.Before = l.images[ref]
			if !f.Gone {
				loss.After = l.read(node, ref)
			}
			e.Lost = append(e.Lost, loss)
		}
	}
	l.images = nil
	l.Emit(e)
}

// wipe reports the files of emptied volumes. A volume is empty after its pod or its broken disk was
// replaced.
func (l *FaultLog) wipe(node engine.NodeID, emptied []int) {
	e := l.event(checks.Wipe, node, 0, "volumes emptied")
	for _, ref := range l.order {
		if slices.Contains(emptied, int(ref.Volume)) {
			e.Lost = append(e.Lost, checks.FileLoss{Volume: ref.Volume, Path: ref.Path, Gone: true, Before: l.images[ref]})
		}
	}
	l.w.Note("%s comes back with empty volumes %v: %d files are gone", l.w.NodeName(node), emptied, len(e.Lost))
	l.images = nil
	l.Emit(e)
}
