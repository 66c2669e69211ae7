package cluster

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"trial/internal/mutant"
)

// huntsFile contains the measurements of TestPublish. docs/MUTANTS.md is generated from it.
const (
	huntsFile = "testdata/hunts.json"
	tableFile = "../../docs/MUTANTS.md"
)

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

// wilson returns the 95 % score interval of a proportion.
func wilson(hits, n int) (lo, hi float64) {
	if n == 0 {
		return 0, 1
	}
	const z = 1.96
	p, N := float64(hits)/float64(n), float64(n)
	mid := p + z*z/(2*N)
	off := z * math.Sqrt(p*(1-p)/N+z*z/(4*N*N))
	return max(0, (mid-off)/(1+z*z/N)), min(1, (mid+off)/(1+z*z/N))
}

func TestWilsonIntervals(t *testing.T) {
	for _, c := range []struct {
		hits, n int
		lo, hi  float64
	}{{0, 100, 0, 0.0370}, {5, 100, 0.0215, 0.1118}, {50, 100, 0.4038, 0.5962}, {100, 100, 0.9630, 1}, {0, 0, 0, 1}} {
		if lo, hi := wilson(c.hits, c.n); math.Abs(lo-c.lo) > 1e-4 || math.Abs(hi-c.hi) > 1e-4 {
			t.Errorf("%d of %d: [%.4f, %.4f], want [%.4f, %.4f]", c.hits, c.n, lo, hi, c.lo, c.hi)
		}
	}
}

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

// docs/MUTANTS.md contains the measurements, and half of the failed schedules shrink to five faults
// or fewer within the budget.
func TestTableOfMutantsIsWhatWasMeasured(t *testing.T) {
	list := loadHunts(t)
	got, err := os.ReadFile(tableFile)
	if err != nil {
		t.Fatal(err)
	}
	if string(got) != table(list, loadFirstDetections(t)) {
		if os.Getenv("UPDATE_GOLDEN") == "" {
			t.Fatalf("%s is not what %s says (UPDATE_GOLDEN=1 writes it)", tableFile, huntsFile)
		}
		writeTable(t)
	}
	small := 0
	for i := range list {
		m := &list[i]
		if m.Found == 0 {
			t.Errorf("%s was not found", m.ID)
		}
		if m.Shrunk.After <= 5 && m.Shrunk.Runs <= ShrinkBudget {
			small++
		}
	}
	if 2*small < len(list) {
		t.Errorf("%d of %d failing schedules shrink to 5 faults or fewer within %d runs, want half of them", small, len(list), ShrinkBudget)
	}
}

func writeTable(t *testing.T) {
	t.Helper()
	if err := os.WriteFile(tableFile, []byte(table(loadHunts(t), loadFirstDetections(t))), 0o644); err != nil {
		t.Fatal(err)
	}
}

const tableHead = `# Mutants, and how long it takes to find them

A mutant is a historical bug in the engine or the client. The build tag ` + "`mutants`" + ` compiles all of them in, and ` + "`simrun run --mutant ID`" + ` enables one.
For each rule that no historical bug of the catalogue violates, there is an invented bug with the id SYN and the rule. The other invented bugs, SYN-01 to SYN-10, make the memory of a node or a response to a client differ from the committed log. SYN-12 and SYN-13 make the controller enforce a timeout too late. With SYN-14 and SYN-15 brokers use other configs than those in the metadata. SYN-16 stores a wrong high watermark, and with SYN-17 to SYN-20 something never ends. With SYN-28 a changed subscription takes effect too late. With SYN-29 to SYN-31 a request has no response or no effect, or the ELR lacks a replica. This page is generated; do not edit it:

    SIM_PUBLISH=1 go test -tags mutants -timeout 2h -run TestFirstDetections ./sim/cluster   # first detections
    SIM_PUBLISH=1 go test -tags mutants -timeout 4h -run TestPublish ./sim/cluster           # rates of all
    SIM_PUBLISH=1 go test -tags mutants -timeout 1h -run TestPublish/REP-07 ./sim/cluster    # rate of one

All mutants are searched with the same generic fault mix: scenario ` + "`mixed`" + `, with odd seeds in budget mode and even seeds in unbounded mode.
Mutants that this mix cannot reach have another scenario, such as ` + "`transactions`, `groups` or `compaction`" + `. No schedule is written for a mutant.

`

const ratesHead = `
## Rates

These rates take hours to measure, so they are from the first release, unless a test has reported a lower one since.

| column | meaning |
|---|---|
| found | seeds in which the *first* violated rule is one that the catalogue expects for the mutant, or one of the [added rules](#added-rules), and which pass without the mutant. If another rule is violated first, the seed does not count |
| 95 % | Wilson's confidence interval |
| seeds, median | the expected number of seeds until a detection; the median over consecutive searches |
| reached, infected | the share of seeds in which the changed code ran, and in which it made a difference (– if that is not cheap to find out) |
| black box, its rules | the share of seeds in which a rule on client histories (L, LIN, P, T, G, V5, V6, V8) is violated when the white-box checkers are off. Only this number can be compared with tests of a system that reports no facts |
| shrunk | one failing schedule: number of faults before and after, and the number of runs |

`

// table returns the text of docs/MUTANTS.md.
func table(list []measured, firsts map[string]firstDetection) string {
	var b strings.Builder
	b.WriteString(tableHead + firstDetections(firsts) + ratesHead)
	b.WriteString("| mutant | bug | found | 95 % | seeds | median | first rules | reached | infected | black box | its rules | shrunk |\n")
	b.WriteString("|---|---|---|---|---|---|---|---|---|---|---|---|\n")
	var small, black int
	for i := range list {
		m := &list[i]
		q, _ := FindQuarry(m.ID)
		lo, hi := wilson(m.Found, m.Trials)
		fmt.Fprintf(&b, "| %s | %s | %d of %d | %s–%s %% | %s | %d | %s | %s | %s | %d of %d | %s | %d → %d in %d |\n",
			m.ID, q.What, m.Found, m.Trials, percent(lo), percent(hi), short(m.oneIn()), m.Median, rules(m.First),
			share(m.Reached, m.Trials), infected(m), m.BlackFound, m.BlackTrials, rules(m.BlackFirst),
			m.Shrunk.Before, m.Shrunk.After, m.Shrunk.Runs)
		if m.Shrunk.After <= 5 && m.Shrunk.Runs <= ShrinkBudget {
			small++
		}
		if m.BlackFound > 0 {
			black++
		}
	}
	fmt.Fprintf(&b, "\n%d of these %d mutants are found by rules on client histories alone. %d of %d failing schedules shrink to 5 faults or fewer within %d runs.\n",
		black, len(list), small, len(list), ShrinkBudget)
	b.WriteString("\n## Added rules\n\nThe catalogue does not expect these rules for the mutant, but they detect it, too. Each line has the reason.\n\n")
	for _, q := range Quarries {
		for _, a := range q.Added {
			fmt.Fprintf(&b, "- %s, %s: %s.\n", q.ID, a.Rule, a.Why)
		}
	}
	b.WriteString("\n## All violated rules\n\nA run ends soon after the violation of a white-box rule, so later violations are not counted.\n\n| mutant | rules, with the number of seeds in which they were violated |\n|---|---|\n")
	for _, m := range list {
		fmt.Fprintf(&b, "| %s | %s |\n", m.ID, rules(m.All))
	}
	return b.String()
}

func rules(list []hits) string {
	if len(list) == 0 {
		return "–"
	}
	var out []string
	for _, h := range list {
		out = append(out, fmt.Sprintf("%s %d", h.Rule, h.Times))
	}
	return strings.Join(out, ", ")
}

func percent(x float64) string {
	if x < 0.0995 {
		return fmt.Sprintf("%.1f", 100*x)
	}
	return fmt.Sprintf("%.0f", 100*x)
}

func share(n, of int) string { return percent(float64(n)/float64(max(of, 1))) + " %" }

func infected(m *measured) string {
	if m.Infected < m.Found {
		return "–"
	}
	return share(m.Infected, m.Trials)
}

func short(x float64) string {
	if x < 10 {
		return fmt.Sprintf("%.1f", x)
	}
	return fmt.Sprintf("%.0f", x)
}
