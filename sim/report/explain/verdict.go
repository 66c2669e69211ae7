package explain

import (
	"cmp"
	"fmt"
	"strings"

	"trial/checks"
	"trial/engine/kafka/view"
	"trial/internal/text/phrase"
	"trial/sim/report/recording"
)

// mostSteps is the number of steps of an explanation, with the wrong act, and without those of withPlan.
const mostSteps = 5

// mostLines is the number of lines that simrun explain prints.
const mostLines = 20

// Verdict explains the result of a run: its first violation, or what was lost within what the configuration
// allows.
func Verdict(r *recording.Recording) Story {
	switch {
	case r.Plan.Engine.IsEnsemble() && r.Result.Note == "":
		return ensembleStory(r)
	case len(r.Result.Violations) > 0:
		if r.Result.Violations[0].Rule == "LOSS" {
			if s, ok := allowedLoss(r); ok {
				return s
			}
		}
		return Violation(r, r.Result.Violations[0])
	case r.Result.Note == "" && r.Result.Accepted != nil:
		return Violation(r, r.Result.Accepted[0].Violation)
	case r.Result.Note != "":
		return Story{Tone: Broken, Headline: sentence(r.Result.Note), Offset: -1}
	}
	if s, ok := allowedLoss(r); ok {
		return s
	}
	return kept(r)
}

// kept tells the most important events of a run in which nothing was lost: what happened to a group that lost a
// member, or to the partition with the most leaders.
func kept(r *recording.Recording) Story {
	s := Story{Tone: Kept, Offset: -1}
	if f, at, _ := r.Facts.First(func(f view.GroupMemberRemoved) bool { return f.Why == "expired" }); at >= 0 {
		s = groupStory(r, f.Group, mostSteps)
	}
	name, led := "", map[string]int{"": 1}
	for _, f := range r.Facts.All(func(f view.BecameLeader) bool { return !strings.HasPrefix(f.Topic, "__") }) {
		p := nameOf(&f.TP)
		if led[p]++; led[p] > led[name] {
			name = p
		}
	}
	if s.Steps == nil && name != "" {
		s = narrator(r, name, "").partitionStory(mostSteps)
	}
	which := chosen(r.Plan.Engine == nil, "", " that can be checked on this engine")
	if logs := r.Result.LogStates; logs.Suspended() != nil {
		which = " that could still be checked"
		s.Headline = fmt.Sprintf("%s suspended, because %v. %s", phrase.Count(len(logs.Suspended()), "rule")+chosen(len(logs.Suspended()) == 1, " was", " were"), logs, s.Headline)
	}
	s.Headline = strings.TrimSpace(fmt.Sprintf("All guarantees%s were kept: %s, %s, none lost%s. %s", which, phrase.Count(r.Result.Faults, "fault"), phrase.Count(r.Result.Acked, "acknowledged record"), lostByGroups(r), s.Headline))
	return s
}

// lostByGroups qualifies "none lost" if groups have moved past records without processing them.
func lostByGroups(r *recording.Recording) string {
	var list []string
	x := r.Index()
	for _, g := range x.Groups() {
		n := 0
		for _, p := range x.Progress(g) {
			n += len(p.Lost())
		}
		if n > 0 {
			list = append(list, "group "+r.GroupName(g)+" skipped "+phrase.Count(n, "record"))
		}
	}
	return chosen(list == nil, "", " by the brokers, but "+enumerate(list))
}

// Violation explains one violation of a run. The last step is the wrong act.
func Violation(r *recording.Recording, v checks.Violation) Story {
	t := newTeller(r, v)
	t.did, t.promise = t.reason(), promiseOf(v.Rule, v.Fact)
	if r.Result.Described() {
		return t.fromRequests()
	}
	t.account()
	return Story{
		Tone: Broken, Headline: t.did, Rule: v.Rule, Name: cmp.Or(t.name, strings.TrimPrefix(checks.RuleTitle(v.Rule), v.Rule+" ")), Promise: t.promise, Did: t.did, Should: t.should,
		Steps:     append(t.withPlan(t.chosen(mostSteps-1)), Step{At: t.at, Node: t.culprit(), Text: t.did, Partition: t.v.Partition, Group: t.v.Group, Wrong: true, weight: 100}),
		Partition: t.v.Partition, Offset: t.v.Offset, Record: t.v.Record, Group: t.v.Group,
	}
}

// account finds the wrong act and what led to it.
func (t *teller) account() {
	// A rule of groups blames the node of a test's client only for the result of its own assignor.
	if ruleInfo(t.v.Rule).Area == checks.AreaGroups && t.isClient(t.v.Node) {
		t.should = "The assignor should have given each partition to exactly one member that subscribes to its topic."
		return
	}
	for _, key := range []string{t.v.Rule + "/" + t.v.Fact, t.v.Rule} {
		if tell := accounts[key]; tell != nil && (t.trigger != nil || key == t.v.Rule) {
			tell(t)
			break
		}
	}
	exited := ruleInfo(t.v.Rule).Area == checks.AreaProgress && t.exitedBrokers()
	switch {
	case t.only, exited && t.v.Partition == "" && t.v.Group == "":
	case ruleInfo(t.v.Rule).Area == checks.AreaShares:
		t.shareSteps(t.v.Offset)
	case t.v.Group != "":
		t.groupSteps()
		if t.part.topic == checks.GroupTopic {
			t.partitionSteps()
		}
	case t.v.Txn != "":
		t.txnSteps()
	case ruleInfo(t.v.Rule).Area == checks.AreaTransactions && t.v.Fact != "serve":
		t.txnRequests(t.writer())
	case t.v.Partition != "" && (t.v.Seq >= 0 || t.v.Record != 0):
		t.observed()
	case t.v.Partition != "":
		t.partitionSteps()
	default:
		t.quorumSteps()
	}
}
