package world

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/disk/simdisk"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
)

// filePosition is a byte position in a log file of a broker.
type filePosition struct {
	node   engine.NodeID
	volume engine.VolumeID
	path   string
	dir    string // directory of the log
	pos    int64
}

func (s *filePosition) String() string {
	return fmt.Sprintf("byte %d of %s on volume %d of n%d", s.pos, s.path, s.volume, s.node)
}

// logFiles returns the segment files of a broker in which at least the first from bytes are synced.
// In each result, pos is the number of synced bytes.
func (w *Cluster) logFiles(id engine.NodeID, vs faults.Volumes, from int64) []filePosition {
	var out []filePosition
	for v := range w.Volumes(id) {
		if !vs.Has(v) || w.disk(id, engine.VolumeID(v)).broken {
			continue
		}
		for _, f := range w.Volume(id, engine.VolumeID(v)).Snapshot() {
			dir, _, ok := bytes.SplitPath(f.Path)
			if _, _, whole := bytes.SplitDir(dir); ok && whole && f.Synced >= from {
				out = append(out, filePosition{id, engine.VolumeID(v), f.Path, dir, f.Synced})
			}
		}
	}
	return out
}

// Rot chooses a synced byte in a log of the node. It returns a function that corrupts this byte, or
// the reason why no byte can be corrupted. In budget mode (sparing), other nodes must have intact
// copies of the batch.
func (t Target) Rot(node string, vs faults.Volumes, sparing bool) (flip func(), why string) {
	files := t.logFiles(t.NodeID(node), vs, 1)
	if len(files) == 0 {
		return nil, "no byte of its logs has been synced yet"
	}
	t.corruptionChoices.Shuffle(len(files), func(i, j int) { files[i], files[j] = files[j], files[i] })
	for _, s := range files {
		s.pos = t.corruptionChoices.N(s.pos)
		mask := byte(t.corruptionChoices.Between(1, 255))
		file, _ := t.Volume(s.node, s.volume).ReadFile(s.path)
		after := slices.Clone(file)
		after[int(s.pos)] ^= mask
		if !isDetectable(file, after) {
			why = "no reader could detect this corruption"
			continue
		}
		if sparing {
			if why = t.mayCorrupt(&s, 1); why != "" {
				continue
			}
		}
		return func() { t.rot(s, mask) }, ""
	}
	return nil, why
}

// isDetectable reports whether a reader of the segment can detect the corruption. The checksum of a batch
// covers neither its base offset nor its leader epoch, and a misplaced batch can look valid.
// Corruption that no engine can detect would prove nothing about the engine. The same holds for
// bytes after an earlier corruption, since no reader reaches them.
func isDetectable(before, after []byte) bool {
	hit, end := false, 0
	// A misdirected batch may be truncated at the end of the file. The leading zero bytes of the next append can make it valid.
	grown := slices.Concat(after, make([]byte, 8))
	for _, b := range bytes.DecodeLog([]bytes.Segment{{Data: before}}).Batches {
		end = b.Pos + b.Len
		if string(before[b.Pos:end]) == string(after[b.Pos:end]) {
			continue
		}
		if _, err := bytes.Decode(grown[b.Pos:]); err == nil {
			return false
		}
		hit = true
	}
	return hit && string(before[end:]) == string(after[end:])
}

func (t Target) rot(s filePosition, mask byte) {
	vol := t.Volume(s.node, s.volume)
	before, _ := vol.ReadFile(s.path)
	t.World.Rot(s.node, s.volume, s.path, s.pos, mask)
	t.Note("%s rots: %v", t.NodeName(s.node), &s)
	t.reportCorruption(s.node, []checks.FileLoss{{Volume: int32(s.volume), Path: s.path, Before: before}})
}

// reportCorruption reports corrupted files to the checkers. It sets the field After.
func (t Target) reportCorruption(id engine.NodeID, files []checks.FileLoss) {
	for i := range files {
		f := &files[i]
		f.After, _ = t.Volume(id, engine.VolumeID(f.Volume)).ReadFile(f.Path)
		dir, _, _ := bytes.SplitPath(f.Path)
		t.corruptLogs = xslices.AppendNew(t.corruptLogs, corruptLog{id, dir})
		t.MetadataCorrupted = t.MetadataCorrupted || dir == bytes.MetadataDir
	}
	e := t.FaultLog.event(checks.Corrupt, id, 0, "corruption")
	e.Lost = files
	t.FaultLog.Emit(e)
}

// misdirectedWrite is a misdirected write that has not happened yet.
type misdirectedWrite struct {
	t       Target
	id      engine.NodeID
	v       engine.VolumeID
	sparing bool
	why     string // why the latest write was not misdirected
}

// Misdirect redirects the next write to a log on each of the disks. It goes to another position of
// the same file or to another log on the same disk.
func (t Target) Misdirect(node string, vs faults.Volumes, sparing, on bool) {
	id := t.NodeID(node)
	t.EachDisk(id, vs, func(v engine.VolumeID) {
		d := t.disk(id, v)
		switch {
		case on && d.misdirected == nil:
			d.misdirected = &misdirectedWrite{t: t, id: id, v: v, sparing: sparing, why: "nothing was written to a log"}
			t.World.MisdirectDisk(id, v, d.misdirected.choose)
		case !on && d.misdirected != nil:
			t.Note("no write of %s to volume %d went astray: %s", node, v, d.misdirected.why)
			d.misdirected = nil
			t.World.MisdirectDisk(id, v, nil)
		}
	})
}

// choose chooses whether a write is misdirected, and the wrong position.
func (a *misdirectedWrite) choose(w simdisk.Write) (simdisk.Place, bool) {
	t := a.t
	dir, _, ok := bytes.SplitPath(w.Path)
	if _, _, whole := bytes.SplitDir(dir); !ok || !whole {
		return simdisk.Place{}, false
	}
	right := filePosition{a.id, a.v, w.Path, dir, w.Pos}
	files := t.logFiles(a.id, faults.Volume(int(a.v)), 1)
	if len(files) == 0 {
		a.why = "no byte of its logs has been synced yet"
		return simdisk.Place{}, false
	}
	s := files[t.corruptionChoices.Pick(len(files))]
	s.pos = t.corruptionChoices.N(s.pos) / simdisk.SectorBytes * simdisk.SectorBytes
	if s.path == w.Path && s.pos == w.Pos/simdisk.SectorBytes*simdisk.SectorBytes {
		return simdisk.Place{}, false // this is the right position
	}
	if a.sparing {
		if a.why = t.mayMisdirect(&right, w.Data, &s); a.why != "" {
			return simdisk.Place{}, false
		}
	}
	vol := t.Volume(a.id, a.v)
	there, _ := vol.ReadFile(s.path)
	meant, _ := vol.ReadFile(w.Path)
	after := slices.Clone(there)
	copy(after[int(s.pos):], simdisk.Sectors(meant, w.Pos, w.Data))
	if !isDetectable(there, after) {
		a.why = "no reader could detect this corruption"
		return simdisk.Place{}, false
	}
	meant = slices.Clone(meant)
	if end := int(w.Pos) + len(w.Data); end > len(meant) {
		meant = append(meant, make([]byte, end-len(meant))...)
	}
	copy(meant[int(w.Pos):], w.Data)
	t.Soon(func() {
		t.Note("%s misdirects a write: %d bytes for %v are at %v", t.NodeName(a.id), len(w.Data), &right, &s)
		files := []checks.FileLoss{{Volume: int32(a.v), Path: w.Path, Before: meant}}
		if s.path != w.Path {
			files = append(files, checks.FileLoss{Volume: int32(a.v), Path: s.path, Before: there})
		}
		t.reportCorruption(a.id, files)
	})
	t.disk(a.id, a.v).misdirected = nil
	return simdisk.Place{Path: s.path, Pos: s.pos}, true
}
