package run

import (
	"testing"

	"trial/checks/bytes"
	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

func TestANodeThatOnlyKnowsTheNewControllerHasNotConverged(t *testing.T) {
	p, err := plan.ParsePlan(`plan 2
for 12s
brokers 3
set metadata.max.idle.interval.ms=0
set broker.session.timeout.ms=30000
topic t partitions=1 replicas=3
do 2s cut controller | rest for 6s
`)
	if err != nil {
		t.Fatal(err)
	}
	s := Open(p, RunOptions{})
	defer s.Finish()
	r, informed, following := s.run, 0, 0
	for ms := int64(8000); ms < 12_000 && following < 3 && s.RunTo(clock.Instant(clock.Ms(ms))) == nil; ms++ {
		newest := r.NewestImage()
		following = 0
		for k := int32(1); k <= 3; k++ {
			b, log := world.BrokerOf(r.Cluster, k), bytes.DecodeLog(bytes.Segments(r.Disks(), k, bytes.MetadataDir))
			if b.View().ControllerEpoch != newest.Epoch() {
				continue
			}
			switch outdated := log.Batches[len(log.Batches)-1].LeaderEpoch < newest.Epoch(); {
			case outdated && followsController(b, b.Image().Offset()):
				t.Fatalf("at %v, the log of n%d ends in an earlier epoch", r.Now(), k)
			case outdated:
				informed++
			case followsController(b, newest.Offset()):
				following++
			}
		}
	}
	if informed == 0 || following < 3 {
		t.Errorf("a node only knew the controller %d times, and %d nodes follow it at the end", informed, following)
	}
}
