package main

import (
	"fmt"
	"slices"
	"strings"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/internal/wire"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
)

// checkOptions draws plans before any of them runs. Most wrong options fail with any seed, but a setting may fail only with some
// workloads.
func checkOptions(first uint64, seeds int, o scenario.Options) error {
	const mostPlans = 250
	for i := range min(seeds, mostPlans) {
		if _, err := scenario.Draw(first+uint64(i), o); err != nil || len(o.Set) == 0 {
			return err
		}
	}
	if o.Engine != nil || o.Mutant != "" {
		return nil
	}
	return checkSettingsWork(o)
}

// checkSettingsWork returns an error if the user's settings keep clients from making progress even without faults. Every seed would
// then violate a rule, although the brokers only do as they were told.
func checkSettingsWork(o scenario.Options) error {
	errs, stalls := runWithoutFaults(o)
	if !stalls {
		return nil
	}
	// Blame only the settings that it needs.
	for _, s := range o.Set {
		fewer := o
		fewer.Set = slices.DeleteFunc(slices.Clone(o.Set), func(x plan.Setting) bool { return x == s })
		if others, stalls := runWithoutFaults(fewer); stalls {
			o, errs = fewer, others
		}
	}
	var keys []string
	for _, s := range o.Set {
		keys = append(keys, s.Key)
	}
	if keys == nil { // the seeds will report the bug
		return nil
	}
	return fmt.Errorf("with this value of %s, clients make no progress even without faults%s", strings.Join(keys, " and "), errs)
}

// runWithoutFaults runs the first seed, which in the default scenario has producers, groups and transactions. It returns the most
// frequent error of the clients and the last one that a node has logged, and whether the run failed for lack of progress.
func runWithoutFaults(o scenario.Options) (errs string, stalls bool) {
	o.For = plan.DefaultFor
	p, err := scenario.Draw(1, o)
	if err != nil {
		return "", false
	}
	p.Faults, p.Minority = nil, plan.Minority{}
	counts, frequent, logged := map[int16]int{}, int16(0), ""
	res := run.Run(p, run.RunOptions{
		OnHistory: func(e history.Event) {
			if e.Err > 0 {
				if counts[e.Err]++; counts[e.Err] > counts[frequent] {
					frequent = e.Err
				}
			}
		},
		OnLog: func(_ clock.Instant, _ engine.NodeID, level engine.Level, line string) {
			if level == engine.Error {
				logged = "; last error in the logs: " + line
			}
		},
	})
	if frequent != 0 {
		errs = "; brokers respond with " + wire.ErrorName(frequent)
	}
	if res.First() == "SETUP" {
		return errs + "; " + res.Violations[0].Reason, true
	}
	isProgress := func(r checks.RuleInfo) bool { return r.Code == res.First() && r.Area == checks.AreaProgress }
	return errs + logged, res.Verdict == run.Empty || slices.ContainsFunc(checks.Rules(), isProgress)
}
