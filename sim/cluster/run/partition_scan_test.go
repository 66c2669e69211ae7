package run

import (
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

func TestAScanResumesAtThePartitionThatFailed(t *testing.T) {
	const topics, partitions = 10, 100
	var scan PartitionScan
	checks := 0
	for ready := range topics*partitions + 1 {
		all := scan.All(topics, func(int) int { return partitions }, func(t int, p int32) bool {
			checks++
			return t*partitions+int(p) < ready
		})
		if all != (ready == topics*partitions) {
			t.Fatalf("with %d ready partitions the result is %v", ready, all)
		}
	}
	if checks > 6*topics*partitions {
		t.Errorf("%d checks for %d steps", checks, topics*partitions)
	}
}

func TestIdlePartitionsCauseNoFactsAndStayInSync(t *testing.T) {
	p := still(t, "orders")
	p.Topics[0].Partitions = 120
	s := stage(t, p)
	ok(t, s.RunFor(3*clock.Second))
	fetches, proposals := 0, 0
	s.OnFact(func(_ clock.Instant, _ string, f engine.Fact) {
		switch f.(type) {
		case view.FollowerFetched:
			fetches++
		case view.ISRProposed:
			proposals++
		}
	})
	ok(t, s.RunFor(10*clock.Second)) // longer than replica.lag.time.max.ms
	if fetches > 120 {
		t.Errorf("the checkers got %d fetches of idle partitions", fetches)
	}
	shop, err := s.Producer("shop")
	ok(t, err)
	ok(t, s.Pause("follower of orders-0"))
	shop.Send("orders", 0, nil, []byte("order"))
	if ok(t, s.RunFor(2*clock.Second)); proposals > 0 {
		t.Errorf("%d ISR changes before a follower was late", proposals)
	}
	if ok(t, s.RunFor(4*clock.Second)); proposals == 0 {
		t.Error("the paused follower stays in the ISR")
	}
	if r := s.Finish(); r.Verdict != Pass {
		t.Error(r.Sentence())
	}
}
