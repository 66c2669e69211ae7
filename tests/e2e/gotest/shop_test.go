package gotest

import (
	"regexp"
	"strings"
	"testing"

	"trial/tests/internal/usertest"
)

func TestAUsersTests(t *testing.T) {
	m := module(t)
	t.Run("the test of the documentation finds its mistake", func(t *testing.T) { documentedResult(t, shared.first) })
	m.Subtest(t, "services that crash", liveResults)
	m.Subtest(t, "a test that is not deterministic and one that is fine", otherResults)
	m.Says(t, "./user.test -test.run '^TestPlantedBug$'", "go build -tags mutants")
}

func documentedResult(t *testing.T, r usertest.Result) {
	r.Expect(t, usertest.Lost.After("committed payments-1", "fault payments-1").Saying(`--- FAIL: TestCharges.*payments-1 is killed just after a commit.*`+
		`kept: +testdata/simtest/TestCharges/0x000000000000002a.plan .*replay: SIM_SEED=0x000000000000002a SIM_SHRUNK=`))
}

// The runs of Live are processes of their own, so nothing that a service does ends the test.
func liveResults(t *testing.T, m usertest.Folder) {
	r := m.Run(t, "SIM_PROCESS=plain ./user.test -test.v -test.run '^TestPayments'")
	out := r.Output
	if !r.Failed || strings.Count(out, "\n--- FAIL: TestPayments") != 3 || !strings.Contains(out, "--- PASS: TestPaymentsFine") {
		t.Errorf("it says:\n%s", out)
	}
	for _, want := range []string{
		`shop_test\.go:\d+: panic: runtime error: index out of range \[8\] with length 8 \(at \d+\.\d+s\)\n\s+shop_test\.go:\d+ user\.TestPaymentsPanic\.func1\.1\n`,
		`exit status 1: .*os\.Exit.* \(at (?s).*output: .* cannot pay order 20\n`,
		`shop_test\.go:\d+: cannot pay \(at \d+\.\d+s\)\n\s+order 20\n`,
		`replay: SIM_SEED=0x[0-9a-f]{16} SIM_SHRUNK=(calm|'[^']+') go test -run '\^TestPaymentsPanic\$' example\.com/shop/user\n`,
	} {
		if !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("nothing matches %s in:\n%s", want, out)
		}
	}
}

func otherResults(t *testing.T, m usertest.Folder) {
	m.Says(t, "./user.test -test.run TestMapOrder", `not deterministic.*map iteration order`+usertest.EndsRed)
	for variable, runs := range map[string]int{"": 2, "SIM_RUNS=4": 4} {
		out := m.Passes(t, variable+" ./user.test -test.v -test.run TestFine").Output
		if strings.Count(out, "--- PASS: TestFine/0x") != runs || !strings.Contains(out, "pass: 1 ") {
			t.Errorf("want %d runs:\n%s", runs, out)
		}
	}
}
