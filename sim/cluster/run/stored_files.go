package run

import (
	"trial/checks/all"
	"trial/checks/bytes"
	"trial/disk/simdisk"
	"trial/engine"
)

// watchStoredFiles passes the files beside the logs to the checkers: small files when they get their final name, and those
// that are written in place when they are closed.
func (r *run) watchStoredFiles() {
	r.BeforeRename = func(node engine.NodeID, vol *simdisk.Volume, from, to string) {
		if _, _, snapshot := bytes.MetadataSnapshotID(to); snapshot || bytes.IsSmallFile(to) {
			r.onStored(node, vol, from, to)
		}
	}
	r.EachVolume(func(node engine.NodeID, vol *simdisk.Volume) {
		vol.OnWritten(func(path string) {
			_, index := bytes.IndexAt(path)
			if _, snapshot := bytes.ProducerSnapshotAt(path); snapshot || index {
				r.onStored(node, vol, path, path)
			}
		})
	})
}

func (r *run) onStored(node engine.NodeID, vol *simdisk.Volume, from, to string) {
	data, err := vol.ReadFile(from)
	if err != nil {
		return
	}
	f := all.StoredFile{At: r.Now(), Node: int32(node), Path: to, Data: data, Durable: vol.Durable}
	f.Synced, _ = vol.Durable(from)
	for v := range r.Volumes(node) {
		if r.Volume(node, engine.VolumeID(v)) == vol {
			f.Volume = int32(v)
		}
	}
	r.panel.OnStored(&f)
}
