package world

import (
	"slices"

	"trial/checks/bytes"
	"trial/disk/simdisk"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
)

// corruptLog is a log of a broker with corrupted bytes that are not repaired yet.
type corruptLog struct {
	node engine.NodeID
	dir  string
}

// mayCorrupt returns "" if the budget allows the corruption of size bytes of a log, else the reason.
// The other in-sync replicas must have so many intact copies of the batches that at most one is missing from min.insync.replicas.
// For the metadata log, a majority of the controllers must have them.
func (w *Cluster) mayCorrupt(s *filePosition, size int64) (why string) {
	file, err := w.Volume(s.node, s.volume).ReadFile(s.path)
	if err != nil {
		return err.Error()
	}
	hit := xslices.Filter(bytes.DecodeLog([]bytes.Segment{{Data: file}}).Batches, func(b bytes.Batch) bool {
		return int64(b.Pos) < s.pos+size && s.pos < int64(b.Pos+b.Len)
	})
	if len(hit) == 0 {
		return s.String() + " is not part of a complete batch"
	}
	return w.missingCopies(s, hit)
}

// mayMisdirect does the same for a misdirected write. It overwrites batches at the wrong position,
// and the written batches are missing at the right one.
func (w *Cluster) mayMisdirect(right *filePosition, data []byte, wrong *filePosition) (why string) {
	if ok, why := (budget{w}).Allow(faults.Misdirect, w.NodeName(right.node)); !ok {
		return why
	}
	written := bytes.DecodeLog([]bytes.Segment{{Data: data}}).Batches
	if len(written) == 0 {
		return "the write contains no complete batch"
	}
	if why := w.missingCopies(right, written); why != "" {
		return why
	}
	return w.mayCorrupt(wrong, int64(len(data)+2*simdisk.SectorBytes))
}

// missingCopies returns "" if enough other nodes have the batches of a broker's log, else the reason.
// For a partition, the other in-sync replicas count, see neededCopies. For the metadata log, a majority
// of the voters must have the batches.
func (w *Cluster) missingCopies(s *filePosition, batches []bytes.Batch) (why string) {
	if s.dir == bytes.MetadataDir {
		if w.votersMayGo() {
			return othersMayGo
		}
		voters := w.Plan.Voters()
		if w.countCopies(s.node, s.dir, voters, batches) <= len(voters)/2 {
			return "a majority of the other controllers must have an intact copy of the metadata at " + s.String()
		}
		return ""
	}
	parts := w.registered()
	i := slices.IndexFunc(parts, func(p registeredPartition) bool { return p.name == s.dir })
	if i < 0 {
		return "there is no partition " + s.dir
	}
	if w.countCopies(s.node, s.dir, parts[i].isr, batches) < w.neededCopies(s.dir) {
		return "too few other in-sync replicas have an intact copy of " + s.String()
	}
	return ""
}

// neededCopies returns the number of other copies that a partition needs: min.insync.replicas without the
// corrupted one.
func (w *Cluster) neededCopies(dir string) int {
	topic, _, _ := bytes.SplitDir(dir)
	return max(1, w.Plan.MinISR(topic)-1)
}

// countCopies counts the nodes, except one, that are running and have all given batches in a log without
// corruption.
func (w *Cluster) countCopies(without engine.NodeID, dir string, nodes []int32, batches []bytes.Batch) int {
	n := 0
	for _, id := range nodes {
		if node := engine.NodeID(id); node == without || !w.Running(node) || w.Paused(node) || w.broken(node) {
			continue
		}
		if log := w.diskLog(id, dir); log.Tail == nil && hasAll(log.Batches, batches) {
			n++
		}
	}
	return n
}

// diskLog reads a log from the disks of a node.
func (w *Cluster) diskLog(node int32, dir string) bytes.Log {
	return bytes.DecodeLog(bytes.Segments(disks{w}, node, dir))
}

func hasAll(log, batches []bytes.Batch) bool {
	for i := range batches {
		if !slices.ContainsFunc(log, func(b bytes.Batch) bool { return b.Same(&batches[i]) }) {
			return false
		}
	}
	return true
}

// refreshCorruptLogs removes the logs that have been repaired or deleted. A log is repaired if it is
// intact and as long as that of another in-sync replica.
func (w *Cluster) refreshCorruptLogs() {
	if len(w.corruptLogs) == 0 {
		return
	}
	parts := w.registered()
	w.corruptLogs = slices.DeleteFunc(w.corruptLogs, func(h corruptLog) bool {
		others, id := w.Plan.Voters(), int32(h.node)
		if h.dir != bytes.MetadataDir {
			i := slices.IndexFunc(parts, func(p registeredPartition) bool { return p.name == h.dir })
			if i < 0 || !slices.Contains(parts[i].replicas, id) {
				return true
			}
			others = parts[i].isr
		}
		log := w.diskLog(id, h.dir)
		reaches := false
		for _, k := range others {
			o := w.diskLog(k, h.dir)
			reaches = reaches || k != id && log.End(0) >= o.End(0)
		}
		return log.Tail == nil && reaches
	})
}
