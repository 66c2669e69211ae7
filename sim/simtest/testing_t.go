package simtest

import (
	"reflect"
	"slices"
	"strings"

	"trial/sim/internal/gotest"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/simtest/internal/usercode"
)

// A test function may report to the testing.T of its test, which all runs share, and which stays failed. So its messages are
// taken before package testing records them, and become failures of one run, which can then be shrunk and replayed.

// isInT reports whether the calling goroutine is in a method of testing.T whose name begins with prefix. A deferred function is
// still in the FailNow or SkipNow that ends its goroutine.
func isInT(prefix string) bool {
	return slices.ContainsFunc(usercode.Callers(), func(f usercode.Frame) bool { return strings.HasPrefix(f.Fn, "testing.(*common)."+prefix) })
}

// takeInRun is the argument of gotest.DivertMessages for Run. An error ends its goroutine, which would otherwise mark the test as failed.
func takeInRun(text string, isError bool) bool {
	s := currentScope()
	switch {
	case s == nil || !isError && !isInT("Skip"):
		return false
	case isError:
		s.c.failedInT(text)
		s.c.stop()
	}
	s.c.exit.skipText = append(s.c.exit.skipText, text)
	return true
}

// takeInLive is the argument of gotest.DivertMessages for a run of Live.
func (c *live) takeInLive(text string, isError bool) bool {
	if isError {
		c.failedInT(text)
	}
	if isError && isInT("Fatal") {
		c.halt()
	}
	return isError
}

// failedInT adds a message of a testing.T, which begins with its position.
func (c *Cluster) failedInT(text string) {
	at, _, _ := strings.Cut(text, ": ")
	c.failed(testrun.Failure{Key: testrun.FailedT + " " + at, At: c.now(), Text: text})
}

// failedWithoutMessage adds the failure of a FailNow or Fail in Live, unless a message has preceded it.
func (c *Cluster) failedWithoutMessage() {
	c.mu.Lock()
	isKnown := slices.ContainsFunc(c.log.Fails, func(f testrun.Failure) bool { return strings.HasPrefix(f.Key, testrun.FailedT) })
	c.mu.Unlock()
	if !isKnown {
		c.failed(testrun.Failure{Key: testrun.FailedT, At: c.now(), Text: "the test failed"})
	}
}

// goexited is for a deferred call of the test function or of a service of Run, whose goroutine ends without Trial having ended it.
func (c *stepper) goexited() {
	if isInT("SkipNow") {
		c.exit.skipped = true
		gotest.SetField(c.test.TB, "skipped", reflect.ValueOf(false)) // other seeds may run
	} else {
		c.failedInT(c.where() + ": FailNow or runtime.Goexit was called")
	}
	c.halted = true
}
