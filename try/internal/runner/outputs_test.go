package runner

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"trial/client"
)

var threeItems = []string{"bolt", "nut", "washer"}

func pick(a *instance, o order, items ...string) {
	for _, item := range items {
		a.write("invoices", o, fmt.Appendf(nil, `{"order":%q,"item":%q,"at":%d}`, o.key, item, a.WallMs()))
	}
}

// picking writes an output for each item of an order, and then commits.
func picking(items func(a *instance, o order) []string) script {
	return script{poll: func(a *instance, orders []order) {
		pick(a, orders[0], items(a, orders[0])...)
		a.commit(orders...)
	}}
}

func allItems(*instance, order) []string { return threeItems }

// rarelyFewer shows only after the first records.
func rarelyFewer(_ *instance, o order) []string {
	if o.number() > 5 && o.number()%3 == 0 {
		return threeItems[:2]
	}
	return threeItems
}

// ifLate has other items for an order that has waited.
func ifLate(items ...string) func(*instance, order) []string {
	return func(a *instance, o order) []string {
		if a.age(o) > 3*time.Second {
			return items
		}
		return threeItems
	}
}

// announces adds an output for each customer that the process has not seen yet.
func announces(a *instance, o order) []string {
	if slices.ContainsFunc(a.held, func(seen order) bool { return seen.number()%5 == o.number()%5 }) {
		return threeItems
	}
	a.held = append(a.held, o)
	return append(slices.Clone(threeItems), "welcome")
}

func TestARecordNeedsAllItsOutputs(t *testing.T) {
	commitsBetween := script{poll: func(a *instance, orders []order) {
		items := rarelyFewer(a, orders[0])
		pick(a, orders[0], items[0])
		a.commit(orders...)
		pick(a, orders[0], items[1:]...)
	}}
	auditsLate := script{poll: func(a *instance, orders []order) {
		picking(allItems).poll(a, orders)
		a.write("dead", orders[0], nil)
	}}
	killed := func(s script) deployment {
		return deployment{script: s, topics: "[orders, invoices, dead]", faults: killAfterCommit, strict: true}
	}
	const heldUp = "brief: 1s hold produce from app-1 for 7s; 7.5s reset app-1 | rest; 7.5s kill app-1 for 1s"
	deployments{
		"a commit between outputs": {killed(commitsBetween), fails + "broken: {kind: lost, cause: early-release, facts: [{code: outputs-counted}]}"},
		"another outcome":          {killed(picking(ifLate("declined"))), passes + "remarks: [{code: other-outcome}]"},
		"another topic":            {killed(auditsLate), fails + "remarks: [{code: unguarded-loss, subject: 'dead, consumed, after a crash'}]"},
		"an output that depends on a cache may be missing": {deployment{script: picking(announces), keys: two, faults: "brief: 0s stop app-1 for 9s", strict: true},
			passes + "remarks: [{code: outputs-not-counted}]"},
		"an attempt before a redelivery proves no loss": {deployment{script: picking(ifLate("washer")), keys: two, faults: heldUp},
			passes + "remarks: [{level: warning, code: missing-output, subject: invoices}]"},
	}.run(t)
}

func TestOnlyAvoidableDuplicatesWarn(t *testing.T) {
	rewinds := script{resume: func(_ *instance, _ client.TopicPartition, committed int64) int64 { return max(committed-1, 0) }}
	neverCommits := script{poll: func(a *instance, orders []order) { a.forward(orders...) }}
	doubles := script{poll: func(a *instance, orders []order) { copyOrders(a, slices.Repeat(orders, 2)) }}
	strict := func(s script, faults string) deployment {
		return deployment{script: s, keys: two, rate: 4, faults: faults, strict: true}
	}
	const warns = fails + "remarks: [{code: avoidable-duplicates, subject: %s}]"
	deployments{
		"a kill":        {strict(script{}, "brief: 1s kill app-1 before commit for 1s"), passes},
		"it rewinds":    {strict(rewinds, killAfterCommit), fmt.Sprintf(warns, "resumed-below-commit")},
		"never commits": {strict(neverCommits, "brief: 1s stop app-1 for 1s"), fmt.Sprintf(warns, "no-commit-at-handover")},
		"it doubles":    {strict(doubles, "none"), fmt.Sprintf(warns, "duplicate-without-fault in invoices")},
	}.run(t)
}

func TestAHandoverFollowsAScenarioThatMovedAPartition(t *testing.T) {
	keepsPosition := script{resume: func(a *instance, p client.TopicPartition, committed int64) int64 {
		if end, ok := a.fetched[p]; ok {
			return end
		}
		return committed
	}}
	staysRevoked := script{poll: func(a *instance, orders []order) {
		if a.forward(orders...); !a.lost[orders[0].TopicPartition] {
			a.commit(orders...)
		}
	}}
	in := func(scenario string, s script) deployment {
		return deployment{script: s, keys: two, topics: "{orders: {partitions: 2}, invoices: {partitions: 1}}", rate: 5, scenario: scenario, strict: true}
	}
	const moves = "app: partitions move away and come back"
	repeats := in(moves, keepsPosition)
	repeats.promises = once
	deployments{
		"stale position": {repeats, fails + "broken: {kind: repeated}, situations: [{name: '" + moves + "; then a handover', result: failed}]"},
		"stuck commit":   {in(moves, staysRevoked), fails + "remarks: [{code: stuck-commit}]"},
		"by its name":    {in(moves+"; then a handover", keepsPosition), fails + "remarks: [{subject: resumed-below-commit}]"},
	}.run(t)
}
