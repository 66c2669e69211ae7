package report_test

import (
	"strings"
	"testing"

	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
	"trial/sim/report/timeline"
)

func TestALongOutputKeepsTheLinesAroundTheWrongAct(t *testing.T) {
	const mostPrinted, longestPrinted = 5000, 500
	x := timeline.Extra{Output: []timeline.Printed{{At: 0, Machine: "n1", Text: strings.Repeat("€", longestPrinted)}},
		Story: explain.Story{Headline: "wrong", Steps: []explain.Step{{At: 2 * mostPrinted * 1000, Wrong: true}}}}
	for i := range 4 * mostPrinted {
		x.Output = append(x.Output, timeline.Printed{At: clock.Instant(i * 1000), Machine: "n2", Text: "line"})
	}
	d := timeline.OfTest(&recording.Recording{Plan: plan.Plan{Brokers: 2}}, x)
	n1, n2 := d.Output[0], d.Output[1:]
	if n1.Node != 0 || len(n1.Text) > longestPrinted+3 || !strings.HasSuffix(n1.Text, "€...") {
		t.Errorf("the line of n1 is %+v", n1)
	}
	first, middle, last := n2[0], n2[len(n2)/2], n2[len(n2)-1]
	if len(n2) != mostPrinted+2 || middle.At != 2*mostPrinted || !strings.Contains(first.Text, "earlier") || !strings.Contains(last.Text, "later") {
		t.Errorf("n2 has %d lines: %+v, %+v, %+v", len(n2), first, middle, last)
	}
}
