package cluster_test

import (
	"testing"

	"trial/sim/cluster/plan"
)

func TestEveryNodeHasItsOwnID(t *testing.T) {
	taken := map[int32]bool{plan.SetupID: true, plan.DumpID: true}
	for id := range int32(plan.MaxServices) {
		taken[plan.FirstService+id] = true
	}
	for _, r := range []struct {
		size  int
		id    func(int) int32
		index func(int32) int
	}{{plan.MaxManual, plan.ManualID, plan.ManualIndex}, {plan.MaxGuests, plan.GuestID, plan.GuestIndex}} {
		for i := range r.size {
			id := r.id(i)
			if taken[id] || id < plan.FirstManual || r.index(id) != i || min(plan.ManualIndex(id), plan.GuestIndex(id)) != -1 {
				t.Fatalf("node %d of %d has the id %d, whose index is %d", i, r.size, id, r.index(id))
			}
			taken[id] = true
		}
	}
	if plan.ManualID(0) != 501 || plan.GuestID(99) != 900 || plan.ManualIndex(plan.SetupID) != -1 || plan.GuestIndex(plan.DumpID) != -1 {
		t.Error("the ids of stored runs have changed")
	}
}
