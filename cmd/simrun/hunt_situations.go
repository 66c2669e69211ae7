package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"trial/cmd/simrun/explore"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
	"trial/sim/cluster/situation"
)

// situationRounds is the default of --rounds for the scenario situations. Its runs start from a copy, so short ones cost little
// more, and shrink faster. Retention begins after 30 s in old releases.
const situationRounds = 2

// preferSituations makes situations the default scenario of other engines. An upgrade needs the rolling update of the others.
func (h *huntCommand) preferSituations(flags *pflag.FlagSet, o *explore.Options) error {
	e := o.Draw.Engine
	if e.OwnDesign() {
		// Its logs cannot show which losses other faults allow. Few of its requests are steps of situations, so other plans take turns.
		o.Draw.Mode = cmp.Or(o.Draw.Mode, plan.Budget)
		if !flags.Changed("scenario") && e.Upgrade == "" && o.Draw.For >= scenario.Rounds(1) {
			h.scenarios = []string{plan.All, plan.Core, scenario.Situations}
			return nil
		}
	}
	if e != nil && e.Upgrade == "" && !flags.Changed("scenario") {
		h.scenarios = []string{scenario.Situations}
	}
	if !slices.Equal(h.scenarios, []string{scenario.Situations}) {
		return nil
	}
	if !flags.Changed("rounds") && !flags.Changed("virtual") {
		o.Draw.For = scenario.Rounds(situationRounds) + 2*e.Offered().Failover
	}
	if least := scenario.Rounds(1); o.Draw.For < least {
		if flags.Changed("scenario") {
			return usagef("--virtual %v: the scenario %s needs at least %v", o.Draw.For, scenario.Situations, least)
		}
		h.scenarios = []string{plan.All}
	}
	return nil
}

// covered prints which situations have occurred.
func (r *huntReport) covered(sum *situation.Summary) {
	w := r.screen
	w.Say(0, "Fault scenarios that occurred, out of those derived from the runs so far:")
	for _, f := range sum.Families {
		text := fmt.Sprintf("  %d of %d: %s", len(f.Occurred), f.Known, f.Family)
		if f.Steps != nil {
			text += " (" + strings.Join(f.Steps, ", ") + ")"
		}
		w.Say(6, text)
		if !r.unreached {
			continue
		}
		for _, name := range f.Occurred {
			w.Say(8, "    occurred: "+name)
		}
		for _, name := range f.Missed {
			w.Say(8, "    did not occur: "+name)
		}
	}
	runs := xslices.Map(sum.Work, func(x situation.WorkSummary) string { return fmt.Sprintf("%s %d", x.Work, x.Runs) })
	if len(runs) > 0 {
		w.Say(4, "Runs by activity: "+strings.Join(runs, ", ")+".")
	}
	branches, why := r.hunt.Branches()
	if branches > 0 {
		w.Say(4, capital(times(branches, "run"))+" started from a snapshot of a warmed-up cluster.")
	}
	if why != nil {
		w.Say(4, "Some runs could not use the snapshot: "+why.Error())
	}
}

// timedNames returns the names of situations after their times.
func timedNames(list []situation.Situation) []string {
	return xslices.Map(list, func(s situation.Situation) string { return fmt.Sprint(s.From, " ", s) })
}
