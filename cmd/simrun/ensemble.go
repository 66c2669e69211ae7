package main

import (
	"fmt"
	"time"

	"trial/internal/phrase"
	"trial/sim/cluster/run"
)

// acknowledged says how much the clients of a run have done.
func acknowledged(r *run.Result) string {
	if r.Plan.Engine.IsEnsemble() {
		return fmt.Sprintf("%s writes acknowledged, %s reads answered", group(r.Acked), group(r.Delivered))
	}
	if r.Plan.Engine != nil && r.Lost+r.Duplicated == 0 && (r.Failed() || r.Accepted != nil) { // "0 lost" would seem to deny a violation
		return fmt.Sprintf("%s records acknowledged, %s delivered", group(r.Acked), group(r.Delivered))
	}
	return fmt.Sprintf("%s records acknowledged, %s delivered, %d lost and %d duplicated within what Kafka allows",
		group(r.Acked), group(r.Delivered), r.Lost, r.Duplicated)
}

// endEnsemble is the summary of simrun run for ZooKeeper alone.
func (r *textReport) endEnsemble(verdicts string, wall time.Duration) {
	total, p := r.total, &r.plan
	total.Plan = r.plan
	r.out.Say(4, fmt.Sprintf("%s of %d seeds: %s of %s", verdicts, r.seeds, phrase.Count(int(p.Brokers), "server"), p.Engine.Name))
	r.out.Say(4, fmt.Sprintf("  %s virtual in %.1fs, %s events", time.Duration(total.Virtual).Round(time.Second), wall.Seconds(), group(total.Events)))
	r.out.Say(4, fmt.Sprintf("  %s faults injected (%s skipped), %s elections, %s power failures",
		group(total.Faults), group(total.Skipped), group(total.Elections), group(total.Blackouts)))
	r.out.Say(4, "  "+acknowledged(&total))
	r.out.Say(4, "  rules: linearizable znodes, order in sessions, equal servers, progress")
	printEngineLimits(r.out, total.Notes, nil)
}
