package report

import (
	"os"
	"slices"
	"strings"
	"testing"

	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

func failedWith(t *testing.T, o Options) *Report {
	r := sketch(t, "none")
	r.options = o
	concluded(t, r, ended(world.Outcome{Ruling: ruling.Ruling{Failure: &ruling.Failure{}}}))
	return r
}

func TestASavedRunHasNoSecret(t *testing.T) {
	t.Setenv("DB_PASSWORD", "sesame-of-the-shell")
	lines := []Line{{Flags: []Flag{{"env", "TOKEN=sesame", Variable}}}, {Flags: []Flag{{"env", "DB=sesame-7", Variable}}},
		{Flags: []Flag{{"env", "OPTS=--password sesame", Variable}}}, {Flags: []Flag{{Name: "value", Value: `{"password": "sesame"}`}}}}
	for _, command := range []string{"app sesame-of-the-shell", "app --password sesame", "java -Dapi.key=sesame", "app postgres://shop:sesame@db", "mysql -psesame",
		"curl -u shop:sesame", "curl -H 'X-Api-Key: sesame'", "env DB=sesame-7 app"} {
		lines = append(lines, Line{Args: strings.Fields(command)}, Line{Flags: []Flag{{Name: "load-command", Value: command}}})
	}
	for _, line := range lines {
		r := failedWith(t, Options{Line: line, Artifacts: t.TempDir()})
		text, err := os.ReadFile(r.Artifacts["run"])
		if err != nil || !r.saved || strings.Contains(string(text), "sesame") || strings.Contains(r.text(true), "of-the-shell") {
			t.Errorf("%v: %v, saved %v\n%s", line, err, r.saved, text)
		}
	}
}

func TestAShortCommandHasWhatItsSavedRunLacks(t *testing.T) {
	line := Line{Command: "simrun try", Flags: []Flag{{Name: "in", Value: "orders"}, {"env", "DB=shop-7", Variable}}, Args: strings.Fields("-- java -cp target/* Billing")}
	first := failedWith(t, Options{Line: line, Artifacts: t.TempDir()})
	match(t, first.text(true), `\nlook: +simrun try --at end --on app-1 --shell --recorded \S+\n`)
	match(t, first.ForTerminal(0).text(true), `--shell --env '?DB=shop-7'? --recorded \S+\n`)

	line.Args = slices.Concat(line.Args, []string{"--token", "x"})
	match(t, failedWith(t, Options{Line: line, Artifacts: t.TempDir()}).text(true), `--shell --recorded \S+ -- java .* --token x\n`)
	for _, ofAnotherRun := range []string{"", first.Artifacts["run"]} {
		match(t, failedWith(t, Options{Line: line, Recorded: ofAnotherRun}).text(true), `\nlook: +simrun try --at end --on app-1 --shell --in orders .*-- java .* --token x\n`)
	}
}
