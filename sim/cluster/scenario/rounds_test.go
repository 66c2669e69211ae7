package scenario

import (
	"slices"
	"strings"
	"testing"

	"trial/faults"
	"trial/sim/cluster/plan"
)

// These engines are never started.
var (
	newest = &plan.Engine{Name: "new", Release: [2]int{4, 4}, Metadata: plan.FromKRaft, KafkaLogs: true, Driver: true}
	oldest = &plan.Engine{Name: "old", Release: [2]int{2, 1}, Metadata: plan.FromZooKeeper, KafkaLogs: true, ZooKeepers: 3, Driver: true}
	middle = &plan.Engine{Name: "middle", Release: [2]int{3, 9}, Metadata: plan.FromZooKeeper, KafkaLogs: true, ZooKeepers: 1, Upgrade: "x", Driver: true}
)

func TestGeneratedPlansFitTheirEngine(t *testing.T) {
	for _, e := range []*plan.Engine{newest, middle, oldest} {
		hitsServer := false
		for _, sc := range Scenarios {
			for seed := range uint64(6) {
				p, err := Draw(seed, Options{Scenario: sc.Name, Engine: e, For: Rounds(3)})
				if refused := sc.Name == plan.Access; refused || err != nil {
					if !refused || err == nil {
						t.Errorf("%s on %s, seed %d: %v", sc.Name, e.Name, seed, err)
					}
					break
				}
				again, err := plan.ParsePlan(p.String())
				if again.SetEngine(e); err != nil || again.String() != p.String() {
					t.Fatalf("%s on %s, seed %d, changes when it is parsed: %v", sc.Name, e.Name, seed, err)
				}
				if len(p.Faults) > 3*mostPerRound+1 && sc.Name != Situations && sc.Name != plan.Comparable {
					t.Errorf("%s has %d faults in three rounds", sc.Name, len(p.Faults))
				}
				hitsServer = hitsServer || slices.ContainsFunc(p.Faults, func(f faults.Fault) bool {
					return f.Action == faults.Kill && f.Left[0].Node == plan.NodeName(p.Voters()[0])
				})
			}
		}
		if !hitsServer {
			t.Errorf("no plan for %s kills a controller or a ZooKeeper server", e.Name)
		}
	}
}

func TestAWrittenPlanIsRefusedWithLineAndReason(t *testing.T) {
	const start = "plan 1\nfor 9s\nbrokers 3\nnet latency=1ms bytes.per.ms=1000 tcp.timeout=9s\ndisk latency=1ms sync=1ms bytes.per.ms=1000\ntopic t partitions=1 replicas=3\n"
	for line, want := range map[string]string{
		"set trial.delete.records.stored=true":                      "set trial.delete.records.stored=true: only Trial's own engine",
		"kraft 1":                                                   "kraft 1: voters in the log",
		"faults\nafter 1 vote: kill n1 for 1s":                      "kill n1 for 1s: this exists only with KRaft",
		"faults\n4s hold alter-partition-answer from n1 for 1s":     "from Kafka 2.7 on",
		"faults\nafter 1 recovery start of t-0: power n2 for 1s":    "power n2 for 1s: neither the network nor the disk",
		"faults\nafter 1 ISR shrink of t-0: kill controller for 1s": "",
	} {
		p, err := plan.ParsePlan(start + line)
		if err != nil {
			t.Fatal(err)
		}
		if err = Override(&p, Options{Engine: oldest}); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", line, err, want)
		}
	}
}
