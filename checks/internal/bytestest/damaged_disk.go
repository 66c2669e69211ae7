package bytestest

import (
	"slices"

	"trial/checks"
)

// DamagedDisk is a Disk whose files can be corrupted. A corruption ends with any other change of its file.
type DamagedDisk struct {
	Disk
	corruptions []corruption
}

type corruption struct {
	node        int32
	path        string
	intact, now []byte
}

// Corrupt flips the bits of one byte of a file, and returns the fault event.
func (d *DamagedDisk) Corrupt(node int32, path string, pos int) *checks.FaultEvent {
	before := d.Disk[node][path]
	after := slices.Clone(before)
	after[pos] ^= 0xff
	intact := d.ReadIntact(node, checks.FileRef{Path: path})
	if intact == nil {
		intact = before
	}
	d.Disk[node][path] = after
	d.corruptions = append(d.corruptions, corruption{node, path, intact, after})
	return &checks.FaultEvent{Kind: checks.Corrupt, Node: node, Lost: []checks.FileLoss{{Path: path, Before: before, After: after}}}
}

// ReadIntact implements bytes.DamagedDisk.
func (d *DamagedDisk) ReadIntact(node int32, f checks.FileRef) []byte {
	for _, c := range d.corruptions {
		if c.node == node && c.path == f.Path && slices.Equal(c.now, d.Read(node, f)) {
			return c.intact
		}
	}
	return nil
}
