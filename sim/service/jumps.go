package service

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
)

// In these events all clocks jump in steps, and no record is sent. The times of the run do not count the jumps.
const (
	FastForward faults.Action = "fast-forward" // the clocks gain By
	MonthEnd    faults.Action = "month-end"    // they gain so much that a month ends just after the event
)

// The limits of such an event. same-result takes a number for a time only within a year.
const (
	shortestJumps = 20 * clock.Second
	farthestJumps = 90 * day
	day           = 24 * clock.Hour
)

// Jumps reports whether an entry of a round is such an event.
func Jumps(f faults.Fault) bool { return f.Action == FastForward || f.Action == MonthEnd }

// SetsClock reports whether a fault makes the wall clock of a node wrong.
func SetsClock(f faults.Fault) bool {
	return catalog.Of(f.Action).Target == catalog.Clock
}

// ChangesClocks reports whether one of Jumps and SetsClock holds.
func ChangesClocks(f faults.Fault) bool { return Jumps(f) || SetsClock(f) }

func parseJumps(line string, words []string) (faults.Fault, error) {
	f, example := faults.Fault{Action: faults.Action(words[1])}, []string{"for", "2m"}
	values := []*clock.Duration{&f.For}
	if f.Action == FastForward {
		example, values = slices.Insert(example, 0, "by", "192h"), slices.Insert(values, 0, &f.By)
	}
	at, err := clock.Parse(words[0])
	f.At = clock.Instant(at)
	fits := len(words) == 2+len(example)
	for i := 0; fits && i < len(values); i++ {
		d, invalid := clock.Parse(words[3+2*i])
		*values[i], err, fits = d, cmp.Or(err, invalid), words[2+2*i] == example[2*i] && d > 0
	}
	switch {
	case err != nil || at < 0 || !fits:
		return f, fmt.Errorf("fault %q: write it as in: 2s %s %s", line, f.Action, strings.Join(example, " "))
	case f.For < shortestJumps:
		return f, fmt.Errorf("fault %q: it must last at least %v, because programs and brokers need time after each jump", line, shortestJumps)
	case f.By > farthestJumps:
		return f, fmt.Errorf("fault %q: the clocks can jump ahead by at most %dh", line, farthestJumps/clock.Hour)
	}
	return f, nil
}
