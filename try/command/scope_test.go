package command

import (
	"errors"
	"slices"
	"testing"

	"trial/internal/cli"
	"trial/internal/service/spec"
	"trial/internal/testkit/trytest"
)

func TestNamesOfSituationsMayHaveCommasAndQuotes(t *testing.T) {
	var words []string
	want := []string{"pairs", `app: n1 is away, and then killed; at output "a,b"`, "load"}
	trytest.Must(0, nameList{&words}.Set(want[0]+","+want[1]+`,"load"`))
	if !slices.Equal(words, want) {
		t.Errorf("%q", words)
	}
}

func TestWrongLimitsAreRefused(t *testing.T) {
	trytest.NeedVirtualTime(t)
	for flags, want := range map[string]string{"--shard=5/4": "1/4 to 4/4", "--shard=": "1/4 to 4/4", "--budget=0s": "above 0", "--list,--rounds=1": "--list applies to fault scenarios"} {
		code, output := tryService(t, "--out,invoices,"+flags, "")
		trytest.Expect(t, code, output, cli.ExitUsage, want)
	}
}

func TestOnlyAFallbackToRealTimeIsAShortfall(t *testing.T) {
	for why, want := range map[error]int{nil: 0, errors.New("ptrace is forbidden"): 1} {
		x := tryCommand{trial: &spec.Spec{Rounds: 4}}
		x.noteFallback(why)
		if len(x.dropped) != want {
			t.Errorf("%v: %v", why, x.dropped)
		}
	}
}
