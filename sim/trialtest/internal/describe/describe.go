// Package describe reports a failed run of a trialrun.System.
//
// Not here: shrinking, files and replay commands (sim/trialtest).
package describe

import (
	"fmt"
	"strings"

	"trial/clock"
	"trial/internal/text/phrase"
	"trial/sim/report"
	"trial/sim/trialrun"
)

// Headline returns the first line of the report.
func Headline(r *trialrun.Result) string {
	first, _, _ := strings.Cut(verdict(r), "\n")
	return first
}

func verdict(r *trialrun.Result) string {
	if r.Verdict != trialrun.Failed {
		return r.Sentence()
	}
	v := r.Violations[0]
	v.At = clock.Instant(clock.Ms(v.At.Ms()))
	return v.String()
}

// Of returns the verdict of a run, its faults and its knobs. how follows the number of faults.
func Of(r *trialrun.Result, how string) (l report.Lines) {
	l.Add("", verdict(r))
	if r.Verdict == trialrun.Failed {
		l.AddIndented(strings.Split(r.Violations[0].Stack, "\n")...)
	} else if r.Verdict == trialrun.Nondeterministic {
		l.Add("fix", "use only engine.Host for time and randomness, iterate over no map, and create all state in System.New")
		l.Add("note", "crypto/rand.Reader follows the seed, but check libraries for math/rand, key generation, "+
			"or a copy of the reader from before the test (google/uuid: call uuid.SetRand(nil))")
	}
	if len(r.Plan.Faults) > 0 {
		how += ":"
	}
	l.Add("", phrase.Count(len(r.Plan.Faults), "fault")+" in the plan"+how, r.Plan.Faults.String())
	var knobs []string
	for _, k := range r.Plan.Knobs {
		knobs = append(knobs, fmt.Sprintf("%s=%d", k.Name, k.Value))
	}
	l.Add("config", strings.Join(knobs, ", "))
	return l
}
