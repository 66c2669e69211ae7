package gotest

import (
	"flag"
	"testing"
	"time"
)

// Flag returns the value of a flag, or "" if there is no such flag.
func Flag(name string) string {
	if f := flag.Lookup(name); f != nil {
		return f.Value.String()
	}
	return ""
}

// SetDefault sets a flag of package testing or of rapid, unless the user has.
func SetDefault(name, value string) {
	chosen := false
	flag.Visit(func(f *flag.Flag) { chosen = chosen || f.Name == name })
	if !chosen {
		_ = flag.Set(name, value) // the callers know their flags
	}
}

// KeepsArtifacts reports whether go test keeps the files in a test's ArtifactDir.
func KeepsArtifacts() bool { return Flag("test.artifacts") == "true" }

// Timeout returns the -timeout of go test, or 0.
func Timeout() time.Duration {
	d, _ := time.ParseDuration(Flag("test.timeout")) // the flag exists in every test
	return d
}

var firstTime = time.Now()

// Deadline returns when the -timeout ends a test, or zero. Package testing tells it only to a test, and not to a fuzz target.
func Deadline(t testing.TB) (end time.Time) {
	if t, isTest := t.(*testing.T); isTest {
		end, _ = t.Deadline()
	} else if Timeout() > 0 && Flag("test.fuzz") == "" {
		end = firstTime.Add(Timeout())
	}
	return end
}

// ReportTime is how long before the -timeout of go test the runs end, so that the test can report where they were.
const ReportTime = 2 * time.Second

// EndOfRuns returns when the runs of a test must end, or zero.
func EndOfRuns(t testing.TB) time.Time {
	end := Deadline(t)
	if end.IsZero() {
		return end
	}
	return end.Add(-ReportTime)
}
