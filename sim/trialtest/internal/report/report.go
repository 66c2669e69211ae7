// Package report describes a failed run of a trialrun.System.
//
// Not here: shrinking, files and replay commands (sim/trialtest).
package report

import (
	"fmt"
	"strings"

	"trial/clock"
	"trial/internal/phrase"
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
func Of(r *trialrun.Result, how string) string {
	var b strings.Builder
	b.WriteString(verdict(r) + "\n")
	if r.Verdict == trialrun.Failed {
		for line := range strings.Lines(r.Violations[0].Stack) {
			b.WriteString("  " + strings.TrimRight(line, "\n") + "\n")
		}
	} else if r.Verdict == trialrun.Nondeterministic {
		b.WriteString("fix:    use only engine.Host for time and randomness, iterate over no map, and create all state in System.New\n")
		b.WriteString("note:   crypto/rand.Reader follows the seed, but check libraries for math/rand, key generation, " +
			"or a copy of the reader from before the test (google/uuid: call uuid.SetRand(nil))\n")
	}
	b.WriteString(phrase.Count(len(r.Plan.Faults), "fault") + " in the plan" + how)
	if len(r.Plan.Faults) > 0 {
		b.WriteString(":")
	}
	b.WriteString("\n" + r.Plan.Faults.String())
	var knobs []string
	for _, k := range r.Plan.Knobs {
		knobs = append(knobs, fmt.Sprintf("%s=%d", k.Name, k.Value))
	}
	if len(knobs) > 0 {
		b.WriteString("config: " + strings.Join(knobs, ", ") + "\n")
	}
	return b.String()
}
