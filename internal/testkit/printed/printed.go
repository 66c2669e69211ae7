// Package printed compares what a command has printed.
//
// Not here: how the command runs.
package printed

import (
	"regexp"
	"strings"
	"testing"

	"trial/internal/cli"
)

// Expect requires an exit status, and that the output matches the patterns in their order.
func Expect(t *testing.T, code int, output string, wantCode int, patterns ...string) {
	t.Helper()
	if code != wantCode || !regexp.MustCompile("(?s)"+strings.Join(patterns, ".*")).MatchString(output) {
		t.Errorf("exit code %d, want %d and %q:\n%s", code, wantCode, patterns, output)
	}
}

// Unbroken returns a text in one line.
func Unbroken(text string) string { return strings.Join(strings.Fields(text), " ") }

// Tail returns the end of a long text.
func Tail(s string) string {
	const most = 6000
	if len(s) > most {
		return "...\n" + s[len(s)-most:]
	}
	return s
}

var printedCommand = regexp.MustCompile(`^ *(replay|shrink|try|play): `)

// TooWide returns the first line that has more than 80 columns. Commands to replay are on one line
// without a terminal, so that scripts can read them.
func TooWide(text string) string {
	for _, l := range strings.Split(text, "\n") {
		if cli.Width(l) > cli.LineWidth && !printedCommand.MatchString(l) {
			return l
		}
	}
	return ""
}
