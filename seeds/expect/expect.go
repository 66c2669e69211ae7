// Package expect (internal) compares a run with the lines of its stored plan. The suites use it for runs with other options
// or engines than [trial/seeds.File.Run] has.
//
// Not here: the format of the file (seeds).
package expect

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"trial/checks"
	"trial/sim/cluster/run"
)

// Result returns an error unless the run has one of the accepted results, all these loss cases and all these probes.
func Result(r *run.Result, accepted, loses, reaches []string) error {
	if got := r.First(); !slices.Contains(accepted, got) {
		return fmt.Errorf("%s\nfirst was %s, want %s", r.Sentence(), got, strings.Join(accepted, " or "))
	}
	for _, c := range loses {
		if !r.Shows(c) {
			return fmt.Errorf("loss case %s did not occur; other cases: %s. Does the simulator now generate milder faults? If the change is intended, find another plan (seeds/README.md)",
				c, listed(shown(r)))
		}
	}
	for _, p := range reaches {
		if !r.Reached(p) {
			var names []string
			for _, q := range r.Probes {
				names = append(names, q.Name)
			}
			return fmt.Errorf("probe %s was not reached; other probes: %s. Does the simulator now generate milder faults? If the change is intended, find another plan (seeds/README.md)",
				p, listed(names))
		}
	}
	return nil
}

var waivesLine = regexp.MustCompile(`(?m)^# waives (\S+) (.+)$`)

// Waivers returns an error unless the run has waived the rules that its plan names. The line "# waives T V7" requires that
// loss case T excuses a check of rule V7. It is for cases that affect no record.
func Waivers(r *run.Result, plan string) error {
	for _, m := range waivesLine.FindAllStringSubmatch(plan, -1) {
		for _, rule := range strings.Fields(m[2]) {
			if r.Excused[m[1]][rule] == 0 {
				return fmt.Errorf("loss case %s waived no check of rule %s; waived: %v", m[1], rule, r.Excused)
			}
		}
	}
	return nil
}

func shown(r *run.Result) []string {
	var list []string
	for _, c := range checks.LossCases() {
		if r.Shows(c.Name) {
			list = append(list, c.Name)
		}
	}
	return list
}

func listed(names []string) string {
	if len(names) == 0 {
		return "none"
	}
	return strings.Join(names, ", ")
}
