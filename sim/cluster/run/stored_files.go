package run

import (
	"trial/checks/all"
	"trial/checks/bytes"
	"trial/disk/simdisk"
	"trial/engine"
)

// beforeRename passes a small file to the checkers when it gets its final name.
func (r *run) beforeRename(node engine.NodeID, vol *simdisk.Volume, from, to string) {
	if _, _, snapshot := bytes.MetadataSnapshotID(to); !snapshot && !bytes.IsSmallFile(to) {
		return
	}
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
