package testrun

import (
	"cmp"
	"fmt"
	"strings"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/internal/gotest"
	"trial/sim/service"
	"trial/sim/simtest/internal/testconfig"
)

// Shrunk returns the value of SIM_SHRUNK for an attempt: its choices and its faults as in a plan file, separated by semicolons.
func (a Attempt) Shrunk() string {
	return cmp.Or(strings.Join(append(a.choices(), xslices.Map(a.Plan.Faults, service.WithTime)...), "; "), service.Calm)
}

// ApplyShrunk changes the attempt of a seed as a value of SIM_SHRUNK says.
func (a *Attempt) ApplyShrunk(text string) error {
	a.Plan.Faults, a.RepeatsFaults = nil, false
	for part := range strings.SplitSeq(text, ";") {
		if err := a.ApplyPart(strings.TrimSpace(part)); err != nil {
			return fmt.Errorf("%s: %q: %w", gotest.EnvShrunk, strings.TrimSpace(part), err)
		}
	}
	if a.QuickRestarts {
		a.Plan.ImplyQuickRestart()
	}
	if err := testconfig.Validate(&a.Plan); err != nil {
		return fmt.Errorf("%s: %w", gotest.EnvShrunk, err)
	}
	return nil
}

// ApplyPart adds one fault or choice of a value of SIM_SHRUNK.
func (a *Attempt) ApplyPart(part string) error {
	words := strings.Fields(part)
	if len(words) == 0 || part == service.Calm {
		return nil
	}
	if is, err := a.parseChoice(words); is {
		return err
	}
	f, err := faults.ParseFault(part)
	a.Plan.Faults = append(a.Plan.Faults, f)
	return err
}
