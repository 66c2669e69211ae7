package gotest

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"trial/internal/text/escape"
	"trial/sim/report"
)

// Announce prints the first line of a report and its replay command before the failure is shrunk. It writes to standard error,
// because go test holds back the log of a test, and loses it at an interrupt or at the -timeout. It also calls PrintAtTimeout.
func Announce(t testing.TB, text, replay string) (reported func()) {
	headline, _, _ := strings.Cut(text, "\n")
	fmt.Fprint(os.Stderr, escape.Text(fmt.Sprintf("simtest: %s failed: %s\nsimtest: its report follows after shrinking; unshrunk replay: %s\n", t.Name(), headline, replay)))
	return PrintAtTimeout(t, text, replay)
}

// PrintAtTimeout prints a failure just before the -timeout ends the binary, unless the caller has cancelled that.
func PrintAtTimeout(t testing.TB, text, replay string) (cancel func()) {
	end := Deadline(t)
	if end.IsZero() {
		return func() {}
	}
	text = fmt.Sprintf("%s failed, and go test's -timeout leaves no time to shrink it:\n%s\nreplay: %s\n", t.Name(), strings.TrimSpace(text), replay)
	timer := time.AfterFunc(time.Until(end)-ReportTime/4, func() { fmt.Fprint(os.Stderr, escape.Text(text)) })
	return func() { timer.Stop() }
}

// Text returns the lines of a report as go test prints them, without control characters and without the last line break.
func Text(lines report.Lines) string {
	return escape.Text(strings.TrimSuffix(lines.Text(report.Layout{Column: len("replay: ")}), "\n"))
}
