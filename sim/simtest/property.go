package simtest

import (
	"slices"
	"strings"

	"trial/internal/escape"
	"trial/sim/cluster"
	"trial/sim/simtest/internal/property"
)

func init() { property.Run = runCase }

// runCase runs a case of rapid. It runs only once, because rapid does not repeat the draws of the function.
func runCase(c property.Case) (property.Outcome, error) {
	r := newRunner("", c.Config.(Config), c.Function)
	r.fn = withError(c.Function)
	if err := r.cfg.checkGuided("rapid", "-rapid.checks"); err != nil {
		return property.Outcome{}, err
	}
	p, err := r.cfg.planWith(c.Seed, func(p *cluster.Plan) { p.Faults = c.Faults(r.cfg.choices(p)) })
	if err != nil {
		return property.Outcome{}, err
	}
	a := attempt{plan: p}
	o := r.run(a, nil, "")
	if o.key() == "" {
		return property.Outcome{Text: escape.Text(strings.Join(append(o.lines, o.passLine()), "\n"))}, nil
	}
	return property.Outcome{
		Failed: true, Text: escape.Text(r.describe(a, &o, &o, shrinking{})), Faults: escape.Text(o.faults(0, 0)), Panic: o.panicked,
		Empty: !slices.ContainsFunc(o.fails, func(f failure) bool { return !strings.HasPrefix(f.key+" ", emptyKey+" ") }),
	}, nil
}
