package bytes

import "trial/checks"

// DamagedDisk is a disk that has the original bytes of its corrupt files. Any other checks.Disk counts as intact.
type DamagedDisk interface {
	checks.Disk
	// ReadIntact returns the content that a file would have without corruption; nil if it has no corruption now.
	ReadIntact(node int32, f checks.FileRef) []byte
}

// Intact returns the disks as they would be without the damage that is still on them. A broker need not repair damage
// that it has not noticed.
func Intact(d checks.Disk) checks.Disk {
	if d, ok := d.(DamagedDisk); ok {
		return intactDisk{d}
	}
	return d
}

type intactDisk struct{ DamagedDisk }

// Read returns the content of a file without its damage.
func (d intactDisk) Read(node int32, f checks.FileRef) []byte {
	if b := d.ReadIntact(node, f); b != nil {
		return b
	}
	return d.DamagedDisk.Read(node, f)
}

// Damage describes the corrupt batches of one segment.
type Damage struct {
	File    checks.FileRef
	Segment int64        // its base offset
	Offsets checks.Range // from the first corrupt batch to the last one
	End     int          // position after the last corrupt batch
}

// Damaged returns the damage that a log of a node has now, on all volumes. d must not be a result of Intact.
func Damaged(d checks.Disk, node int32, dir string) (list []Damage) {
	disk, ok := d.(DamagedDisk)
	if !ok {
		return nil
	}
	for _, f := range d.FilesIn(node, dir) {
		_, base, ok := SplitPath(f.Path)
		if !ok {
			continue
		}
		intact := disk.ReadIntact(node, f)
		if intact == nil {
			continue
		}
		h, now := Damage{File: f, Segment: base}, d.Read(node, f)
		EachBatch([]Segment{{Data: intact}}, func(b *Batch) {
			if end := b.Pos + b.Len; string(intact[b.Pos:end]) != string(now[b.Pos:end]) {
				if h.End == 0 {
					h.Offsets.From = b.Base
				}
				h.Offsets.To, h.End = b.Last+1, end
			}
		})
		if h.End > 0 {
			list = append(list, h)
		}
	}
	return list
}

// EndBefore returns the end of the last batch below an offset, or 0. Compaction may have left a gap between the two.
func EndBefore(log []Segment, offset int64) (end int64) {
	EachBatch(log, func(b *Batch) {
		if b.Last < offset {
			end = b.Last + 1
		}
	})
	return end
}
