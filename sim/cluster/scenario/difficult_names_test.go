package scenario

import (
	"math"
	"testing"

	"trial/client"
	"trial/client/workload"
	"trial/engine"
	"trial/sim/cluster/plan"
)

// The conversion of a group of three members has at least 15 records, each with the group id in its key.
func TestLongGroupIDsFitIntoASegment(t *testing.T) {
	longest := 0
	for seed := range uint64(500) {
		p := &plan.Plan{Clients: make([]plan.Client, 3)}
		for i := range p.Clients {
			p.Clients[i].Role, p.Clients[i].Group = workload.Worker, 1
		}
		p.Clients[0].Protocol = client.ConsumerProtocol
		p.Set("internal.segment.bytes", "4096")
		drawNames(p, engine.NewStream(seed, "names"), true)
		for _, name := range p.Names {
			if name.Key == "g1" {
				longest = max(longest, len(name.Value))
			}
		}
	}
	if longest < 50 || 15*(longest+100) > 4096 {
		t.Errorf("the longest group id has %d bytes", longest)
	}
}

func TestLongGroupIDsFitIntoAnErrorMessage(t *testing.T) {
	const message = "Member ihPS8VQASlW6IbfWZPDhrA is not a member of group ."
	longest := 0
	for seed := range uint64(100) {
		longest = max(longest, longSize(engine.NewStream(seed, "names"), "g", true))
	}
	if longest < 32_000 || longest+len(message) > math.MaxInt16 {
		t.Errorf("the longest group id has %d bytes", longest)
	}
}
