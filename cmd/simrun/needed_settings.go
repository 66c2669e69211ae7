package main

import (
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/service/rounds"
)

// neededSettings returns the configs of a failed run, as key=value for --set, that cannot be reset to Kafka's defaults without
// ending its failure. It returns nil if stop ends the search.
func neededSettings(failed *run.Result, stop func() bool) []string {
	configs := slices.DeleteFunc(rounds.DifferencesOf(&failed.Plan), func(d rounds.Difference) bool { return d.Key == "broker.rack" }) // racks are topology
	needed := configs.Needed(failed.Plan, func(p plan.Plan, reset rounds.Differences) bool {
		return !stop() && failsWith(p, func(r *run.Result) bool {
			return r.First() == failed.First() && (reset[0].Key == plan.MinISR || hasLossCases(r, failed))
		})
	})
	if stop() {
		return nil
	}
	list := []string{}
	for _, d := range needed {
		list = xslices.AppendNew(list, d.Key+"="+d.Value)
	}
	return list
}

// failsWith reports whether a plan fails. Other configs change the timing, so in mode lossless an aimed power failure may also
// take the place of the last fault.
func failsWith(p plan.Plan, same func(*run.Result) bool) bool {
	res := run.Aimed(p)
	if n := len(p.Faults); !same(&res) && p.Mode == plan.Lossless && n > 0 {
		p.Faults = p.Faults[:n-1]
		res = run.Aimed(p)
	}
	return same(&res)
}

// hasLossCases reports whether a run has each kind of loss of another one.
func hasLossCases(r, of *run.Result) bool {
	return !slices.ContainsFunc(of.Losses, func(want run.LossLine) bool {
		return !slices.ContainsFunc(r.Losses, func(l run.LossLine) bool { return l.Case == want.Case })
	})
}
