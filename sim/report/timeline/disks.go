package timeline

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"trial/checks"
	"trial/engine/kafka/view"
)

var diskEvents = map[checks.FaultKind]struct{ what, text string }{
	checks.DiskFail:  {"failed", "a disk operation fails"},
	checks.Corrupt:   {"damaged", "bytes on the disk are corrupted"},
	checks.Wipe:      {"emptied", "the disk is empty"},
	checks.PowerFail: {"lost", "the power failure removes data that was not synced"},
}

// disks lists what happened to disks: failures, corruption, and data that power failures removed.
func (b *builder) disks() {
	b.doc.Disks = []DiskEvent{}
	for x, f := range b.r.Facts.All[view.VolumeOffline]() {
		b.doc.Disks = append(b.doc.Disks, DiskEvent{At: us(x.At), Node: b.node(x.Node), Dir: int(f.Volume), Partition: -1, What: "offline", Text: "the log directory is offline: " + f.Reason})
	}
	for _, e := range b.r.Changes {
		kind, ok := diskEvents[e.Kind]
		n := b.node(e.Node)
		if !ok || n < 0 {
			continue
		}
		d := DiskEvent{At: us(e.At), Node: n, Dir: -1, Partition: -1, What: kind.what, Text: kind.text}
		if e.Hit != "" && e.Kind == checks.DiskFail {
			d.Text = "disk error during " + e.Hit
		}
		if e.Kind == checks.DiskFail || e.Kind == checks.Wipe {
			b.doc.Disks = append(b.doc.Disks, d)
			continue
		}
		b.losses(d, e.Lost)
	}
	slices.SortStableFunc(b.doc.Disks, func(x, y DiskEvent) int { return cmp.Compare(x.At, y.At) })
}

// losses adds an event for every partition of which a file was changed.
func (b *builder) losses(d DiskEvent, lost []checks.FileLoss) {
	type place struct{ dir, partition int }
	var order []place
	bytes := map[place]int{}
	for _, l := range lost {
		p := b.partitionNamed(path.Dir(l.Path))
		at := place{int(l.Volume), p}
		if path.Ext(l.Path) != ".log" || p < 0 {
			continue // indexes and checkpoints are rebuilt
		}
		if _, seen := bytes[at]; !seen {
			order = append(order, at)
		}
		bytes[at] += max(0, len(l.Before)-len(l.After))
	}
	text := d.Text
	for _, at := range order {
		d.Dir, d.Partition, d.Text = at.dir, at.partition, text
		if bytes[at] > 0 {
			d.Text = fmt.Sprintf("%s: %d bytes of %s", text, bytes[at], b.parts[at.partition].Name)
		}
		b.doc.Disks = append(b.doc.Disks, d)
	}
}
