package try

import (
	"testing"

	"trial/internal/cli"
)

func TestTryJudgesShareConsumers(t *testing.T) {
	const letters, lettersInFile = "--group-config,g:errors.deadletterqueue.topic.name=dlq.orders,", `
groups:
  g:
    config: {errors.deadletterqueue.topic.name: dlq.orders, errors.deadletterqueue.copy.record.enable: true, share.auto.offset.reset: latest}
services:
  app: {command: SERVICE share reject}
load: [{topic: orders}]
promises: [at-least-once: {topic: invoices, dead_letter: dlq.orders}]
faults: 2s kill leader of orders-0 for 3s
`
	share := func(flags, word string) call { return service("--out,invoices,"+single+","+flags, "share "+word) }
	cases{
		"accepts too early": share(prompt+",--faults,2s kill app-1 after commit for 1s", "accept-first").gives(cli.ExitFail, `broken: {code: commit-before-work, events: [
			{kind: consumed, machine: app-1, group: g, count: 1, text: '~ 30s'}, {kind: share-ack, machine: app-1, outcome: accept, wrong: true},
			{kind: fault, fault: '~^kill app-1 after commit'}]}`),
		"repeats": share("--promise,once,--faults,2s kill app-1 before commit for 1s", "").gives(cli.ExitFail, duplicated, `broken: {code: redelivered-by-share-group, events: [
			{kind: consumed, machine: app-1, group: g}, {kind: share-end, machine: app-1, outcome: closed}, {kind: consumed, again: true, text: '~delivery 2'}]}`),
		"rejects": share("--faults,none"+soon, "reject").gives(cli.ExitFail,
			"broken: {code: share-rejected, cause: no-dead-letters, events: [{kind: share-ack, machine: app-1, outcome: reject}]}, should: '~errors.deadletterqueue.topic.name'"),
		"releases": share("--faults,none"+soon, "release").gives(cli.ExitFail, `broken: {code: share-delivery-limit, events: [
			{kind: consumed, machine: app-1, count: 1, text: '~released'}, {kind: share-end, outcome: released}, {kind: share-end, outcome: archived, count: 5}]}`),
		"letters that the promise lacks": share(letters+"--faults,none"+soon, "reject").gives(cli.ExitFail, "broken: {events: [{kind: dead-letter}], doubts: [{code: dead-letter-written}]}"),
		"letters":                        share(letters+"--dead-letter,dlq.orders,--promise,once,--faults,none", "release").gives(cli.ExitPass, passed),
		"letters in a file":              file(lettersInFile).gives(cli.ExitPass, passed),
		"latest skips records after a restart": share(prompt+",--partitions,30,--faults,0.1s kill app-1 for 8s", "").gives(cli.ExitFail,
			"broken: {code: share-start-offset}, should: '~share.auto.offset.reset=earliest'"),
		"faults use up the deliveries": share("--group-config,g:share.delivery.count.limit=2,--faults,2s kill app-1 before send for 1s; 2.5s kill app-1 before send for 0.5s", "").gives(cli.ExitPass,
			passed, "remarks: [{code: records-excused, text: '~share.delivery.count.limit'}]"),
	}.run(t)
}
