package simtest

import (
	"cmp"
	"io"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"trial/sim/simtest/internal/property"
)

// A test function may report to the testing.T of its test, which all runs share, and which stays failed. So its messages are
// taken before package testing records them, and become failures of one run, which can then be shrunk and replayed.

// failedT begins the key of a failure that was reported with a testing.T. Its position follows, if that is known.
const failedT = "testing.T"

// The marks with which package testing frames an error for test2json.
const errorBegins, errorEnds, markEscape = '\x0f', '\x0e', '\x1b'

// divertMessages calls take with each error message of t, and with each line of its other output. take runs on the goroutine that
// reports, before t is marked as failed, and returns false to leave the text to t. With an unknown Go version t keeps everything.
func divertMessages(t testing.TB, take func(text string, isError bool) bool) (undo func()) {
	own, standIn := fieldOf(t, "o"), new(testing.T)
	printer := fieldOf(standIn, "chatty")
	if !own.IsValid() || own.IsNil() || !printer.IsValid() {
		return func() {}
	}
	printer.Set(reflect.New(printer.Type().Elem()))
	original, writer := reflect.ValueOf(own.Interface()), reflect.New(own.Type().Elem())
	to, isJSON := property.Field[io.Writer](printer.Interface(), "w"), property.Field[bool](printer.Interface(), "json")
	owner := property.Private(writer.Interface(), "c")
	if to == nil || isJSON == nil || !owner.IsValid() {
		return func() {}
	}
	*to, *isJSON = &messages{take: take, rest: original.Interface().(io.Writer)}, true
	owner.Set(fieldOf(standIn, "common").Addr())
	setField(t, "o", writer)
	return func() { setField(t, "o", original) }
}

// fieldOf returns an unexported field of a test. It is not valid for another implementation of testing.TB.
func fieldOf(t testing.TB, name string) reflect.Value {
	switch t.(type) {
	case *testing.T, *testing.F:
		return property.Private(t, name)
	}
	return reflect.Value{}
}

func setField(t testing.TB, name string, value reflect.Value) {
	if field := fieldOf(t, name); field.IsValid() {
		mu := cmp.Or(property.Field[sync.RWMutex](t, "mu"), new(sync.RWMutex))
		mu.Lock()
		defer mu.Unlock()
		field.Set(value)
	}
}

// messages gets the output of a test, one line at a time. Package testing holds a lock for a whole message.
type messages struct {
	take    func(text string, isError bool) bool
	rest    io.Writer
	text    []byte
	isError bool
}

func (m *messages) Write(line []byte) (int, error) {
	n, isComplete := len(line), !m.isError
	if line[0] == errorBegins {
		line, m.isError, isComplete = line[1:], true, false
	}
	for i := len("    "); i < len(line); i++ { // the first bytes are the indentation
		if line[i] == errorEnds {
			isComplete = true
			continue
		} else if line[i] == markEscape {
			i++
		}
		m.text = append(m.text, line[i])
	}
	if !isComplete {
		return n, nil
	}
	text, isError := m.text, m.isError
	m.text, m.isError = nil, false // take may end the goroutine
	if m.take(strings.TrimSuffix(string(text), "\n"), isError) {
		return n, nil
	}
	return m.rest.Write(text)
}

// isInT reports whether the calling goroutine is in a method of testing.T whose name begins with prefix. A deferred function is
// still in the FailNow or SkipNow that ends its goroutine.
func isInT(prefix string) bool {
	return slices.ContainsFunc(callers(), func(f frame) bool { return strings.HasPrefix(f.fn, "testing.(*common)."+prefix) })
}

// reportTo names the test whose methods the function may call.
func (r *runner) reportTo(t testing.TB) (undo func()) {
	if r.test = t; r.live {
		return func() {} // see runner.play
	}
	return divertMessages(t, takeInRun)
}

// takeInRun is the argument of divertMessages for Run. An error ends its goroutine, which would otherwise mark the test as failed.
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

// takeInLive is the argument of divertMessages for a run of Live.
func (c *Cluster) takeInLive(text string, isError bool) bool {
	if isError {
		c.failedInT(text)
	}
	if isError && isInT("Fatal") {
		c.live.stop()
	}
	return isError
}

// failedInT adds a message of a testing.T, which begins with its position.
func (c *Cluster) failedInT(text string) {
	at, _, _ := strings.Cut(text, ": ")
	c.failed(failure{failedT + " " + at, c.now(), text})
}

// failedWithoutMessage adds the failure of a FailNow or Fail in Live, unless a message has preceded it.
func (c *Cluster) failedWithoutMessage() {
	c.mu.Lock()
	isKnown := slices.ContainsFunc(c.fails, func(f failure) bool { return strings.HasPrefix(f.key, failedT) })
	c.mu.Unlock()
	if !isKnown {
		c.failed(failure{failedT, c.now(), "the test failed"})
	}
}

// goexited is for a deferred call of the test function or of a service of Run, whose goroutine ends without Trial having ended it.
func (c *Cluster) goexited() {
	if isInT("SkipNow") {
		c.exit.skipped = true
		setField(c.runner.test, "skipped", reflect.ValueOf(false)) // other seeds may run
	} else {
		c.failedInT(c.where() + ": FailNow or runtime.Goexit was called")
	}
	c.halted = true
}
