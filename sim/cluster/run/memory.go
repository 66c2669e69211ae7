package run

import (
	"trial/clock"
	"trial/disk/simdisk"
	"trial/engine"
)

// unpackedEvents returns how many events of the history stay unpacked in a run with this fault phase. A short run
// keeps more, because packing would cost it more time than the memory is worth.
func unpackedEvents(d clock.Duration) int {
	if d <= clock.Minute {
		return 400_000
	}
	return 65_000
}

// writeBackEvery is the interval in which data without a sync becomes durable. Linux needs about 30 seconds
// (vm.dirty_expire_centisecs). The interval is much longer, so that ordinary runs can lose data of any age.
const writeBackEvery = 5 * clock.Minute

// linuxWriteBack is the interval for other engines, so that what a run finds in them can happen with the defaults of Linux.
const linuxWriteBack = 35 * clock.Second

// writeBack makes the files of the volumes durable, so that deleted ones need no memory.
func (r *run) writeBack() {
	if since := r.Now().Sub(r.writtenBackAt); since >= writeBackEvery || r.Other != nil && since >= linuxWriteBack {
		r.writeBackAll()
	}
}

func (r *run) writeBackAll() {
	r.writtenBackAt = r.Now()
	if r.Other != nil {
		r.Other.FlushMappings()
	}
	r.EachVolume(func(_ engine.NodeID, vol *simdisk.Volume) { simdisk.WriteBack(vol) })
}

// Most runs end before shareFrom, and need too little memory for the sharing of small files to pay.
const (
	shareFrom  = clock.Instant(2 * clock.Minute)
	shareEvery = 10 * clock.Second
)

// shareFiles lets the equal files of replicas share their memory. It looks at the volumes once in a slice.
func (r *run) shareFiles() {
	if r.Now() < r.nextShare {
		return
	}
	r.nextShare = r.Now().Add(slice)
	idle, wanted := r.Now() >= shareFrom && r.Now().Sub(r.sharedAt) >= shareEvery, false
	r.EachVolume(func(_ engine.NodeID, vol *simdisk.Volume) { wanted = wanted || simdisk.WantsSharing(vol) })
	if idle {
		r.sharedAt = r.Now()
	} else if !wanted {
		return
	}
	var volumes []*simdisk.Volume
	r.EachVolume(func(_ engine.NodeID, vol *simdisk.Volume) { volumes = append(volumes, vol) })
	simdisk.ShareEqual(volumes, idle)
}
