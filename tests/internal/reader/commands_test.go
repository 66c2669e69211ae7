package reader

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/sim/testkit/manual"
	"trial/tests/internal/suite"
)

// Each command in notRun and benchmarks must still be in the docs.
func TestSkippedCommandsAreInTheDocs(t *testing.T) {
	left := map[string]bool{}
	for _, list := range []map[string]string{notRun, benchmarks} {
		for cmd := range list {
			left[cmd] = true
		}
	}
	for doc, text := range manual.Pages(t, suite.Path()) {
		for _, c := range commands(doc, text) {
			delete(left, c.cmd)
		}
	}
	for cmd := range left {
		t.Errorf("no document has the command %q any more: take it out of its list", cmd)
	}
}

// The functions must find commands and detect wrong output.
func TestCommandsOfDocumentsAreUnderstood(t *testing.T) {
	text := "Text.\n\n```\n$ go run ./cmd/simrun shrink 1\n...\n8 faults\n$ simrun scenarios\n```\n\n    go test ./x    # a remark\n\n" +
		"```\nsimrun                one\nsimrun run --seeds 9  two\nreplay: simrun replay 7\n```\n\n```go\nfunc f() {}\n```\n"
	var got []string
	for _, c := range commands("a.md", text) {
		got = append(got, fmt.Sprintf("%d %s|%q", c.line, c.cmd, c.output))
	}
	want := []string{`4 go run ./cmd/simrun shrink 1|"...\n8 faults\n"`, `7 simrun scenarios|""`, `10 go test ./x|""`, `13 simrun|""`, `14 simrun run --seeds 9|""`}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	for _, c := range []struct {
		quoted, output, want string
	}{
		{"", "anything", ""},
		{"a\n  b\n", "a b", ""},
		{"...\nb\n...\nd\n", "a\nb\nc\nd\n", ""},
		{"b\n...\n", "a\nb\n", "b"},
		{"a\n...\nx\n...\n", "a\nb\n", "x"},
		{"...\nb\n", "a\nb\nc\n", "(the end of the output; it goes on) c"},
		{"...\nd\n...\nb\n...\n", "a\nb\nc\nd\n", "b"},
	} {
		if got := unlike(c.quoted, c.output); got != c.want {
			t.Errorf("%q in %q: %q, want %q", c.quoted, c.output, got, c.want)
		}
	}
	for _, c := range []struct {
		quoted, output, want string
		ok                   bool
	}{
		{"...\nlost 1,204\n  at 2.5s\n...\n0x1f x\n", "a\nb\nlost 7 at 19.25s\nc\n0xab x\n", "...\nlost 7\n  at 19.25s\n...\n0xab x\n", true},
		{"lost 1\n", "found 1\n", "lost 1\n", false},
	} {
		if got, ok := renumbered(c.quoted, c.output); got != c.want || ok != c.ok {
			t.Errorf("%q with %q: %q, %v, want %q, %v", c.quoted, c.output, got, ok, c.want, c.ok)
		}
	}
}

func TestACommandRunsInTheSuiteThatHasItsTools(t *testing.T) {
	for cmd, want := range map[string][]Suite{
		"simrun story acks":          {EndToEnd},
		"simrun run --mutant REP-01": {Detection},
		"simrun serve":               {EndToEnd, Kafka},
		"go build -o a ./b":          {EndToEnd, Detection},
		"kcat -L":                    {Kafka},
		"simrun play":                nil,
		"SIM_RUNS=9 go test -C tests ./e2e/simrun": nil,
		".ci/full commands":                        nil,
	} {
		got := slices.DeleteFunc([]Suite{EndToEnd, Detection, Kafka}, func(s Suite) bool { return !quoted{cmd: cmd}.runsIn(s) })
		if !slices.Equal(got, want) {
			t.Errorf("%s runs in %q, want %q", cmd, got, want)
		}
	}
}
