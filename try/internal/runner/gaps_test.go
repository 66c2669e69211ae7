package runner

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
)

func TestAPassClaimsOnlyWhatWasChecked(t *testing.T) {
	const typos = `at-least-once: {topic: invoices, where: 'value.amount > 0 or value.prority == "high"'},
  always: {in: invoices, that: 'value.itme != "nut" and value.error == nil'},
  always: 'all(items("invoices"), .value.colour != "red")',
  at-most-once: {ends: [{topic: invoices, where: 'value.stauts != "void"'}]}`
	t.Run("a field that no record had", func(t *testing.T) {
		const gap = "remarks: [{code: unknown-field, subject: field value.%s}]"
		deployment{promises: typos, faults: "calm", strict: true}.expect(t, fails+"shortfalls: '<5'", fmt.Sprintf(gap, "prority of orders"),
			fmt.Sprintf(gap, "itme of invoices"), fmt.Sprintf(gap, "colour of invoices"), fmt.Sprintf(gap, "stauts of invoices"))
	})

	result := func(hangs, commits bool) deployment {
		return deployment{promises: "same-result", faults: "calm", script: script{poll: func(a *instance, orders []order) {
			if hangs && orders[0].number() == oddOrder {
				a.steps = append(a.steps, func(func()) {})
			}
			if a.forward(orders...); commits {
				a.commit(orders...)
			}
		}}}
	}
	deployments{
		"nothing to check": {deployment{promises: "once: {topic: invoices, where: value.n < 0}, no-crash-loop", faults: "none"},
			"verdict: stuck, undone: [~nothing to check]"},
		"a hang in both runs":    {result(true, true), passes + "remarks: [{level: gap, code: commits-missing, subject: commits of group g, text: '~orders'}]"},
		"a hang without commits": {result(true, false), passes + "remarks: [{level: gap, code: input-changes-nothing, subject: effect of further input}]"},
		"no commits and no hang": {result(false, false), passes + "promises: [same-result], shortfalls: []"},
	}.run(t)
}

// users returns the lines of a file with a record and a tombstone for each user.
func users(n int) (lines string) {
	for i := range n {
		lines += fmt.Sprintf(`{"key":"user-%[1]d","value":{"name":"user-%[1]d"}}`+"\n"+`{"key":"user-%[1]d","value":null}`+"\n", i)
	}
	return lines
}

func TestWhatTombstonesRequire(t *testing.T) {
	skips := script{poll: func(a *instance, orders []order) {
		if orders[0].value != nil {
			a.forward(orders...)
		}
		a.commit(orders...)
	}}
	const oneKey = `{"key":"ann","value":{"id":"{{id}}"}}` + "\n" + `{"key":"ann","value":null}` + "\n"
	const byKey, byName = "at-least-once: {topic: invoices, by: key}, within: 20s", "once: {from: %s, topic: %s, by: field name, as: field name}, "
	const gap = "{level: gap, code: tombstones-without-id, subject: tombstones of %s}, "
	ofOrders, lines := fmt.Sprintf(gap, "orders"), users(12)+`{"key":"last","value":{"n":12}}`+"\n"
	deployments{
		"forwarded":          {deployment{lines: lines, promises: byKey, faults: "none"}, passes + "remarks: [{code: tombstones-without-id}]"},
		"dropped":            {deployment{script: skips, lines: lines, promises: byKey, faults: "none"}, fails + "broken: {kind: lost, headline: ~tombstone}"},
		"they share an id":   {deployment{lines: oneKey, promises: once, faults: "none"}, passes + "remarks: [" + ofOrders + "]"},
		"as the gap advises": {deployment{lines: oneKey, promises: `once: {topic: invoices, where: value != ""}`, faults: "none"}, passes + "shortfalls: []"},
		// Trial's producer sends the tombstones in orders, and the service those in invoices.
		"they have no id": {deployment{lines: users(3), promises: fmt.Sprintf(byName+byName, "orders", "invoices", "invoices", "orders"), faults: "none"},
			passes + "remarks: [" + ofOrders + fmt.Sprintf(gap, "invoices") + "]"},
	}.run(t)
}

func TestAMalformedRecordIsExemptButTheRestOfItsBatchIsNot(t *testing.T) {
	isMalformed := func(o order) bool { return !json.Valid(o.value) }
	abandons := script{drains: true, poll: func(a *instance, orders []order) {
		a.forward(orders[:slices.IndexFunc(append(orders, order{}), isMalformed)]...)
		a.commit(orders...)
	}}
	requeues := script{poll: func(a *instance, orders []order) {
		if o := orders[0]; !isMalformed(o) {
			a.forward(o)
		} else if !slices.ContainsFunc(a.held, func(seen order) bool { return slices.Equal(seen.key, o.key) }) {
			hold(a, orders)
			a.write("orders", o, o.value)
		}
		a.commit(orders...)
	}}
	const promises = atLeastOnce + ", within: 20s"
	deployments{
		"it abandons the batch":  {deployment{script: abandons, promises: promises, scenario: "malformed-record"}, fails + "broken: {kind: lost}"},
		"it requeues the record": {deployment{script: requeues, promises: promises, scenario: "malformed-record"}, passes},
	}.run(t)
}
