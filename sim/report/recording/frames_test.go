package recording

import (
	"testing"

	"trial/sim"
	"trial/sim/cluster/plan"
)

func TestFramesBetweenDescribedBrokersDisplaceNoneOfClients(t *testing.T) {
	large := sim.Frame{From: 1, To: 2, Data: make([]byte, maxFrames/64)}
	f := frames{described: 3, list: []sim.Frame{{From: plan.FirstClient, To: 1}}}
	for range 63 { // these share their bytes
		f.list, f.size = append(f.list, large), f.size+len(large.Data)
	}
	f.add(large)
	if len(f.list) != 1 || f.list[0].From != plan.FirstClient || f.size != 0 {
		t.Errorf("%d frames with %d bytes", len(f.list), f.size)
	}
}
