package usertest

import (
	"regexp"
	"slices"
	"strconv"
	"testing"

	"trial/sim/service/overview"
	"trial/sim/testkit/pagetest"
)

// Find returns the first group of the first match.
func Find(t testing.TB, in, pattern string) string {
	t.Helper()
	return Result{Output: in}.Match(t, "(?-s)"+pattern)[1]
}

// Story returns the first report of a failure in the output of a test, up to its replay line.
func Story(t testing.TB, output string) string {
	t.Helper()
	return Find(t, output, `(?s)\.go:\d+: (\S.*?)\n\s+replay: `)
}

// Replays requires that a command fails with the story of a shrunk failure.
func (f Folder) Replays(t testing.TB, line, story string) {
	t.Helper()
	again := f.Run(t, line)
	if got := Story(t, again.Output); !again.Failed || got != replayed(story) {
		t.Errorf("%s told\n%s\ninstead of\n%s", line, got, story)
	}
}

// replayed returns the report of a shrunk failure as its replay line prints it: without the lines about shrinking and storing.
func replayed(told string) string {
	return regexp.MustCompile(`\n\s*note: .*Config\.Shrink.*|\n\s*kept: .*| \(shrunk from .*?\)`).ReplaceAllString(told, "")
}

// ShrunkFaults returns the number of faults in the first failure of an output.
func ShrunkFaults(t testing.TB, output string) int {
	t.Helper()
	Find(t, output, `replay: .*(SIM_SHRUNK=)`)
	n, err := strconv.Atoi(Find(t, output, `\n +(\d+) faults? `))
	Must(t, err)
	return n
}

// WithBinary returns a command line that runs an existing test binary in place of go test. Linking takes most of the time of go test.
func WithBinary(t testing.TB, binary, line string) string {
	t.Helper()
	m := regexp.MustCompile(`^(.*)go test (?:-tags mutants )?-run (\S+) example\.com/shop/user$`).FindStringSubmatch(line)
	if m == nil {
		t.Fatalf("a user cannot paste %q", line)
	}
	return m[1] + "./" + binary + " -test.run " + m[2]
}

// CheckPage returns the page that the output of a test names. Its promise and the row of its first story must have a state.
func CheckPage(t *testing.T, r Result, verdict string, state overview.State) overview.Doc {
	t.Helper()
	d := pagetest.Read[overview.Doc](t, Find(t, r.Output, ` report: (.*)`))
	d.Stories = slices.DeleteFunc(d.Stories, func(s overview.Story) bool { return s.Rows == nil }) // as the warning about the runtime
	if d.Head.Verdict != verdict || len(d.Stories) == 0 || len(d.Promises) != 1 || d.Promises[0].State != state {
		t.Fatalf("the page has %+v, %+v and %d stories", d.Head, d.Promises, len(d.Stories))
	}
	s := d.Stories[0]
	if s.Timeline == "" || len(s.Steps) == 0 {
		t.Errorf("the story %q has %d steps, and %d bytes of a timeline", s.Headline, len(s.Steps), len(s.Timeline))
	}
	for _, r := range d.Rows {
		if r.Command == "" || r.Name == s.Rows[0] && r.State != state {
			t.Errorf("%+v", r)
		}
	}
	return d
}
