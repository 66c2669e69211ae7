package main

import (
	"bytes"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"trial/clock"
	"trial/internal/escape"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

var printedCommand = regexp.MustCompile(`^ *(replay|shrink|try|play): `)

// tooWide returns the first line that has more than 80 columns. Commands to replay are on one line
// without a terminal, so that scripts can read them.
func tooWide(text string) string {
	for _, l := range strings.Split(text, "\n") {
		if width(l) > lineWidth && !printedCommand.MatchString(l) {
			return l
		}
	}
	return ""
}

func TestHelpHasEightyColumns(t *testing.T) {
	var walk func(cmd *cobra.Command)
	walk = func(cmd *cobra.Command) {
		var out bytes.Buffer
		cmd.SetOut(&out)
		if err := cmd.Help(); err != nil {
			t.Fatal(err)
		}
		if l := tooWide(out.String()); l != "" || out.Len() == 0 {
			t.Errorf("%s --help: %q", cmd.CommandPath(), l)
		}
		for _, sub := range cmd.Commands() {
			walk(sub)
		}
	}
	walk(newRoot())
}

func TestReportsHaveEightyColumns(t *testing.T) {
	for _, args := range []string{"scenarios", "replay 2 --for 3s", "run --seeds 1 --first-seed 2 --for 3s", "rum",
		"delivery --seeds 1 --only auto-commit-async/power"} {
		_, out, errs := simrun(t, strings.Fields(args)...)
		if l := tooWide(out + errs); l != "" || out+errs == "" {
			t.Errorf("simrun %s: %q", args, l)
		}
	}
}

// A plan with broken lines must be the same plan, because users copy it from the terminal.
func TestPrintedPlansCanBeRead(t *testing.T) {
	for seed := range uint64(20) {
		p, err := scenario.Draw(seed, scenario.Options{Scenario: "transactions", Mode: plan.Unbounded, For: 20 * clock.Second})
		if err != nil {
			t.Fatal(err)
		}
		var out bytes.Buffer
		newScreen(&out).plan(p.String())
		if l := tooWide(out.String()); l != "" {
			t.Errorf("seed %d: %q", seed, l)
		}
		got, err := plan.ParsePlan(out.String())
		if err != nil || got.String() != p.String() {
			t.Errorf("seed %d: %v; printed\n%s", seed, err, &out)
		}
	}
}

func TestTextIsBrokenBetweenWords(t *testing.T) {
	const red = "\x1b[1;31mfail\x1b[0m"
	for _, c := range []struct{ text, want string }{
		{"", ""},
		{"one two three", "one two\n  three"},
		{"  on two three", "  on two\n  three"},
		{"a\nb c", "a\nb c"},
		{"averylongword b", "averylongword\n  b"},
		{red + " abc", red + " abc"},
		{"größer ab c", "größer\n  ab c"},
	} {
		if got := fill(c.text, 8, 2); got != c.want {
			t.Errorf("%q: %q, want %q", c.text, got, c.want)
		}
	}
}

func TestTerminalsGetColoursAndCommandsInSeveralLines(t *testing.T) {
	var out bytes.Buffer
	w := escape.NewWriter(&out)
	s := &screen{w: w, width: 40, terminal: true, colours: w}
	s.say(4, s.verdict("fail: rule C1"))
	s.command(2, "replay", "simrun replay 0x8 --mode unbounded --mutant REP-01")
	want := "\x1b[1;31mfail\x1b[0m: rule C1\n  replay:\n    \x1b[36msimrun replay 0x8 --mode unbounded \\\n      --mutant REP-01\x1b[0m\n"
	if out.String() != want {
		t.Errorf("got\n%q, want\n%q", out.String(), want)
	}
}

func TestTablesFitTheScreen(t *testing.T) {
	var out bytes.Buffer
	s := &screen{w: &out, width: 30}
	s.table([][]string{{"what", "lost"}, {"a consumer is killed by its operator", "1"}, {"nothing", "0"}})
	want := "what                      lost\na consumer is killed by   1\n  its operator\nnothing                   0\n"
	if out.String() != want {
		t.Errorf("got\n%s\nwant\n%s", &out, want)
	}
}

func TestProgressWithoutATerminalIsOneLine(t *testing.T) {
	p := startProgress(&bytes.Buffer{}, 100, "seeds")
	defer p.end()
	p.set(37, failures(2))
	if got, want := p.line(20*time.Second), "simrun: 37 of 100 seeds after 20s, 2 failed"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
