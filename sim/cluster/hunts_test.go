package cluster

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"trial/internal/mutant"
)

// huntsFile contains the measurements of TestPublish.
const huntsFile = "testdata/hunts.json"

// measured contains the measurements of one mutant.
type measured struct {
	ID        string `json:"id"`
	FirstSeed uint64 `json:"firstSeed"` // first seed of the trials
	Trials    int    `json:"trials"`    // seeds that pass without the mutant
	Reached   int    `json:"reached"`
	Infected  int    `json:"infected"`
	Found     int    `json:"found"`
	Other     int    `json:"other"` // another rule was violated first
	Seed      uint64 `json:"seed"`  // first seed that detected it
	Median    int    `json:"median"`
	First     []hits `json:"first"` // rules that were violated first, if detected
	All       []hits `json:"all"`   // all violated rules

	BlackTrials int    `json:"blackTrials"`
	BlackFound  int    `json:"blackFound"`
	BlackFirst  []hits `json:"blackFirst"`

	Shrunk shrunk `json:"shrunk"`
}

type hits struct {
	Rule  string `json:"rule"`
	Times int    `json:"times"`
}

// shrunk is the result of shrinking one failed plan.
type shrunk struct {
	Seed   uint64  `json:"seed"`
	Rule   string  `json:"rule"`
	Before int     `json:"before"` // number of faults
	After  int     `json:"after"`
	Runs   int     `json:"runs"`
	CPUSec float64 `json:"cpuSeconds"`
}

// small reports whether the plan shrank to five faults or fewer within the budget.
func (s shrunk) small() bool { return s.After <= 5 && s.Runs <= ShrinkBudget }

func loadHunts(t *testing.T) []measured {
	t.Helper()
	b, err := os.ReadFile(huntsFile)
	if err != nil {
		t.Fatal(err)
	}
	var list []measured
	if err := json.Unmarshal(b, &list); err != nil {
		t.Fatalf("%s: %v", huntsFile, err)
	}
	return list
}

// oneIn returns the expected number of seeds until a detection.
func (m *measured) oneIn() float64 { return float64(m.Trials) / float64(max(m.Found, 1)) }

// The list of mutant specs has every mutant of this build, and no other.
func TestEveryMutantIsHunted(t *testing.T) {
	var ids []string
	for _, q := range Quarries {
		ids = append(ids, q.ID)
		if q.What == "" || len(q.Rules) == 0 {
			t.Errorf("%s: it must say what it is and which rules may find it", q.ID)
		}
		for _, a := range q.Added {
			if a.Why == "" || slices.Contains(q.Rules, a.Rule) {
				t.Errorf("%s: rule %s is added without a reason", q.ID, a.Rule)
			}
		}
		if q.Scenario != "" && q.Difficulty != Hard {
			t.Errorf("%s: only bugs that are hard have a climate of their own", q.ID)
		}
	}
	want := slices.Sorted(slices.Values(mutant.All()))
	if got := slices.Sorted(slices.Values(ids)); !slices.Equal(got, want) {
		t.Errorf("hunted are %v, planted are %v", got, want)
	}
}

// Without the build tag a plan with a mutant is rejected. The error shows how to build with mutants.
func TestMutantsNeedTheirTag(t *testing.T) {
	_, err := Draw(1, Options{Mutant: mutant.REP01})
	if mutant.Enabled != (err == nil) {
		t.Fatalf("planted bugs enabled: %v; drawing a plan with one: %v", mutant.Enabled, err)
	}
	if err != nil && !strings.Contains(err.Error(), "-tags mutants") {
		t.Errorf("error %q does not say how to build with planted bugs", err)
	}
	if _, err := Draw(1, Options{Mutant: "REP-99"}); err == nil || !strings.Contains(err.Error(), "did you mean REP-") {
		t.Errorf("error %v does not name a mutant that exists", err)
	}
}

// Every measured mutant was found, and half of the failed schedules shrink well.
func TestMeasuredMutantsAreFoundAndShrunk(t *testing.T) {
	list := loadHunts(t)
	small := 0
	for i := range list {
		m := &list[i]
		if m.Found == 0 {
			t.Errorf("%s was not found", m.ID)
		}
		if m.Shrunk.small() {
			small++
		}
	}
	if 2*small < len(list) {
		t.Errorf("%d of %d failing schedules shrink to 5 faults or fewer within %d runs, want half of them", small, len(list), ShrinkBudget)
	}
}
