package linux

import (
	"errors"
	"strings"
	"testing"
	"time"
)

func TestKeptOutputHasItsBeginningAndItsEnd(t *testing.T) {
	for _, c := range []struct{ size, lines int }{{1, keptLines + 10}, {2 * longestLine, 20_000}} {
		var o outputState
		var lines []Line
		text := strings.Repeat("x", c.size)
		for i := range c.lines {
			lines = o.keep(lines, Line{At: time.Duration(i), Machine: "app", Stream: 1, Text: text})
		}
		size := 0
		for _, l := range lines {
			size += len(l.Text)
		}
		if size != o.bytes || size > keptBytes || len(lines) > keptLines {
			t.Errorf("lines of %d bytes: %d are kept, with %d bytes, counted as %d", c.size, len(lines), size, o.bytes)
		}
		gap, rest := lines[firstLines], lines[firstLines+1:]
		if lines[firstLines-1].At != firstLines-1 || gap.Stream != 0 || rest[0].At != gap.At+1 || int(gap.At)+len(rest) != c.lines-1 {
			t.Errorf("lines of %d bytes: the gap is %v, and %d lines follow", c.size, gap, len(rest))
		}
	}
}

func TestEachMachineHasALimitOfOutputInEachMinute(t *testing.T) {
	var o outputState
	line := strings.Repeat("x", 1<<20-1)
	for _, at := range []time.Duration{0, outputPeriod} {
		for range mostPrintedBytes >> 20 {
			if err := errors.Join(o.count(at, "a", line), o.count(at, "b", line)); err != nil {
				t.Fatal(err)
			}
		}
	}
	var limit *OutputError
	if err := o.count(outputPeriod+time.Second, "b", ""); !errors.As(err, &limit) || limit.Machine != "b" || limit.Limit != "256 MiB" {
		t.Errorf("one byte more: %v", err)
	}
	o.periods["c"] = &printing{lines: mostPrintedLines}
	if err := o.count(0, "c", ""); !errors.As(err, &limit) || limit.Limit != "2000000 lines" {
		t.Errorf("one line more: %v", err)
	}
}
