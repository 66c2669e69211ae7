package world

import (
	"cmp"
	"iter"
	"slices"
	"sort"
	"strings"

	"trial/checks/bytes"
	"trial/disk/simdisk"
	"trial/engine"
)

// metadataArchive is the archive of metadata batches that nodes have deleted after a snapshot. Checkers
// replay the complete metadata log, since a snapshot contains only the resulting state. The archive
// copies the data from the simulated disks when a segment is renamed before its deletion. Only
// committed batches are deleted this way, so they are equal on all nodes.
type metadataArchive struct {
	data []byte
	ends []archivedEnd // end of each batch
	// removed are segments that are kept to fill gaps in data later. They have two sources: a node deleted, truncated
	// or lost them without a rename, or they began above the end of data when they were added. Each is a log of its own.
	removed [][]bytes.Segment
}

type archivedEnd struct {
	offset int64 // offset after the last record
	pos    int
}

// archivePath is the path of the archived part in the list of files. A complete metadata log starts
// with it.
const archivePath = bytes.MetadataDir + "/00000000000000000000.log"

// deletedSuffix marks a segment that will be deleted.
const deletedSuffix = ".deleted"

// watchMetadata archives segments of the metadata log before they are deleted, and calls BeforeRename.
func (w *Cluster) watchMetadata() {
	w.EachVolume(func(node engine.NodeID, vol *simdisk.Volume) {
		vol.OnRename(func(from, to string) {
			if w.BeforeRename != nil {
				w.BeforeRename(node, vol, from, to)
			}
			if dir, base, ok := bytes.SplitPath(from); ok && dir == bytes.MetadataDir && strings.HasSuffix(to, deletedSuffix) {
				if data, err := readUndamaged(vol, from); err == nil {
					w.archive.add(bytes.Segment{Base: base, Path: from, Data: data})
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
			w.archive.removed = append(w.archive.removed, []bytes.Segment{{Base: base, Path: path, Data: data}})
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

// add appends the batches of a deleted segment that continue the archive. If there is a gap before the segment, fill needs it later.
func (a *metadataArchive) add(s bytes.Segment) {
	if s.Base > a.end() {
		a.removed = append(a.removed, []bytes.Segment{s})
		return
	}
	log := bytes.DecodeLog([]bytes.Segment{s})
	for i := range log.Batches {
		a.take(s.Data, &log.Batches[i])
	}
}

func (a *metadataArchive) take(data []byte, b *bytes.Batch) {
	if b.Base == a.end() {
		a.data = append(a.data, data[b.Pos:b.Pos+b.Len]...)
		a.ends = append(a.ends, archivedEnd{b.Last + 1, len(a.data)})
	}
}

// fill appends the committed batches below an offset from the logs that nodes still have. A log may end with
// batches that were never committed, even with a higher leader epoch than the committed batch at the same
// offset: a new leader commits the batches that it has from earlier epochs (Raft, section 5.4.2). So fill takes
// the continuation that reaches the highest offset and, there, the highest leader epoch.
func (a *metadataArchive) fill(logs [][]bytes.Segment, end int64) {
	var all []*continuation
	known := map[continuationKey]*continuation{}
	starts := map[int64][]*continuation{} // by base offset
	firsts := map[int64][]*continuation{} // the first batches of logs and the first after gaps, by base offset
	for _, log := range logs {
		var before *continuation
		for data, b := range batchesBelow(log, end) {
			k := continuationKey{b.Base, b.Last, b.LeaderEpoch, b.CRC}
			c := known[k]
			if c == nil {
				c = &continuation{batch: b, data: data}
				known[k] = c
				all = append(all, c)
				starts[b.Base] = append(starts[b.Base], c)
			}
			if before != nil && before.batch.Last+1 == b.Base {
				before.next, c.follows = append(before.next, c), true
			} else {
				firsts[b.Base] = append(firsts[b.Base], c)
			}
			before = c
		}
	}
	slices.SortStableFunc(all, func(x, y *continuation) int { return cmp.Compare(y.batch.Base, x.batch.Base) })
	for _, c := range all { // the last ones first
		for _, first := range firsts[c.batch.Last+1] {
			if !first.follows && first.batch.LeaderEpoch >= c.batch.LeaderEpoch {
				c.next = append(c.next, first)
			}
		}
		c.reach, c.epoch = c.batch.Last, c.batch.LeaderEpoch
		if best := farthest(c.next); best != nil {
			c.reach, c.epoch = best.reach, best.epoch
		}
	}
	for c := farthest(starts[a.end()]); c != nil; c = farthest(c.next) {
		a.take(c.data, &c.batch)
	}
}

// batchesBelow yields the batches of a log that end below an offset, each with the data of its segment.
func batchesBelow(log []bytes.Segment, end int64) iter.Seq2[[]byte, bytes.Batch] {
	return func(yield func([]byte, bytes.Batch) bool) {
		for _, s := range log {
			for _, b := range bytes.DecodeLog([]bytes.Segment{s}).Batches {
				if b.Last >= end || !yield(s.Data, b) {
					return
				}
			}
		}
	}
}

// continuation is a batch with the batches that follow it in some log.
type continuation struct {
	batch   bytes.Batch
	data    []byte
	next    []*continuation
	follows bool  // a log shows the batch before it, which is the same in all logs (Raft, section 5.3)
	reach   int64 // last offset of the longest log from here
	epoch   int32 // leader epoch at that offset
}

type continuationKey struct {
	base, last int64
	epoch      int32
	crc        uint32
}

// farthest returns the batch with the longest continuation, or nil.
func farthest(list []*continuation) (best *continuation) {
	for _, c := range list {
		if best == nil || c.reach > best.reach || c.reach == best.reach && c.epoch > best.epoch {
			best = c
		}
	}
	return best
}

func (a *metadataArchive) end() int64 {
	if n := len(a.ends); n > 0 {
		return a.ends[n-1].offset
	}
	return 0
}

// metadataBefore returns the part of the metadata log before a segment. If the archive does not
// contain it, other nodes may still have it on disk.
func (w *Cluster) metadataBefore(path string) []byte {
	a := &w.archive
	_, base, _ := bytes.SplitPath(path)
	if a.end() < base {
		a.fill(append(w.metadataLogs(base), a.removed...), base)
	}
	i := sort.Search(len(a.ends), func(i int) bool { return a.ends[i].offset > base })
	if i == 0 {
		return nil
	}
	return a.data[:a.ends[i-1].pos]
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
