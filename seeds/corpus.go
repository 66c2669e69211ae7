// Package seeds (internal) holds Trial's regression cases: plan files, each with a description and an expected result:
//
//	f, err := seeds.Parse(text)
//	if err == nil {
//		err = f.Run() // fails unless the run gives the expected result
//	}
//
// The files store whole plans, because a seed generates the same plan only within one commit. A plan that found a bug
// stays here after the fix. A coverage plan (canary-*) must pass and reach a rare case, so it fails if a simulator
// change makes that case too rare. README.md describes the directories and how to write a file.
//
// Not here: how plans are generated and run (sim/cluster).
package seeds

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"trial/checks"
	"trial/internal/data/xslices"
	"trial/seeds/expect"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// File is one stored plan with its expected result.
type File struct {
	Story   string   // the first line: a one-sentence description of the failure or rare case
	Expect  []string // "pass", or the rules of which one must be violated first
	Loses   []string // loss cases that must occur
	Reaches []string // probes that must be reached
	Plan    plan.Plan
}

var directive = regexp.MustCompile(`^# (expect|loses|reaches)( .*)?$`)

// Parse reads a plan file. The lines before the plan begin with "# ". They contain the
// description and these directives:
//
//	# expect pass         or rules, one of which must be the first violation
//	# loses C2            a loss case that must occur
//	# reaches PROBE       a probe that must be reached
func Parse(text string) (File, error) {
	var f File
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if !strings.HasPrefix(line, "#") {
			break
		}
		m := directive.FindStringSubmatch(line)
		if m == nil {
			if i == 0 {
				f.Story = strings.TrimPrefix(line, "# ")
			}
			continue
		}
		words := strings.Fields(m[2])
		if len(words) == 0 {
			return f, fmt.Errorf("line %d: %q needs a value; write for example # expect pass, # loses C2, # reaches replica.duplicate", i+1, line)
		}
		switch m[1] {
		case "expect":
			f.Expect = append(f.Expect, words...)
		case "loses":
			f.Loses = append(f.Loses, words...)
		case "reaches":
			f.Reaches = append(f.Reaches, words...)
		}
	}
	for _, c := range f.Loses {
		if !slices.Contains(rows, c) {
			return f, fmt.Errorf("# loses %s: there is no such loss case; the cases are %s", c, strings.Join(rows, ", "))
		}
	}
	switch {
	case f.Story == "":
		return f, fmt.Errorf("line 1 is %q; it must be a comment, as in: # one sentence that says what failed", lines[0])
	case len(f.Expect) == 0:
		return f, fmt.Errorf("the expected result is missing: write # expect pass, or the rule that must be violated first, as in # expect W2")
	case len(f.Loses)+len(f.Reaches) > 0 && !slices.Equal(f.Expect, []string{"pass"}):
		return f, fmt.Errorf("# loses and # reaches are for plans that pass: # expect pass")
	}
	var err error
	f.Plan, err = plan.ParsePlan(text)
	return f, err
}

// rows are the loss cases of docs/reference/losses.md.
var rows = xslices.Map(checks.LossCases(), func(c checks.LossCase) string { return c.Name })

// Run runs the plan twice and returns an error if the result is not as expected. A plan with a mutant needs a binary
// built with the overlay of tools/mutants.
func (f *File) Run() error {
	r := run.Verify(f.Plan, run.RunOptions{})
	return expect.Result(&r, f.Expect, f.Loses, f.Reaches)
}
