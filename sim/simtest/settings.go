package simtest

import (
	"slices"
	"strings"

	"trial/internal/service/rounds"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// differences returns the settings of a plan that differ from Kafka's defaults, except for those that each run of the test has.
func (c Config) differences(p *plan.Plan) rounds.Differences {
	usual := plan.Plan{Brokers: int32(c.Brokers), Settings: settings(c.cluster().Usual())}
	usual.ServeShareGroups()
	return slices.DeleteFunc(rounds.DifferencesOf(p), func(d rounds.Difference) bool { return d.Topic == "" && d.Value == usual.Setting(d.Key) })
}

// needs returns the names of the settings without which the best attempt does not fail in the same way.
// The attempt keeps all its settings, because the test function may rely on them. These runs do not count for the limits of shrinking.
func (s *shrinker) needs() []string {
	names := []string{}
	fails := func(p plan.Plan, _ rounds.Differences) bool {
		a := s.best
		a.plan = p
		return s.try(a)
	}
	for _, d := range s.r.cfg.differences(&s.best.plan).Needed(s.best.plan, fails) {
		a := s.best
		a.plan = a.plan.Clone()
		if d.Reset(&a.plan); s.allowsLoss(d) || s.decidesOnOtherSeeds(s.best, a) {
			names = append(names, d.Name())
		}
	}
	return names
}

// allowsLoss reports whether the brokers have lost records in a way that only this setting allows. Such losses rarely recur on other seeds.
func (s *shrinker) allowsLoss(d rounds.Difference) bool {
	o := ranOf(s.found)
	return slices.ContainsFunc(o.Durability.Risks, func(r run.Risk) bool { return r.Setting == d.Key+"="+d.Value && run.Allows(r, &o.result) })
}

// decidesOnOtherSeeds reports whether most other seeds fail with a setting, and none fails without it. Any setting can change the
// timing of one run, and so hide a race that has nothing to do with it.
func (s *shrinker) decidesOnOtherSeeds(with, without attempt) bool {
	const seeds = 5
	failures := func(a attempt) (n int) {
		for range seeds {
			a.plan.Seed++
			fails := s.Try(s.candidate(a))
			if fails {
				n++
			}
		}
		return n
	}
	return failures(without) == 0 && failures(with) > seeds/2
}

// settings lists the non-default settings that a failure needs. If those are not known, Live lists all. Run may have many
// random ones, and lists none.
func (r *runner) settings(a attempt) string {
	all, head := r.cfg.differences(&a.plan), "config: this run used "
	if a.needs != nil {
		all = slices.DeleteFunc(all, func(s rounds.Difference) bool { return !slices.Contains(a.needs, s.Name()) })
		head = "config: needed to reproduce this, but not necessarily wrong: "
	}
	if len(all) == 0 || a.needs == nil && !r.live {
		return ""
	}
	return head + strings.Join(xslices.Map(all, rounds.Difference.String), ", ") + "\n"
}
