package cluster_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/client/workload"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
	"trial/sim/cluster/shrink"
)

// A plan without its difficult data and names is the plan that the seed gives without them.
func TestHarmlessPlan(t *testing.T) {
	p, err := scenario.Draw(1, scenario.Options{Scenario: "transactions"})
	if err != nil {
		t.Fatal(err)
	}
	plain := shrink.Harmless(p)
	hard := shrink.WithTopicNames(plain)
	hard.Names = append(hard.Names, plan.Setting{Key: "g1", Value: "größe" + strings.Repeat("x", 300)})
	hard.Clients[0].Difficult, hard.Clients[0].EdgeBytes = workload.DifficultKeys, 1000
	text := hard.String()
	for i, name := range []string{"a-0", "a-0-0"} {
		old := hard.Topics[i].Name
		text = strings.NewReplacer("topic    "+old+" ", "topic    "+name+" ", "of "+old+"-", "of "+name+"-", " "+old+":", " "+name+":").Replace(text)
	}
	hard, err = plan.ParsePlan(text)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	if !strings.Contains(text, "name     g1=gr%C3%B6%C3%9Fex*300\n") || !slices.ContainsFunc(hard.Topics, func(t plan.Topic) bool { return t.Name == "a-0-0" }) {
		t.Fatalf("the plan has harmless names:\n%s", text)
	}
	if got := shrink.Harmless(hard).String(); got != plain.String() {
		t.Error(cmp.Diff(plain.String(), got))
	}
}
