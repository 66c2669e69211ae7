package linux

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"trial/internal/text/escape"
	"trial/internal/text/secret"
)

// Line is a line of a program's output, or a note about its machine.
type Line struct {
	At      time.Duration
	Machine string
	Stream  int // 1 and 2 for the standard output and error; 0 for a note
	Text    string
	Starts  bool // it is the note with which an incarnation begins
}

func (l Line) String() string {
	return fmt.Sprintf("%8.3fs %s %c %s", l.At.Truncate(time.Millisecond).Seconds(), l.Machine, "*||"[l.Stream], l.Text)
}

// World.Output has at most keptLines and keptBytes. At either limit it drops the older half, except for the first lines.
const (
	keptLines, keptBytes    = 200_000, 16 << 20
	firstLines, longestLine = 1000, 4000
)

// A machine may print so much in one outputPeriod. The limit is there to end a program that prints in an endless loop.
const (
	mostPrintedLines, mostPrintedBytes = 2_000_000, 256 << 20
	outputPeriod                       = time.Minute
)

// outputState has what the limits of the output need.
type outputState struct {
	mu      sync.Mutex // for changes of World.Output, which Lines reads from other goroutines
	bytes   int        // in World.Output
	periods map[string]*printing
	// searchedFiles counts the ReadFiles whose secrets are in World.Secrets.
	searchedFiles int
}

// printing is what a machine has printed since a time.
type printing struct {
	since        time.Duration
	lines, bytes int
}

// OutputError reports that a machine has printed more than its limit.
type OutputError struct {
	At      time.Duration
	Machine string
	Limit   string
}

func (e *OutputError) Error() string {
	return fmt.Sprintf("%s exceeded the output limit of %s a minute (at %.3fs). It may be printing in an endless loop; "+
		"if not, lower its log level", e.Machine, e.Limit, e.At.Seconds())
}

// Lines returns a copy of Output. Any goroutine may call it.
func (w *World) Lines() []Line {
	w.output.mu.Lock()
	defer w.output.mu.Unlock()
	return slices.Clone(w.Output)
}

// Hide returns a text without Secrets, and without those in the files that the programs have read so far.
func (w *World) Hide(text string) string {
	for _, file := range w.ReadFiles()[w.output.searchedFiles:] {
		if found := secret.InFile(file); len(found) > 0 {
			w.Secrets = w.Secrets.With(found)
		}
		w.output.searchedFiles++
	}
	return w.Secrets.Text(text)
}

func (w *World) addLine(l Line) {
	if l.Stream != 0 && !w.countOutput(l.At, l.Machine, l.Text) {
		return
	}
	l.Text = w.Hide(escape.WithoutColours(l.Text)) // reports quote these lines; promises and moments get the original
	if w.host != nil {
		w.host.OnLine(l)
		return
	}
	w.output.mu.Lock()
	defer w.output.mu.Unlock()
	w.Output = w.output.keep(w.Output, l)
}

// countOutput counts a line of a machine. Past the limit it ends the run, and returns false.
func (w *World) countOutput(at time.Duration, machine, text string) bool {
	err := w.output.count(at, machine, text)
	if err != nil {
		w.fail(err)
		w.Interrupt() // the program may never wait
	}
	return err == nil
}

func (o *outputState) count(at time.Duration, machine, text string) error {
	if o.periods == nil {
		o.periods = map[string]*printing{}
	}
	p := o.periods[machine]
	if p == nil || at >= p.since+outputPeriod {
		p = &printing{since: at}
		o.periods[machine] = p
	}
	p.lines, p.bytes = p.lines+1, p.bytes+len(text)+1
	switch {
	case p.bytes > mostPrintedBytes:
		return &OutputError{at, machine, fmt.Sprint(mostPrintedBytes>>20, " MiB")}
	case p.lines > mostPrintedLines:
		return &OutputError{at, machine, fmt.Sprint(mostPrintedLines, " lines")}
	}
	return nil
}

// keep adds a line to those that are kept.
func (o *outputState) keep(lines []Line, l Line) []Line {
	if len(l.Text) > longestLine {
		l.Text = strings.ToValidUTF8(l.Text[:longestLine], "") + "..."
	}
	lines, o.bytes = append(lines, l), o.bytes+len(l.Text)
	if len(lines) < keptLines && o.bytes < keptBytes {
		return lines
	}
	end := firstLines
	for ; len(lines)-end > keptLines/2 || o.bytes > keptBytes/2; end++ {
		o.bytes -= len(lines[end].Text)
	}
	gap := Line{At: lines[end-1].At, Machine: lines[end-1].Machine, Text: "earlier lines of all machines are left out"}
	o.bytes += len(gap.Text)
	return slices.Replace(lines, firstLines, end, gap)
}
