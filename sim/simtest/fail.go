package simtest

import (
	"fmt"
	"runtime"

	"trial/internal/text/escape"
	"trial/sim/simtest/internal/testrun"
)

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
	return len(c.log.Fails) > 0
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
	c.note(testrun.Note{Kind: testrun.NoteLine, Text: fmt.Sprintf("%s  %s", testrun.Millis(c.now()), fmt.Sprintf(format, args...))})
}

func (c *Cluster) fail(where, format string, args ...any) {
	c.noteAssertion(where)
	c.failed(testrun.Failure{Key: where, At: c.now(), Text: where + ": " + fmt.Sprintf(format, args...)})
}

func (c *Cluster) failed(f testrun.Failure) {
	c.failIfOver(f.Text)
	c.note(testrun.Note{Kind: testrun.NoteFail, At: f.At, Failure: &f})
}

// failIfOver fails the test itself if the run already has its outcome, which nothing can change any more.
func (c *Cluster) failIfOver(text string) {
	if c.over.Load() && c.test.TB != nil && !c.test.TB.Failed() {
		c.test.TB.Errorf("%s\n  its run had already ended, as in t.Cleanup. Check inside the test function, or in a deferred call", escape.Text(text))
	}
}

func (c *Cluster) fatal(where, format string, args ...any) {
	c.fail(where, format, args...)
	c.stop()
}

func (c *Cluster) misuse(format string, args ...any) {
	c.misusedAt(c.where(), fmt.Sprintf(format, args...))
	c.stop()
}

func (c *Cluster) misusedAt(where, text string) {
	c.failed(testrun.Failure{Key: testrun.MisuseKey + where, At: c.now(), Text: where + ": " + text})
}

// stop ends the goroutine of the function. Its deferred calls run.
func (c *Cluster) stop() {
	c.failIfOver(c.where() + ": this call needs a running cluster")
	c.exit.stopped.Store(true)
	c.halt()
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

// where returns the line of the test that has called this package.
func (c *Cluster) where() string { return c.test.Where() }

// note adds an entry. It returns the number of faults that the function has injected so far.
func (c *Cluster) note(n testrun.Note) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.log.Apply(n)
	if c.sink != nil {
		c.sink(n)
	}
	return c.log.Script.Count
}

// call notes a call of the function or of a service, for the comparison of two runs.
func (c *Cluster) call(format string, args ...any) {
	c.checkGoroutine()
	c.note(testrun.Note{Kind: testrun.NoteCall, At: c.now(), Text: fmt.Sprintf(format, args...)})
}
