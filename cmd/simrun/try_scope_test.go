package main

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"trial/internal/cli"
	"trial/sim/service/spec"
	"trial/sim/testkit/trytest"
	"trial/try/command"
)

func TestNamesOfSituationsMayHaveCommasAndQuotes(t *testing.T) {
	flag := command.Try().Flag("situations").Value
	want := []string{"pairs", `app: n1 is away, and then killed; at output "a,b"`, "load"}
	trytest.Must(0, flag.Set(want[0]+","+want[1]+`,"load"`))
	if words := flag.(pflag.SliceValue).GetSlice(); !slices.Equal(words, want) {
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
		x := command.TryCommand{Trial: &spec.Spec{Rounds: 4}}
		x.NoteFallback(why)
		if len(x.Dropped) != want {
			t.Errorf("%v: %v", why, x.Dropped)
		}
	}
}

func TestEachRefusalOfVirtualTimeHasItsReason(t *testing.T) {
	why := errors.New("process_vm_readv is forbidden")
	for flag, isRefused := range map[string]bool{
		"--shard=1/2": true, "--list": true, "--for=1m": true, "--verify": true, "--debug": true, "--at=1s": true, "--situations=quick": true,
		"--verify=false": false, "--budget=1m": false,
	} {
		x := &command.TryCommand{}
		flags := x.Command().Flags()
		trytest.Must(0, flags.Parse([]string{flag}))
		x.RealTime, x.Trial = true, &spec.Spec{Situations: flags.Lookup("situations").Value.(pflag.SliceValue).GetSlice()}
		err := x.CheckVirtualTime(flags, why)
		if (err != nil) != isRefused || isRefused && !strings.Contains(err.Error(), why.Error()) {
			t.Errorf("%s: %v", flag, err)
		}
	}
}

func TestAShardInRealTimeBlamesThatFlag(t *testing.T) {
	t.Chdir(t.TempDir())
	code, output := tryService(t, "--out,invoices,--shard=1/2,--real-time", "")
	trytest.Expect(t, code, trytest.Unbroken(output), cli.ExitUsage, "leave out --real-time")
}
