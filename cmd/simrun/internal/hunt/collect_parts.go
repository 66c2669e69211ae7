package hunt

import (
	"cmp"
	"fmt"
)

// part is what collect has read of one shard, or of one input without shards.
type part struct {
	shard   bool
	open    bool // it lacks a summary. The output of simrun run has none, so that counts as ended
	cut     bool // it was killed in the middle of a line
	ended   bool // an attempt has run to its end
	counted int  // runs since its start
	absent  int  // runs that it has reported, but whose lines are missing

	kinds map[string]int // failures in its summaries, with their runs
	cpu   float64        // seconds in its last summary
}

// part returns the part that has printed a line.
func (c *collector) part(l *anyLine) *part {
	name := cmp.Or(l.Shard, c.input)
	if c.parts[name] == nil {
		c.parts[name] = &part{shard: l.Shard != "", open: l.Shard != "", kinds: map[string]int{}}
	}
	return c.parts[name]
}

// start begins an attempt of a shard. It runs the same seeds as earlier attempts.
func (p *part) start() { p.counted, p.absent = 0, 0 }

// progress compares the number of runs that a hunt has reported with the lines that were read. The beginning of an output
// is missing if its log was rotated.
func (p *part) progress(l *anyLine) {
	p.absent = max(p.absent, l.Runs-p.counted)
	p.open = !p.shard || !p.ended
}

// end reads a summary.
func (p *part) end(l *anyLine) {
	p.progress(l)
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

// findGaps adds to the report what the hunt lacks.
func (c *collector) findGaps() {
	sharded := false            // if so, the shards show what is missing, and files may have failed attempts or other logs
	for _, p := range c.parts { // unordered: any
		sharded = sharded || p.shard
	}
	searched := map[int]bool{} // by number of shards, because the inputs may be of several hunts
	for _, name := range sorted(c.parts) {
		p := c.parts[name]
		if c.AbsentRuns += p.absent; p.open || p.cut && !sharded {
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
