package plan

import "testing"

func TestEveryNodeHasItsOwnID(t *testing.T) {
	taken := map[int32]bool{SetupID: true, DumpID: true}
	for id := range int32(MaxServices) {
		taken[FirstService+id] = true
	}
	for _, r := range []idRange{manualIDs(), guestIDs()} {
		for i := range r.size {
			id := r.id(i)
			if taken[id] || id < FirstManual || r.index(id) != i || min(ManualIndex(id), GuestIndex(id)) != -1 {
				t.Fatalf("node %d of %+v has the id %d, whose index is %d", i, r, id, r.index(id))
			}
			taken[id] = true
		}
	}
	if ManualID(0) != 501 || GuestID(99) != 900 || ManualIndex(SetupID) != -1 || GuestIndex(DumpID) != -1 {
		t.Error("the ids of stored runs have changed")
	}
}
