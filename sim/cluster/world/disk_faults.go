package world

import (
	"slices"

	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
)

var (
	_ faults.Disks     = Target{}
	_ faults.FileWorld = Target{}
)

// diskState contains the lasting faults of a volume.
type diskState struct {
	full        bool
	broken      bool
	misdirected *misdirectedWrite // the misdirected write that has not happened yet
}

// disk returns the state of a broker's volume.
func (w *Cluster) disk(id engine.NodeID, v engine.VolumeID) *diskState {
	for len(w.disks[id-1]) <= int(v) {
		w.disks[id-1] = append(w.disks[id-1], diskState{})
	}
	return &w.disks[id-1][v]
}

// broken reports whether a broker has a broken disk that is not replaced yet.
func (w *Cluster) broken(id engine.NodeID) bool {
	return slices.ContainsFunc(w.disks[id-1], func(d diskState) bool { return d.broken })
}

// NumVolumes returns the number of disks of a node.
func (t Target) NumVolumes(node string) int { return t.Volumes(t.NodeID(node)) }

// FailNext makes the next append, sync or read fail on each of a node's disks.
func (t Target) FailNext(node string, vs faults.Volumes, what faults.Action) {
	t.Devices.FailNext(node, vs, what)
	t.setFailing(t.NodeID(node), what != "" && what != faults.ShortRead)
}

func (t Target) setFailing(id engine.NodeID, on bool) {
	if i := int(id) - 1; i < len(t.failing) {
		if t.failing[i] = on; on {
			t.crashes.diskFaults = xslices.AppendNew(t.crashes.diskFaults, process{id, t.Incarnation(id)})
			if t.starting(id) { // a broker that can't read its clean-shutdown file registers as unclean
				t.noteCrash(id)
			}
		}
	}
}

// reapplyFaults applies the lasting faults of a disk again after a repair.
func (t *Cluster) reapplyFaults(id engine.NodeID, v engine.VolumeID) {
	if id >= FirstClientID {
		return
	}
	d := t.disk(id, v)
	if d.full {
		t.World.FillDisk(id, v, 0)
	}
	if d.broken {
		t.World.OfflineDisk(id, v)
	}
	if d.misdirected != nil {
		t.World.MisdirectDisk(id, v, d.misdirected.choose)
	}
}

// maxFreeWhenFull is the largest free space on a full disk. The next write is cut off at a random
// position.
const maxFreeWhenFull = 4096

// OnFile calls hit for each operation on files for which a fault waits.
func (t Target) OnFile(f faults.Fault, node string, vs faults.Volumes, hit func(what string) bool) (stop func()) {
	id, fails := t.NodeID(node), f.Action.Downs() && f.File.When == ""
	begun := false
	unwatch := t.Devices.OnFile(f, node, vs, func(what string) bool {
		t.FaultLog.hit = what
		defer func() { t.FaultLog.hit = "" }()
		if !hit(what) {
			return false
		}
		if fails {
			begun = true
			t.setFailing(id, true)
		}
		return true
	})
	return func() {
		unwatch()
		if begun {
			t.setFailing(id, false)
		}
	}
}

// FillDisk fills a node's disks with data of other processes, or deletes that data.
func (t Target) FillDisk(node string, vs faults.Volumes, on bool) {
	id := t.NodeID(node)
	t.EachDisk(id, vs, func(v engine.VolumeID) {
		if !t.Count(faults.FullDisk, id, engine.NodeID(v), on) {
			return
		}
		t.disk(id, v).full = on
		if on {
			t.World.FillDisk(id, v, t.corruptionChoices.N(maxFreeWhenFull))
			t.FaultLog.Note(id, 0, "disk")
		} else {
			t.World.VacateDisk(id, v)
		}
		t.setFailing(id, on)
		t.isolation.refresh()
	})
}

// BreakDisk makes every operation on disks of a node fail until NewDisk. It returns false if one of
// them is broken already.
func (t Target) BreakDisk(node string, vs faults.Volumes) bool {
	id := t.NodeID(node)
	whole := true
	t.EachDisk(id, vs, func(v engine.VolumeID) { whole = whole && !t.disk(id, v).broken })
	if !whole {
		return false
	}
	t.EachDisk(id, vs, func(v engine.VolumeID) {
		t.disk(id, v).broken = true
		t.World.OfflineDisk(id, v)
	})
	t.lossy[id-1] = true
	t.FaultLog.Note(id, 0, "disk")
	return true
}

// NewDisk replaces broken disks by empty ones.
func (t Target) NewDisk(node string, vs faults.Volumes) {
	id := t.NodeID(node)
	var broken []int
	t.EachDisk(id, vs, func(v engine.VolumeID) {
		if d := t.disk(id, v); d.broken {
			*d = diskState{full: d.full}
			broken = append(broken, int(v))
		}
	})
	t.empty(id, broken)
	for _, v := range broken {
		t.reapplyFaults(id, engine.VolumeID(v))
	}
}

// Limps reports whether a broker continues after the failure of one of its disks. Kafka ends without its last one, but a broker
// of another design may wait for its restart.
func (t Target) Limps(node string) bool {
	id := t.NodeID(node)
	return id < FirstClientID && (t.Volumes(id) > 1 || t.Plan.Engine.OwnDesign()) && t.Limping[id-1] == t.Incarnation(id) && t.Running(id)
}

// MayResume reports whether a node may write again without a restart when its full disk has room. Kafka never does.
func (t Target) MayResume(node string) bool { return t.Plan.Engine.OwnDesign() && t.Limps(node) }
