package world

import (
	"strings"

	"trial/checks/bytes"
	"trial/disk/simdisk"
	"trial/engine"
)

// archivePath is the path of the archived part in the list of files. A complete metadata log starts
// with it.
const archivePath = bytes.MetadataDir + "/00000000000000000000.log"

// deletedSuffix marks a segment that will be deleted.
const deletedSuffix = ".deleted"

// watchMetadata archives segments of the metadata log before they are deleted, and calls BeforeRename. A segment is renamed
// before its deletion. Only committed batches are deleted this way, so they are equal on all nodes.
func (w *Cluster) watchMetadata() {
	w.EachVolume(func(node engine.NodeID, vol *simdisk.Volume) {
		vol.OnRename(func(from, to string) {
			if w.BeforeRename != nil {
				w.BeforeRename(node, vol, from, to)
			}
			if dir, base, ok := bytes.SplitPath(from); ok && dir == bytes.MetadataDir && strings.HasSuffix(to, deletedSuffix) {
				if data, err := readUndamaged(vol, from); err == nil {
					w.archive.Add(bytes.Segment{Base: base, Path: from, Data: data})
				}
			}
		})
	})
}

// KeepMetadata copies a segment of the metadata log before it is removed or truncated. If all nodes
// remove it, this is the only copy.
func (w *Cluster) KeepMetadata(vol *simdisk.Volume, path string) {
	if dir, base, ok := bytes.SplitPath(path); ok && dir == bytes.MetadataDir {
		if data, err := readUndamaged(vol, path); err == nil {
			w.archive.Keep(bytes.Segment{Base: base, Path: path, Data: data})
		}
	}
}

// EachVolume calls visit for the disks of all brokers.
func (w *Cluster) EachVolume(visit func(node engine.NodeID, vol *simdisk.Volume)) {
	for id := engine.NodeID(1); id <= engine.NodeID(w.Plan.Brokers); id++ {
		for v := range w.Volumes(id) {
			visit(id, w.Volume(id, engine.VolumeID(v)))
		}
	}
}

// metadataBefore returns the part of the metadata log before a segment.
func (w *Cluster) metadataBefore(path string) []byte {
	_, base, _ := bytes.SplitPath(path)
	return w.archive.Before(base, w.metadataLogs)
}

// metadataLogs returns the segments that start below an offset, for each node.
func (w *Cluster) metadataLogs(end int64) (logs [][]bytes.Segment) {
	w.EachVolume(func(_ engine.NodeID, vol *simdisk.Volume) {
		var own []bytes.Segment
		for _, f := range vol.SnapshotOf(bytes.MetadataDir) {
			if _, base, ok := bytes.SplitPath(f.Path); ok && base < end {
				if data, err := readUndamaged(vol, f.Path); err == nil {
					own = append(own, bytes.Segment{Base: base, Path: f.Path, Data: data})
				}
			}
		}
		logs = append(logs, own)
	})
	return logs
}

// readUndamaged reads a file without its corruption, which may have hit every copy of a committed batch.
func readUndamaged(vol *simdisk.Volume, path string) ([]byte, error) {
	if data := vol.ReadIntact(path); data != nil {
		return data, nil
	}
	return vol.ReadFile(path)
}
