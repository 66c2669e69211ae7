package sim

import (
	"trial/clock"
	"trial/disk/simdisk"
	"trial/engine"
)

// SlowDisk multiplies the duration of all operations on a volume; factor 1 is normal
// speed.
func (w *World) SlowDisk(id engine.NodeID, v engine.VolumeID, factor int64) {
	w.fault(id, "slow-disk", int64(v), factor)
	w.Volume(id, v).Slow(factor)
}

// DelayDisk adds a delay to every operation on a volume, and a further delay to every
// sync. Zeros end the fault.
func (w *World) DelayDisk(id engine.NodeID, v engine.VolumeID, all, syncs clock.Duration) {
	w.fault(id, "delay-disk", int64(v), int64(all), int64(syncs))
	w.Volume(id, v).Delay(all, syncs)
}

// FailDisk makes operations of one kind fail: it skips some of them, then fails the
// given number (times). If times is negative, they fail until RepairDisk.
func (w *World) FailDisk(id engine.NodeID, v engine.VolumeID, kind simdisk.FaultKind, skip, times int) {
	w.fault(id, "fail-disk", int64(v), int64(kind), int64(skip)<<32|int64(uint32(int32(times))))
	w.Volume(id, v).Fail(kind, skip, times)
}

// FillDisk simulates other software that fills a volume: only rest bytes stay free,
// until VacateDisk.
func (w *World) FillDisk(id engine.NodeID, v engine.VolumeID, rest int64) {
	w.fault(id, "fill-disk", int64(v), rest)
	w.Volume(id, v).Fill(rest)
}

// VacateDisk ends FillDisk.
func (w *World) VacateDisk(id engine.NodeID, v engine.VolumeID) {
	w.fault(id, "vacate-disk", int64(v))
	w.Volume(id, v).Vacate()
}

// MisdirectDisk lets one write to a volume land in a wrong place. It calls where for
// each write until where returns a place. With nil, the fault ends earlier. See
// simdisk.Volume.Misdirect.
func (w *World) MisdirectDisk(id engine.NodeID, v engine.VolumeID, where func(simdisk.Write) (simdisk.Place, bool)) {
	w.fault(id, "misdirect-disk", int64(v))
	w.Volume(id, v).Misdirect(where)
}

// OfflineDisk makes every operation on a volume fail until RepairDisk.
func (w *World) OfflineDisk(id engine.NodeID, v engine.VolumeID) {
	w.fault(id, "offline-disk", int64(v))
	w.Volume(id, v).SetOffline(true)
}

// RepairDisk ends all faults of a volume.
func (w *World) RepairDisk(id engine.NodeID, v engine.VolumeID) {
	w.fault(id, "repair-disk", int64(v))
	w.Volume(id, v).Repair()
}

// Rot flips bits in a byte of a file; false if there is no such byte.
func (w *World) Rot(id engine.NodeID, v engine.VolumeID, path string, pos int64, mask byte) bool {
	w.fault(id, "rot", int64(v), pos, int64(mask))
	return w.Volume(id, v).Rot(path, pos, mask)
}

// WipeDisk replaces a volume by an empty one. It returns false if the node is running.
func (w *World) WipeDisk(id engine.NodeID, v engine.VolumeID) bool {
	if w.node(id).proc != nil {
		return false
	}
	w.fault(id, "wipe-disk", int64(v))
	w.Volume(id, v).Wipe()
	return true
}
