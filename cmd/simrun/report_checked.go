package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"trial/checks"
	"trial/engine/kafka/weakness"
	"trial/internal/cli"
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
		return fmt.Sprintf("%s rebalances, %s heartbeat stalls, %s committed offsets", group(a.Rebalances), group(a.StalledHeartbeats), group(a.OffsetCommits))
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

// checkedNothing returns the rules whose checkers ran, but had nothing to check.
func checkedNothing(r *run.Result) (rules []string) {
	for _, e := range r.Evaluations {
		if e.Evaluated+e.Failed == 0 && !slices.Contains(r.Unchecked, e.Rule) {
			rules = append(rules, e.Rule)
		}
	}
	return rules
}

// nameExcuse names the weakness behind a key of checks.Excused, with its loss case.
func nameExcuse(key string) string {
	rows := weakness.All()
	if i := slices.IndexFunc(rows, func(r weakness.Row) bool { return r.Case == key }); i >= 0 {
		return fmt.Sprintf("%s (loss case %s)", rows[i].Kind, key)
	}
	return key
}

// printExcused prints a line for each weakness of Kafka that has excused checks.
func printExcused(out *cli.Screen, indent string, excused checks.Excused) {
	for _, c := range slices.Sorted(maps.Keys(excused)) {
		var counts []string
		for _, rule := range slices.SortedFunc(maps.Keys(excused[c]), checks.CompareRules) {
			counts = append(counts, fmt.Sprintf("%s (%s)", checks.RuleTitle(rule), group(excused[c][rule])))
		}
		out.Say(2*len(indent), fmt.Sprintf("%schecks waived after a known weakness of Kafka, %s: %s", indent, nameExcuse(c), strings.Join(counts, "; ")))
	}
}

// printChecked prints the subjects, and what the rules have left out.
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
	printExcused(r.out, "  ", r.total.Excused)
	var idle []string
	for _, c := range r.idle {
		idle = append(idle, fmt.Sprintf("%s (%s)", c.of, group(c.seeds)))
	}
	if idle != nil {
		slices.SortFunc(idle, checks.CompareRules)
		r.out.Say(4, "  rules that checked nothing (and in how many seeds): "+strings.Join(idle, ", "))
	}
	for _, c := range r.suspended {
		r.out.Say(4, fmt.Sprintf("  in %d of %d seeds, faults damaged an internal log, which ended these checks early: %s", c.seeds, r.seeds, strings.Join(claimsOf(r.suspendedRules), ", ")))
		r.replay(4, "replay", c.example)
	}
}
