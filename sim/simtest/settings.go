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
func (s *shrinker) needs() (names []string) {
	var check func(part rounds.Differences)
	check = func(part rounds.Differences) {
		a := s.best
		a.plan = a.plan.Clone()
		for _, x := range part {
			x.Reset(&a.plan)
		}
		switch {
		case len(part) == 0 || s.try(a):
		case len(part) == 1:
			if s.allowsLoss(part[0]) || s.decidesOnOtherSeeds(s.best, a) {
				names = append(names, part[0].Name())
			}
		default:
			check(part[:len(part)/2])
			check(part[len(part)/2:])
		}
	}
	names = []string{}
	// The default of min.insync.replicas allows losses of its own, which would hide that this one needs another setting.
	all, isMinISR := s.r.cfg.differences(&s.best.plan), func(d rounds.Difference) bool { return d.Key == plan.MinISR }
	check(slices.DeleteFunc(slices.Clone(all), isMinISR))
	check(xslices.Filter(all, isMinISR))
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
		head = "config: the failure needs "
	}
	if len(all) == 0 || a.needs == nil && !r.live {
		return ""
	}
	return head + strings.Join(xslices.Map(all, rounds.Difference.String), ", ") + "\n"
}
