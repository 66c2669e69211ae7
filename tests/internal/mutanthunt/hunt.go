// Package mutanthunt tests the checkers: it enables a mutant, which is a deliberate bug in the broker, and runs seeds until
// a checker detects it.
package mutanthunt

import (
	"cmp"
	"crypto/sha256"
	"slices"
	"strings"

	"trial/checks"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/tools/mutants/catalog"
)

// Within is the largest number of seeds that a seed search may need to detect a mutant.
const Within = 2000

// HuntOptions are the options of a seed search.
type HuntOptions struct {
	// All continues after the first detection, to the last seed.
	All bool
	// BlackBox uses only the checkers of client histories, as for a system that reports no facts.
	BlackBox bool
	// Clean, if not nil, stores over several searches which seeds pass without a mutant.
	Clean CleanSeeds
	// Each, if not nil, is called after every run.
	Each func(*Trial)
}

// CleanSeeds contains the results of runs without a mutant, by plan.
type CleanSeeds map[cleanKey]cleanRun

type cleanRun struct {
	verdict run.Verdict
	hash    uint64
}

type cleanKey struct {
	plan     [sha256.Size]byte
	blackBox bool
}

// Trial is the result of one seed in a [Hunt].
type Trial struct {
	Seed    uint64
	Mode    plan.Mode
	Verdict run.Verdict
	First   string   // rule that was violated first, or the verdict
	Rules   []string // all violated rules

	// These show why a mutant was not detected. The faults are too weak if its code was
	// never reached. The workload is too weak if the code was reached without a difference. The
	// checkers are too weak if there was a difference without a violation.
	Reached  bool
	Infected bool // the trace differs from that without the mutant; set only with All and all checkers

	// Found: one of the expected rules was violated first, and the seed passes without the mutant.
	Found bool
	// Other: another rule was violated first, and the seed passes without the mutant.
	Other bool
	// Dirty: the seed fails without the mutant, too, so it shows nothing.
	Dirty bool

	Events  int64
	Virtual clock.Duration
}

// Hunted is the result of a seed search.
type Hunted struct{ Trials []Trial }

// Options returns the plan options for a seed of the search for a mutant.
func Options(m *catalog.Mutant, seed uint64) scenario.Options {
	return scenario.Options{Scenario: m.Scenario, Mode: scenario.GenericMode(seed), Mutant: m.ID}
}

// Hunt runs seeds with a mutant until it is detected, or to the last seed.
func Hunt(q *catalog.Mutant, first uint64, seeds int, o HuntOptions) (Hunted, error) {
	var h Hunted
	if o.Clean == nil {
		o.Clean = CleanSeeds{}
	}
	for i := range seeds {
		t, err := try(q, first+uint64(i), &o)
		if err != nil {
			return h, err
		}
		h.Trials = append(h.Trials, t)
		if o.Each != nil {
			o.Each(&t)
		}
		if t.Found && !o.All {
			break
		}
	}
	return h, nil
}

func try(q *catalog.Mutant, seed uint64, o *HuntOptions) (Trial, error) {
	p, err := scenario.Draw(seed, Options(q, seed))
	if err != nil {
		return Trial{}, err
	}
	r := run.Run(p, run.RunOptions{BlackBox: o.BlackBox})
	t := Trial{
		Seed: seed, Mode: p.Mode, Verdict: r.Verdict, First: r.First(), Rules: r.Rules(),
		Reached: r.Probe("mutant.reached") > 0, Events: r.Events, Virtual: r.Virtual,
	}
	if o.All && !o.BlackBox {
		t.Infected = r.Hash != o.Clean.run(p, false).hash
	}
	if r.Verdict == run.Pass {
		return t, nil
	}
	switch {
	case o.Clean.run(p, o.BlackBox).verdict != run.Pass:
		t.Dirty = true
	case r.Verdict == run.Failed && q.Counts(t.First):
		t.Found = true
	default:
		t.Other = true
	}
	return t, nil
}

// run returns the result of the plan without the mutant.
func (c CleanSeeds) run(p plan.Plan, blackBox bool) cleanRun {
	p.Mutant = ""
	k := cleanKey{sha256.Sum256([]byte(p.String())), blackBox}
	v, known := c[k]
	if !known {
		r := run.Run(p, run.RunOptions{BlackBox: blackBox})
		v = cleanRun{r.Verdict, r.Hash}
		c[k] = v
	}
	return v
}

// Found returns the trials that detected the mutant.
func (h *Hunted) Found() []Trial {
	return xslices.Filter(h.Trials, func(t Trial) bool { return t.Found })
}

// Judged returns the number of trials whose seeds pass without the mutant.
func (h *Hunted) Judged() int {
	return xslices.Count(h.Trials, func(t Trial) bool { return !t.Dirty })
}

// FirstRules counts the rules that were violated first in the selected trials, most frequent first.
func (h *Hunted) FirstRules(pick func(*Trial) bool) []checks.Evaluation {
	var out []checks.Evaluation
	for i := range h.Trials {
		if t := &h.Trials[i]; pick(t) {
			xslices.FindOrAdd(&out, checks.Evaluation{Rule: t.First}, func(e *checks.Evaluation) bool { return e.Rule == t.First }).Failed++
		}
	}
	slices.SortStableFunc(out, func(a, b checks.Evaluation) int {
		return cmp.Or(cmp.Compare(b.Failed, a.Failed), checks.CompareRules(a.Rule, b.Rule))
	})
	return out
}

// ByClients returns the first violated rule that needs only client histories, or "".
func (t *Trial) ByClients() string {
	for _, r := range t.Rules {
		if ClientRule(r) {
			return r
		}
	}
	return ""
}

// ClientRule reports whether a rule needs only client histories. These are linearizability,
// progress of clients, and the L, P, T and G rules except those of coordinators.
func ClientRule(rule string) bool {
	switch rule {
	case "LIN", "V5", "V6", "V8":
		return true
	case "T4", "T6", "T9", "G1", "G8", "G9":
		return false
	}
	return len(rule) > 1 && strings.ContainsRune("LPTG", rune(rule[0])) && rule[1] >= '0' && rule[1] <= '9'
}
