package reports

import (
	"testing"

	"trial/clock"
	"trial/sim/cluster/scenario"
	"trial/sim/report/recording"
	"trial/sim/report/timeline"
)

func TestAShareGroupHasMembersPartitionsAndReads(t *testing.T) {
	t.Parallel()
	p, err := scenario.Draw(1, scenario.Options{Scenario: "share", For: 6 * clock.Second})
	if err != nil {
		t.Fatal(err)
	}
	p.Faults = nil
	d := timeline.Of(recording.Run(p))
	if len(d.Groups) == 0 || d.Groups[0].Name != "s1" || len(d.Groups[0].Owned) == 0 || len(d.Reads.T) == 0 {
		t.Fatalf("groups %+v, %d reads", d.Groups, len(d.Reads.T))
	}
	g := d.Groups[0]
	if members := g.Generations[len(g.Generations)-1].Members; len(members) < 2 || d.Nodes[members[0]].Kind != "sharer" {
		t.Errorf("the last members are %v", members)
	}
}
