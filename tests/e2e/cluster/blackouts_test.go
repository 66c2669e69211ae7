package cluster_test

import (
	"strconv"
	"testing"

	"trial/client/workload"
	"trial/clock"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/testkit/sweep"
)

// syncsFirst reports whether all in-sync replicas sync a record before the producer gets its
// acknowledgement.
func syncsFirst(p *cluster.Plan) bool {
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Producer && c.Acks != -1 {
			return false
		}
	}
	return p.Setting("log.flush.interval.messages") == "1" && p.Setting("unclean.leader.election.enable") != "true"
}

// Power failures occur under load, on one broker or on all, and during recovery. Records that were
// synced before their acknowledgement are never lost. Other records may be lost only if the disks
// of all replicas that can be elected have lost them. The checkers report any other missing record
// (L3), and a log that has fewer records than were synced (W18).
func TestPowerFailures(t *testing.T) {
	t.Parallel()
	const each = 10 // average number of power failures in a run, at least
	var runs, blackouts, synced, syncedAcked, otherAcked, otherLost, recovered int64
	for _, seed := range sweep.Seeds(t, 1, 2) {
		o := cluster.Options{Scenario: "blackouts", Mode: cluster.Unbounded, For: 15 * clock.Second}
		p, err := cluster.Draw(seed, o)
		if err != nil {
			t.Fatal(err)
		}
		r := cluster.Run(p, cluster.RunOptions{})
		runs++
		blackouts += r.Blackouts
		for _, e := range r.Evaluations {
			if e.Rule == "W18" {
				recovered += e.Evaluated
			}
		}
		first := syncsFirst(&p)
		if first {
			synced++
			syncedAcked += r.Acked
		} else {
			otherAcked += r.Acked
			otherLost += r.Lost
		}
		if r.Failed() || first && r.Lost > 0 {
			t.Errorf("seed %s, synced before acknowledged: %v; %s, %d acknowledged records lost %v\nreplay: %s",
				plan.SeedString(seed), first, r.Sentence(), r.Lost, r.Losses, cluster.ReplayLine("replay", seed, o))
		}
	}
	t.Logf("%d power failures in %d runs, %d recoveries compared; %d records were synced before they were acknowledged, in %d runs, and none is missing; of %d others the configuration allowed %d to be lost",
		blackouts, runs, recovered, syncedAcked, synced, otherAcked, otherLost)
	if sweep.Fixed() && (blackouts < each*runs || synced == 0 || syncedAcked == 0 || recovered == 0) {
		t.Error("too little happened to mean anything, for " + strconv.FormatInt(runs, 10) + " runs")
	}
}
