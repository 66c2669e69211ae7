package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"trial/checks"
	"trial/client/workload"
	"trial/engine/kafka/weakness"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/report"
)

// claim is a guarantee in the summary of a pass, such as "exactly-once". It is listed as checked only if each of its rules was evaluated.
type claim struct {
	words string
	rules []string
	needs func(subjectsOfPlans) bool // if not nil, the rules also count runs that lack the subject
}

const brokerInvariants = "broker invariants"

var claims = []claim{
	{"losses with acks=all", []string{"L3"}, func(s subjectsOfPlans) bool { return s.acksAll }},
	{"duplicates", []string{"L2"}, nil},
	{"order", []string{"L4"}, nil},
	{"linearizability", []string{"LIN"}, nil},
	{"consumer groups", []string{"G5", "G6"}, nil},
	{"transactions", []string{"T1"}, nil},
	{"exactly-once", []string{"T8"}, nil},
	{"share groups", []string{"S1"}, nil},
	{"ACLs", []string{"A1"}, nil},
	{"recovery after faults", []string{"V5"}, func(s subjectsOfPlans) bool { return s.faults }},
	{"progress with a node down", []string{"V17"}, nil},
	{"equal replicas", []string{"C1"}, func(s subjectsOfPlans) bool { return s.replicas }},
	{brokerInvariants, []string{"W1"}, nil},
}

// claimOfArea names the guarantees whose rules are in no claim.
var claimOfArea = map[checks.Area]string{
	checks.AreaLog: "delivery to consumers", checks.AreaLinearizability: "linearizability", checks.AreaTransactions: "transactions",
	checks.AreaGroups: "consumer groups", checks.AreaShares: "share groups", checks.AreaAccess: "ACLs", checks.AreaProgress: "recovery after faults",
}

// subjectsOfPlans says what at least one run has had.
type subjectsOfPlans struct{ acksAll, faults, replicas bool }

func (s *subjectsOfPlans) add(r *run.Result) {
	// Transactions have acks=all even with --acks 1. They do not vouch for the producers beside them.
	producers := xslices.Filter(r.Plan.Clients, func(c plan.Client) bool { return c.Role == workload.Producer })
	waitsForAll := len(producers) == 0 || slices.ContainsFunc(producers, func(c plan.Client) bool { return c.Acks == -1 })
	s.acksAll = s.acksAll || waitsForAll && r.Acked > r.AckedOne
	s.faults = s.faults || r.Faults > 0
	s.replicas = s.replicas || slices.ContainsFunc(r.Plan.Topics, func(t plan.Topic) bool { return t.Replicas > 1 })
}

// claimLines says which guarantees the runs have checked, and which not, or not to their end.
func (t *tally) claimLines() (l report.Lines) {
	hidden := run.Unchecked(t.total.Plan.Engine)
	idle := func(rule string) bool { return slices.Contains(hidden, rule) || t.evaluated(rule) == 0 }
	var checked, unchecked []string
	for _, c := range claims {
		if slices.ContainsFunc(c.rules, idle) || c.needs != nil && !c.needs(t.had) {
			unchecked = append(unchecked, c.words)
		} else {
			checked = append(checked, c.words)
		}
	}
	l.Add("checked", strings.Join(checked, ", "))
	l.Add("not checked", strings.Join(unchecked, ", "))
	waived := slices.Clone(t.suspendedRules)
	for _, rules := range t.total.Excused { // unordered: claimsOf sorts
		waived = slices.AppendSeq(waived, maps.Keys(rules))
	}
	l.Add("waived after weaknesses of Kafka or damaged internal logs", strings.Join(claimsOf(waived), ", "))
	return l
}

func (t *tally) evaluated(rule string) int64 {
	return cmp.Or(xslices.Find(t.total.Evaluations, func(e *checks.Evaluation) bool { return e.Rule == rule }), &checks.Evaluation{}).Evaluated
}

// claimsOf names what some rules promise, with the guarantees to clients first.
func claimsOf(rules []string) []string {
	var guarantees, others []string
	for _, rule := range checks.Rules() {
		own := xslices.Find(claims, func(c *claim) bool { return slices.Contains(c.rules, rule.Code) })
		switch {
		case !slices.Contains(rules, rule.Code):
		case rule.Class != checks.Guarantee:
			others = []string{brokerInvariants}
		case own != nil:
			guarantees = xslices.AppendNew(guarantees, own.words)
		default:
			guarantees = xslices.AppendNew(guarantees, cmp.Or(claimOfArea[rule.Area], rule.Name))
		}
	}
	return append(guarantees, others...)
}

// activityLines says what has happened in each part of Kafka, and how much of it was checked.
func (t *tally) activityLines() (l report.Lines) {
	add := func(subject string, isActive bool, happened string, areas ...checks.Area) {
		rules := xslices.Filter(checks.Rules(), func(r checks.RuleInfo) bool { return slices.Contains(areas, r.Area) })
		var used, times int64
		for _, r := range rules {
			n := t.evaluated(r.Code)
			used, times = used+min(n, 1), times+n
		}
		if isActive {
			l.Add(subject, fmt.Sprintf("%s; %d of %d rules checked, %s times", happened, used, len(rules), group(times)))
		} else {
			l.Add(subject, "none in these runs")
		}
	}
	a := &t.total.Activity
	add("replication", true, fmt.Sprintf("%s leader changes, %s ISR changes", group(t.total.Elections), group(t.total.ISRChanges)),
		checks.AreaLog, checks.AreaLinearizability, checks.AreaReplication, checks.AreaConvergence)
	add("groups", a.Rebalances+a.OffsetCommits > 0,
		fmt.Sprintf("%s rebalances, %s heartbeat stalls, %s committed offsets", group(a.Rebalances), group(a.StalledHeartbeats), group(a.OffsetCommits)), checks.AreaGroups)
	add("transactions", a.Begun > 0,
		fmt.Sprintf("%s begun, %s committed, %s aborted by their producers", group(a.Begun), group(a.Committed), group(a.Aborted)), checks.AreaTransactions)
	return l
}

// waiverLines names the rules that were waived, or had nothing to check.
func (t *tally) waiverLines() (l report.Lines) {
	for _, key := range slices.Sorted(maps.Keys(t.total.Excused)) {
		name, counts := key, t.total.Excused[key]
		if rows := xslices.Filter(weakness.All(), func(r weakness.Row) bool { return r.Case == key }); len(rows) > 0 {
			name = fmt.Sprintf("%s (loss case %s)", strings.Join(xslices.Map(rows, func(r weakness.Row) string { return string(r.Kind) }), " or "), key)
		}
		l.Add("checks waived after a known weakness of Kafka, "+name, strings.Join(xslices.Map(slices.SortedFunc(maps.Keys(counts), checks.CompareRules), func(rule string) string {
			return fmt.Sprintf("%s (%s)", checks.RuleTitle(rule), group(counts[rule]))
		}), "; "))
	}
	label, idle := "rules that checked nothing", slices.SortedFunc(maps.Keys(t.idle), checks.CompareRules)
	if t.seeds > 1 {
		label, idle = label+" (and in how many seeds)", xslices.Map(idle, func(rule string) string { return fmt.Sprintf("%s (%d)", rule, t.idle[rule]) })
	}
	l.Add(label, strings.Join(idle, ", "))
	return l
}
