package simtest

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/testrun"
)

// violation is what a test expects of a violated guarantee, in values that survive a new wording. Zero fields match anything, but
// the zero value expects a pass.
type violation struct {
	kind     promise.Symptom
	record   string // as in orders-0@7
	affected int
	cause    promise.Code // a pattern for path.Match
	// events are consecutive events, one per line, and all of them if only is set. Each word is a pattern for one of valuesOf.
	events string
	only   bool
	text   string // a regular expression for the report, for its identifiers and settings
}

// valuesOf returns the data of an event as words, such as "produced", "shop", "orders-0@7" and "acks=1".
func valuesOf(e promise.Event) []string {
	words := []string{string(e.Kind), e.Machine}
	if e.Offset != nil {
		words = append(words, fmt.Sprint("offset=", *e.Offset))
		if e.Partition != nil {
			words = append(words, fmt.Sprintf("%s-%d@%d", e.Topic, *e.Partition, *e.Offset))
		}
	}
	for _, x := range [][2]string{
		{"peer", e.Peer}, {"group", e.Group}, {"outcome", e.Outcome}, {"txn", e.Transaction}, {"acks", e.Acks}, {"error", e.Error},
		{"fault", strings.ReplaceAll(e.Fault, " ", "_")},
	} {
		if x[1] != "" {
			words = append(words, x[0]+"="+x[1])
		}
	}
	if e.Wrong {
		words = append(words, "wrong")
	}
	return append(words, fmt.Sprint("again=", e.Again))
}

func matchesGlob(pattern, text string) bool {
	ok, err := path.Match(pattern, text)
	return ok && err == nil
}

func hasValues(e promise.Event, line string) bool {
	return !slices.ContainsFunc(strings.Fields(line), func(pattern string) bool {
		return !slices.ContainsFunc(valuesOf(e), func(word string) bool { return matchesGlob(pattern, word) })
	})
}

func (v violation) hasEvents(all []promise.Event) bool {
	lines := slices.Collect(strings.Lines(v.events))
	if v.only && len(all) != len(lines) {
		return false
	}
	for i := 0; i+len(lines) <= len(all); i++ {
		if slices.EqualFunc(all[i:i+len(lines)], lines, hasValues) {
			return true
		}
	}
	return false
}

func isZeroOr[T comparable](want, got T) bool {
	var zero T
	return want == zero || want == got
}

// check compares the first violation of a run, and the report that go test prints for it.
func (v violation) check(t *testing.T, o testrun.Outcome, f *promise.Failure) {
	t.Helper()
	switch {
	case v == violation{}:
		says(t, o, "")
		return
	case o.Key() == "" || o.Fails[0].Told == nil:
		t.Fatalf("no guarantee was violated: %v", o.Fails)
	case f == nil: // it concerns no single record
		f = &promise.Failure{Kind: promise.Symptom(o.Fails[0].Told.Kind), Code: o.Fails[0].Told.CauseCode}
	}
	text := o.Fails[0].Text
	if isZeroOr(v.kind, f.Kind) && isZeroOr(v.record, f.Record.Place()) && isZeroOr(v.affected, f.Affected) &&
		(v.cause == "" || matchesGlob(string(v.cause), string(f.Code))) && v.hasEvents(f.Events) && regexp.MustCompile(v.text).MatchString(text) &&
		strings.Contains(o.Printed(0).Text, f.Reason) {
		return
	}
	events := xslices.Map(f.Events, func(e promise.Event) string { return strings.Join(valuesOf(e), " ") })
	t.Errorf("want %+v\ngot kind %q, record %s, %d affected, cause %q, and the events\n%s\nin %s",
		v, f.Kind, f.Record.Place(), f.Affected, f.Code, strings.Join(events, "\n"), text)
}

// liveViolation is liveOutcome, and also returns the first violation that concerns a record, or nil.
func liveViolation(t *testing.T, cfg Config, fn func(*LiveCluster)) (testrun.Outcome, *promise.Failure) {
	t.Helper()
	var ran *LiveCluster
	o := liveOutcome(t, cfg, func(c *LiveCluster) { ran = c; fn(c) })
	return o, ran.found
}
