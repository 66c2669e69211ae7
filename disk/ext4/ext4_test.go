package ext4

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

type dice struct{ *rand.Rand }

func (d dice) Prefix(n int64) int64 { return min(n, d.Int64N(2*n+1)) }
func (d dice) KeepsPage() bool      { return d.IntN(3) > 0 }

type part struct {
	change int
	page   int64
}

// kept records what Replay keeps. All pages are holes.
type kept map[part]bool

func (k kept) Keep(i int, from, _ int64) { k[part{i, from / PageBytes}] = true }
func (k kept) HasData(int, int64) bool   { return false }

// history returns random changes of a file, and the number of entries in the journal.
func history(d dice) (changes []Change[struct{}], entries int64) {
	size := d.Int64N(3 * PageBytes)
	for len(changes) == 0 || d.IntN(8) > 0 {
		c := Change[struct{}]{Pos: size, OldSize: size, After: entries}
		switch d.IntN(6) {
		case 0:
			entries++
			c.Truncate, c.Pos, c.End, c.Entry, c.After = true, 0, d.Int64N(5*PageBytes), entries, entries
			size = c.End
		case 1: // a change of names, which may replace a file with this one
			if entries++; d.IntN(2) == 0 {
				Flush(changes, entries)
			}
			continue
		case 2, 3:
			c.Pos = d.Int64N(size + 1)
			fallthrough
		default:
			c.End = c.Pos + 1 + d.Int64N(2*PageBytes)
			size = max(size, c.End)
		}
		changes = append(changes, c)
	}
	return changes, entries
}

// violation checks the rules of the package comment.
func violation(changes []Change[struct{}], last, size int64, k kept) string {
	had, lostAppend, lostPages := size == changes[0].OldSize, false, map[int64]bool{}
	for i, c := range changes {
		if c.Truncate {
			had = had || size == c.End && c.Entry <= last
			if k[part{i, c.End / PageBytes}] != (c.Entry <= last) {
				return fmt.Sprint("truncation ", i, " does not follow the journal")
			}
			continue
		}
		had = had || size > c.OldSize && (size == c.End || size < c.End && size%PageBytes == 0)
		for page := c.Pos / PageBytes; page*PageBytes < c.End; page++ {
			survives, appends := k[part{i, page}], min(c.End, (page+1)*PageBytes) > c.OldSize
			switch {
			case !survives && c.Entry != 0 && c.Entry <= last:
				return fmt.Sprint("write ", i, " was committed, and is lost")
			case !survives:
				lostAppend, lostPages[page] = lostAppend || appends, true
			case lostPages[page], appends && lostAppend:
				return fmt.Sprint("write ", i, " has overtaken an earlier one")
			case c.After > last:
				return fmt.Sprint("write ", i, " has a new block without the earlier metadata")
			}
		}
	}
	if !had {
		return fmt.Sprint("the file never had ", size, " bytes")
	}
	return ""
}

func TestPowerFailuresFollowTheRules(t *testing.T) {
	var outcomes [3]int // nothing, a part or the last change survives
	for seed := range uint64(5000) {
		d, k := dice{rand.New(rand.NewPCG(seed, 0))}, kept{}
		changes, entries := history(d)
		last := d.Int64N(entries + 1)
		size := Replay(k, changes, last, d)
		if v := violation(changes, last, size, k); v != "" {
			t.Fatalf("seed %d: %s, with the journal up to %d and %+v", seed, v, last, changes)
		}
		if n := len(changes) - 1; k[part{n, changes[n].End / PageBytes}] {
			outcomes[2]++
		} else {
			outcomes[min(len(k), 1)]++
		}
	}
	if slices.Min(outcomes[:]) < 250 {
		t.Errorf("an outcome is rare: %v", outcomes)
	}
}
