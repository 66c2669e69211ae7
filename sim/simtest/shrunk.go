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

// shrunk returns the value of SIM_SHRUNK for an attempt: its choices and its faults as in a plan file, separated by semicolons.
func (a attempt) shrunk() string {
	return cmp.Or(strings.Join(append(a.choices(), xslices.Map(a.plan.Faults, service.WithTime)...), "; "), service.Calm)
}

// applyShrunk changes the attempt of a seed as a value of SIM_SHRUNK says.
func (a *attempt) applyShrunk(text string) error {
	a.plan.Faults, a.repeatsFaults = nil, false
	for part := range strings.SplitSeq(text, ";") {
		if err := a.applyPart(strings.TrimSpace(part)); err != nil {
			return fmt.Errorf("%s: %q: %w", gotest.EnvShrunk, strings.TrimSpace(part), err)
		}
	}
	if a.quickRestarts {
		a.plan.ImplyQuickRestart()
	}
	if err := validate(&a.plan); err != nil {
		return fmt.Errorf("%s: %w", gotest.EnvShrunk, err)
	}
	return nil
}

func (a *attempt) applyPart(part string) error {
	words := strings.Fields(part)
	if len(words) == 0 || part == service.Calm {
		return nil
	}
	if is, err := a.parseChoice(words); is {
		return err
	}
	f, err := faults.ParseFault(part)
	a.plan.Faults = append(a.plan.Faults, f)
	return err
}
