package simtest

import (
	"fmt"
	"path"
	"runtime"
	"slices"
	"strings"

	"trial/clock"
	"trial/internal/escape"
)

// failure is one failed check. Shrinking looks for a failure with the same key.
type failure struct {
	key  string
	at   clock.Instant
	text string
}

// String returns the text with the time after its first line.
func (f failure) String() string {
	first, rest, long := strings.Cut(f.text, "\n")
	if f.at != unknown && f.key != losslessKey { // a loss shows only in the final read
		first += " (at " + ms(f.at) + ")"
	}
	if long {
		first += "\n" + rest
	}
	return first
}

// Breaks implements verdict.Failure.
func (f *failure) Breaks() (promise string, round int) { return f.key, 1 }

// ms formats an instant, rounded to milliseconds.
func ms(at clock.Instant) string { return clock.Ms(at.Ms()).String() }

// Errorf reports a failure; the function continues.
func (c *Cluster) Errorf(format string, args ...any) { c.fail(c.where(), format, args...) }

// Error is like Errorf, formatted with fmt.Sprint.
func (c *Cluster) Error(args ...any) { c.fail(c.where(), "%s", fmt.Sprint(args...)) }

// Fatalf reports a failure and ends the function.
func (c *Cluster) Fatalf(format string, args ...any) { c.fatal(c.where(), format, args...) }

// Fatal is like Fatalf, formatted with fmt.Sprint.
func (c *Cluster) Fatal(args ...any) { c.fatal(c.where(), "%s", fmt.Sprint(args...)) }

// FailNow marks the test as failed and ends the function.
func (c *Cluster) FailNow() {
	if !c.Failed() {
		c.fail(c.where(), "the test failed")
	}
	c.stop()
}

// Failed reports whether there was a failure so far.
func (c *Cluster) Failed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.fails) > 0
}

// Helper does nothing. Assertion libraries call it. The reported position is always the
// innermost line in the test's own package.
func (c *Cluster) Helper() {}

// Check calls Errorf if ok is false. It returns ok.
func (c *Cluster) Check(ok bool, format string, args ...any) bool {
	if !ok {
		c.fail(c.where(), format, args...)
	}
	return ok
}

// Must calls Fatalf if err is not nil.
func (c *Cluster) Must(err error) {
	if err != nil {
		c.fatal(c.where(), "%v", err)
	}
}

// Logf writes a line that is printed if the run fails, or with go test -v.
func (c *Cluster) Logf(format string, args ...any) { c.line(format, args...) }

func (c *Cluster) line(format string, args ...any) {
	c.note(note{Kind: noteLine, Text: fmt.Sprintf("%s  %s", ms(c.now()), fmt.Sprintf(format, args...))})
}

func (c *Cluster) fail(where, format string, args ...any) {
	c.noteAssertion(where)
	c.failed(failure{where, c.now(), where + ": " + fmt.Sprintf(format, args...)})
}

func (c *Cluster) failed(f failure) {
	c.failIfOver(f.text)
	c.note(note{Kind: noteFail, At: f.at, Key: f.key, Text: f.text})
}

// failIfOver fails the test itself if the run already has its outcome, which nothing can change any more.
func (c *Cluster) failIfOver(text string) {
	if c.over.Load() && c.runner.test != nil && !c.runner.test.Failed() {
		c.runner.test.Errorf("%s\n  its run had already ended, as in t.Cleanup. Check inside the test function, or in a deferred call", escape.Text(text))
	}
}

func (c *Cluster) fatal(where, format string, args ...any) {
	c.fail(where, format, args...)
	c.stop()
}

// misuseKey begins the key of a call that is wrong with any seed, such as a fault with a typo. Such a failure is not stored.
const misuseKey = "misuse "

func (c *Cluster) misuse(format string, args ...any) {
	c.misusedAt(c.where(), fmt.Sprintf(format, args...))
	c.stop()
}

func (c *Cluster) misusedAt(where, text string) {
	c.failed(failure{misuseKey + where, c.now(), where + ": " + text})
}

// stop ends the goroutine of the function. Its deferred calls run.
func (c *Cluster) stop() {
	c.failIfOver(c.where() + ": this call needs a running cluster")
	c.exit.stopped.Store(true)
	if c.live != nil {
		c.live.stop()
	} else if c.thread != nil && c.thread.scope.Load().isMain() {
		c.halted = true
	}
	runtime.Goexit()
}

// must fails the test after an invalid call, unless the run has already ended.
func (c *Cluster) must(err error) {
	if err != nil && c.ended() == nil {
		c.misuse("%v", err)
	}
	c.judge(err)
}

// judge ends the function if the run has ended, because a checker reported a violation.
func (c *Cluster) judge(err error) {
	if err != nil {
		c.stop()
	}
}

// locator returns a function that finds the line of the test that called this package.
// This is the innermost line in the directories of the test, so that assertion
// libraries are skipped.
func locator(dirs []string) func() string {
	self, _, _, _ := runtime.Caller(0)
	own := runtime.FuncForPC(self).Name() // trial/sim/simtest.locator
	own = strings.TrimSuffix(own, "locator")
	return func() string {
		pcs := make([]uintptr, 64)
		frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs)])
		outer := ""
		for {
			f, more := frames.Next()
			at := fmt.Sprintf("%s:%d", path.Base(f.File), f.Line)
			switch {
			case strings.HasPrefix(f.Function, own) && !strings.HasSuffix(f.File, "_test.go"):
			case slices.Contains(dirs, path.Dir(f.File)):
				return at
			case outer == "":
				outer = at
			}
			if !more {
				return outer
			}
		}
	}
}
