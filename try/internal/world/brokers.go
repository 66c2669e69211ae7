package world

import (
	"trial/sim/cluster/plan"
	"trial/try/internal/checker"
)

// CheckBrokers ends the cluster, and hands its result to the checker.
func (w *World) CheckBrokers() {
	w.Enter("checking broker invariants")
	cutShort := w.Stage.Err() != nil
	w.Recording.Result = w.Live.Finish()
	o, res := &w.outcome, &w.Recording.Result
	o.Ruling = checker.Brokers(o.Ruling, res, o.Rounds, cutShort)
	o.BrokerLogs = map[string]string{}
	for i, log := range res.Logs {
		o.BrokerLogs[plan.LogNames(&res.Plan)[i]] = log.String()
	}
	o.Checks = map[string]int64{}
	for _, e := range res.Evaluations {
		if e.Evaluated > 0 {
			o.Checks[e.Rule] = e.Evaluated
		}
	}
}
