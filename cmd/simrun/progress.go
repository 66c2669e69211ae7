package main

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"
)

// progress reports on standard error how far a long command is: with a bar on a terminal, else with a
// line now and then. Quick commands print nothing.
type progress struct {
	out   io.Writer
	bar   *progressbar.ProgressBar // nil without a terminal
	start time.Time
	ended chan struct{}

	mu    sync.Mutex
	total int    // 0 if it is not known
	of    string // what is counted, as in "seeds"
	done  int
	note  string // further result so far, as in "2 failed"
}

// The first line appears after firstProgress, the next ones after twice the time, and then every
// minute.
const (
	firstProgress = 10 * time.Second
	mostProgress  = time.Minute
)

// startProgress begins to report. The caller ends it with end.
func startProgress(out io.Writer, total int, of string) *progress {
	p := &progress{out: out, total: total, of: of, start: time.Now(), ended: make(chan struct{})}
	if f := terminalOf(out); f != nil {
		p.bar = progressbar.NewOptions(cmp.Or(total, -1), progressbar.OptionSetWriter(f), progressbar.OptionSetDescription(of), progressbar.OptionSetWidth(30),
			progressbar.OptionShowCount(), progressbar.OptionClearOnFinish(), progressbar.OptionSetPredictTime(true))
		return p
	}
	go p.lines()
	return p
}

func (p *progress) lines() {
	for wait := firstProgress; ; wait = min(2*wait, mostProgress) {
		select {
		case <-p.ended:
			return
		case <-time.After(wait):
			fmt.Fprintln(p.out, p.line(time.Since(p.start)))
		}
	}
}

// line describes the state after the given time.
func (p *progress) line(after time.Duration) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	done := strconv.Itoa(p.done)
	if p.total > 0 {
		done += fmt.Sprintf(" of %d", p.total)
	}
	s := fmt.Sprintf("simrun: %s %s after %v", done, p.of, after.Round(time.Second))
	if p.note != "" {
		s += ", " + p.note
	}
	return s
}

// set records how much is done, and a further result.
func (p *progress) set(done int, note string) {
	p.mu.Lock()
	p.done, p.note = done, note
	p.mu.Unlock()
	if p.bar != nil {
		_ = p.bar.Set(done) // a failure of the progress bar does not matter
	}
}

// clear removes the bar, so that other output can follow.
func (p *progress) clear() {
	if p.bar != nil {
		_ = p.bar.Clear()
	}
}

// end ends the reports and removes the bar.
func (p *progress) end() {
	close(p.ended)
	if p.bar != nil {
		_ = p.bar.Finish()
	}
}
