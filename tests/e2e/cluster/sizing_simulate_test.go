package cluster_test

import (
	"fmt"
	"strings"
	"testing"

	"trial/cmd/simrun/sizing"
	"trial/engine"
	"trial/sim/testkit/sweep"
)

// anySize returns the answer for a random input. ok is false if no cluster is large enough.
func anySize(seed uint64) (s sizing.Size, ok bool) {
	r := engine.NewStream(seed, "sizing/test")
	pick := func(values ...float64) float64 { return values[r.Pick(len(values))] }
	l, m := loadOf(pick(1, 1e3, 1e5, 1e6, 20e6, 170e6, 1e9, 50e9)), usualMachine()
	l.Peak, l.Record, l.Batch = l.Write*pick(1, 1, 4), pick(1, 50, 1e3, 1e4, 3e5, 1e6, 2e9), pick(100, 16<<10, 1e6)
	l.Consumer, l.Groups, l.Replicas = pick(500, 1e5, 50e6), int(pick(0, 1, 3, 40)), int(pick(1, 2, 3, 3, 5, 30))
	m.Link, m.DiskSpeed, m.MaxDisks = pick(125e6, 1.25e9), pick(50e6, 250e6, 2e9), int(pick(1, 12))
	s, err := sizing.Of(l, m)
	return s, err == nil
}

func TestTheModelOfAnyInputIsWithinTheLimits(t *testing.T) {
	const mostRecords, mostReplicas, mostCopied = 400, 108, 4e6
	for _, seed := range sweep.Seeds(t, 0, 50) {
		s, ok := anySize(seed)
		if !ok {
			continue
		}
		m := s.Model()
		_, _, err := s.Failover() // it validates the plan
		if err != nil || m.Rate > mostRecords || m.Partitions*m.Replicas > mostReplicas || float64(m.Rate*m.Record*(m.Replicas+m.Groups)) > 1.01*mostCopied {
			t.Errorf("seed %d: %v: %+v for %+v", seed, err, m, s)
		}
	}
}

func TestTheModelFollowsTheInput(t *testing.T) {
	l := loadOf(1e6)
	l.Record, l.Batch, l.Replicas, l.Groups, l.Consumer = 5000, 20_000, 2, 2, 0.4e6
	s := sizeOf(t, l, usualMachine())
	m := s.Model()
	if m.Rate != 200 || m.Record != 5000 || m.Batch != 20_000 || m.Replicas != 2 || m.Groups != 2 || m.Consumers != 4 || m.Work.Ms() != 12 || s.Changes(&m) != nil {
		t.Errorf("%+v, %q", m, s.Changes(&m))
	}
	l = loadOf(1e6)
	l.Record, l.Groups = 2e6, 5
	s = sizeOf(t, l, usualMachine())
	m = s.Model()
	if got := strings.Join(s.Changes(&m), "; "); !strings.Contains(got, "4 of 5 groups") || !strings.Contains(got, "records of 571 kB instead of 2 MB") {
		t.Error(got)
	}
}

// The computation leaves reserves, so the simulation must not contradict it.
func TestTheSimulationCarriesWhatWasComputed(t *testing.T) {
	for _, seed := range sweep.Seeds(t, 25, 1) { // from 25 on, the first inputs use their disks up to the limit
		s, ok := anySize(seed)
		if !ok {
			continue
		}
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			sim, err := s.Simulate(1)
			// The computation is about rates. If the copies of one batch need longer than the limit of 1s on a link, the
			// simulation is right to say so.
			copying := s.Load.Batch * float64(s.Load.Replicas) / s.Machine.Link
			if err == nil && copying >= 1 && strings.Contains(sim.Problem, "(--link)") {
				return
			}
			if single := s.Load.Replicas == 1; err != nil || !sim.Holds() || single != (sim.Offline > 0) || single != (sim.Failover == 0) {
				t.Errorf("%v: %+v for %+v", err, sim, s)
			}
		})
	}
}

func TestTheReasonOfAProblemComesFromRuns(t *testing.T) {
	for want, change := range map[string]func(*sizing.Size){
		"(--disk-speed)": func(s *sizing.Size) { s.Machine.DiskSpeed = 100e3 },
		"(--link)":       func(s *sizing.Size) { s.Machine.Link = 100e3 },
		"(--consumer)":   func(s *sizing.Size) { s.Load.Consumer = 100e3 },
	} {
		l := loadOf(600e3)
		l.Record = 30e3
		s := sizeOf(t, l, usualMachine())
		change(s)
		if sim, err := s.Simulate(1); err != nil || !strings.Contains(sim.Problem, want) {
			t.Errorf("%v: %q, want %s", err, sim.Problem, want)
		}
	}
}
