package hunt

import (
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/verdict"
)

// The runs that a pass of simrun run or hunt needs on another engine, unless the user gives their number.
const (
	EngineSeeds    = 2 // on Apache Kafka and ZooKeeper, where a seed takes minutes
	DescribedSeeds = 10
)

// leastRuns returns the number of runs that a pass needs. It does not depend on the speed of the computer.
func (h *Hunt) leastRuns() int {
	switch {
	case h.Search == nil: // the caller of RunSeeds may have enough after one
		return 1
	case h.cfg.Runs > 0:
		return h.cfg.Runs
	case h.cfg.Search.Draw.Engine != nil && !h.described():
		return EngineSeeds
	}
	return DescribedSeeds // also on Trial's own engine
}

// Failing returns the number of kinds of failures, without those of the corpus that pass now.
func (h *Hunt) Failing() int {
	return len(h.Broken) + xslices.Count(h.Failures, func(f *Failure) bool { return !f.Fixed })
}

// Facts returns what the verdict of the hunt depends on.
func (h *Hunt) Facts() verdict.Facts {
	f := verdict.Facts{Failed: h.Failing() > 0, Undone: slices.Clone(h.Undone)}
	undone := func(format string, args ...any) { f.Undone = append(f.Undone, fmt.Sprintf(format, args...)) }
	least, why := h.leastRuns(), ""
	if h.files != nil {
		if h.files.known > least { // they run first
			least, why = h.files.known, " for the failures of the corpus"
		}
		for _, file := range h.files.unusable {
			undone("the failure %s cannot run again; correct or remove its file", file)
		}
	}
	if h.Runs < least {
		undone("the hunt has ended after %s, and a pass needs %d%s; use a longer --for, or --seeds %[2]d", phrase.Count(h.Runs, "run"), least, why)
	}
	for _, seed := range h.overdue {
		undone("the run of seed %#x has not ended in time, so the broker may stand still; with --seeds in place of --for a run has no limit", seed)
	}
	return f
}

// Facts returns what the verdict of the merged outputs depends on.
func (r *Report) Facts() verdict.Facts {
	// Missing lines may have had a failure, and scripts rely on the status 1 for them.
	return verdict.Facts{Failed: len(r.Failures)+r.Failed > 0 || r.lacksLines(), Undone: r.Undone}
}
