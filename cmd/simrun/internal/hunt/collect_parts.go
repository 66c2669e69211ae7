package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service/digest"
)

// part is what collect has read of one shard, or of one input without shards.
type part struct {
	shard   bool
	open    bool // it lacks a summary. The output of simrun run has none, and left shows its end
	cut     bool // it was interrupted, or killed in the middle of a line
	ended   bool // an attempt has run to its end
	counted int  // runs since its start
	absent  int  // runs that it has reported, but whose lines are missing

	left   map[int]int // the number of lines of simrun run with each value of their key left
	undone []string    // of its least work

	digests []*digest.Digest // of the attempts that have ended; empty ones if their summaries have none

	kinds map[string]int // failures in its summaries, with their runs
	cpu   float64        // seconds in its last summary
}

// part returns the part that has printed a line.
func (c *collector) part(l *anyLine) *part {
	name := cmp.Or(l.Shard, c.input)
	if c.parts[name] == nil {
		c.parts[name] = &part{shard: l.Shard != "", open: l.Shard != "", kinds: map[string]int{}, left: map[int]int{}}
	}
	return c.parts[name]
}

// start begins an attempt of a shard. It runs the same seeds as earlier attempts.
func (p *part) start() { p.counted, p.absent = 0, 0 }

// ran reads the line of a run.
func (p *part) ran(l *anyLine) {
	p.counted++
	p.left[l.Left]++
	p.open = p.open || l.Hunt && !p.shard
	p.undone = append(p.undone, l.Undone...)
}

// lacksSeeds reports whether a line of simrun run lacks its successor. One input may mix the lines of several commands.
func (p *part) lacksSeeds() bool {
	for left, lines := range p.left { // unordered: any
		if left > 0 && p.left[left-1] < lines {
			return true
		}
	}
	return false
}

// noteUndone reads what a summary lacks of the least work. One complete attempt of a shard is enough.
func (p *part) noteUndone(l *anyLine) {
	undone := l.Undone
	if len(undone)+l.Runs+p.counted == 0 { // earlier releases do not report it
		undone = []string{"no run has ended; use a longer --for"}
	}
	switch {
	case !p.shard:
		p.undone = append(p.undone, undone...)
	case !l.Interrupted && (!p.ended || len(undone) == 0):
		p.undone = undone
	}
}

// progress compares the number of runs that a hunt has reported with the lines that were read. The beginning of an output
// is missing if its log was rotated.
func (p *part) progress(l *anyLine) {
	p.absent = max(p.absent, l.Runs-p.counted)
	p.open = !p.shard || !p.ended
}

// end reads a summary.
func (p *part) end(l *anyLine) {
	p.progress(l)
	p.noteUndone(l)
	if !l.Interrupted {
		p.digests = append(p.digests, &l.Digest)
	}
	p.cut = p.cut || l.Interrupted && !p.shard // a later hunt in the same input does not replace it
	p.ended = p.shard && p.ended || !l.Interrupted
	p.open, p.counted, p.cpu = !p.ended, 0, l.CPUSeconds
	for kind, runs := range l.Kinds { // unordered: each kind has its own entry
		if p.shard {
			p.kinds[kind] = max(p.kinds[kind], runs)
		} else { // one input can have several hunts
			p.kinds[kind] += runs
		}
	}
}

// lacks returns how a part differs from those attempts of another shard that it has no counterpart for.
func (p *part) lacks(other *part) (names []string) {
	for _, theirs := range other.digests {
		each := xslices.Map(p.digests, theirs.Differences)
		names = xslices.Union(names, slices.MinFunc(each, func(a, b []string) int { return len(a) - len(b) }))
	}
	return names
}

// compareShards notes the shards that don't belong to the hunt of the first one. The inputs may have several hunts, if each is complete.
func (c *collector) compareShards() {
	const mostNames = 8
	first := map[string]string{} // by number of shards
	for _, name := range sorted(c.parts) {
		p := c.parts[name]
		if !p.shard || !p.ended {
			continue
		}
		_, of, _ := strings.Cut(name, "/")
		first[of] = cmp.Or(first[of], name)
		other := c.parts[first[of]]
		if names := xslices.Union(p.lacks(other), other.lacks(p)); len(names) > 0 {
			c.Differences = append(c.Differences, fmt.Sprintf("shard %s differs from shard %s in %s", name, first[of], phrase.List(names[:min(len(names), mostNames)], "and")))
		}
	}
}

// findGaps adds to the report what the hunt lacks.
func (c *collector) findGaps() {
	sharded := false            // if so, the shards show what is missing, and files may have failed attempts or other logs
	for _, p := range c.parts { // unordered: any
		sharded = sharded || p.shard
	}
	searched := map[int]bool{} // by number of shards, because the inputs may be of several hunts
	for _, name := range sorted(c.parts) {
		p := c.parts[name]
		c.AbsentRuns += p.absent
		for _, why := range p.undone {
			c.Undone = append(c.Undone, name+": "+why)
		}
		if p.open || p.lacksSeeds() || p.cut && !sharded {
			c.Unfinished = append(c.Unfinished, name)
		}
		if !p.shard {
			continue
		}
		c.Shards++
		var index, of int
		if _, err := fmt.Sscanf(name, "%d/%d", &index, &of); err != nil || searched[of] {
			continue
		}
		searched[of] = true
		for i := 0; i < of && len(c.Missing) < maxShards; i++ {
			if other := fmt.Sprintf("%d/%d", i, of); c.parts[other] == nil {
				c.Missing = append(c.Missing, other)
			}
		}
	}
	if !sharded {
		c.Missing = append(c.Missing, c.empty...)
	}
}
