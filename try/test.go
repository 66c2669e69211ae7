package try

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"trial/internal/file/atomicfile"
	"trial/internal/text/escape"
)

// Test tests a service. Unless the verdict is Pass or Incomplete, it fails the test with the report and stops it. An
// Incomplete verdict prints a warning; with the flag --strict, it fails.
//
// The report and a failure's files go to a per-test directory under simrun-try. With go test -artifacts, the HTML
// report is also saved as a test artifact. The run stops shortly before go test's -timeout, and reports how far it got.
// go test never caches the result.
func Test(t testing.TB, trial Trial) *Result {
	t.Helper()
	ctx, cancel := beforeTimeout(t)
	defer cancel()
	name := nextName(t)
	trial.Flags = append([]string{"--test=" + name, "--test-command=" + testCommand(t.Name())}, trial.Flags...)
	if trial.Progress == nil {
		trial.Progress = t.Output()
	}
	result, err := Run(ctx, trial)
	if err != nil {
		t.Fatal(err)
	}
	keepPage(t, name, trial.Dir, result.Artifacts["situations"])
	if result.Failure != nil {
		t.Fatal("\n" + result.Text)
	}
	t.Log("\n" + result.Text)
	for _, shortfall := range result.Shortfalls { // without -v, go test drops the log of a test that passes
		fmt.Fprintf(os.Stderr, "warning: %s is INCOMPLETE: %s\n", t.Name(), escape.Text(shortfall))
	}
	return result
}

// keepPage copies the page of a trial to the artifacts of its test, if go test keeps them. name is a result of nextName.
func keepPage(t testing.TB, name, dir, page string) {
	t.Helper()
	if f := flag.Lookup("test.artifacts"); f == nil || f.Value.String() != "true" || page == "" {
		return
	}
	if !filepath.IsAbs(page) {
		page = filepath.Join(dir, page)
	}
	number := strings.ReplaceAll(strings.TrimPrefix(name, t.Name()), " ", "-")
	html, err := os.ReadFile(page)
	if err == nil {
		err = atomicfile.Save(filepath.Join(t.ArtifactDir(), "situations"+number+".html"), html)
	}
	if err != nil {
		t.Errorf("cannot save the HTML report: %v", err)
	}
}

var errTimeout = errors.New("go test is about to time out; raise its limit, as in -timeout 30m")

// beforeTimeout returns a context that leaves time for a report before go test panics.
func beforeTimeout(t testing.TB) (context.Context, context.CancelFunc) {
	const reportTime = 10 * time.Second
	if timed, ok := t.(interface{ Deadline() (time.Time, bool) }); ok {
		if end, limited := timed.Deadline(); limited {
			left := time.Until(end)
			return context.WithTimeoutCause(t.Context(), left-min(reportTime, left/4), errTimeout)
		}
	}
	return context.WithCancel(t.Context())
}

// trials counts the trials of each test that is running.
var trials = struct {
	sync.Mutex
	of map[string]int
}{of: map[string]int{}}

// nextName gives each trial of a test its own name, and so its own folder and its own value of TRIAL_REPLAY.
func nextName(t testing.TB) string {
	trials.Lock()
	defer trials.Unlock()
	name := t.Name()
	trials.of[name]++
	if n := trials.of[name]; n > 1 {
		return fmt.Sprint(name, " ", n)
	}
	t.Cleanup(func() { // -count repeats the test
		trials.Lock()
		defer trials.Unlock()
		delete(trials.of, name)
	})
	return name
}

// testCommand returns the command that runs only one test, in any directory of its project.
func testCommand(name string) string {
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^") + "$"
	pkg := startDir
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Path != "" {
		pkg = strings.TrimSuffix(info.Path, ".test")
	}
	return escape.ShellLine(slices.Concat([]string{"go", "test"}, dirFlags(startDir), tagFlags(), []string{"-run", pattern, pkg}))
}

// dirFlags returns the flag that leads go test into the module of dir. A module at the root of its repository needs none, so its
// command also works in another clone.
func dirFlags(dir string) []string {
	root := dir
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(root, name))
		return err == nil
	}
	for !has("go.mod") && root != filepath.Dir(root) {
		root = filepath.Dir(root)
	}
	if has(".git") {
		return nil
	}
	return []string{"-C", dir}
}
