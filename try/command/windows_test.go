package command

import (
	"context"
	"regexp"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
)

// seldomID comes after the first kills of the quick list. Their later ones meet larger batches.
const seldomID = "rec-53"

func isSeldom(orders []*kgo.Record) bool {
	return len(orders) == 1 && string(orders[0].Key) == seldomID
}

// seldom makes its mistake only for one record.
func (s testService) seldom(cl *kgo.Client, orders []*kgo.Record) {
	ctx, isWrong := context.Background(), isSeldom(orders)
	switch {
	case isWrong && s.is("keyed"):
		s = testService{"call"}
	case isWrong && s.is("unflushed"):
		for _, order := range orders {
			go s.process(cl, order)
		}
		time.Sleep(time.Millisecond)
		_ = cl.CommitRecords(ctx, orders...)
		return
	case isWrong:
		_ = cl.CommitRecords(ctx, orders...)
	}
	for _, order := range orders {
		s.process(cl, order)
	}
	_ = cl.CommitRecords(ctx, orders...)
}

const foundInWindow = `found by: \w+: kill in a window`

func TestTryKillsInTheWindowsOfItsRuns(t *testing.T) {
	tier.Need(t, tier.Long, "it searches with processes")
	needVirtualTime(t)
	for _, x := range []struct{ service, flags, faults, want string }{
		{"", "--out,invoices", "crashes", `should have committed at most.*sudden-kill app-. after commit`},
		{"unflushed", "--out,invoices", "all", "sudden-hold produce"},
		{"share", "--out,invoices", "crashes", "accepted it, .* At that time it was not finished"},
		{"print", `--lines,charged (\S+)`, "crashes", "has no effect"},
		{"call keyed", "--calls,/,--promise,once", "crashes", "more than one effect"},
	} {
		t.Run(x.service, func(t *testing.T) {
			t.Parallel()
			code, output := tryService(t, x.flags+",--situations,quick,--shrink-runs,2,--faults,"+x.faults, "seldom "+x.service)
			expect(t, code, output, cli.ExitFail, x.want)
			found := regexp.MustCompile(`(?s)` + foundInWindow + `.*?--faults '([^']*)'.*(hash: +\w+)`).FindStringSubmatch(output)
			if found == nil {
				t.Fatal(output)
			}
			code, output = tryService(t, x.flags+",--faults,"+found[1], "seldom "+x.service)
			expect(t, code, output, cli.ExitFail, found[2])
		})
	}
}

func TestTryKillsAfterAnEarlyResponse(t *testing.T) {
	tier.Need(t, tier.Long, "it searches with processes")
	needVirtualTime(t)
	t.Parallel()
	for mode, kind := range map[string]string{"seldom": "crashes", "at-once": "crashes,network"} {
		code, output := tryFile(t, `
services: {api: {command: SERVICE api `+mode+`, port: 8080}}
load: [{request: POST /orders, body: {order: "{{id}}"}}]
promises: [at-least-once: {topic: orders}]`, nil, "--situations", "replica-ends", "--faults", kind, "--shrink-runs", "0")
		expect(t, code, output, cli.ExitFail, "should have answered only when", foundInWindow)
	}
}

func TestAPassCountsItsWindows(t *testing.T) {
	tier.Need(t, tier.Long, "it searches with processes")
	needVirtualTime(t)
	t.Parallel()
	code, output := tryService(t, "--calls,/,--promise,once,--situations,quick,--faults,crashes", "call keyed")
	expect(t, code, output, cli.ExitPass, `windows: +\d+ commits checked, \d+ windows seen, [1-4] tried\n`)
}
