package run

import (
	"trial/clock"
	"trial/disk/simdisk"
	"trial/engine"
)

// memoryLimit returns the limit of spill.New for a run with this fault phase: about the bytes that each volume and
// the tables of each checker keep in memory. The history keeps three times as much. A short run gets more, because
// the file would cost it more time than the memory is worth.
func memoryLimit(d clock.Duration) int {
	if d <= clock.Minute {
		return 24 << 20
	}
	return 4 << 20
}

// spillEvery is the interval in which old files of the volumes leave the memory.
const spillEvery = 5 * clock.Second

// writeBackEvery is the interval in which data without a sync becomes durable. Linux needs about 30 seconds
// (vm.dirty_expire_centisecs). The interval is much longer, so that ordinary runs can lose data of any age.
const writeBackEvery = 5 * clock.Minute

// spillVolumes limits the memory of the volumes.
func (r *run) spillVolumes() {
	if r.Now() >= r.writtenBackAt.Add(writeBackEvery) {
		r.writtenBackAt = r.Now()
		r.EachVolume(func(_ engine.NodeID, vol *simdisk.Volume) { simdisk.WriteBack(vol) })
	}
	if r.o.file.Works() && r.Now() >= r.spilledAt.Add(spillEvery) {
		r.spilledAt = r.Now()
		r.EachVolume(func(_ engine.NodeID, vol *simdisk.Volume) { simdisk.Spill(vol, r.o.file) })
	}
}
