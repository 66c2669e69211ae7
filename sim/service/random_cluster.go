package service

import (
	"fmt"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
)

// clusterForms are the random faults of a cluster, without their durations. They have the placeholders of clusterRow.
var clusterForms = []string{
	"cut {node} | {peers}", "cut {node} | {peers and watchers}", "cut {node} > {peers}", "cut {peers} > {node}", "cut {node} | {next}", "clog {node} | {peers}",
	"slow {node} | {peers} by 0.3s", "pause {node}", "stall {node}", "stop {node}", "kill {node}", "power {node}", "power {node} after ack",
	"power {peers}", "kill {all}", "power {all} after ack",
}

// withClusterRounds replaces some random rounds by rounds for the clusters: all of them if nothing else is under test, and otherwise
// every second one.
func (s *Setting) withClusterRounds(seed uint64, schedule Schedule) Schedule {
	if len(s.Clusters) == 0 {
		return schedule
	}
	r := engine.NewStream(seed, "try/cluster faults")
	for i, round := range schedule {
		schedule[i] = xslices.Filter(round, s.suitsClusters)
		if s.hasOnlyClusters() || i%2 == 0 || len(schedule[i]) == 0 {
			if own := s.clusterRound(r, &s.Clusters[r.Pick(len(s.Clusters))]); len(own) > 0 {
				schedule[i] = own
			}
		}
	}
	return schedule
}

// clusterRound draws up to three faults that may overlap. A cluster with volumes must keep its data under any such combination.
// One without them loses an instance's data with each restart, so its faults come alone.
func (s *Setting) clusterRound(r *engine.Stream, c *Service) (round Round) {
	forms, count := slices.Clone(clusterForms), 1
	if len(c.Machines) > 2 {
		forms = append(forms, "cut {half} | {other half}", "cut {node}, {next} | {beyond next}")
	}
	if syncs(c) {
		forms = append(forms, "power {node} before sync", "kill {node} after sync")
	}
	if hasVolumes(c) {
		count += r.Pick(3)
	}
	r.Shuffle(len(forms), func(i, k int) { forms[i], forms[k] = forms[k], forms[i] })
	l := &lister{Setting: s, of: c}
	for _, form := range forms {
		lasts := tenths(r.Between(500, []clock.Duration{3 * clock.Second, failover, slowFailover}[r.Pick(3)].Ms()))
		text := fmt.Sprintf("%v %s for %v", clock.Ms(r.Between(500, 9000)), c.rolesAround(r.Pick(len(c.Machines))).Replace(form), lasts)
		f := c.roundOf(text, 0)[0]
		// A process that one fault has ended can't meet another one.
		overlaps := func(o faults.Fault) bool { return f.Right == nil && o.Right == nil && sharesTarget(f, o) }
		if len(round) < count && l.allows(f) && !slices.ContainsFunc(round, overlaps) {
			round = append(round, f)
		}
	}
	return Round(faults.Schedule(round).Sorted())
}

func sharesTarget(a, b faults.Fault) bool {
	return slices.ContainsFunc(a.Left, func(t faults.Target) bool { return slices.Contains(b.Left, t) })
}
