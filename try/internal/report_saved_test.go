package internal_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"trial/try/internal/report"
	"trial/try/internal/ruling"
)

func failedWith(t *testing.T, o report.Options) *report.Report {
	r := sketchWith(t, "none", o)
	concluded(t, r, failedAt(ruling.Failure{}))
	return r.Report
}

func envFlag(value string) report.Flag {
	return report.Flag{Name: "env", Value: value, Form: report.Variable}
}

func TestASavedRunHasNoSecret(t *testing.T) {
	t.Setenv("DB_PASSWORD", "sesame-of-the-shell")
	lines := []report.Line{{Flags: []report.Flag{envFlag("TOKEN=sesame")}}, {Flags: []report.Flag{envFlag("DB=sesame-7")}},
		{Flags: []report.Flag{envFlag("OPTS=--password sesame")}}, {Flags: []report.Flag{{Name: "value", Value: `{"password": "sesame"}`}}}}
	for _, command := range []string{"app sesame-of-the-shell", "app --password sesame", "java -Dapi.key=sesame", "app postgres://shop:sesame@db", "mysql -psesame",
		"curl -u shop:sesame", "curl -H 'X-Api-Key: sesame'", "env DB=sesame-7 app"} {
		lines = append(lines, report.Line{Args: strings.Fields(command)}, report.Line{Flags: []report.Flag{{Name: "load-command", Value: command}}})
	}
	for _, line := range lines {
		r := failedWith(t, report.Options{Line: line, Artifacts: t.TempDir()})
		text, err := os.ReadFile(r.Artifacts["run"])
		if err != nil || strings.Contains(r.VerboseText(), r.Look) || strings.Contains(string(text), "sesame") || strings.Contains(r.VerboseText(), "of-the-shell") {
			t.Errorf("%v: %v; want a short command and no secret:\n%s%s", line, err, r.VerboseText(), text)
		}
	}
}

func TestAShortCommandHasWhatItsSavedRunLacks(t *testing.T) {
	line := report.Line{Command: "simrun try", Flags: []report.Flag{{Name: "in", Value: "orders"}, envFlag("DB=shop-7")}, Args: strings.Fields("-- java -cp target/* Billing")}
	first := failedWith(t, report.Options{Line: line, Artifacts: t.TempDir()})
	match(t, first.VerboseText(), `\nlook: +simrun try --at end --on app-1 --shell --recorded \S+\n`)
	match(t, first.ForTerminal(0).VerboseText(), `--shell --env '?DB=shop-7'? --recorded \S+\n`)

	line.Args = slices.Concat(line.Args, []string{"--token", "x"})
	match(t, failedWith(t, report.Options{Line: line, Artifacts: t.TempDir()}).VerboseText(), `--shell --recorded \S+ -- java .* --token x\n`)
	for _, ofAnotherRun := range []string{"", first.Artifacts["run"]} {
		match(t, failedWith(t, report.Options{Line: line, Recorded: ofAnotherRun}).VerboseText(), `\nlook: +simrun try --at end --on app-1 --shell --in orders .*-- java .* --token x\n`)
	}
}
