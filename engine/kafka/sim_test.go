package kafka

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/sim/testhost"
	"trial/sim/testkit/sweep"
)

// simulated is a cluster of three brokers. Its network, disks and processors have the
// random timing of the simulator.
type simulated struct{ *cluster }

func newSimulated(t testing.TB, seed uint64, buggify int64, settings map[string]string) simulated {
	opt := testhost.Realistic(seed)
	opt.Buggify.Active = buggify
	return simulated{newClusterIn(t, opt, 3, 1, func(cfg *Config) { maps.Copy(cfg.Settings, settings) })}
}

// inSync reports whether all three replicas are in sync and equal.
func (s simulated) inSync(id [16]byte) bool {
	l := s.leader()
	if l < 1 {
		return false
	}
	lead := s.broker(l).parts.get(id, 0)
	for i, b := range s.brokers {
		p, h := b.image.Partition("t", 0), b.parts.get(id, 0)
		if !s.Running(engine.NodeID(i+1)) || b.lifecycle.state != Running || p == nil || len(p.ISR) != 3 || h == nil || lead == nil ||
			h.phase != online || lead.phase != online || h.log.End() != lead.log.End() || h.part.HW() != lead.log.End() {
			return false
		}
	}
	return true
}

func TestTheSimulatedClusterServesWithinAHundredMilliseconds(t *testing.T) {
	s := newSimulated(t, 1, 0, nil)
	s.up()
	if s.Now().Ms() > 100 {
		t.Errorf("serving only after %s", s.Now())
	}
}

// TestASimulatedClusterSurvivesPowerFailures injects power failures, kills,
// network partitions and pauses into one broker at a time, with buggify enabled.
// At the end all replicas must have every acknowledged record, and two runs with
// the same seed must be equal.
func TestASimulatedClusterSurvivesPowerFailures(t *testing.T) {
	for _, seed := range sweep.Seeds(t, 0, 2) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			a, b := runWithFaults(t, seed), runWithFaults(t, seed)
			if a != b {
				t.Errorf("one seed, two runs: %x and %x", a, b)
			}
		})
	}
}

func runWithFaults(t *testing.T, seed uint64) uint64 {
	s := newSimulated(t, seed, 30, map[string]string{"replica.lag.time.max.ms": "3000", configs.InternalSegmentBytes: "700"})
	s.up()
	id := s.createTopic("t", 1, 3, "min.insync.replicas", "2")
	rnd := engine.NewStream(seed, "trouble")
	var acked []string
	next := 0
	produce := func() {
		v := fmt.Sprintf("r%d", next)
		next++
		if s.tryProduce(id, v, 1) {
			acked = append(acked, v)
		}
	}
	for range 8 {
		s.Until("whole", 120*clock.Second, func() bool { return s.inSync(id) })
		for range rnd.N(5) {
			produce()
		}
		victim := engine.NodeID(rnd.Pick(3) + 1)
		var others []engine.NodeID
		for n := engine.NodeID(1); n <= 3; n++ {
			if n != victim {
				others = append(others, n)
			}
		}
		others = append(others, 101)
		switch rnd.N(5) {
		case 0, 1:
			s.PowerFail(victim)
		case 2:
			s.Kill(victim)
		case 3:
			s.Cut([]engine.NodeID{victim}, others)
		case 4:
			s.Pause(victim)
		}
		for range rnd.N(4) {
			produce()
		}
		s.Run(clock.Ms(rnd.N(15000)))
		s.Resume(victim)
		s.HealAll()
		s.Start(victim)
		produce()
	}
	s.Until("whole", 120*clock.Second, func() bool { return s.inSync(id) })
	got := s.readAll(id)
	for _, v := range acked {
		if !slices.Contains(got, v) {
			t.Errorf("%s was acknowledged and is gone; read %v", v, got)
		}
	}
	if sweep.Fixed() && len(acked) < 8 {
		t.Errorf("only %d records were acknowledged", len(acked))
	}
	for _, b := range s.brokers[1:] {
		if !sameEnd(s.brokers[0].parts.get(id, 0).log.Batches(), b.parts.get(id, 0).log.Batches()) {
			t.Errorf("replicas of %d and 1 differ", b.cfg.NodeID)
		}
	}
	return s.Hash()
}
