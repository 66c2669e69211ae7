package simtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"trial/internal/testkit/tier"
)

// shop creates a module of a user, with the tests of testdata/shop.
func shop(t *testing.T) string {
	t.Helper()
	tier.Need(t, tier.Long, "it builds a module of its own")
	root, err := filepath.Abs("../..")
	must(t, err)
	dir := t.TempDir()
	mod := string(read(t, filepath.Join(root, "go.mod")))
	mod = regexp.MustCompile(`(?m)^module .*$`).ReplaceAllString(mod, "module example.com/shop")
	mod = regexp.MustCompile(`(?ms)^tool \(.*?^\)|^tool .*?$`).ReplaceAllString(mod, "")
	mod += "\nrequire trial v0.0.0\n\nreplace trial => " + root + "\n"
	must(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte(mod), 0o666))
	must(t, os.WriteFile(filepath.Join(dir, "go.sum"), read(t, filepath.Join(root, "go.sum")), 0o666))
	must(t, os.WriteFile(filepath.Join(dir, "shop_test.go"), read(t, "testdata/shop/shop_test.go"), 0o666))
	const head = "package shop\nimport (\"context\"; \"github.com/twmb/franz-go/pkg/kgo\"; \"fmt\"; \"testing\"; \"time\"; \"trial/sim/simtest\")\n"
	must(t, os.WriteFile(filepath.Join(dir, "doc_test.go"), []byte(head+documentedTest(t)), 0o666))
	return dir
}

// documentedTest returns the test in the documentation of this package.
func documentedTest(t *testing.T) string {
	t.Helper()
	return strings.ReplaceAll(find(t, string(read(t, "doc.go")), "(?s)(func TestCharges.*?\n//\t}\n)"), "\n//", "\n")
}

func documentedResult(t *testing.T, dir string) {
	out, _ := sh(t, dir, "SIM_SEED=0x2a go test -run TestCharges")
	for _, part := range []string{"--- FAIL: TestCharges", "has no effect", "payments-1 committed offset", "fault: kill payments-1 after commit",
		"testdata/simtest/TestCharges/0x000000000000002a.plan runs first", "replay: SIM_SEED=0x000000000000002a SIM_SHRUNK='"} {
		if !strings.Contains(out, part) {
			t.Errorf("the test does not print %q:\n%s", part, out)
		}
	}
}

func read(t *testing.T, file string) []byte {
	t.Helper()
	b, err := os.ReadFile(file)
	must(t, err)
	return b
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// sh runs a command line in the module, as a user would paste it, and returns its
// output.
func sh(t *testing.T, dir, line string) (out string, failed bool) {
	t.Helper()
	cmd := exec.Command("sh", "-c", line)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOFLAGS="+os.Getenv("GOFLAGS")+" -mod=mod", "SIM_SEED=", "SIM_SHRUNK=", "SIM_RUNS=", "SIM_PLAN=", "SIM_PROCESS=")
	b, err := cmd.CombinedOutput()
	return string(b), err != nil
}

// failing runs a command that must fail and returns its output. If the default seeds
// find nothing, it runs more.
func failing(t *testing.T, dir, line string) string {
	t.Helper()
	out, failed := sh(t, dir, line)
	if !failed {
		if out, failed = sh(t, dir, "SIM_RUNS=200 "+line); !failed {
			t.Fatalf("nothing was found:\n%s", out)
		}
	}
	return out
}

// find returns the first group of the first match.
func find(t *testing.T, in, pattern string) string {
	t.Helper()
	m := regexp.MustCompile(pattern).FindStringSubmatch(in)
	if m == nil {
		t.Fatalf("nothing matches %s in:\n%s", pattern, in)
	}
	return m[1]
}

// story matches a failure report up to its replay line.
const story = `(?s)\.go:\d+: (\S.*?)\n\s+replay: `

// replayed returns the report of a shrunk failure as its replay line prints it: without the lines about shrinking and storing.
func replayed(told string) string {
	told = regexp.MustCompile(`\n\s*shrinking has reached .*|\n\s*kept: .*`).ReplaceAllString(told, "")
	told = regexp.MustCompile(`\d+ faults? shrunk to 1 in \d+ runs:`).ReplaceAllString(told, "1 fault:")
	return regexp.MustCompile(`\d+ faults shrunk to (\d+) in \d+ runs:`).ReplaceAllString(told, "$1 faults:")
}

// built returns a command line that runs an existing test binary in place of go test. Linking takes
// most of the time of go test.
func built(t *testing.T, bin, line string) string {
	t.Helper()
	m := regexp.MustCompile(`^(.*)go test (?:-tags mutants )?-run (\S+) example\.com/shop$`).FindStringSubmatch(line)
	if m == nil {
		t.Fatalf("a user cannot paste %q", line)
	}
	return m[1] + "./" + bin + " -test.run " + m[2]
}

func TestAUsersTests(t *testing.T) {
	dir := shop(t)
	out := failing(t, dir, "go test -o plain.test -artifacts -run '^TestOrders$' .")
	t.Run("a failure replays from its line and from its plan", func(t *testing.T) {
		t.Parallel() // most of the time the test waits for the go command
		failureReplays(t, dir, out)
	})
	t.Run("a mutant is found and replays", func(t *testing.T) {
		t.Parallel()
		mutantReplays(t, dir)
	})
	t.Run("the test of the documentation finds its mistake", func(t *testing.T) {
		t.Parallel()
		documentedResult(t, dir)
	})
	t.Run("services that crash", func(t *testing.T) {
		t.Parallel()
		liveResults(t, dir)
	})
	t.Run("a test that is not deterministic and one that is fine", func(t *testing.T) {
		t.Parallel()
		otherResults(t, dir)
	})
}

func failureReplays(t *testing.T, dir, out string) {
	told := find(t, out, story)
	find(t, told, `^(shop_test\.go:\d+: timed out after 1m0s of virtual time, waiting for: all acknowledged records of shop delivered to audit \(\d+ are missing\))`)
	find(t, told, `(records are lost, as the configuration permits: .* record \d+/\d+ \(value "order \d+"\))`)
	find(t, told, `\n\s+\d+\.\d{3}s  (.* sent record \d+/\d+ to n\d, the leader of orders-\d \(acks=1\))`)
	find(t, told, `(?m)(shrunk to [1-3] in \d+ runs:)$`)
	replay := find(t, out, `replay: (SIM_SEED=0x[0-9a-f]{16} SIM_SHRUNK='.+' go test -run '\^TestOrders\$' example\.com/shop)\n`)
	again, failed := sh(t, dir, replay)
	if got := find(t, again, story); !failed || got != replayed(told) {
		t.Errorf("the replay line told\n%s\ninstead of\n%s", got, told)
	}
	for _, file := range []string{find(t, out, `SIM_PLAN=(\S+\.plan)`), find(t, out, `trace:\s+(\S+\.trace)`)} {
		if st, err := os.Stat(file); err != nil || st.Size() == 0 {
			t.Errorf("%s was not kept: %v", file, err)
		}
	}
	fromPlan, failed := sh(t, dir, built(t, "plain.test", find(t, out, `or:\s+(SIM_PLAN=.*)`)))
	verdict, _, _ := strings.Cut(told, "\n")
	if !failed || !strings.Contains(fromPlan, verdict) {
		t.Errorf("the plan came to\n%s\ninstead of %s", fromPlan, verdict)
	}
}

func mutantReplays(t *testing.T, dir string) {
	out := failing(t, dir, "go test -o mutants.test -tags mutants -run '^TestPlantedBug$' .")
	told := find(t, out, story)
	rule := find(t, told, `^rule ([A-Z]+\d*) [a-z ]+: `)
	replay := find(t, out, `replay: (SIM_SEED=\S+ SIM_SHRUNK='.+' go test -tags mutants -run \S+ example\.com/shop)\n`)
	again, failed := sh(t, dir, built(t, "mutants.test", replay))
	if got := find(t, again, story); !failed || got != replayed(told) {
		t.Errorf("rule %s: the replay line told\n%s\ninstead of\n%s", rule, got, told)
	}
	find(t, told, `(?m)(shrunk to [1-4] in \d+ runs:)$`)
	if out, _ := sh(t, dir, "./plain.test -test.run '^TestPlantedBug$'"); !strings.Contains(out, "build it with: go build -tags mutants") {
		t.Errorf("a binary without planted bugs says:\n%s", out)
	}
}

// The runs of Live are processes of their own, so nothing that a service does ends the test.
func liveResults(t *testing.T, dir string) {
	out, failed := sh(t, dir, "SIM_PROCESS=plain ./plain.test -test.v -test.run '^TestPayments'")
	if !failed || strings.Count(out, "\n--- FAIL: TestPayments") != 3 || !strings.Contains(out, "--- PASS: TestPaymentsFine") {
		t.Errorf("it says:\n%s", out)
	}
	for _, want := range []string{
		`shop_test\.go:\d+: panic: runtime error: index out of range \[8\] with length 8 \(at \d+\.\d+s\)\n\s+shop_test\.go:\d+ shop\.TestPaymentsPanic\.func1\.1\n`,
		`the process ended with exit status 1: the test or a service called os\.Exit or log\.Fatal \(at (?s).*output: .* cannot pay order 20\n`,
		`shop_test\.go:\d+: cannot pay \(at \d+\.\d+s\)\n\s+order 20\n`,
		`replay: SIM_SEED=0x[0-9a-f]{16} SIM_SHRUNK='[^']+' go test -run '\^TestPaymentsPanic\$' example\.com/shop\n`,
	} {
		if !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("nothing matches %s in:\n%s", want, out)
		}
	}
}

func otherResults(t *testing.T, dir string) {
	out, failed := sh(t, dir, "./plain.test -test.run TestMapOrder")
	if !failed || !strings.Contains(out, "two runs with one seed differ") || !strings.Contains(out, "no map iteration order") {
		t.Errorf("it says:\n%s", out)
	}
	out, failed = sh(t, dir, "./plain.test -test.v -test.run TestFine")
	if failed || strings.Count(out, "--- PASS: TestFine/0x") != 2 || !strings.Contains(out, "pass: 1 records acknowledged") {
		t.Errorf("it says:\n%s", out)
	}
	if out, failed = sh(t, dir, "SIM_RUNS=4 ./plain.test -test.v -test.run TestFine"); failed || strings.Count(out, "--- PASS: TestFine/0x") != 4 {
		t.Errorf("SIM_RUNS=4:\n%s", out)
	}
}
