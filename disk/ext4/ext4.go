// Package ext4 (internal) decides what a power failure may leave of a file, as ext4 does with its default options (data=ordered,
// delalloc, auto_da_alloc, commit=5). The brokers' disks and the services' volumes both use these rules:
//
//   - changes of names and truncations are entries of a journal, and survive in their order across all files and directories
//   - any successful sync makes all entries durable, and so does an age of CommitEvery, but neither writes the data of other files
//   - the appends to a file survive in their order, and only with the entries from before them
//   - on a volume, msync and an O_SYNC write make only their own pages durable, even before an earlier append
//   - a file has a size that it once had, or ends at a page boundary within an append
//   - each overwritten page has one of its versions since the last sync, whatever the other pages have
//   - data that replaces a file, by a rename or after a truncation to zero, is committed as an entry is
//
// Not here: the bytes of files, the directories, and the odds of each outcome (disk/simdisk, sim/linux/supervisor).
package ext4

import "trial/clock"

// CommitEvery is the longest time that an entry of the journal stays in memory (the mount option commit).
const CommitEvery = 5 * clock.Second

// PageBytes is the unit of the page cache.
const PageBytes = 4096

// Change is one unsynced write or truncation of a file.
type Change[U any] struct {
	Truncate bool
	Dropped  bool  // a failed sync has dropped this write: no later sync makes it durable
	Pos, End int64 // the written range; for a truncation End is the new size
	OldSize  int64
	Undo     U // the bytes that were overwritten or truncated

	// After is the number of the journal's latest entry at its time. Entry is that of the entry that makes it durable, or 0.
	After, Entry int64
}

// Flush makes the writes among some changes durable with an entry of the journal. That happens when their file replaces another.
func Flush[U any](changes []Change[U], entry int64) {
	for i := range changes {
		if c := &changes[i]; c.Entry == 0 {
			c.Entry = entry
		}
	}
}

// Luck makes the choices that the rules leave open.
type Luck interface {
	// Prefix returns how many of n appended bytes reached the disk.
	Prefix(n int64) int64
	// KeepsPage reports whether an overwritten page did.
	KeepsPage() bool
}

// File is the durable content of a file. Its methods get the index of a change.
type File interface {
	// Keep applies a truncation, or the range [from, to) of a write. The range is within one page.
	Keep(change int, from, to int64)
	// HasData reports whether the page at an offset had a block on the disk before a change.
	HasData(change int, at int64) bool
}

// Replay gives f those changes that survive a power failure, in their order. The journal survives up to the entry last. changes must not
// be empty. It returns the file's size.
func Replay[U any](f File, changes []Change[U], last int64, luck Luck) (size int64) {
	var appended int64
	for _, c := range changes {
		if !c.Truncate && c.End > c.OldSize {
			appended += c.End - c.Pos
		}
	}
	size, appendable := changes[0].OldSize, luck.Prefix(appended)
	stale := map[int64]bool{} // pages that have lost a write, and so lose all later ones
	for i, c := range changes {
		if c.Truncate && c.Entry > last {
			break // later writes went to blocks that the file does not have
		}
		if c.Truncate {
			size = c.End
			f.Keep(i, size, size)
			continue
		}
		for from := c.Pos; from < c.End; {
			page := from &^ (PageBytes - 1)
			to, kept := min(c.End, page+PageBytes), false
			switch {
			case c.Entry != 0 && c.Entry <= last && !c.Dropped:
				kept = true
			case to > c.OldSize:
				appendable -= to - from
				kept = appendable >= 0 && c.After <= last && !stale[page]
				if !kept {
					appendable = 0
				}
			case !stale[page] && to <= size:
				// A write into a hole needs a new block, which is metadata.
				kept = luck.KeepsPage() && (c.After <= last || f.HasData(i, page))
			}
			if kept {
				size = max(size, to)
				f.Keep(i, from, to)
			} else {
				stale[page] = true
			}
			from = to
		}
	}
	return size
}
