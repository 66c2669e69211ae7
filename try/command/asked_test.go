package command

import (
	"context"
	"encoding/xml"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
	"trial/try/internal/report"
	"trial/try/internal/runner"
	"trial/try/internal/spec"
)

func TestTrySaysWhichGivenFaultsHaveNotHappened(t *testing.T) {
	needVirtualTime(t)
	t.Parallel()
	const faults = "1s kill app-1 for 2s; 2s stop app-1 for 1s; 2s kill leader of order-0 for 1s; 2s kill app-2 before send for 1s; " +
		"4s pause app-1 after commit for 1s; when orders-0 has no leader: kill n1 for 1s; 12s replace app-1 for 1s"
	code, output := tryService(t, `--lines,charged (\S+),--rate,2,--faults,`+faults, "print")
	expect(t, code, output, cli.ExitPass, "1 round, 4 faults", "PASS: [^\n]*of 7 given faults, 3 did not happen and 1 happened in another way",
		"'2s stop app-1 for 1s' of round 1 did not happen: app-1: its process is down already", "there is no partition order-0",
		`app-2 had no moment "before send" within 6s`, "its trigger did not occur")
}

func TestTrySendsAFileWhole(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	lines := func(from, to int) (name string) {
		var text strings.Builder
		for i := from; i <= to; i++ {
			fmt.Fprintf(&text, `{"key":"rec-%d","value":null}`+"\n", i)
		}
		name = filepath.Join(t.TempDir(), "orders.jsonl")
		fatal(0, os.WriteFile(name, []byte(text.String()), 0o666))
		return name
	}
	const flags = "--out,invoices,--replicas,1,--partitions,1,--topic,dead,--load,"
	for name, c := range map[string]struct {
		flags, service string
		code           int
		want           []string
	}{
		"without faults": {flags + lines(1, 150) + ",--faults,none", "", cli.ExitPass, []string{"150 records", "to invoices\n"}},
		"after a round":  {flags + lines(1, 150) + ",--faults,calm", "", cli.ExitPass, []string{"150 records", "after the first 1?[0-9]+ meet no faults"}},
		"the last line":  {flags + lines(8, 17) + ",--faults,none", "dead-letter", cli.ExitFail, []string{`\(key "rec-17", a tombstone\) is not in invoices`}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := tryService(t, c.flags, c.service)
			expect(t, code, output, c.code, c.want...)
		})
	}
}

func TestTryEndsAProgramThatPrintsForEver(t *testing.T) {
	needVirtualTime(t)
	tier.Need(t, tier.Long, "the program prints 256 MiB")
	t.Parallel()
	for effects, want := range map[string]string{"--out=invoices": "app-1 has printed more than 256 MiB", "--lines=x+": `match "x\+" have more than 64 MiB`} {
		code, stdout, stderr := simrun(t, "try", "--in", "orders", effects, "--replicas", "1", "--artifacts", "", "--", "yes", strings.Repeat("x", 60_000))
		expect(t, code, fmt.Sprintf("%.500s%s", stdout, stderr), cli.ExitStuck, "STUCK", want)
	}
}

// junitErrors returns the messages of the errors in a JUnit file.
func junitErrors(t *testing.T, file string) string {
	var doc struct {
		Errors []struct {
			Message string `xml:"message,attr"`
		} `xml:"testsuite>testcase>error"`
	}
	if err := xml.Unmarshal(fatal(os.ReadFile(file)), &doc); err != nil {
		t.Error(err)
	}
	return fmt.Sprint(doc.Errors)
}

func TestAUsageErrorReplacesTheJUnitFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "results.xml")
	for args, want := range map[string]string{
		"try --junit FILE --in orders":  "needs a command after",
		"try --junit FILE --rounds <&>": `--rounds "<&>"`,
	} {
		fatal(0, os.WriteFile(file, []byte("an earlier pass"), 0o666))
		code, _, _ := simrun(t, strings.Fields(strings.Replace(args, "FILE", file, 1))...)
		expect(t, code, junitErrors(t, file), cli.ExitUsage, "has no result", want)
	}
	code, _, stderr := simrun(t, "try", "--junit", filepath.Join(file, "below"), "--in", "orders", "--out", "invoices", "--", "sh")
	expect(t, code, stderr, cli.ExitUsage, "--junit: ")
}

func TestAnInterruptedTrialLeavesItsOutput(t *testing.T) {
	needVirtualTime(t)
	t.Parallel()
	dir := t.TempDir()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	flags := spec.Flags{In: []string{"orders"}, Out: "invoices", Replicas: 1, Partitions: 1}
	trial := fatal(spec.OfCommand([]string{"sh", "-c", "echo warming up; sleep 1; while :; do :; done"}))
	fatal(0, flags.Apply(trial))
	fatal(0, trial.Complete())
	o := runner.Options{FirstSeed: 1, Patience: time.Hour, Options: report.Options{Artifacts: dir}}
	o.Progress = func(_ int, note string) {
		if strings.Contains(note, "at 1.") && strings.Contains(note, "on app-1 is busy") {
			interrupt()
		}
	}
	fatal(runner.Prepare(trial, &o))
	r := fatal(runner.Run(ctx, trial, o))
	expect(t, 0, r.Text(), 0, "^INTERRUPTED: 0 of 20 rounds have passed", `at 1\.\ds of virtual time`, "is busy", `app-1 \| warming up`)
	expect(t, 0, string(fatal(os.ReadFile(filepath.Join(dir, "output.log")))), 0, "warming up")
}

func TestTryDoesNotBlameAServiceForARefusedCall(t *testing.T) {
	needVirtualTime(t)
	t.Parallel()
	code, stdout, stderr := simrun(t, "try", "--in", "orders", "--out", "invoices", "--artifacts", "", "--", "ipcmk", "--queue")
	expect(t, code, stdout+stderr, cli.ExitStuck, "STUCK: [^\n]*no verdict[^\n]*msgget", "after that: app-1 has ended at each of its 4 starts")
}
