package allowedloss

import (
	"trial/checks"
	"trial/checks/bytes"
)

// ReadMetadata replays the longest metadata log on the nodes' disks. If several are equally long,
// it takes the one that begins first. A snapshot has the records from before that.
func ReadMetadata(d checks.Disk, nodes []int32) *Metadata { return new(replay).read(d, nodes) }

// replay continues the previous replay of the metadata log, if the log has only grown. A long run replays it
// after each crash.
type replay struct {
	m       *Metadata // nil: there is nothing to continue
	batches int       // number of replayed batches
	sum     uint64    // see addBatch
}

// read is ReadMetadata. The next call may change the result, except for the Changes that it already has.
func (r *replay) read(d checks.Disk, nodes []int32) *Metadata {
	var best []bytes.Segment
	node, end, first := int32(-1), int64(0), int64(0)
	for _, n := range nodes {
		list, base := bytes.Segments(d, n, bytes.MetadataDir), int64(0)
		if len(list) > 0 {
			base = list[0].Base
		}
		e := base
		bytes.EachBatch(list, func(b *bytes.Batch) { e = b.Last + 1 })
		if node < 0 || e > end || e == end && base < first {
			best, node, end, first = list, n, e, base
		}
	}
	if first > 0 || !r.begins(best) {
		*r = replay{m: &Metadata{index: map[checks.Part]int{}}}
	}
	m, replayed := r.m, r.batches
	m.Node, m.End = node, end
	if first > 0 {
		defer func() { r.m = nil }() // the result also depends on a snapshot
		if log, end, found := bytes.Snapshot(d, node, first); found {
			m.restore(log, end)
			first = end
		}
	}
	bytes.EachBatch(best, func(b *bytes.Batch) {
		if replayed--; replayed >= 0 {
			return
		}
		r.batches, r.sum = r.batches+1, addBatch(r.sum, b)
		if b.Base >= first {
			m.apply(b)
		}
	})
	return m
}

// begins reports whether a log begins with the replayed batches.
func (r *replay) begins(log []bytes.Segment) bool {
	if r.m == nil {
		return false
	}
	n, sum := 0, uint64(0)
	bytes.EachBatch(log, func(b *bytes.Batch) {
		if n < r.batches {
			n, sum = n+1, addBatch(sum, b)
		}
	})
	return n == r.batches && sum == r.sum
}

// addBatch continues a hash of batches. The checksum of a batch covers neither its base offset nor its leader epoch.
func addBatch(sum uint64, b *bytes.Batch) uint64 {
	for _, v := range [...]uint64{uint64(b.Base), uint64(uint32(b.LeaderEpoch))<<32 | uint64(b.CRC)} {
		sum = (sum ^ v) * 0x9e3779b97f4a7c15
		sum ^= sum >> 32
	}
	return sum
}
