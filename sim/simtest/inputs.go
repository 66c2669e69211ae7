package simtest

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"trial/internal/escape"
	"trial/sim/cluster"
	"trial/sim/service"
	"trial/sim/service/search"
)

// input is the input of a subtest: the plan of a seed, or a plan file.
type input struct {
	attempt
	name      string
	replay    string // the environment variables that select it; "" for those that list its faults
	given     bool   // its faults are those of a replay line
	final     bool   // it is neither shrunk nor stored again
	stored    string // its file in testdata, if it has one
	isVariant bool   // of that file; see aimAgain
	err       error
	want      string // the key of a failure that ends the run at once
	twice     bool   // it is repeated although it has passed
}

func (in *input) must(t *testing.T) {
	t.Helper()
	if in.err != nil {
		t.Fatal(escape.Text(in.err.Error()))
	}
}

func (r *runner) inputOf(seed uint64) input {
	p, err := r.cfg.plan(seed)
	return input{attempt: attempt{plan: p}, name: cluster.SeedString(seed), err: err}
}

// withRound returns the input of a seed with a round in place of its faults.
func (in input) withRound(name string, round service.Round) input {
	in.name, in.round, in.plan.Faults = name, round, nil
	return in
}

// variables returns those that select an attempt, whatever faults its seed has.
func (a attempt) variables() string {
	return seedVariable(a.plan.Seed) + " " + shrunkVariable(a.shrunk())
}

// replayed returns the input of a replay line, if the environment has one.
func (r *runner) replayed(t testing.TB) (in input, replays bool) {
	t.Helper()
	if file := os.Getenv(envPlan); file != "" {
		a, err := readPlan(file)
		if err == nil {
			err = r.cfg.adopt(&a.plan)
		}
		if err != nil {
			t.Fatalf("%s: %s", envPlan, escape.Text(err.Error()))
		}
		if abs, err := filepath.Abs(file); err == nil {
			file = abs
		}
		return input{attempt: a, name: filepath.Base(file), replay: envPlan + "=" + cluster.ShellWord(file), final: true}, true
	}
	shrunk := os.Getenv(envShrunk)
	if shrunk == "" {
		return in, false
	} else if !r.seeds.single {
		t.Fatalf("%s needs the %s from the same replay command", envShrunk, envSeed)
	}
	in = r.inputOf(r.seeds.seed(0))
	if in.err == nil {
		in.err = in.applyShrunk(shrunk)
	}
	in.final, in.given = true, true
	return in, true
}

// String tells inputs apart for the search.
func (in input) String() string { return fmt.Sprint(in.text(""), in.aims) }

// planned returns the input as the search has it.
func (in input) planned() search.Attempt {
	a := search.Attempt{Seed: in.plan.Seed, Own: in}
	if len(in.round) > 0 {
		a.Schedule = service.Schedule{in.round}
	}
	return a
}

// replayLine returns the command that repeats an input.
func (r *runner) replayLine(in input) string { return r.line(cmp.Or(in.replay, in.variables())) }
