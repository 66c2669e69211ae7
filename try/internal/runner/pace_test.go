package runner

import (
	"testing"
	"time"
)

func hold(a *instance, orders []order) { a.held = append(a.held, orders...) }

// flushing holds the orders, and passes them to a function at an interval.
func flushing(every time.Duration, flush func(*instance, []order)) script {
	return script{poll: hold, every: every, timer: func(a *instance) {
		flush(a, a.held)
		a.held = nil
	}}
}

func TestATrialFollowsThePaceOfASink(t *testing.T) {
	rareCommit := flushing(90*time.Second, func(a *instance, orders []order) { a.commit(orders...) })
	rareCommit.poll = func(a *instance, orders []order) {
		a.forward(orders...)
		hold(a, orders)
	}
	slow, byCount := flushing(2*time.Minute, copyOrders), flushing(2*time.Minute, copyOrders)
	byCount.poll = func(a *instance, orders []order) {
		if hold(a, orders); len(a.held) == 10 {
			a.timer(a)
		}
	}
	const restart = "brief: 1s kill app-1 for 1s"
	deployments{
		"a rare commit": {deployment{script: rareCommit, topics: onePartition, promises: once, scenario: "app: kill before commit"},
			fails + "broken: {kind: repeated, promise: once from orders to invoices}, remarks: [{code: slow-service, text: '~commit'}]"},
		"by count or time": {deployment{script: byCount, topics: onePartition, faults: restart}, passes + "remarks: [{code: slow-service, text: '~output'}]"},
		"the user's deadline": {deployment{script: slow, topics: onePartition, promises: atLeastOnce + ", within: 10s"},
			fails + "broken: {kind: lost, promise: within 10s from orders to invoices}"},
		"a slow result": {deployment{script: slow, topics: onePartition, promises: "same-result", faults: restart}, passes + "compared: [topic invoices]"},
		"beyond the limit": {deployment{script: flushing(20*time.Minute, copyOrders), topics: onePartition, faults: restart},
			passes + `remarks: [{level: gap, code: too-slow, text: '~ 120\ds'}]`},
	}.run(t)
}

// The first records of such a run come from another one, so that it knows the outputs and the pace.
func TestARunMayBeginWithoutRecords(t *testing.T) {
	const kill, rebalance = "app: kill before the first commit", "app: rebalance before the first commit"
	deployments{
		"several outputs": {deployment{script: picking(allItems), keys: two, topics: onePartition, promises: once, scenario: rebalance}, passes},
		"a slow sink":     {deployment{script: flushing(5*time.Minute, copyOrders), topics: onePartition, scenario: kill}, passes},
	}.run(t)
}

// The slow service needs longer than its deadline for a burst, and loses nothing.
func TestTheBurstOfAScenarioHasNoDeadline(t *testing.T) {
	slow := script{poll: func(a *instance, orders []order) {
		a.sleep(time.Second)
		copyOrders(a, orders)
	}}
	const promises = atLeastOnce + ", within: 30s"
	deployments{
		"a burst of a scenario": {deployment{script: slow, keys: two, promises: promises, faults: "brief: 0s burst for 0.1s"}, passes},
		"a burst of the user":   {deployment{script: slow, keys: two, promises: promises, faults: "0s burst for 0.1s"}, fails + "broken: {promise: ~^within}"},
	}.run(t)
}

// oddOrder comes after the first records.
const oddOrder = 11

func TestHabitsThatTheFirstRecordsHide(t *testing.T) {
	lateBatch := func(commits bool) script {
		return script{poll: func(a *instance, orders []order) {
			if orders[0].number() == oddOrder {
				a.held = orders
				a.after(5*time.Minute, func() {
					a.forward(a.held...)
					a.held = nil
				})
			} else {
				a.forward(orders...)
			}
			if a.held == nil || commits {
				a.commit(orders...)
			}
		}}
	}
	drops := script{poll: func(a *instance, orders []order) {
		if orders[0].number() != oddOrder {
			a.forward(orders...)
		}
		a.commit(orders...)
	}}
	calm := func(s script, promises string) deployment {
		return deployment{script: s, promises: promises, faults: "calm", strict: true}
	}
	deployments{
		"a late batch":       {calm(lateBatch(false), ""), passes},
		"after its commit":   {calm(lateBatch(true), ""), passes},
		"in the result":      {calm(lateBatch(true), "same-result"), passes},
		"before a deadline":  {calm(lateBatch(true), atLeastOnce+", within: 6m"), passes},
		"after the deadline": {calm(lateBatch(true), atLeastOnce+", within: 4m"), lostOrder},
		"a dropped record":   {calm(drops, ""), fails + "broken: {kind: lost, facts: [{code: waited-in-vain}]}"},
	}.run(t)
}
