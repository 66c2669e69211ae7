// Package trytest (internal) writes the command lines of tests of simrun try, and checks their output. Unit tests and suites share it.
//
// # Invariants
//
//   - its command lines have one job, because tests run in parallel, and a second job starts runs that a failure discards
//
// Not here: the service (testapp), and the built simrun (tests/internal/trials).
package trytest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"trial/sim/testkit/testapp"
)

// Must returns the value of a step that prepares a test. It panics after an error.
func Must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// NeedVirtualTime skips the test on a system without virtual time.
func NeedVirtualTime(t *testing.T) {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" && runtime.GOARCH != "arm64" {
		t.Skip("virtual time needs Linux on amd64 or arm64")
	}
}

// Tail returns the end of a long text.
func Tail(s string) string {
	const most = 6000
	if len(s) > most {
		return "...\n" + s[len(s)-most:]
	}
	return s
}

// Expect checks an exit code, and that the output matches the patterns in their order.
func Expect(t *testing.T, code int, output string, wantCode int, patterns ...string) {
	t.Helper()
	if code != wantCode || !regexp.MustCompile("(?s)"+strings.Join(patterns, ".*")).MatchString(output) {
		t.Errorf("exit code %d, want %d and %q:\n%s", code, wantCode, patterns, output)
	}
}

// Unbroken returns a text in one line.
func Unbroken(text string) string { return strings.Join(strings.Fields(text), " ") }

// ReadText returns the content of a file.
func ReadText(t *testing.T, path ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// ServiceArgs returns the arguments that try the service of the program app. Commas separate the flags, and spaces its words.
func ServiceArgs(app, flags, words string) []string {
	return slices.Concat([]string{"try", "-v", "--jobs=1", "--in", "orders", "--artifacts", ""}, strings.Split(flags, ","),
		[]string{"--", app, testapp.Service}, strings.Fields(words))
}

// FileArgs writes a trial.yaml and further files into a new folder, and returns the arguments that try it. In its text,
// SERVICE stands for the command of the service of the program app.
func FileArgs(t *testing.T, app, text string, files map[string]string, flags ...string) []string {
	dir := t.TempDir()
	name := filepath.Join(dir, "trial.yaml")
	Must(0, os.WriteFile(name, []byte(strings.ReplaceAll(text, "SERVICE", app+" "+testapp.Service)), 0o666))
	for file, content := range files {
		Must(0, os.WriteFile(filepath.Join(dir, file), []byte(content), 0o666))
	}
	return append([]string{"try", "-v", "--jobs=1", "--artifacts", "", name}, flags...)
}

// ResultFile returns a file for FileArgs whose service has a volume. Its promises are in line 5, if its load has one line.
func ResultFile(service, load, promises string) string {
	return fmt.Sprintf("topics: [orders, invoices, dead]\nservices:\n  app: {command: SERVICE %s, replicas: 1, volumes: [data]}\n%s\npromises: [%s]\n", service, load, promises)
}
