package simdisk

import "slices"

// fewInodes is the number of inodes that are not worth a look. It is part of each run: a power failure makes random choices for the
// unsynced writes of all inodes, also of deleted ones.
const fewInodes = 64

// forget removes inodes that no power failure can restore.
func (v *Volume) forget() {
	switch {
	case len(v.inodes) < fewInodes:
	case len(v.nameChanges) == 0 && !v.orphaned:
		v.keptInodes = len(v.inodes)
	case len(v.nameChanges) == 0:
		v.forgetFrom(0, func(*inode) bool { return true })
		v.orphaned = false
	case len(v.inodes) > v.keptInodes+v.keptInodes/8+fewInodes: // some directories are never synced
		restorable := make(map[*inode]bool, len(v.nameChanges))
		for _, c := range v.nameChanges {
			restorable[c.ino], restorable[c.replaced] = true, true
		}
		v.forgetFrom(fewInodes, func(f *inode) bool { return !restorable[f] && len(f.changes) == 0 })
	}
}

// forgetFrom removes the settled inodes that have neither a name nor a handle, from an index on.
func (v *Volume) forgetFrom(first int, settled func(*inode) bool) {
	kept := slices.DeleteFunc(v.inodes[first:], func(f *inode) bool {
		gone := f.links <= 0 && f.open <= 0 && settled(f)
		if gone {
			v.retire(&f.data)
		}
		return gone
	})
	v.inodes = v.inodes[:first+len(kept)]
	v.keptInodes = len(v.inodes)
}
