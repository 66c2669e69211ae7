package gen

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"slices"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"trial/internal/process"
	"trial/sim/internal/gotest"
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
	Earlier []int // for each earlier call of Run in the case: how many words it has drawn in another process
}

// progress follows the cases of one test.
type progress struct {
	place
	inCase    bool
	search    *recording // the stream of the latest search
	searches  int
	shrinking bool
	installed *recording // the stream of the wanted case, in the process of a run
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
	c.Mark = s.mark
	ok := p.enter(t, s)
	if ok {
		c.Draws, _ = json.Marshal(p.place) // it has only numbers
	}
	if ok && s.words == nil {
		c.Replay = fmt.Sprint("-rapid.seed=", p.Start.Random.beforeWarmUp().B)
	}
	if ok && s.words != nil && p.Start.Words != nil {
		c.Before, c.Ahead = fmt.Sprint(p.Check, p.Earlier, p.Start.Words[:len(p.Start.Words)-len(*s.words)]), s.ahead
	}
	var skipped int
	if name, draws := property.Wanted(); name == test.Name() && draws != nil {
		skipped = p.approach(t, &c, draws)
	}
	return c, func(o property.Outcome) {
		drawn := recording{Data: make([]uint64, skipped)}
		if o.Remote {
			drawn = drawnIn(o, s)
		}
		s.take(drawn)
		p.Earlier = append(p.Earlier, len(drawn.Data))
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
	p.inCase, p.Earlier = ok, nil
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
		c.Precedes = true
		return want.Earlier[len(p.Earlier)]
	default:
		c.Wanted = true
		c.Begin = func() {
			install(t, test, start{Words: s.ahead()}).Persist = true
			*property.Field[*log.Logger](t, "rawLog") = log.New(os.Stdout, "", 0)
		}
		c.End = func(panicked any) property.Ending { return ending(t, panicked) }
	}
	return 0
}

func ending(t *rapid.T, panicked any) (e property.Ending) {
	e.Draws, _ = json.Marshal(streamOf(t).recording)
	e.Words = streamOf(t).Data
	e.Skipped = isOfRapid(panicked) && !t.Failed()
	if t.Failed() {
		e.Failure = property.Private(t, "failed").String()
	}
	return e
}

// testOf returns the test for which rapid runs a case.
func testOf(t *rapid.T) testing.TB {
	if f := property.Private(t, "tb"); f.IsValid() {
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
