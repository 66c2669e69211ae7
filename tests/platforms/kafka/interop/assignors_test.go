package interop

import (
	"bytes"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"trial/tests/internal/assignors"
	"trial/tests/internal/suite"
)

// assignments is a table of test cases with the results of Kafka's assignors.
const assignments = "tests/e2e/serve/testdata/assignments.txt"

var (
	assignorCases = flag.Int("assignors.cases", 1000, "how many generated groups Kafka's assignors are asked about")
	assignorSeed  = flag.Uint64("assignors.seed", 1, "which ones")
)

// Kafka itself assigns partitions to generated groups. UPDATE_GOLDEN=1 stores some of them
// in the table.
func TestAssignorsAsKafka(t *testing.T) {
	cmd := suite.Java(t, "testdata/Assignments.java")
	rng := rand.New(rand.NewPCG(*assignorSeed, 0))
	var groups []string
	var in, out, complaints bytes.Buffer
	for len(groups) < *assignorCases {
		for _, g := range assignors.Draw(rng) {
			groups = append(groups, g)
			fmt.Fprintln(&in, g)
		}
	}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = &in, &out, &complaints
	if err := cmd.Run(); err != nil {
		t.Fatalf("%v\n%s", err, &complaints)
	}
	results := strings.Split(strings.TrimSuffix(out.String(), "\n"), "\n")
	if len(results) != len(groups) {
		t.Fatalf("%d results of %d groups: %s", len(results), len(groups), &complaints)
	}
	wrong, table := map[string]int{}, []string{}
	for i, g := range groups {
		if got := assignors.Assign(g); got != results[i] {
			name, _, _ := strings.Cut(g, " ")
			wrong[name]++
			if wrong[name] <= 3 {
				t.Errorf("%s\ngives  %s\nKafka: %s", g, got, results[i])
			}
		}
		if len(g) < 450 && i%3 == 0 && len(table) < 600 {
			table = append(table, g, results[i])
		}
	}
	if len(wrong) > 0 {
		t.Errorf("of %d groups these differ: %v", len(groups), wrong)
	}
	if os.Getenv("UPDATE_GOLDEN") != "" {
		if err := os.WriteFile(suite.Path(assignments), []byte(strings.Join(table, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
