package plog

import (
	"slices"

	"trial/internal/mutant"
)

// bugBLD24 is the mutant BLD-24 (KAFKA-13727): the cleaner collects aborted transactions only up to the end
// of the offset map. If the map was full within a segment, the rest of that segment is copied, but its
// aborted transactions are missing in the new index. add passes a list to the filter.
func (r *compaction) bugBLD24(add func([]Aborted)) func([]Aborted) {
	if !mutant.Enabled || r.l.cfg.Mutant != mutant.BLD24 {
		return add
	}
	return func(list []Aborted) {
		covered := slices.DeleteFunc(slices.Clone(list), func(a Aborted) bool { return a.First >= r.c.Keys.End() })
		mutant.Infects(r.l.h, len(covered) < len(list))
		add(covered)
	}
}
