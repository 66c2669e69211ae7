package simrun

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
)

// A hunt with the failure of an earlier one, a plan of the user and a damaged file.
func TestHuntContinuesFromItsCorpus(t *testing.T) {
	dir := t.TempDir()
	known, err := os.ReadFile(suite.Path("seeds/kip-890-version-1.plan")) // fails without any mutant
	if err != nil {
		t.Fatal(err)
	}
	damaged := filepath.Join(dir, "damaged.plan")
	for name, text := range map[string]string{filepath.Join(dir, "failures", "T2-known.plan"): string(known), damaged: "plan 1\nbrokers many\n"} {
		_ = os.Mkdir(filepath.Dir(name), 0o755)
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	args := []string{"hunt", "--corpus", dir, "--virtual", "4s", "--scenario", "calm,kip-890", "--unreached", "--seeds"}
	code, out, errs := simrun(t, append(args, "5")...)
	if code != cli.ExitFail || !strings.Contains(trytest.Unbroken(out), "1 kind of failure in 5 runs.") || !strings.Contains(out, "1 time T2: ") || !strings.Contains(out, "T2-known.plan") {
		t.Fatalf("exit %d:\n%s%s", code, out, errs)
	}
	if !strings.Contains(trytest.Unbroken(out), "Unlike the plans of the default simrun run") {
		t.Errorf("the tier is missing:\n%s", out)
	}
	if text, err := os.ReadFile(damaged); err != nil || string(text) != "plan 1\nbrokers many\n" || !strings.Contains(errs, "damaged.plan is skipped: line 2: brokers") {
		t.Errorf("a damaged file must be named and stay as it is: %v\n%s", err, errs)
	}
	if !strings.Contains(out, "that no run reached") || !strings.Contains(trytest.Unbroken(out), "plog: ") {
		t.Errorf("what was never reached is missing:\n%s", out)
	}
	_, out, errs = simrun(t, append(args, "2", "--json")...)
	lines := strings.Split(strings.TrimSpace(out), "\n")
	if !strings.Contains(out, `"gate":false,"outside":[`) {
		t.Errorf("the tier is missing:\n%s", out)
	}
	part := filepath.Join(t.TempDir(), "part.jsonl")
	if err := os.WriteFile(part, []byte(out), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, merged, _ := simrun(t, "collect", part); !strings.Contains(trytest.Unbroken(merged), "Unlike the plans of the default simrun run") {
		t.Errorf("collect drops the tier:\n%s", merged)
	}
	var s struct {
		Type                                     string
		Runs, Seeds, Plans, Failures, Situations int
		Unreached                                []any
	}
	if err := json.Unmarshal([]byte(lines[len(lines)-1]), &s); err != nil {
		t.Fatalf("%v\n%s%s", err, out, errs)
	}
	// The failure and one more plan have run. The seeds and plans of the first hunt are in the index.
	if s.Type != "summary" || s.Runs != 2 || s.Seeds < 5 || s.Plans < 4 || s.Failures != 1 || s.Situations < 100 || len(s.Unreached) == 0 {
		t.Errorf("summary %+v", s)
	}
}
