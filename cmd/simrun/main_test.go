package main

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/machine/lessgc"
	"trial/internal/mutant"
	"trial/sim/testkit/trytest"
	"trial/try/command"
)

func simrun(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, err bytes.Buffer
	code = execute(args, &out, &err)
	return code, out.String(), err.String()
}

func TestWrongUsageExitsTwoAndShowsAValidForm(t *testing.T) {
	dir := t.TempDir()
	bad := filepath.Join(dir, "bad.plan")
	if err := os.WriteFile(bad, []byte("plan 1\nbrokers many\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"rum"}, "did you mean run?; choose from accept, bench,"},
		{[]string{"run", "extra"}, "takes no argument"},
		{[]string{"run", "0x135"}, "simrun replay 0x135"},
		{[]string{"run", "--seeds", "0"}, "at least one seed"},
		{[]string{"run", "--seeds", "many"}, `--seeds "many": write a whole number, as in --seeds 125`},
		{[]string{"run", "--json=maybe"}, "true or false"},
		{[]string{"run", "--seed", "5"}, "--first-seed 3 --seeds 1"},
		{[]string{"run", "--asks", "all"}, "did you mean --acks?"},
		{[]string{"run", "-q"}, "unknown flag -q"},
		{[]string{"reply", "1"}, "did you mean replay?"},
		{[]string{"run", "--first-seed", "0xzz"}, "not a number of 64 bits"},
		{[]string{"run", "--for", "30"}, "write a number and a unit"},
		{[]string{"run", "--for", "0s"}, "more than 0s"},
		{[]string{"run", "--for", "99h"}, "at most"},
		{[]string{"run", "--brokers", "0"}, "at least 1"},
		{[]string{"run", "--brokers", "77"}, "a cluster has 1 to"},
		{[]string{"run", "--mode", "wild"}, "none of budget, lossless, unbounded"},
		{[]string{"run", "--mode", "lossless", "--engine", "kafka:4.4.0"}, "needs Trial's own engine"},
		{[]string{"run", "--scenario", "none"}, "known are mixed"},
		{[]string{"run", "--acks", "2"}, "none of 0, 1, all"},
		{[]string{"run", "--set", "min.insync.replicas"}, "config=value"},
		{[]string{"run", "--set", "min.insync.replicas=two"}, "min.insync.replicas"},
		{[]string{"run", "--set", "no.such.key=1"}, "no.such.key"},
		{[]string{"run", "--set", "segment.ms=soon"}, "segment.ms"},
		{[]string{"run", "--jobs", "0"}, "at least one run"},
		{[]string{"run", "--mutant", "REP-22"}, "./tools/mutants"},
		{[]string{"delivery", "--seeds", "0"}, "at least one seed"},
		{[]string{"delivery", "--only", "twice"}, "choose from at-most-once/nothing"},
		{[]string{"why", "3", "--futures", "1"}, "at least two"},
		{[]string{"matrix", "--vary", "nothing"}, "choose from all, acks"},
		{[]string{"matrix", "--faults", "fire"}, "choose from restart"},
		{[]string{"matrix", "--acks", "7"}, "0, 1 or all"},
		{[]string{"matrix", "--set", "no.such.key=1"}, "no.such.key"},
		{[]string{"matrix", "--set", "default.replication.factor=1", "--faults", "lag"}, "needs a follower"},
		{[]string{"size"}, "needs --write"},
		{[]string{"size", "--write", "fast"}, "as in 50MB/s"},
		{[]string{"size", "--write", "9PB/s"}, "use several clusters"},
		{[]string{"size", "--write", "1MB/s", "--retention", "forever"}, "as in 7d"},
		{[]string{"replay"}, "takes one argument"},
		{[]string{"explain"}, "takes one argument"},
		{[]string{"explain", "3", "--record", "33"}, "write PRODUCER/NUMBER, as in 1/33"},
		{[]string{"explain", "3", "--record", "1/3", "--group", "g1"}, "choose --record, --partition or --group"},
		{[]string{"explain", "3", "--for", "1s", "--partition", "nine-0"}, "t-0, t-1"},
		{[]string{"replay", "no-such-file"}, "neither a seed nor a readable plan"},
		{[]string{"replay", bad}, "line 2"},
		{[]string{"replay", "../../seeds/canary-b-acks-1.plan", "--brokers", "5"}, "--brokers has no effect on a plan"},
		{[]string{"shrink", "../../seeds/canary-b-acks-1.plan", "--scenario", "calm"}, "--scenario has no effect on a plan"},
		{[]string{"replay", "../../seeds/canary-b-acks-1.plan", "--set", "min.insync.replicas=two"}, "min.insync.replicas"},
		{[]string{"replay", "1", "--until", "soon"}, "number of an event"},
		{[]string{"shrink", "1", "--budget", "0"}, "at least one run"},
		{[]string{"serve", "--log-level", "loud"}, "none of debug, info, warn, error"},
		{[]string{"serve", "--listen", "nowhere"}, "host:port"},
		{[]string{"serve", "--brokers", "2", "--racks", "r1"}, "one rack for each broker"},
		{[]string{"serve", "--set", "num.partitions=none"}, "num.partitions"},
		{[]string{"serve", "--node", "1"}, "needs --peers with the addresses of all brokers"},
		{[]string{"serve", "--peers", "a:9092,b:9092", "--data", dir}, "--peers needs --node"},
		{[]string{"serve", "--peers", "a,b", "--node", "1", "--data", dir}, "write host:port"},
		{[]string{"serve", "--peers", "a:9092,b:9092", "--node", "3", "--data", dir}, "not one of the peers [1 2]"},
		{[]string{"serve", "--peers", "a:9092,b:9092", "--node", "1"}, "set the data directory"},
		{[]string{"serve", "--peers", "a:9092,b:9092", "--node", "1", "--data", dir, "--brokers", "2"}, "do not set brokers together with peers"},
		{[]string{"serve", "--peers", "a:9092,b:9092", "--node", "1", "--data", dir, "--advertise", "c"}, "do not set advertise together with peers"},
		{[]string{"serve", "--peers", "a:9092,b:9092", "--node", "1", "--data", dir, "--racks", "r"}, "one rack for each peer"},
		{[]string{"serve", "--cluster-id", "my cluster"}, "letters, digits"},
	} {
		code, out, errs := simrun(t, c.args...)
		if code != cli.ExitUsage || !strings.Contains(trytest.Unbroken(errs), c.want) {
			t.Errorf("simrun %s: exit %d, want %d with %q; it said %s%s", strings.Join(c.args, " "), code, cli.ExitUsage, c.want, out, errs)
		}
	}
}

func TestLeadingZerosOfASeedAreIgnored(t *testing.T) {
	_, out, _ := simrun(t, "run", "--seeds", "1", "--for", "1s", "--scenario", "light", "--first-seed", "052", "--json")
	if !strings.Contains(out, `"seed":"0x0000000000000034"`) {
		t.Errorf("--first-seed 052 is not 52: %s", out)
	}
}

// A binary without mutants must refuse --mutant and explain how to build one with them.
func TestMutantsNeedTheirBuildTag(t *testing.T) {
	if mutant.Enabled {
		t.Skip("this binary carries them")
	}
	code, out, errs := simrun(t, "run", "--seeds", "1", "--mutant", mutant.REP01)
	if code != cli.ExitUsage || !strings.Contains(trytest.Unbroken(errs), "-tags mutants") || out != "" {
		t.Errorf("exit %d, want %d with how to build it; it said %s%s", code, cli.ExitUsage, out, errs)
	}
}

func TestReplayStopsAtAnEvent(t *testing.T) {
	code, out, errs := simrun(t, "replay", "1", "--for", "5s", "--until", "500")
	if code != cli.ExitPass || !strings.Contains(out, "hash 0x") {
		t.Fatalf("exit %d:\n%s%s", code, out, errs)
	}
}

func TestScenariosAndCompletionPrint(t *testing.T) {
	if code, out, _ := simrun(t, "scenarios"); code != 0 || !strings.Contains(out, "mixed") {
		t.Errorf("scenarios: exit %d\n%s", code, out)
	}
	for _, shell := range []string{"bash", "zsh", "fish", "powershell"} {
		if code, out, errs := simrun(t, "completion", shell); code != 0 || !strings.Contains(out, "simrun") {
			t.Errorf("completion %s: exit %d\n%s", shell, code, errs)
		}
	}
}

func TestPlanFilesAreNotTakenForSeedsOrFlags(t *testing.T) {
	for file, want := range map[string]string{"a.plan": "a.plan", "my plans/a.plan": "'my plans/a.plan'", "12": "./12", "-x": "./-x", "it's": `'it'"'"'s'`} {
		if got := planArg(file); got != want {
			t.Errorf("%s: %s, want %s", file, got, want)
		}
	}
}

func execute(args []string, stdout, stderr io.Writer) int {
	return cli.Execute(newRoot(), command.WithWhyTry(args), stdout, stderr)
}

// If this environment variable is set, the test binary runs as the simrun command.
const asCommand = "SIMRUN_TEST_IS_COMMAND"

// TestMain lets tests start simrun processes without building the command. Such a process
// ends when its parent process ends for any reason, because its standard input is closed.
func TestMain(m *testing.M) {
	if os.Getenv(asCommand) == "" {
		lessgc.Set()
		os.Exit(m.Run())
	}
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		os.Exit(cli.ExitFail)
	}()
	main()
}
