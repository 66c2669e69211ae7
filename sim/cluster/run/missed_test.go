package run

import (
	"strings"
	"testing"

	"trial/sim/cluster/plan"
)

func TestEveryWrittenFaultWithoutEffectIsReported(t *testing.T) {
	const head = "plan 1\nmode budget\nfor 8s\ntopic orders partitions=2 replicas=3 min.insync.replicas=2\n"
	const producer = "do 1s producer shop topic=orders rate=10 acks=all\n"
	for _, c := range []struct{ name, lines, want string }{
		{"fired", "faults\n3s kill leader of orders-0 for 1s", ""},
		{"mistyped topic", "faults\n3s kill leader of order-0 for 1s", "order-0"},
		{"mistyped partition", "faults\n3s pause follower of orders-7 for 1s", "orders-7"},
		{"mistyped topic in an action", "do 3s kill leader of order-0", "order-0"},
		{"after the fault phase", "faults\n9s kill n1 for 1s", "9s kill n1"},
		{"after heal", "do 4s heal\nfaults\n5s kill n1 for 1s", "5s kill n1"},
		{"already down", "faults\n3s kill n1 for 3s\n4s pause n1 for 1s", "4s pause n1"},
		{"outside the budget", "faults\n3s power n1 for 3s\n4s power n2 for 1s", "4s power n2"},
		{"held", "faults\n3s hold produce-answer from leader of orders-1 for 1s", ""},
		{"nothing to hold", "faults\n3s hold txn-offsets-answer from n1 for 1s", "hold txn-offsets"},
		{"refused", "faults\n3s refuse produce at leader of orders-1 with any for 4s", ""},
		{"nothing to refuse", "faults\n3s refuse txn-offsets at n1 with any for 1s", "refuse txn-offsets"},
		{"a request that the node never sends", "faults\n3s hold produce from n1 for 1s", "hold produce"},
	} {
		p, err := plan.ParsePlan(head + producer + c.lines)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		r := Run(p, RunOptions{})
		if r.Verdict != Pass || len(r.Missed) != min(len(c.want), 1) || !strings.Contains(strings.Join(r.Missed, ""), c.want) {
			t.Errorf("%s: %s, with the missed faults %q; want one with %q", c.name, r.Verdict, r.Missed, c.want)
		}
	}
}
