package cluster_test

import (
	"strings"
	"testing"

	"trial/sim/cluster/plan"
)

func TestPromiseAndInspectAreReadInBothForms(t *testing.T) {
	const head = "plan 1\nfor 10s\nbrokers 3\nnet bytes.per.ms=1000 tcp.timeout=10s\ndisk bytes.per.ms=1000\ntopic t\ntopic u\n"
	old, err := plan.ParsePlan(head + "inspect true\nclient c1 worker topics=2 output=1 group=1 txn.id=1 promise=2\n")
	if err != nil {
		t.Fatal(err)
	}
	text := old.String()
	again, err := plan.ParsePlan(text)
	if err != nil || !again.Inspect || again.Clients[0] != old.Clients[0] || !strings.Contains(text, " promise=exactly-once") || !strings.Contains(text, "true  # ") {
		t.Errorf("%v\n%s", err, text)
	}
	if _, err := plan.ParsePlan(head + "client c1 worker promise=twice\n"); err == nil || !strings.Contains(err.Error(), "at-most-once") {
		t.Errorf("the error lists no values: %v", err)
	}
}

func TestABackslashContinuesALine(t *testing.T) {
	const head = "plan 1\nseed 1\nmode budget\nfor 10s\nbrokers 3\nnet bytes.per.ms=1000 tcp.timeout=10s\ndisk bytes.per.ms=1000\ntopic t partitions=1 replicas=3 \\\n  retention.ms=7 \\  \n  segment.ms=8\n"
	p, err := plan.ParsePlan(head + "# a comment \\\nfaults\n  5s kill n1 \\\n     for 2s\n")
	if err != nil {
		t.Fatal(err)
	}
	if got := p.String(); !strings.Contains(got, "retention.ms=7 segment.ms=8\n") || !strings.Contains(got, "5s  kill n1 for 2s\n") {
		t.Errorf("parsed as\n%s", got)
	}
	if _, err := plan.ParsePlan(head + "brokers many\nfaults\n"); err == nil || !strings.Contains(err.Error(), "line 11") {
		t.Errorf("the error has another line: %v", err)
	}
}
