package cli

import (
	"bytes"
	"testing"
	"time"

	"trial/internal/text/escape"
)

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
		if got := Fill(c.text, 8, 2); got != c.want {
			t.Errorf("%q: %q, want %q", c.text, got, c.want)
		}
	}
}

func TestTerminalsGetColoursAndCommandsInSeveralLines(t *testing.T) {
	var out bytes.Buffer
	w := escape.NewWriter(&out)
	s := &Screen{W: w, Width: 40, terminal: true, colours: w}
	s.Say(4, s.Verdict("fail: rule C1"))
	s.Command(2, "replay", "simrun replay 0x8 --mode unbounded --mutant REP-01")
	want := "\x1b[1;31mfail\x1b[0m: rule C1\n  replay:\n    \x1b[36msimrun replay 0x8 --mode unbounded \\\n      --mutant REP-01\x1b[0m\n"
	if out.String() != want {
		t.Errorf("got\n%q, want\n%q", out.String(), want)
	}
}

func TestTablesFitTheScreen(t *testing.T) {
	var out bytes.Buffer
	s := &Screen{W: &out, Width: 30}
	s.Table([][]string{{"what", "lost"}, {"a consumer is killed by its operator", "1"}, {"nothing", "0"}})
	want := "what                      lost\na consumer is killed by   1\n  its operator\nnothing                   0\n"
	if out.String() != want {
		t.Errorf("got\n%s\nwant\n%s", &out, want)
	}
}

func TestProgressWithoutATerminalIsOneLine(t *testing.T) {
	p := StartProgress(&bytes.Buffer{}, 100, "seeds")
	defer p.End()
	p.Set(37, "2 failed")
	if got, want := p.line(20*time.Second), "simrun: 37 of 100 seeds after 20s, 2 failed"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
