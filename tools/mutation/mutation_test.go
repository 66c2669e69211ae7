package main

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"testing"

	"trial/tools/mutation/planted"
)

func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("no %q in:\n%s", part, text)
		}
	}
}

func TestOnlyAMutantThatFailsAloneIsDetected(t *testing.T) {
	h := &hunt{Mutants: []*mutant{{}, {}, {}, {}, {}}, log: io.Discard}
	h.run = func(o planted.Order) (planted.Outcome, error) {
		out := planted.Outcome{Changed: []int{0, 1, 2, 3}}
		on := func(id int) bool { return slices.Contains(o.On, id) }
		if o.Seed == 1 || on(0) && on(1) || o.Seed == 3 && on(2) {
			out.Failure = "L3"
		}
		return out, nil
	}
	if err := h.try(0, 5); err != nil {
		t.Fatal(err)
	}
	if m := h.Mutants[2]; m.Failure != "L3" || m.Seed != 3 {
		t.Errorf("mutant 2: %+v", *m)
	}
	var out strings.Builder
	h.report(&out)
	contains(t, out.String(), "seeds:    4, and 1 that fail", "mutants:  5, of which 4 changed", "detected: 1 of 4, 25 %")
}

func TestASampleFollowsFromItsSeed(t *testing.T) {
	var all []*mutant
	for i := range 1000 {
		all = append(all, &mutant{site: site{Nth: i}, from: i / 2, to: i/2 + 1})
	}
	first := draw(all, 1, 20)
	slices.Reverse(all)
	if len(first) != 20 || !slices.Equal(first, draw(all, 1, 20)) || slices.Equal(first, draw(all, 2, 20)) {
		t.Error("the sample does not depend on the seed alone")
	}
	if n := len(draw(all, 1, 1000)); n != 500 {
		t.Errorf("%d mutants for 500 places", n)
	}
	found, gone := undetected(all, []*mutant{{site: first[0].site}, {site: first[1].site, Failure: "L3"}, {site: site{Nth: -1}}})
	if !slices.Equal(found, first[:1]) || len(gone) != 1 {
		t.Errorf("found %v, gone %v", found, gone)
	}
}

// The figures are from Newcombe, "Two-sided confidence intervals for the single proportion", 1998.
func TestConfidenceInterval(t *testing.T) {
	for _, c := range []struct {
		hits, trials int
		low, high    float64
	}{{81, 263, 0.2553, 0.3662}, {0, 20, 0, 0.1611}} {
		if low, high := wilson(c.hits, c.trials); math.Abs(low-c.low)+math.Abs(high-c.high) > 1e-4 {
			t.Errorf("%v: %f to %f", c, low, high)
		}
	}
}

func TestARecordingTriesTheSurvivors(t *testing.T) {
	var log strings.Builder
	h := &hunt{log: &log, Mutants: []*mutant{{Runs: 1, Failure: "by the hunt"}, {}, {}, {}}}
	h.run = func(o planted.Order) (planted.Outcome, error) {
		out := planted.Outcome{Changed: []int{0, 1, 2}}
		if slices.Contains(o.On, 2) {
			out.Failure = "another response"
		}
		return out, nil
	}
	err := h.replay(1)
	if detected, changing := count(h.Mutants); err != nil || detected != 2 || changing != 3 {
		t.Errorf("%d of %d are detected: %v", detected, changing, err)
	}
	contains(t, log.String(), "recording 2", "another response")
}

// tests/platforms/toolchain/mutation has the errors that need the go command.
func TestBadInput(t *testing.T) {
	err := measure(t.Context(), options{seeds: 1}, io.Discard, io.Discard)
	contains(t, fmt.Sprint(err), "-mutants must be")
	_, err = choose(".", options{retry: "main.go"}, io.Discard)
	contains(t, fmt.Sprint(err), "not a file that -out")
}
