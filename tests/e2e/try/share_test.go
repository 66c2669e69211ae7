package try

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTryJudgesShareConsumers(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const one, letters = "--out,invoices,--replicas,1,--partitions,1,--shrink-runs,0,", "--group-config,g:errors.deadletterqueue.topic.name=dlq.orders,"
	for _, x := range []struct {
		name, flags, service string
		code                 int
		want                 []string
	}{
		{"accepts too early", one + prompt + ",--faults,2s kill app-1 after commit for 1s", "accept-first", cli.ExitFail, []string{`broken: {code: commit-before-work, events: [
			{kind: consumed, machine: app-1, group: g, count: 1, text: '~ 30s'}, {kind: share-ack, machine: app-1, outcome: accept, wrong: true},
			{kind: fault, fault: '~^kill app-1 after commit'}]}`}},
		{"repeats", one + "--promise,once,--faults,2s kill app-1 before commit for 1s", "", cli.ExitFail, []string{duplicated, `broken: {code: redelivered-by-share-group, events: [
			{kind: consumed, machine: app-1, group: g}, {kind: share-end, machine: app-1, outcome: closed}, {kind: consumed, again: true, text: '~delivery 2'}]}`}},
		{"rejects", one + "--faults,none" + soon, "reject", cli.ExitFail, []string{
			"broken: {code: share-rejected, cause: no-dead-letters, events: [{kind: share-ack, machine: app-1, outcome: reject}]}, should: '~errors.deadletterqueue.topic.name'"}},
		{"releases", one + "--faults,none" + soon, "release", cli.ExitFail, []string{`broken: {code: share-delivery-limit, events: [
			{kind: consumed, machine: app-1, count: 1, text: '~released'}, {kind: share-end, outcome: released}, {kind: share-end, outcome: archived, count: 5}]}`}},
		{"letters that the promise lacks", one + letters + "--faults,none" + soon, "reject", cli.ExitFail, []string{"broken: {events: [{kind: dead-letter}], doubts: [{code: dead-letter-written}]}"}},
		{"letters", one + letters + "--dead-letter,dlq.orders,--promise,once,--faults,none", "release", cli.ExitPass, []string{passed}},
		{"latest skips records after a restart", one + prompt + ",--partitions,30,--faults,0.1s kill app-1 for 8s", "", cli.ExitFail, []string{
			"broken: {code: share-start-offset}, should: '~share.auto.offset.reset=earliest'"}},
		{"faults use up the deliveries", one + "--group-config,g:share.delivery.count.limit=2,--faults,2s kill app-1 before send for 1s; 2.5s kill app-1 before send for 0.5s", "", cli.ExitPass, []string{
			passed, "remarks: [{code: records-excused, text: '~share.delivery.count.limit'}]"}},
	} {
		t.Run(x.name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.Service(t, x.flags, "share "+x.service)
			trytest.ExpectJSON(t, code, output, x.code, x.want...)
		})
	}
}

func TestTryReadsGroupsFromItsFile(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.File(t, `
groups:
  g:
    config: {errors.deadletterqueue.topic.name: dlq.orders, errors.deadletterqueue.copy.record.enable: true, share.auto.offset.reset: latest}
services:
  app: {command: SERVICE share reject}
load: [{topic: orders}]
promises: [at-least-once: {topic: invoices, dead_letter: dlq.orders}]
faults: 2s kill leader of orders-0 for 3s
`, nil)
	trytest.ExpectJSON(t, code, output, cli.ExitPass, passed)
}
