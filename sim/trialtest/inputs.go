package trialtest

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/faults"
	"trial/internal/file/textfile"
	"trial/sim/internal/gotest"
	"trial/sim/trialrun"
)

// input is the plan of one run, and where it comes from.
type input struct {
	plan   trialrun.Plan
	err    error
	name   string // of its subtest
	twice  bool   // it is repeated even if it passes
	final  bool   // it is neither shrunk nor stored
	stored string // its file in testdata, if it has one
	replay string // the variables that select it, if SIM_SHRUNK can't
}

func (x *test) inputOf(seed uint64) input {
	p, err := x.sys.Draw(seed, x.cfg.Options)
	return input{plan: p, err: err, name: trialrun.SeedString(seed)}
}

// firstInputs returns the only run that the environment selects, or else the regression cases.
func (x *test) firstInputs(t testing.TB) (list []input, replays bool) {
	t.Helper()
	if file, variable := gotest.GivenPlan(); file != "" {
		p, err := x.readPlan(file)
		if err != nil {
			err = fmt.Errorf("%s: %w", gotest.EnvPlan, err)
		}
		return []input{{plan: p, err: err, name: filepath.Base(file), twice: true, final: true, replay: variable}}, true
	}
	if shrunk := x.seeds.Shrunk(t); x.seeds.Single {
		in := x.inputOf(x.seeds.Seed(0))
		in.twice, in.final = true, shrunk != ""
		if in.final && in.err == nil {
			in.plan, in.err = x.applyShrunk(in.plan, shrunk)
		}
		return []input{in}, true
	}
	files, err := x.store.Files(t)
	if err != nil {
		return []input{{name: "testdata", err: err}}, false
	}
	for _, file := range files {
		in := input{name: filepath.Base(file), twice: true, final: !gotest.IsUnshrunk(file), stored: file}
		if in.plan, err = x.readStored(filepath.Join(gotest.FirstDir, file)); err != nil {
			in.err = gotest.Unusable(file, err)
		}
		list = append(list, in)
	}
	return list, false
}

func (x *test) readPlan(file string) (trialrun.Plan, error) {
	text, err := textfile.ReadText(file, "a plan", 16*textfile.MiB)
	if err != nil {
		return trialrun.Plan{}, err
	}
	p, err := x.sys.ParsePlan(text)
	if err != nil {
		err = fmt.Errorf("%s: %w", file, err)
	}
	return p, err
}

// readStored returns a regression case with the settings that the test has today, because the fix may have changed them.
func (x *test) readStored(file string) (trialrun.Plan, error) {
	p, err := x.readPlan(file)
	if err != nil {
		return p, err
	}
	now := x.inputOf(p.Seed)
	p.Servers, p.Liveness, p.Mutant = now.plan.Servers, now.plan.Liveness, now.plan.Mutant
	for _, k := range x.cfg.Options.Knobs {
		p.SetKnob(k.Name, k.Value)
	}
	return p, cmp.Or(now.err, x.sys.Validate(&p))
}

// calm is the value of SIM_SHRUNK for a seed without its faults.
const calm = "calm"

// settings returns the lines of a plan before its faults, with single spaces.
func settings(p trialrun.Plan) (lines []string) {
	p.Faults = nil
	for line := range strings.Lines(p.String()) {
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	return lines[:len(lines)-1]
}

// variables returns those that select an input: its seed, the settings that differ from that seed's, and its faults.
func (x *test) variables(in input) string {
	if in.replay != "" {
		return in.replay
	}
	drawn := settings(x.inputOf(in.plan.Seed).plan)
	parts := slices.DeleteFunc(settings(in.plan), func(line string) bool { return slices.Contains(drawn, line) })
	for _, f := range in.plan.Faults {
		parts = append(parts, f.When()+" "+f.String())
	}
	return gotest.ShrunkVariables(in.plan.Seed, cmp.Or(strings.Join(parts, "; "), calm))
}

// applyShrunk changes the plan of a seed as a value of SIM_SHRUNK says. In the text of a plan, a later line overrides an earlier one.
func (x *test) applyShrunk(p trialrun.Plan, shrunk string) (trialrun.Plan, error) {
	lines, schedule := settings(p), faults.Schedule{}
	for part := range strings.SplitSeq(shrunk, ";") {
		switch part = strings.TrimSpace(part); {
		case part == "" || part == calm:
		case part[0] < '0' || part[0] > '9':
			lines = append(lines, part)
		default:
			f, err := faults.ParseFault(part)
			if err != nil {
				return p, fmt.Errorf("%s: %w", gotest.EnvShrunk, err)
			}
			schedule = append(schedule, f)
		}
	}
	p, err := x.sys.ParsePlan(strings.Join(lines, "\n") + "\nfaults\n" + schedule.String())
	if err != nil {
		err = fmt.Errorf("%s=%q is not valid in the plan of this seed: %w", gotest.EnvShrunk, shrunk, err)
	}
	return p, err
}
