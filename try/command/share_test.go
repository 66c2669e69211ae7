package command

import (
	"context"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
)

// share handles the records of a poll in a share group.
func (s testService) share(cl *kgo.Client, orders []*kgo.Record) {
	if s.is("accept-first") || s.is("seldom") && isSeldom(orders) {
		cl.MarkAcks(kgo.AckAccept, orders...)
		_ = cl.FlushAcks(context.Background())
	}
	for _, order := range orders {
		switch poison := string(order.Key) == "rec-7"; {
		case poison && s.is("reject"):
			order.Ack(kgo.AckReject)
		case poison && s.is("release"):
			order.Ack(kgo.AckRelease)
		default:
			s.process(cl, order)
		}
	}
	cl.MarkAcks(kgo.AckAccept)
	_ = cl.FlushAcks(context.Background())
}

func TestTryJudgesShareConsumers(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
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
		{"rejects", one + "--faults,none", "reject", cli.ExitFail, []string{"app-1 rejected it", "the group should have a dead-letter topic"}},
		{"releases", one + "--faults,none", "release", cli.ExitFail, []string{"delivery 1 went to app-1, and at .* app-1 released it", "archived it, because delivery 5 was the last one"}},
		{"letters that the promise lacks", one + letters + "--faults,none", "reject", cli.ExitFail, []string{"began to write a dead letter", "only if the promise names the dead-letter topic"}},
		{"letters", one + letters + "--dead-letter,dlq.orders,--promise,once,--faults,none", "release", cli.ExitPass, []string{"PASS", "Kafka's default is latest"}},
		{"faults use up the deliveries", one + "--group-config,g:share.delivery.count.limit=2,--faults,2s kill app-1 before send for 1s; 2.5s kill app-1 before send for 0.5s", "", cli.ExitPass, []string{
			"PASS", "Faults used up the deliveries",
		}},
		{"no group", one + "--group-config,share.delivery.count.limit=2", "", cli.ExitUsage, []string{"write the group, a colon"}},
		{"wrong config", one + "--group-config,g:share.delivery.count.limit=20", "", cli.ExitUsage, []string{"group g: share.delivery.count.limit must be"}},
		{"wrong topic", one + "--group-config,g:errors.deadletterqueue.topic.name=dead", "", cli.ExitUsage, []string{"dlq.dead"}},
	} {
		t.Run(x.name, func(t *testing.T) {
			t.Parallel()
			code, output := tryService(t, x.flags, "share "+x.service)
			expect(t, code, strings.Join(strings.Fields(output), " "), x.code, x.want...)
		})
	}
}

func TestTryReadsGroupsFromItsFile(t *testing.T) {
	needVirtualTime(t)
	t.Parallel()
	code, output := tryFile(t, `
groups:
  g:
    config: {errors.deadletterqueue.topic.name: dlq.orders, errors.deadletterqueue.copy.record.enable: true, share.auto.offset.reset: latest}
services:
  app: {command: SERVICE share reject}
load: [{topic: orders}]
promises: [at-least-once: {topic: invoices, dead_letter: dlq.orders}]
faults: 2s kill leader of orders-0 for 3s
`, nil)
	if expect(t, code, output, cli.ExitPass, "PASS"); strings.Contains(output, "Kafka's default is latest") {
		t.Errorf("the file has chosen the start of the group:\n%s", output)
	}
}
