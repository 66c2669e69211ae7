package strimzi

import (
	"bytes"
	"fmt"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/strimzi"
	"trial/sim/testkit/sweep"
)

// A rolling restart must not lose or block partitions with three replicas. The same holds for the
// removal of an empty broker.
func TestUpdatesAreSurvived(t *testing.T) {
	for _, c := range []struct{ name, from, to string }{{"grows", "shop-persistent.yaml", "shop-update.yaml"}, {"shrinks", "shop-update.yaml", "shop-persistent.yaml"}} {
		from, file := load(t, c.from), read(t, c.to)[0]
		file.Data = bytes.Replace(file.Data, []byte("\nspec:\n"), []byte("\nspec:\n  cruiseControl: {autoRebalance: [{mode: remove-brokers}]}\n"), 1)
		to, err := strimzi.Load(file)
		if err != nil {
			t.Fatal(err)
		}
		from.Topics = []plan.Topic{{Name: "orders", Partitions: 6, Replicas: 3}}
		from.Set("replica.lag.time.max.ms", "9000") // this config needs a restart of the nodes
		ch, err := from.Update(to, 3)
		if err != nil {
			t.Fatal(err)
		}
		var runs []run.Result
		for _, seed := range sweep.Seeds(t, 1, 1) {
			p, err := from.Plan(ch.Question(), seed, 3)
			if err != nil {
				t.Fatal(err)
			}
			if again, err := plan.ParsePlan(p.String()); err != nil || again.String() != p.String() {
				t.Fatalf("the plan does not read back: %v\n%s", err, p)
			}
			runs = append(runs, run.Run(p, run.RunOptions{}))
		}
		if a := from.Judge(ch.Question(), runs); a.Word != strimzi.Survives || !ch.Rolls {
			t.Errorf("%s: %s (%s), no writes for %v", c.name, a.Word, a.Reason, a.Write.Length())
		}
	}
}

// Topics are created, extended, reconfigured and deleted while clients work. No partition may
// block, and the new partitions must receive records.
func TestUpdatesOfTopicsAreSurvived(t *testing.T) {
	shop, to := load(t, "shop-persistent.yaml", "topics.yaml"), load(t, "shop-persistent.yaml", "topics.yaml")
	to.Topics = []plan.Topic{{Name: "orders", Partitions: 9, Replicas: 3, Configs: to.Topics[0].Configs}, {Name: "returns", Partitions: 3, Replicas: 3}}
	to.Topics[0].Configs = append(to.Topics[0].Configs, plan.Setting{Key: "segment.ms", Value: "600000"})
	ch, err := shop.Update(to, 3)
	if err != nil {
		t.Fatal(err)
	}
	var runs []run.Result
	for seed := uint64(1); seed <= 2; seed++ {
		p, err := shop.Plan(ch.Question(), seed, 3)
		if err != nil {
			t.Fatal(err)
		}
		reached := map[string]bool{}
		runs = append(runs, run.Run(p, run.RunOptions{OnFact: func(_ clock.Instant, _ engine.NodeID, _ engine.Incarnation, f engine.Fact) {
			if a, ok := f.(view.ProduceAcked); ok {
				reached[fmt.Sprintf("%s-%d", a.Topic, a.Partition)] = true
			}
		}}))
		for _, part := range []string{"orders-6", "orders-7", "orders-8", "returns-0", "returns-1", "returns-2"} {
			if !reached[part] {
				t.Errorf("seed %d: no record has reached %s", seed, part)
			}
		}
	}
	if a := shop.Judge(ch.Question(), runs); a.Word != strimzi.Survives || a.Lost > 0 {
		t.Errorf("%s (%s), no writes for %v", a.Word, a.Reason, a.Write.Length())
	}
}
