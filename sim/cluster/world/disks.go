package world

import (
	"slices"
	"strings"

	"trial/checks"
	"trial/checks/bytes"
	"trial/disk/simdisk"
	"trial/engine"
)

// disks gives checkers access to the simulated disks. A metadata log whose start was replaced by a
// snapshot is complete here: the missing part comes from the archive.
type disks struct{ w *Cluster }

// Disks returns the disks of the brokers for the checkers.
func (w *Cluster) Disks() checks.Disk { return disks{w} }

// Files returns the regular files of a node, sorted by volume and path.
func (d disks) Files(node int32) []checks.FileRef {
	return d.list(node, (*simdisk.Volume).Snapshot)
}

// FilesIn returns the files in one directory.
func (d disks) FilesIn(node int32, dir string) []checks.FileRef {
	return d.list(node, func(v *simdisk.Volume) []simdisk.Info { return v.SnapshotOf(dir) })
}

func (d disks) list(node int32, of func(*simdisk.Volume) []simdisk.Info) []checks.FileRef {
	var out []checks.FileRef
	id := engine.NodeID(node)
	first := -1 // the first segment of the metadata log
	for v := range d.w.Volumes(id) {
		files := of(d.w.Volume(id, engine.VolumeID(v)))
		out = slices.Grow(out, len(files))
		for _, f := range files {
			if f.Dir {
				continue
			}
			if first < 0 && strings.HasPrefix(f.Path, bytes.MetadataDir+"/") { // sorted by path
				if _, _, ok := bytes.SplitPath(f.Path); ok {
					first = len(out)
				}
			}
			out = append(out, checks.FileRef{Volume: int32(v), Path: f.Path, Size: f.Size})
		}
	}
	if first >= 0 {
		if past := d.w.metadataBefore(out[first].Path); len(past) > 0 {
			out = slices.Insert(out, first, checks.FileRef{Volume: out[first].Volume, Path: archivePath, Size: int64(len(past))})
		}
	}
	return out
}

// Read returns the content of a file.
func (d disks) Read(node int32, f checks.FileRef) []byte {
	b, err := d.w.Volume(engine.NodeID(node), engine.VolumeID(f.Volume)).ReadFile(f.Path)
	if err != nil && f.Path == archivePath {
		return d.w.archive.data[:f.Size]
	}
	if err != nil {
		return nil
	}
	return b
}
