package cluster_test

import (
	"strings"
	"testing"

	"trial/client"
	"trial/client/workload"
	"trial/sim/cluster"
)

// Plans have groups with the classic protocol, with the new one, and with both. Their text reads back.
func TestPlansNameTheProtocolOfGroups(t *testing.T) {
	kinds := map[string]int{}
	for seed := range uint64(100) {
		for _, sc := range []string{"transactions", "pipelines"} {
			p, err := cluster.Draw(seed, cluster.Options{Scenario: sc})
			if err != nil {
				t.Fatal(err)
			}
			var of [4][2]int // by group and protocol
			for _, c := range p.Clients {
				if c.Role == workload.Worker {
					of[c.Group][c.Protocol]++
				}
			}
			for _, n := range of {
				switch {
				case n[0] > 0 && n[1] > 0:
					kinds["both"]++
				case n[0] > 0:
					kinds["classic"]++
				case n[1] > 0:
					kinds["consumer"]++
				}
			}
			text := p.String()
			again, err := cluster.ParsePlan(text)
			if err != nil || again.String() != text {
				t.Fatalf("it reads back as another one (%v):\n%s", err, text)
			}
		}
	}
	if kinds["both"] < 30 || kinds["classic"] < 150 || kinds["consumer"] < 100 {
		t.Errorf("groups: %v", kinds)
	}
}

func TestOnlyWorkersHaveAProtocol(t *testing.T) {
	p, _ := cluster.Draw(1, cluster.Options{Scenario: "transactions"})
	for line, want := range map[string]string{
		"client   c1 producer protocol=consumer": "only clients with the role worker are in groups",
		"client   c1 producer protocol=newest":   "protocol=newest: must be classic or consumer",
	} {
		text := strings.Replace(p.String(), "client   c1 producer", line, 1)
		if _, err := cluster.ParsePlan(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error %v, want %q", line, err, want)
		}
	}
	if got := client.ConsumerProtocol.String(); got != "consumer" {
		t.Errorf("it is called %q", got)
	}
}
