package try

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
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
		{"accepts too early", one + "--faults,2s kill app-1 after commit for 1s", "accept-first", cli.ExitFail, []string{
			`app-1 acquired it as a member of share group g \(delivery 1, locked for 30s\)`, "app-1 accepted it, .* At that time it was not finished", "fault: kill app-1 after commit",
		}},
		{"repeats", one + "--promise,once,--faults,2s kill app-1 before commit for 1s", "", cli.ExitFail, []string{
			"in invoices more than once", "app-1 received it as a member of share group g", "the share session of app-1 ended, which released it", `again \(delivery 2\)`,
		}},
		{"rejects", one + "--faults,none" + soon, "reject", cli.ExitFail, []string{"app-1 rejected it", "the group should have a dead-letter topic"}},
		{"releases", one + "--faults,none" + soon, "release", cli.ExitFail, []string{"delivery 1 went to app-1, and at .* app-1 released it", "archived it, because delivery 5 was the last one"}},
		{"letters that the promise lacks", one + letters + "--faults,none" + soon, "reject", cli.ExitFail, []string{"began to write a dead letter", "only if the promise names the dead-letter topic"}},
		{"letters", one + letters + "--dead-letter,dlq.orders,--promise,once,--faults,none", "release", cli.ExitPass, []string{"PASS", "Kafka's default is latest"}},
		{"faults use up the deliveries", one + "--group-config,g:share.delivery.count.limit=2,--faults,2s kill app-1 before send for 1s; 2.5s kill app-1 before send for 0.5s", "", cli.ExitPass, []string{
			"PASS", "Faults used up the deliveries",
		}},
	} {
		t.Run(x.name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.Service(t, x.flags, "share "+x.service)
			trytest.Expect(t, code, trytest.Unbroken(output), x.code, x.want...)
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
	if trytest.Expect(t, code, output, cli.ExitPass, "PASS"); strings.Contains(output, "Kafka's default is latest") {
		t.Errorf("the file has chosen the start of the group:\n%s", output)
	}
}
