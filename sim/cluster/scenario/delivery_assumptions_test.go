package scenario

import (
	"testing"

	"trial/clock"
	"trial/sim/testkit/sweep"
)

func TestDeliveryPlansAreAsAssumed(t *testing.T) {
	cases := DeliveryCases()
	for _, seed := range sweep.Seeds(t, 0, len(cases)) {
		p, err := cases[seed%uint64(len(cases))].Draw(seed)
		if err != nil || p.For != 30*clock.Second {
			t.Fatalf("%v\n%v", err, &p)
		}
		for _, topic := range p.Topics {
			if topic.Replicas != 3 || p.MinISR(topic.Name) != 2 {
				t.Errorf("seed %d: %+v", seed, topic)
			}
		}
		for _, c := range p.Clients {
			if c.Acks != -1 {
				t.Errorf("seed %d: %s has acks=%d", seed, c.Name, c.Acks)
			}
		}
	}
}
