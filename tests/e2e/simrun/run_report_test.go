package simrun

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/cluster/run"
	"trial/sim/testkit/trytest"
)

// seedLine has some fields of a line of simrun run --json.
type seedLine struct {
	Seed, Hash, Verdict, Scenario string
	run.Activity
	Blackouts, Margin int
	Unsafe            []struct{ Fix string }
}

// calmLossless is a seed whose only fault is the aimed one.
const calmLossless = " --scenario calm --for 3s --mode lossless"

func TestTheDefaultRunHasGroupsAndTransactions(t *testing.T) {
	t.Parallel()
	_, out, errs := simrun(t, "run", "--seeds", "1", "--for", "10s", "--json")
	var got seedLine
	if err := json.Unmarshal([]byte(out), &got); err != nil {
		t.Fatal(err, errs)
	}
	if got.Verdict != "pass" || got.Rebalances < 2 || got.StalledHeartbeats == 0 || got.OffsetCommits == 0 || got.Committed == 0 {
		t.Errorf("%s: %+v", got.Verdict, got.Activity)
	}
	if _, out, _ := simrun(t, "replay", got.Seed, "--for", "10s", "--scenario", got.Scenario); !strings.Contains(out, got.Hash) {
		t.Errorf("seed and scenario give another run:\n%s", out)
	}
}

func TestTheVerdictCountsExcusesAndRulesThatCheckedNothing(t *testing.T) {
	t.Parallel()
	for want, args := range map[string][]string{
		`checks waived after a known weakness of Kafka, missing-marker or compacted-marker \(loss case T\): T1 transaction completed in part \(\d+\).* rules that checked nothing: .*L11`: {"replay", "../../../seeds/canary-t-marker-left-out.plan"},
		`rules that checked nothing \(and in how many seeds\): .*L11 \(2\)`: {"run", "-v", "--seeds", "2", "--for", "2s", "--scenario", "light"},
		`"excused":\{"R":\{.*"G6":\d+.*"checkedNothing":\["`:                {"run", "--first-seed", "23", "--seeds", "1", "--json"},
	} {
		_, out, errs := simrun(t, args...)
		if !regexp.MustCompile(want).MatchString(strings.Join(strings.Fields(out), " ")) {
			t.Errorf("%v does not print %s:\n%s%s", args, want, out, errs)
		}
	}
}

func TestALosslessPassStatesItsMargin(t *testing.T) {
	t.Parallel()
	code, out, errs := simrun(t, strings.Fields("run --seeds 1"+calmLossless)...)
	trytest.Expect(t, code, trytest.Unbroken(out+errs), cli.ExitPass, "1 pass of 1", "1 faults? injected", "margin: .* at least [23] brokers")
}

func TestReplayOfALosslessSeedHasTheAimedFault(t *testing.T) {
	t.Parallel()
	code, out, errs := simrun(t, strings.Fields("run --seeds 1 --json --acks 1"+calmLossless)...)
	var got seedLine
	if err := json.Unmarshal([]byte(out), &got); err != nil {
		t.Fatal(err, errs)
	}
	if code != cli.ExitFail || got.Blackouts != 1 || got.Margin != 1 || len(got.Unsafe) != 1 || got.Unsafe[0].Fix != "acks=all" {
		t.Errorf("exit %d: %s", code, out)
	}
	code, out, _ = simrun(t, strings.Fields("replay 1 --acks 1"+calmLossless)...)
	trytest.Expect(t, code, out, cli.ExitFail, `^fail: rule LOSS`, `\ds  n\d lost power`, got.Hash, "unsafe: acks=1")
	if strings.Count(out, "rule LOSS") != 1 || strings.Contains(out, "checked nothing") {
		t.Errorf("want the verdict once, and no list of rules:\n%s", out)
	}
}

func TestLostRecordsWithoutAcksAreNotCalledAcknowledged(t *testing.T) {
	t.Parallel()
	code, out, errs := simrun(t, strings.Fields("replay 1 --acks 0 -v"+calmLossless)...)
	trytest.Expect(t, code, trytest.Unbroken(out+errs), cli.ExitFail, `rule LOSS records lost at \S+ \d+ records? (is|are) lost`)
}

func TestJSONHasOneObjectPerSeed(t *testing.T) {
	t.Parallel()
	code, out, errs := simrun(t, "run", "--seeds", "3", "--for", "5s", "--scenario", "calm", "--json", "--first-seed", "0x10")
	if code != cli.ExitPass {
		t.Fatalf("exit %d\n%s%s", code, out, errs)
	}
	lines := strings.Split(strings.TrimSpace(out), "\n")
	if len(lines) != 3 {
		t.Fatalf("%d lines for 3 seeds:\n%s", len(lines), out)
	}
	hex := regexp.MustCompile(`^0x[0-9a-f]{16}$`)
	for i, l := range lines {
		var o map[string]any
		if err := json.Unmarshal([]byte(l), &o); err != nil {
			t.Fatal(err)
		}
		for _, k := range []string{"events", "virtualMs", "wallMs", "acked", "delivered", "lost", "duplicated", "faults"} {
			if n, ok := o[k].(float64); !ok || n != float64(int64(n)) {
				t.Errorf("field %s is %v, want an integer", k, o[k])
			}
		}
		if hits, ok := o["probes"].(map[string]any); !ok || len(hits) == 0 {
			t.Errorf("probes are %v, want an object with their hits", o["probes"])
		}
		for _, k := range []string{"seed", "hash"} {
			if s, ok := o[k].(string); !ok || !hex.MatchString(s) {
				t.Errorf("field %s is %v, want 0x and 16 digits", k, o[k])
			}
		}
		if _, ok := o["rules"].([]any); !ok || o["verdict"] != "pass" {
			t.Errorf("rules %v, verdict %v; want an array and pass", o["rules"], o["verdict"])
		}
		if want := []string{"0x0000000000000010", "0x0000000000000011", "0x0000000000000012"}[i]; o["seed"] != want {
			t.Errorf("line %d is seed %v, want %s: results come in the order of the seeds", i, o["seed"], want)
		}
	}
}

func TestSummaryAndReplayAgree(t *testing.T) {
	t.Parallel()
	code, out, errs := simrun(t, "run", "--seeds", "2", "--for", "5s", "--scenario", "calm", "--verify")
	if code != cli.ExitPass || !strings.Contains(out, "2 pass of 2 seeds") || !strings.Contains(out, "records acknowledged") {
		t.Fatalf("exit %d:\n%s%s", code, out, errs)
	}
	trace := filepath.Join(t.TempDir(), "trace")
	code, out, errs = simrun(t, "replay", "-v", "1", "--for", "5s", "--scenario", "calm", "--trace", trace)
	if code != cli.ExitPass || !strings.HasSuffix(strings.TrimSpace(out), "pass") {
		t.Fatalf("exit %d:\n%s%s", code, out, errs)
	}
	b, err := os.ReadFile(trace)
	if err != nil || !bytes.Contains(b, []byte("n1 boot")) {
		t.Errorf("the trace has %d bytes and no boot of n1: %v", len(b), err)
	}
	plan := filepath.Join(t.TempDir(), "a.plan")
	if err := os.WriteFile(plan, []byte(out[:strings.Index(out, "\nhash")]), 0o644); err != nil {
		t.Fatal(err)
	}
	_, again, _ := simrun(t, "replay", "-v", plan)
	if again != out {
		t.Errorf("the printed plan replays differently:\n%s\nthen\n%s", out, again)
	}
}

func TestReportsHaveEightyColumns(t *testing.T) {
	t.Parallel()
	for _, args := range []string{"scenarios", "replay 2 --for 3s", "run --seeds 1 --first-seed 2 --for 3s", "rum",
		"delivery --seeds 1 --only auto-commit-async/power"} {
		_, out, errs := simrun(t, strings.Fields(args)...)
		if l := trytest.TooWide(out + errs); l != "" || out+errs == "" {
			t.Errorf("simrun %s: %q", args, l)
		}
	}
}
