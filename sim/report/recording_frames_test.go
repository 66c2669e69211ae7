package report_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/wire"
	"trial/sim"
	"trial/sim/cluster/plan"
	"trial/sim/report/recording"
)

func TestFramesBetweenDescribedBrokersDisplaceNoneOfClients(t *testing.T) {
	r := &recording.Recording{Plan: plan.Plan{Brokers: 3, Engine: &plan.Engine{Described: true}}}
	add, large := r.Options().OnFrame, sim.Frame{At: 1, From: 1, To: 2, Data: make([]byte, 4<<20)}
	add(sim.Frame{From: plan.FirstClient, To: 1, Data: wire.AppendRequest(nil, kmsg.NewPtrHeartbeatRequest(), 1, nil)})
	for range 64 { // a recording keeps 256 MiB
		add(large)
	}
	if got := r.Requests(0, 0); len(got) != 1 {
		t.Errorf("the requests are %+v", got)
	}
}
