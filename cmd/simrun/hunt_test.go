package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
)

// A hunt without --scenario runs the stored plans of all scenarios that must pass.
func TestHuntOpensTheCorpusOfOtherScenarios(t *testing.T) {
	dir := t.TempDir()
	for name, seed := range map[string]string{"calm": "0x777", "kip-890": "0x888"} {
		text := "plan 1\nseed " + seed + "\nscenario " + name + "\nfor 1s\nbrokers 1\nnet latency=1ms bytes.per.ms=1000 tcp.timeout=9s\n" +
			"disk latency=1ms sync=1ms bytes.per.ms=1000\ntopic t partitions=1 replicas=1\nclient c1 producer\n"
		if err := os.WriteFile(filepath.Join(dir, name+".plan"), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	_, out, errs := simrun(t, "hunt", "--corpus", dir, "--virtual", "1s", "--seeds", "2", "--json")
	if !strings.Contains(out, `"0x0000000000000777"`) || strings.Contains(out, `"0x0000000000000888"`) {
		t.Errorf("%s%s", out, errs)
	}
}

// A time has a unit, and a flag without effect is an error. The error names the help of the command.
func TestHuntRejectsFlags(t *testing.T) {
	for args, want := range map[string]string{
		"--for 60":                  "as in --for 30s",
		"--for 1min":                "as in --for 30s",
		"--image x":                 "--image needs --manifest",
		"--completions 3":           "--completions needs --manifest",
		"--manifest --shard 0/3":    "give one of them",
		"--manifest --claim x":      "--claim needs --corpus",
		"-corpus x":                 "did you mean --corpus?",
		"--shard 20/20":             "0/20 to 19/20",
		"--for 2d --seeds 3":        "give one of them",
		"--seeds 1 --mutant REP-22": "./tools/mutants",
	} {
		code, _, errs := simrun(t, append([]string{"hunt"}, strings.Fields(args)...)...)
		if code != cli.ExitUsage || !strings.Contains(trytest.Unbroken(errs), want) || !strings.Contains(errs, "Run 'simrun hunt --help'") {
			t.Errorf("%s: exit %d: %s", args, code, errs)
		}
	}
}
