package cluster

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"os"
	"strings"
	"testing"
)

// The table of mutants and its summary on the page are generated from Quarries, firstFile and huntsFile.
const (
	tableFile    = "testdata/mutants.csv"
	evidencePage = "../../docs/inside/evidence.md"
)

// columns are those of tableFile. The rates, from "trials" on, are empty for a mutant that TestPublish has not measured.
var columns = []string{
	"mutant", "bug", "scenario",
	"seeds", "rule", "events", // one search from firstSeed to the first detection; no rule: not found
	"trials",   // seeds that pass without the mutant
	"found",    // trials in which the first violated rule is one that the mutant's spec expects
	"reached",  // trials in which the changed code ran
	"infected", // trials in which it made a difference; empty if the mutant does not count this
	"first rules",
	"black-box trials", "black-box found", // with the rules for client histories alone
	"faults", "shrunk faults", "shrink runs", // of one failing schedule
}

func TestTableOfMutantsIsWhatWasMeasured(t *testing.T) {
	if os.Getenv("UPDATE_GOLDEN") != "" {
		writeTable(t)
	}
	for file, want := range generated(t) {
		if got, err := os.ReadFile(file); err != nil || string(got) != want {
			t.Errorf("%s differs from the measurements (%v); UPDATE_GOLDEN=1 writes it", file, err)
		}
	}
}

func writeTable(t *testing.T) {
	t.Helper()
	for file, text := range generated(t) {
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// generated returns the content that tableFile and evidencePage should have.
func generated(t *testing.T) map[string]string {
	t.Helper()
	rates, firsts := loadHunts(t), loadFirstDetections(t)
	var table strings.Builder
	if err := csv.NewWriter(&table).WriteAll(mutantRows(rates, firsts)); err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(evidencePage)
	if err != nil {
		t.Fatal(err)
	}
	const begin, end = "<!-- mutants -->\n", "<!-- end -->\n"
	before, rest, _ := strings.Cut(string(page), begin)
	_, after, ok := strings.Cut(rest, end)
	if !ok {
		t.Fatalf("%s needs the lines %q and %q", evidencePage, begin, end)
	}
	return map[string]string{tableFile: table.String(), evidencePage: before + begin + mutantSummary(rates, firsts) + end + after}
}

func mutantRows(rates []measured, firsts map[string]firstDetection) [][]string {
	rows := [][]string{columns}
	for _, q := range Quarries {
		d := firsts[q.ID]
		cells := []any{q.ID, q.What, cmp.Or(q.Scenario, Mixed), d.Seeds, d.Rule, d.Events}
		for _, m := range rates {
			if m.ID == q.ID {
				cells = append(cells, m.cells()...)
			}
		}
		row := make([]string, len(columns))
		for i, c := range cells {
			row[i] = fmt.Sprint(c)
		}
		rows = append(rows, row)
	}
	return rows
}

// cells returns the columns from "trials" on.
func (m *measured) cells() []any {
	var infected any = m.Infected
	if m.Infected < m.Found {
		infected = ""
	}
	var first []string
	for _, h := range m.First {
		first = append(first, fmt.Sprintf("%s %d", h.Rule, h.Times))
	}
	return []any{m.Trials, m.Found, m.Reached, infected, strings.Join(first, ", "), m.BlackTrials, m.BlackFound,
		m.Shrunk.Before, m.Shrunk.After, m.Shrunk.Runs}
}

// mutantSummary returns the counts of the page, and the mutants that were not found.
func mutantSummary(rates []measured, firsts map[string]firstDetection) string {
	var missed strings.Builder
	var seeds []int
	for _, q := range Quarries {
		if d := firsts[q.ID]; d.Rule != "" {
			seeds = append(seeds, d.Seeds)
		} else {
			reason := "the reason is not known"
			if q.Lacks != "" {
				reason = "seeds lack " + q.Lacks
			}
			fmt.Fprintf(&missed, "| **not found** in %d seeds: %s, %s | %s |\n", d.Seeds, q.ID, q.What, reason)
		}
	}
	var black, small int
	for _, m := range rates {
		if m.BlackFound > 0 {
			black++
		}
		if m.Shrunk.small() {
			small++
		}
	}
	return fmt.Sprintf(`| what | result |
|---|---|
| mutants that one search from seed %d finds | %d of %d, in the median after %d seeds |
| mutants with measured rates that the rules for client histories find alone | %d of %d |
| their failing schedules that shrink to 5 faults or fewer within %d runs | %d of %d |
%s
`, firstSeed, len(seeds), len(Quarries), median(seeds), black, len(rates), ShrinkBudget, small, len(rates), &missed)
}
