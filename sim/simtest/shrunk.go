package simtest

import (
	"cmp"
	"fmt"
	"strings"

	"trial/faults"
	"trial/internal/service"
	"trial/internal/xslices"
	"trial/sim/internal/gotest"
)

// keepKey begins a part of SIM_SHRUNK that stands for faults of the seed, counted from 1: keep 3-17. Only earlier releases print it.
const keepKey = "keep"

// shrunk returns the value of SIM_SHRUNK for an attempt: its choices and its faults as in a plan file, separated by semicolons.
func (a attempt) shrunk() string {
	return cmp.Or(strings.Join(append(a.choices(), xslices.Map(a.plan.Faults, service.WithTime)...), "; "), service.Calm)
}

// applyShrunk changes the attempt of a seed as a value of SIM_SHRUNK says.
func (a *attempt) applyShrunk(text string) error {
	seed := a.plan.Faults
	a.plan.Faults = nil
	for part := range strings.SplitSeq(text, ";") {
		if err := a.applyPart(strings.TrimSpace(part), seed); err != nil {
			return fmt.Errorf("%s: %q: %w", gotest.EnvShrunk, strings.TrimSpace(part), err)
		}
	}
	if err := a.plan.Validate(); err != nil {
		return fmt.Errorf("%s: %w", gotest.EnvShrunk, err)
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
		return fmt.Errorf("the seed has %s; if the config of the test has changed, run it with %s alone", count(len(seed), "fault"), gotest.EnvSeed)
	}
	a.plan.Faults, a.byNumber = append(a.plan.Faults, seed[first-1:last]...), true
	return nil
}
