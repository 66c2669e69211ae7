package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"trial/checks"
	"trial/client/workload"
	"trial/internal/phrase"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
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

// printBrief prints the summary below the verdict, without -v. A failure vouches for nothing, so it lists no checks.
func (r *textReport) printBrief() {
	r.out.Say(4, fmt.Sprintf("  %s faults injected, %s records acknowledged; -v prints more", group(r.total.Faults), group(r.total.Acked)))
	r.printForbiddenLosses()
	leftOut, notes := splitNotes(r.total.Notes)
	if r.failed == 0 {
		r.printClaims()
		r.printList("left out", leftOut, "; ")
		r.printAllowed()
	}
	r.printLossless()
	var differences []string
	for _, d := range r.sum.Differences {
		differences = xslices.AppendNew(differences, strings.TrimPrefix(checks.RuleTitle(d.Rule), d.Rule+" "))
	}
	r.printList("differences from Kafka (not failures)", differences, "; ")
	printEngineLimits(r.out, notes, nil)
	fmt.Fprint(r.out.W, r.sum.AcceptedText())
}

func (r *textReport) printList(title string, items []string, separator string) {
	if len(items) > 0 {
		r.out.Say(4, "  "+title+": "+strings.Join(items, separator))
	}
}

func (r *textReport) printClaims() {
	hidden := run.Unchecked(r.plan.Engine)
	idle := func(rule string) bool {
		return slices.Contains(hidden, rule) || !slices.ContainsFunc(r.total.Evaluations, func(e checks.Evaluation) bool { return e.Rule == rule && e.Evaluated > 0 })
	}
	var checked, unchecked []string
	for _, c := range claims {
		if slices.ContainsFunc(c.rules, idle) || c.needs != nil && !c.needs(r.had) {
			unchecked = append(unchecked, c.words)
		} else {
			checked = append(checked, c.words)
		}
	}
	r.printList("checked", checked, ", ")
	r.printList("not checked", unchecked, ", ")
	var excused []string
	for _, rules := range r.total.Excused { // unordered: claimsOf sorts
		excused = slices.AppendSeq(excused, maps.Keys(rules))
	}
	r.printList("waived after known weaknesses of Kafka", claimsOf(excused), ", ")
	r.printList("waived after damage to internal logs", claimsOf(r.suspendedRules), ", ")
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

// printAllowed prints the losses and duplicates that fail no run.
func (r *textReport) printAllowed() {
	if r.lostNothing() {
		r.out.Say(4, "  no acknowledged record was lost")
	}
	var byAcks []string // these surprise nobody, so only -v prints their replay commands
	for _, c := range r.losses {
		lost := phrase.Count(c.lost, "record") + " lost " + c.why()
		if c.of == checks.CaseAcksZero || c.of == checks.CaseAcksOne {
			byAcks = append(byAcks, lost)
			continue
		}
		r.out.Say(4, "  allowed by Kafka: "+lost+", in "+phrase.Count(c.seeds, "seed"))
		r.replay(4, "replay", c.example)
	}
	r.printList("allowed by Kafka", byAcks, ", ")
	weak := xslices.Map(r.duplicates, func(c lossCause) string {
		return fmt.Sprintf("%s written twice by an idempotent producer (%s)", phrase.Count(c.lost, "record"), c.of)
	})
	effects := xslices.Map(r.unmarked, func(c lossCause) string { return phrase.Count(c.lost, "record") + " " + c.of })
	if len(effects) > 0 {
		weak = append(weak, phrase.List(effects, "and")+", because Kafka can drop a transaction marker")
	}
	title := "known Kafka weakness"
	if r.plan.Engine == nil {
		title += ", reproduced by Trial"
	}
	for _, finding := range weak {
		r.out.Say(4, "  "+title+": "+finding)
	}
}

// splitNotes returns the subjects of the notes "left out: SUBJECT: REASON", and the other notes. It only shortens them for the reader.
func splitNotes(notes []string) (leftOut, others []string) {
	for _, note := range notes {
		if rest, is := strings.CutPrefix(note, "left out: "); is {
			what, _, _ := strings.Cut(rest, ": ")
			leftOut = xslices.AppendNew(leftOut, what)
		} else {
			others = append(others, note)
		}
	}
	return leftOut, others
}
