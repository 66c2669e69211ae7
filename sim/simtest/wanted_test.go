package simtest

import (
	"strings"
	"testing"
	"time"

	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
	"trial/sim/simtest/internal/driver"
	"trial/sim/simtest/internal/testrun"
)

// expectations checks which configs expect a run's failure.
func expectations(t *testing.T, o *testrun.Outcome, wanted, others []Config) {
	t.Helper()
	for i, cfg := range append(wanted, others...) {
		if want := i < len(wanted); o.IsWanted(cfg.internal()) != want {
			t.Errorf("code %q, text %q: want %t for %v", cfg.WantCode, cfg.WantFailure, want, o.Fails)
		}
	}
}

func TestALossIsExpectedByItsCodeOrItsText(t *testing.T) {
	_, found := firstFailure(t, lossless(plan.ELRFeature, "0"), func(c *Cluster) {
		shop := c.Producer("shop", Acks("1"))
		shop.Send("orders", "", "order")
		c.Await(shop.Settled())
	})
	o := &driver.RanOf(found).Outcome
	expectations(t, o,
		[]Config{{WantCode: "lost"}, {WantCode: "acks-1"}, {WantFailure: "record is lost"}, {WantFailure: "unsafe: acks=1"},
			{WantCode: "lost", WantFailure: "acks=1"}},
		[]Config{{}, {WantFailure: "records are lost"}, {WantCode: "repeated"}, {WantCode: "acks"}, {WantCode: "lost", WantFailure: "acks=0"}, {WantCode: "acks-0", WantFailure: "acks=1"}})
	if line := o.CodeLine(); !strings.Contains(line, "lost, acks-1 ") {
		t.Errorf("the report has %q", line)
	}
}

func TestAViolatedGuaranteeIsExpectedByItsCodeOrItsText(t *testing.T) {
	o, _ := runTold(t, storyConfig(NoFaults, "2"), 1, txnProcessor(afterTxn, "kill billing-1 after commit for 1s"))
	expectations(t, &o,
		[]Config{{WantCode: "repeated"}, {WantCode: "offsets-not-transactional"}, {WantFailure: "in bills more than once"},
			{WantFailure: "billing-1 consumed it (group billing)"}},
		[]Config{{WantCode: "lost"}, {WantFailure: "not in bills"}, {WantFailure: "acks=1"}, {WantFailure: "delivered twice"}})
}

func TestWantFailureMatchesOnlyWhatTheReportPrints(t *testing.T) {
	r, a, o := try(t, Config{Topics: orders}, func(c *Cluster) error {
		shop, billed := c.Producer("shop"), c.Effects("billed")
		c.Service("billing", 1, func(p *Process) error { // it drops one order, and never commits
			in := p.GroupConsumer("billing", "orders", Earliest, ManualCommit)
			for {
				for _, order := range in.Poll(time.Second) {
					if order.Value != "b" {
						billed.Add(order.Value)
					}
				}
			}
		})
		for _, value := range []string{"a", "b", "c"} {
			shop.Send("orders", "", value)
		}
		c.Await(shop.Settled())
		c.Calm()
		billed.Within(10*time.Second, c.Acked("orders"))
		return nil
	})
	expectations(t, &o, []Config{{WantFailure: "billed.Within"}},
		[]Config{{WantFailure: "committed before its work"}, {WantFailure: "no consumer has received it"}})

	// The HTML report has more lines than go test prints.
	const hidden = "an event that only the HTML report has"
	whole := o.Fails[0].Text + "\n  " + hidden
	o.Fails[0].Text = whole
	report := gotest.Text(r.Describe(a, &o, &o, driver.Shrinking{}))
	for line := range strings.SplitSeq(whole, "\n") {
		if line = strings.TrimSpace(line); o.IsWanted(Config{WantFailure: line}.internal()) && !strings.Contains(report, line) {
			t.Errorf("%q matches, but the report is:\n%s", line, report)
		}
	}
}
