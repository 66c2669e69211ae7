package command

import (
	"slices"
	"testing"

	"trial/internal/cli"
)

func TestNamesOfSituationsMayHaveCommasAndQuotes(t *testing.T) {
	var words []string
	want := []string{"pairs", `app: n1 is away, and then killed; at output "a,b"`, "load"}
	fatal(0, nameList{&words}.Set(want[0]+","+want[1]+`,"load"`))
	if !slices.Equal(words, want) {
		t.Errorf("%q", words)
	}
}

func TestWrongLimitsAreRefused(t *testing.T) {
	needVirtualTime(t)
	for flags, want := range map[string]string{"--shard=5/4": "1/4 to 4/4", "--shard=": "1/4 to 4/4", "--budget=0s": "above 0", "--list,--rounds=1": "--list is about situations"} {
		code, output := tryService(t, "--out,invoices,"+flags, "")
		expect(t, code, output, cli.ExitUsage, want)
	}
}
