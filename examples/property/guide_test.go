package property

import (
	"cmp"
	"flag"
	"os"
	"strconv"
	"strings"
	"testing"
)

// TestMain makes the examples short and repeatable. Flags and variables have priority.
func TestMain(m *testing.M) {
	cfg.Seeds = 2 // the first inputs of the fuzzer

	runs, _ := strconv.Atoi(os.Getenv("SIM_RUNS")) // it may be empty or a time
	for name, value := range map[string]string{"rapid.seed": "1", "rapid.checks": strconv.Itoa(max(runs, 3))} {
		if err := flag.Set(name, value); err != nil {
			panic(err)
		}
	}
	for name, value := range map[string]string{"SIM_SEED": "fixed", "SIM_RUNS": "2"} {
		if err := os.Setenv(name, cmp.Or(os.Getenv(name), value)); err != nil {
			panic(err)
		}
	}
	os.Exit(m.Run())
}

func TestTheGuideQuotesTheExamples(t *testing.T) {
	read := func(name string) string {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	_, code, _ := strings.Cut(read("billing_test.go"), ")\n\n")
	for part := range strings.SplitSeq(code, "\n\n") {
		if !strings.Contains(read("../../docs/guide/go-tests.md")+read("../../docs/guide/seeds.md"), part) {
			t.Errorf("the guide does not show\n%s", part)
		}
	}
}
