package run

import (
	"trial/clock"
	"trial/disk/simdisk"
	"trial/engine"
)

// memoryLimit is the limit of spill.New: about the bytes that each volume and the tables of each checker keep in
// memory. The history keeps three times as much. Runs of 30 s rarely reach it.
const memoryLimit = 4 << 20

// spillEvery is the interval in which old files of the volumes leave the memory.
const spillEvery = 5 * clock.Second

// spillVolumes limits the memory of the volumes.
func (r *run) spillVolumes() {
	if r.o.file.Works() && r.Now() >= r.spilledAt.Add(spillEvery) {
		r.spilledAt = r.Now()
		r.EachVolume(func(_ engine.NodeID, vol *simdisk.Volume) { simdisk.Spill(vol, r.o.file) })
	}
}
