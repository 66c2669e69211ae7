package main

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/internal/xslices"
	"trial/sim/cluster/run"
)

// subject is a part of Kafka for which the summary of a run says what has happened, and how much was checked.
type subject struct {
	name     string
	areas    []checks.Area
	happened func(*run.Result) string // "" for nothing
}

var subjects = []subject{
	{"replication", []checks.Area{checks.AreaLog, checks.AreaLinearizability, checks.AreaReplication, checks.AreaConvergence}, func(r *run.Result) string {
		return fmt.Sprintf("%s leader changes, %s ISR changes", group(r.Elections), group(r.ISRChanges))
	}},
	{"groups", []checks.Area{checks.AreaGroups}, func(r *run.Result) string {
		a := &r.Activity
		if a.Rebalances+a.OffsetCommits == 0 {
			return ""
		}
		return fmt.Sprintf("%s rebalances, %s stalls of heartbeats, %s committed offsets", group(a.Rebalances), group(a.StalledHeartbeats), group(a.OffsetCommits))
	}},
	{"transactions", []checks.Area{checks.AreaTransactions}, func(r *run.Result) string {
		a := &r.Activity
		if a.Begun == 0 {
			return ""
		}
		return fmt.Sprintf("%s begun, %s committed, %s aborted by their producers", group(a.Begun), group(a.Committed), group(a.Aborted))
	}},
}

// checked returns how many rules of the subject were evaluated, and how often.
func (s *subject) checked(counts []checks.Evaluation) string {
	var all, used, times int64
	for _, r := range checks.Rules() {
		if !slices.Contains(s.areas, r.Area) {
			continue
		}
		all++
		if e := xslices.Find(counts, func(e *checks.Evaluation) bool { return e.Rule == r.Code }); e != nil && e.Evaluated > 0 {
			used++
			times += e.Evaluated
		}
	}
	return fmt.Sprintf("%d of %d rules checked, %s times", used, all, group(times))
}

// printChecked prints the subjects, and how many seeds have ended rules early.
func (r *textReport) printChecked() {
	for _, s := range subjects {
		happened := s.happened(&r.total)
		if happened == "" {
			r.out.Say(4, "  "+s.name+": none in these runs")
			continue
		}
		r.out.Say(4, "  "+s.name+": "+happened)
		r.out.Say(4, "    "+s.checked(r.total.Evaluations))
	}
	for _, c := range r.suspended {
		r.out.Say(4, fmt.Sprintf("  in %d of %d seeds, some rules ended early because faults had damaged an internal log", c.seeds, r.seeds))
		r.replay(4, "replay", c.example)
	}
}
