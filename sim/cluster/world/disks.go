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
	var out []checks.FileRef
	for v := range engine.VolumeID(d.w.Volumes(engine.NodeID(node))) {
		for _, f := range d.w.Volume(engine.NodeID(node), v).Snapshot() {
			if !f.Dir {
				out = append(out, checks.FileRef{Volume: int32(v), Path: f.Path, Size: f.Size})
			}
		}
	}
	return d.withArchive(out)
}

// FilesIn returns the files in one directory.
func (d disks) FilesIn(node int32, dir string) []checks.FileRef {
	var out []checks.FileRef
	for v := range engine.VolumeID(d.w.Volumes(engine.NodeID(node))) {
		out = simdisk.AppendFiles(out, d.w.Volume(engine.NodeID(node), v), dir, func(path string, size int64) checks.FileRef {
			return checks.FileRef{Volume: int32(v), Path: path, Size: size}
		})
	}
	if dir != bytes.MetadataDir {
		return out
	}
	return d.withArchive(out)
}

// withArchive adds the archive before the first segment of the metadata log.
func (d disks) withArchive(files []checks.FileRef) []checks.FileRef {
	for i, f := range files { // sorted by path
		if !strings.HasPrefix(f.Path, bytes.MetadataDir+"/") {
			continue
		}
		if _, _, ok := bytes.SplitPath(f.Path); !ok {
			continue
		}
		if past := d.w.metadataBefore(f.Path); len(past) > 0 {
			return slices.Insert(files, i, checks.FileRef{Volume: f.Volume, Path: archivePath, Size: int64(len(past))})
		}
		break
	}
	return files
}

// Read returns the content of a file.
func (d disks) Read(node int32, f checks.FileRef) []byte {
	b, err := d.w.Volume(engine.NodeID(node), engine.VolumeID(f.Volume)).ReadFile(f.Path)
	if err != nil && f.Path == archivePath {
		return d.w.archive.Prefix(f.Size)
	}
	if err != nil {
		return nil
	}
	return b
}

// ReadIntact implements bytes.DamagedDisk.
func (d disks) ReadIntact(node int32, f checks.FileRef) []byte {
	return d.w.Volume(engine.NodeID(node), engine.VolumeID(f.Volume)).ReadIntact(f.Path)
}
