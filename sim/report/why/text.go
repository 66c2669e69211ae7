package why

import (
	"errors"
	"fmt"

	"trial/clock"
)

// FromTheStart is the result of a search in which all futures fail.
func (t *Turn) FromTheStart() string {
	return fmt.Sprintf("The failure is inevitable from the start: %s fail in the same way, with any latencies and random choices, and without faults.", futures(t.After))
}

// InevitableAfter is the result of a search that has found a moment.
func (t *Turn) InevitableAfter() string {
	return fmt.Sprintf("The failure was inevitable after %s: %s fail in the same way. Just before, %s did.", seconds(t.After.At), futures(t.After), futures(t.Before))
}

// Tallies returns a table of the times that were tried.
func (t *Turn) Tallies() string {
	text := "Futures that fail, by the time at which they begin:"
	for _, x := range t.Tried {
		mark := ""
		if x.At == t.After.At {
			mark = "  <- inevitable from here on"
		}
		text += fmt.Sprintf("\n  %10s  %2d of %d%s", seconds(x.At), x.Fails, x.Of, mark)
	}
	return text
}

func futures(t Tally) string {
	if t.Fails == t.Of {
		return fmt.Sprintf("all of %d other futures", t.Of)
	}
	return fmt.Sprintf("%d of %d", t.Fails, t.Of)
}

// seconds prints a time with microseconds: runs have several events in a millisecond.
func seconds(at clock.Instant) string { return fmt.Sprintf("%.6fs", float64(at)/float64(clock.Second)) }

// mostFutures catches typing errors.
const mostFutures = 10_000

// CheckFutures checks the value of the flag --futures.
func CheckFutures(n int) error {
	switch {
	case n == 1:
		return errors.New("--futures 1: at least two are needed, one with later faults and one without")
	case n > mostFutures:
		return fmt.Errorf("--futures %d: the limit is %d", n, mostFutures)
	}
	return nil
}
