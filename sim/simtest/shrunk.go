package simtest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/faults"
	"trial/sim/cluster"
	"trial/sim/service"
)

// keepKey begins a part of SIM_SHRUNK that stands for faults of the seed, counted from 1: keep 3-17
const keepKey = "keep"

// shrunkFrom returns the value of SIM_SHRUNK that makes this attempt of the plan of its seed: the lines of a plan file
// that shrinking changes, separated by semicolons. Many faults are written as numbers where they have not changed.
func (a attempt) shrunkFrom(seed faults.Schedule) string {
	parts, original := a.choices(), faultLines(seed)
	lines := faultLines(a.plan.Faults)
	for rest := lines; len(rest) > 0; {
		first, n := slices.Index(original, rest[0]), 1
		if first < 0 || len(lines) <= fewFaults {
			parts, rest = append(parts, rest[0]), rest[1:]
			continue
		}
		for n < len(rest) && first+n < len(original) && rest[n] == original[first+n] {
			n++
		}
		parts, rest = append(parts, fmt.Sprintf("%s %d-%d", keepKey, first+1, first+n)), rest[n:]
	}
	return cmp.Or(strings.Join(parts, "; "), service.Calm)
}

func faultLines(s faults.Schedule) (lines []string) {
	for _, f := range s {
		lines = append(lines, f.When()+" "+f.String())
	}
	return lines
}

// applyShrunk changes the attempt of a seed as a value of SIM_SHRUNK says.
func (a *attempt) applyShrunk(text string) error {
	seed := a.plan.Faults
	a.plan.Faults = nil
	for part := range strings.SplitSeq(text, ";") {
		if err := a.applyPart(strings.TrimSpace(part), seed); err != nil {
			return fmt.Errorf("%s: %q: %w", envShrunk, strings.TrimSpace(part), err)
		}
	}
	if err := a.plan.Validate(); err != nil {
		return fmt.Errorf("%s: %w", envShrunk, err)
	}
	return nil
}

func (a *attempt) applyPart(part string, seed faults.Schedule) error {
	words := strings.Fields(part)
	if len(words) == 0 || part == service.Calm {
		return nil
	}
	if is, err := a.parseChoice(words); is {
		return err
	}
	if words[0] != keepKey {
		f, err := faults.ParseFault(part)
		a.plan.Faults = append(a.plan.Faults, f)
		return err
	}
	var first, last int
	if _, err := fmt.Sscanf(part, keepKey+" %d-%d", &first, &last); err != nil || first < 1 || first > last || last > len(seed) {
		return fmt.Errorf("the seed has %s; if the config of the test has changed, run it with %s alone", count(len(seed), "fault"), envSeed)
	}
	a.plan.Faults = append(a.plan.Faults, seed[first-1:last]...)
	return nil
}

// shrunkVariable returns the assignment of SIM_SHRUNK for a shell.
func shrunkVariable(value string) string {
	return envShrunk + "='" + strings.ReplaceAll(value, "'", `'\''`) + "'"
}

func seedVariable(seed uint64) string { return envSeed + "=" + cluster.SeedString(seed) }
