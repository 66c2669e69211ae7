package gen

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"trial/sim/internal/gotest"
	"trial/sim/internal/process"
	"trial/sim/simtest/internal/property"
)

func init() {
	const name = "rapid.seed"
	if process.CanKill && flag.Lookup(name).Value.String() == "0" { // that runtime would give rapid the same seed each time
		_ = flag.Set(name, fmt.Sprint(gotest.FreshSeed()))
	}
}

// place identifies a call of Run in its test, so that another process can reach it.
type place struct {
	Check   int // the call of rapid.Check, counted from 1
	Start   start
	Earlier []int // for each earlier call of Run in the case: how many words it has drawn
}

// progress follows the cases of one test.
type progress struct {
	place
	inCase    bool
	search    *recording // the stream of the latest search
	searches  int
	shrinking bool
	runs      []property.Exact // of the present case so far
	installed *recording       // the stream of the wanted case, in the process of a run
}

var tests sync.Map // from testing.TB to *progress

// childFlags let the process of a run reach a search at once, whatever the user has chosen.
var childFlags = []string{"-rapid.seed=1", "-rapid.checks=100", "-rapid.nofailfile", "-rapid.shrinktime=0"}

// newCase returns what package simtest must know of rapid's present case. The caller passes the outcome to ended.
func newCase(t *rapid.T) (c property.Case, ended func(property.Outcome)) {
	c = property.Case{Test: testOf(t), Rapid: t, Flags: childFlags}
	test, isTest := c.Test.(*testing.T)
	s := streamOf(t)
	if !isTest || s.recording == nil {
		return c, func(property.Outcome) {}
	}
	stored, known := tests.LoadOrStore(test, &progress{})
	if !known {
		test.Cleanup(func() { tests.Delete(test) })
	}
	p := stored.(*progress)
	ok := p.enter(t, s)
	c.Call, c.Repeats, c.HasDraws = [2]int{p.Check, len(p.Earlier)}, p.shrinking, s.DataLen+len(s.Data) > 0
	c.Begin = func() func(any) property.Ending { return begin(t, test, s.fork(), nil) }
	if ok {
		c.Draws, _ = json.Marshal(p.place) // it has only numbers
	}
	switch runs := decodeRuns(p.Start.Words); {
	case ok && s.words == nil:
		c.Seed = p.Start.Random.beforeWarmUp().B + uint64(len(p.Earlier))<<32
		c.Replay = fmt.Sprint("-rapid.seed=", p.Start.Random.beforeWarmUp().B)
	case len(runs) > len(p.Earlier):
		c.Exact = &runs[len(p.Earlier)]
	default:
		c.IsStored = s.words != nil && !p.shrinking
	}
	if s.words != nil {
		c.Before, c.Ahead = fmt.Sprint(p.Earlier, p.Start.Words[:len(p.Start.Words)-len(*s.words)]), s.ahead
	}
	var skipped int
	if name, draws := property.Wanted(); name == test.Name() && draws != nil {
		skipped = p.approach(t, &c, draws)
	}
	return c, func(o property.Outcome) {
		drawn := recording{Data: make([]uint64, skipped)}
		if o.Ran {
			drawn = drawnIn(o, s)
		}
		s.take(drawn)
		p.Earlier, p.runs = append(p.Earlier, len(drawn.Data)), append(p.runs, o.Exact)
		if s.random != nil && s.Persist {
			p.keep(t, test)
		}
	}
}

func drawnIn(o property.Outcome, s stream) (drawn recording) {
	err := json.Unmarshal(o.Draws, &drawn)
	if err != nil {
		words := s.ahead()
		drawn.Data = words[:min(len(words), wordsOfCrash)]
	}
	return drawn
}

// enter notes the place of a case at its first call of Run. rapid.Check runs stored cases, then one search, and then shrinks.
func (p *progress) enter(t *rapid.T, s stream) (ok bool) {
	if p.inCase {
		return true
	}
	switch {
	case s.recording == p.installed:
	case s.random != nil && s.Persist:
		p.shrinking = true
	case s.random != nil && s.recording != p.search:
		p.searches++
		p.search, p.Check = s.recording, p.searches
	case s.random == nil && !p.shrinking:
		p.Check = p.searches + 1
	}
	p.Start, ok = s.start()
	p.inCase, p.Earlier, p.runs = ok, nil, nil
	t.Cleanup(func() { p.inCase = false })
	return ok
}

// approach leads the process of a run to the wanted call. A search keeps its rapid.T, so the case after a skipped one draws from the
// stream that this one has installed. The result is the number of words that an earlier call of the wanted case must pass over.
func (p *progress) approach(t *rapid.T, c *property.Case, draws []byte) (skipped int) {
	var want place
	_ = json.Unmarshal(draws, &want) // this package has written it
	test, s := c.Test.(*testing.T), streamOf(t)
	switch isCase := p.Start.Random == want.Start.Random && slices.Equal(p.Start.Words, want.Start.Words); {
	case p.Check != want.Check:
	case !isCase && s.recording == p.search:
		p.installed = install(t, test, want.Start).recording
		t.SkipNow()
	case !isCase:
		t.SkipNow()
	case len(p.Earlier) < len(want.Earlier):
		return want.Earlier[len(p.Earlier)]
	default:
		c.Wanted = true
		c.Begin = func() func(any) property.Ending { return begin(t, test, start{Words: s.ahead()}, os.Stdout) }
	}
	return 0
}

// begin gives t a stream and a log for one run, and returns the function that restores t. So a case can have any number of runs,
// in any process. The log is returned at the end, unless there is a writer for it.
func begin(t *rapid.T, test *testing.T, from start, out io.Writer) (end func(panicked any) property.Ending) {
	var logged strings.Builder
	stream, failed := gotest.Private(t, "s"), gotest.Private(t, "failed")
	outer, hadFailed := reflect.ValueOf(stream.Interface()), failed.String()
	restoreLog := logTo(t, cmp.Or[io.Writer](out, &logged))
	failed.SetString("")
	inner := install(t, test, from)
	inner.Persist = true
	return func(panicked any) property.Ending {
		e := property.Ending{Words: inner.Data, Failure: failed.String(), Output: logged.String()}
		e.Draws, _ = json.Marshal(inner.recording)
		e.Skipped = isOfRapid(panicked) && !t.Failed()
		stream.Set(outer)
		failed.SetString(hadFailed)
		restoreLog()
		return e
	}
}

func logTo(t *rapid.T, w io.Writer) (restore func()) {
	logger := gotest.Field[*log.Logger](t, "rawLog") // it takes precedence over the test's log
	was := *logger
	*logger = log.New(w, "", 0)
	return func() { *logger = was }
}

// testOf returns the test for which rapid runs a case.
func testOf(t *rapid.T) testing.TB {
	if f := gotest.Private(t, "tb"); f.IsValid() {
		if test, ok := f.Interface().(testing.TB); ok && f.Comparable() {
			return test
		}
	}
	return &caseOnly{t: t}
}

// caseOnly stands for a test of another framework. Each of its cases is judged alone.
type caseOnly struct {
	testing.TB // nil: package simtest calls only the methods below for such a case
	t          *rapid.T
}

func (c *caseOnly) Name() string      { return c.t.Name() }
func (c *caseOnly) Helper()           {}
func (c *caseOnly) Cleanup(f func())  { c.t.Cleanup(f) }
func (c *caseOnly) Failed() bool      { return c.t.Failed() }
func (c *caseOnly) Log(args ...any)   { c.t.Log(args...) }
func (c *caseOnly) Error(args ...any) { c.t.Error(args...) }
