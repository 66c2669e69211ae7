package scenario

import (
	"testing"

	"trial/client/workload"
)

func TestSituationsHaveDifficultData(t *testing.T) {
	withTimes := map[bool]bool{}
	for seed := range uint64(6) {
		p, err := Draw(seed, Options{Scenario: Situations, Engine: newest})
		if err != nil {
			t.Fatal(err)
		}
		roles := map[workload.Role]bool{}
		for _, c := range p.Clients {
			if c.Difficult&workload.DifficultKeys != 0 && c.Difficult&workload.DifficultValues != 0 {
				roles[c.Role] = true
				withTimes[c.Difficult&workload.DifficultTimes != 0] = true
			}
		}
		if !roles[workload.Producer] || !roles[workload.Worker] {
			t.Errorf("seed %d has difficult data only for %v", seed, roles)
		}
	}
	if len(withTimes) != 2 {
		t.Errorf("want seeds with and without difficult times, got %v", withTimes)
	}
}
