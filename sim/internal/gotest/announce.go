package gotest

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"trial/internal/escape"
)

// Announce prints the first line of a report and its replay command before the failure is shrunk. It writes to standard error,
// because go test holds back the log of a test, and loses it at an interrupt or at the -timeout. If the -timeout is about to end the
// binary before the caller has called reported, it prints the whole report.
func Announce(t testing.TB, report, replay string) (reported func()) {
	name, report, replay := escape.Text(t.Name()), escape.Text(report), escape.Text(replay)
	headline, _, _ := strings.Cut(report, "\n")
	fmt.Fprintf(os.Stderr, "simtest: %s failed: %s\nsimtest: its report follows after shrinking; unshrunk replay: %s\n", name, headline, replay)
	end := Deadline(t)
	if end.IsZero() {
		return func() {}
	}
	timer := time.AfterFunc(time.Until(end)-ReportTime/4, func() {
		fmt.Fprintf(os.Stderr, "%s failed, and go test's -timeout leaves no time to shrink it:\n%s\nreplay: %s\n", name, strings.TrimSpace(report), replay)
	})
	return func() { timer.Stop() }
}
