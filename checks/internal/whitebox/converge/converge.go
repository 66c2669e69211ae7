// Package converge checks that replicas are equal after healing, when the cluster is
// idle: C1 on the bytes of the simulated disks, C3 on the metadata images of the nodes.
//
// # Invariants
//
//   - logs are decoded here, with package checks/bytes, never by the engine
//   - the first difference is found by bisection over chained hashes
//
// Not here: C5 (partlog, which has every send).
package converge

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/clock"
)

// Group is a log that must be equal on several nodes.
type Group struct {
	Dir   string // "t-0"
	Nodes []int32
	// Growing says that the log still grows: the metadata log with its no-op records, or the log of
	// coordinators with members that time out. Only what both replicas have is compared.
	Growing bool
	// Start is the offset from which the replicas are compared, unless the files of one begin later.
	Start int64
	// Compacted says how the topic is compacted; nil if it is not.
	Compacted *Compacted
}

// Image is the metadata image of a node.
type Image struct {
	Node   int32
	Offset int64
	Hash   uint64
}

// imageLag is how many metadata records two nodes may be apart, because the active controller
// continues to write no-op records.
const imageLag = 8

// Check checks C1 for every group and C3 for the images.
func Check(at clock.Instant, d checks.Disk, groups []Group, images []Image) *checks.Findings {
	f := &checks.Findings{}
	c1, c3 := f.Rule("C1"), f.Rule("C3")
	for _, g := range groups {
		logs(at, d, g, c1)
	}
	for i := 1; i < len(images); i++ {
		a, b := images[0], images[i]
		c3.Evaluated++
		apart := max(a.Offset-b.Offset, b.Offset-a.Offset)
		if apart > imageLag || apart == 0 && a.Hash != b.Hash {
			late, full := a, b
			if a.Offset > b.Offset {
				late, full = b, a
			}
			about := &checks.Subject{Node: late.Node}
			if apart > 0 {
				about.Value = checks.Value{Name: "metadata offset", Of: fmt.Sprint("n", late.Node), Had: late.Offset, Want: full.Offset, Record: -1}
			}
			c3.Fail(-1, at, about,
				"n%d has metadata up to offset %d with image hash %016x, but n%d has metadata up to offset %d with image hash %016x",
				a.Node, a.Offset, a.Hash, b.Node, b.Offset, b.Hash)
		}
	}
	return f
}

// copyOf is one replica's log with its chained hash.
type copyOf struct {
	node    int32
	batches []bytes.Batch
	chain   []uint64 // chain[i] covers batches[:i]
	end     int64
}

// logs checks C1 for one group: every log can be read to its end, and equals that of the first
// node.
func logs(at clock.Instant, d checks.Disk, g Group, rule *checks.Rule) {
	var copies []copyOf
	var first []bytes.Segment // of the first node, if its log can be read to the end
	start := g.Start
	for i, n := range g.Nodes {
		segments := bytes.Segments(d, n, g.Dir)
		rule.Evaluated++
		if len(first) > 0 && sameFiles(first, segments) {
			continue // no checksum can differ
		}
		log := bytes.DecodeLog(segments)
		if i == 0 && log.Tail == nil {
			first = segments
		}
		if log.Tail != nil {
			rule.Fail(-1, at, &checks.Subject{Partition: g.Dir, Node: n}, "the log of %s on n%d cannot be read after offset %d (%s): %v",
				g.Dir, n, log.End(0)-1, log.TailAt, log.Tail)
		}
		c := copyOf{node: n, batches: log.Batches}
		if len(segments) > 0 {
			start = max(start, segments[0].Base)
			c.end = log.End(segments[0].Base)
		}
		copies = append(copies, c)
	}
	for i := range copies {
		copies[i].from(start)
		switch {
		case i == 0:
		case g.Compacted != nil:
			compareCompacted(at, g, &copies[0], &copies[i], rule)
		default:
			compare(at, g, &copies[0], &copies[i], rule)
		}
	}
}

// sameFiles reports whether two replicas have equal segment files.
func sameFiles(a, b []bytes.Segment) bool {
	return slices.EqualFunc(a, b, func(x, y bytes.Segment) bool { return x.Base == y.Base && string(x.Data) == string(y.Data) })
}

// from removes the batches below the highest log start offset of all replicas, and hashes the rest.
func (c *copyOf) from(start int64) {
	i := 0
	for i < len(c.batches) && c.batches[i].Last < start {
		i++
	}
	c.batches = c.batches[i:]
	c.chain = make([]uint64, len(c.batches)+1)
	h := uint64(14695981039346656037)
	mix := func(v uint64) { h = (h ^ v) * 1099511628211 }
	c.chain[0] = h
	for i := range c.batches {
		b := &c.batches[i]
		mix(uint64(b.Base))
		mix(uint64(b.Last))
		mix(uint64(uint32(b.LeaderEpoch))<<32 | uint64(b.CRC))
		if b.Control() {
			mix(1)
		}
		c.chain[i+1] = h
	}
}

// compare checks C1 for two replicas of a log that is not compacted.
func compare(at clock.Instant, g Group, a, b *copyOf, rule *checks.Rule) {
	n := min(len(a.batches), len(b.batches))
	if g.Growing && a.chain[n] == b.chain[n] {
		return
	}
	if a.chain[n] == b.chain[n] && len(a.batches) == len(b.batches) && a.end == b.end {
		return
	}
	about := &checks.Subject{Partition: g.Dir, Node: a.node}
	if a.chain[n] == b.chain[n] {
		rule.Fail(-1, at, about, "the log of %s is equal on n%d and n%d up to offset %d, but it ends at offset %d on n%d and at offset %d on n%d",
			g.Dir, a.node, b.node, min(a.end, b.end)-1, a.end, a.node, b.end, b.node)
		return
	}
	lo, hi := 0, n // chain[lo] equal, chain[hi] different
	for hi-lo > 1 {
		if mid := (lo + hi) / 2; a.chain[mid] == b.chain[mid] {
			lo = mid
		} else {
			hi = mid
		}
	}
	x, y := &a.batches[lo], &b.batches[lo]
	rule.Fail(-1, at, about, "the log of %s differs at offset %d: n%d has %s, but n%d has %s", g.Dir, min(x.Base, y.Base), a.node, show(x), b.node, show(y))
}

func show(b *bytes.Batch) *checks.Sentence {
	return checks.Say("the batch [%d,%d] of leader epoch %d with CRC %08x", b.Base, b.Last, b.LeaderEpoch, b.CRC)
}
