package cluster_test

import (
	"reflect"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/client/workload"
	"trial/faults"
	"trial/sim/cluster"
	"trial/sim/cluster/scenario"
	"trial/sim/testkit/sweep"
)

func TestPlansPrintAndParseBack(t *testing.T) {
	t.Parallel()
	for _, seed := range sweep.Seeds(t, 0, 6) {
		for _, sc := range scenario.Scenarios {
			o := cluster.Options{Scenario: sc.Name, Mode: [...]cluster.Mode{cluster.Budget, cluster.Unbounded}[seed%2]}
			want, err := cluster.Draw(seed, o)
			if err != nil {
				t.Fatalf("seed %d, scenario %s: %v", seed, sc.Name, err)
			}
			got, err := cluster.ParsePlan(want.String())
			if err != nil {
				t.Fatalf("seed %d, scenario %s: %v\n%s", seed, sc.Name, err, want)
			}
			if !reflect.DeepEqual(want, got) {
				t.Fatalf("seed %d, scenario %s: a plan does not read back as printed (-want +got):\n%s", seed, sc.Name, cmp.Diff(want, got))
			}
		}
	}
}

func TestParsePlanSaysWhatIsWrongAndWhere(t *testing.T) {
	var p cluster.Plan
	for seed := uint64(1); p.Brokers != 3; seed++ {
		var err error
		if p, err = cluster.Draw(seed, cluster.Options{}); err != nil {
			t.Fatal(err)
		}
	}
	good := p.String()
	for _, c := range []struct{ old, new, want string }{
		{"plan     2", "plan     3", "line 1: plan: this build reads plans of versions 1 and 2"},
		{"plan     2\n", "", "a plan begins with the line"},
		{"brokers  3", "brokers  0", "a cluster has 1 to"},
		{"brokers  3", "brokers  many", "line 6: brokers"},
		{"mode     budget", "mode     reckless", "none of budget, lossless, unbounded"},
		{"buggify", "bugify", "line 7: bugify: unknown key"},
		{"client   c1 producer", "client   c1 dancer", "role \"dancer\""},
		{"rate=", "acks=7 rate=", "must be -1 (all), 0 or 1"},
		{"\nfaults", "\nfaults   5s kill n1\n", "faults: write each fault on a line of its own"},
		{"rate=", "rats=", "unknown setting"},
		{"replicas=3", "replicas=4", "with 3 brokers 1 to 3"},
		{"latency=", "latency=x", "duration"},
		{"\ndisk ", "\nnet      jitter=5s\ndisk ", "net: jitter=5s; it must be at least 0s and below 4s"},
		{"set      broker.session.timeout.ms=", "set      broker.session.timeout.ms=x", "broker.session.timeout.ms"},
	} {
		text := strings.Replace(good, c.old, c.new, 1)
		if text == good {
			t.Fatalf("the plan has no %q:\n%s", c.old, good)
		}
		if _, err := cluster.ParsePlan(text); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q for %q: error %v, want one that says %q", c.new, c.old, err, c.want)
		}
	}
	text := good + "  1s kill n7 for 1s\n"
	if _, err := cluster.ParsePlan(text); err == nil || !strings.Contains(err.Error(), "n7") {
		t.Errorf("a fault on a node that is not there: error %v", err)
	}
	text = good + "  1s kil n1 for 1s\n"
	line := strings.Count(text, "\n")
	if _, err := cluster.ParsePlan(text); err == nil || !strings.Contains(err.Error(), "line "+strconv.Itoa(line)) {
		t.Errorf("error %v does not name line %d", err, line)
	}
}

func TestOverridesReachThePlan(t *testing.T) {
	p, err := cluster.Draw(5, cluster.Options{Acks: "1", Set: []cluster.Setting{{Key: "min.insync.replicas", Value: "1"}, {Key: "broker.session.timeout.ms", Value: "7777"}}, Brokers: 5})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range p.Clients {
		if c.Role == workload.Producer && (c.Acks != 1 || c.Idempotent != 0) {
			t.Errorf("client %s has acks=%d idempotent=%d; want 1 and 0", c.Name, c.Acks, c.Idempotent)
		}
	}
	if got := p.Config(&p.Topics[0], "min.insync.replicas"); got != "1" {
		t.Errorf("min.insync.replicas = %q, want 1", got)
	}
	if got := p.Setting("broker.session.timeout.ms"); got != "7777" {
		t.Errorf("broker.session.timeout.ms = %q, want 7777", got)
	}
	for _, o := range []cluster.Options{{Acks: "2"}, {Scenario: "none"}, {Brokers: 99}, {Mutant: "REP-99"}, {Set: []cluster.Setting{{Key: "no.such.config", Value: "1"}}}} {
		if _, err := cluster.Draw(1, o); err == nil {
			t.Errorf("options %+v are accepted", o)
		}
	}
}

func TestSchedulesOfSmallClustersNameOnlyTheirNodes(t *testing.T) {
	for _, seed := range sweep.Seeds(t, 0, 6) {
		p, err := cluster.Draw(seed, cluster.Options{Brokers: 1 + int32(seed%3), Mode: cluster.Unbounded})
		if err != nil {
			t.Fatal(err)
		}
		if err := faults.Check(p.Faults, p.BrokerNames(), p.ClientNames()); err != nil {
			t.Fatal(err)
		}
	}
}
