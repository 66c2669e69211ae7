package main

import (
	"encoding/json"
	"strings"
	"testing"

	"trial/cmd/simrun/sizing"
	"trial/internal/cli"
	"trial/sim/testkit/trytest"
)

func TestSizeTakesRatesAsPeopleKnowThem(t *testing.T) {
	for args, want := range map[string]string{
		"--write 5000records/s --record 200B":          "carry 1 MB/s (5000 records/s), even with",
		"--write 864GB/day --peak 3x":                  "10 MB/s (10000 records/s) with peaks of 30 MB/s",
		"--write 100/s --peak 400/s --consumer 2s":     "consumers 801 in each group",
		"--write 10MB/s --replicas 1":                  "only while all brokers run",
		"--write 100MB/s --consumer 10KB/s --groups 1": "limited by replicas per broker",
	} {
		code, out, errs := simrun(t, append([]string{"size", "--no-simulation"}, strings.Fields(args)...)...)
		if code != cli.ExitPass || !strings.Contains(trytest.Unbroken(out), want) || trytest.TooWide(out) != "" {
			t.Errorf("%s: exit %d, want %q\n%s%s", args, code, want, out, errs)
		}
	}
}

func TestSizeStatesItsAssumptionsEverywhere(t *testing.T) {
	_, text, _ := simrun(t, "size", "--write", "1MB/s", "--no-simulation")
	_, help, _ := simrun(t, "size", "--help")
	_, out, _ := simrun(t, "size", "--write", "1MB/s", "--no-simulation", "--json")
	var got sizeJSON
	defaults := sizing.DefaultLoad()
	if err := json.Unmarshal([]byte(out), &got); err != nil || got.Controllers != 3 || len(got.Assumptions) != len(defaults.Assumptions()) {
		t.Fatalf("%v: %s", err, out)
	}
	for _, a := range got.Assumptions {
		if !strings.Contains(trytest.Unbroken(text), a.Text) || !strings.Contains(trytest.Unbroken(help), a.Text) {
			t.Errorf("the output or the help lacks: %s", a.Text)
		}
	}
}
