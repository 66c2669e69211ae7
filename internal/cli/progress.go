package cli

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"

	"trial/internal/text/escape"
)

// Progress reports on standard error how far a long command is: with a bar on a terminal, else with a
// line now and then. Quick commands print nothing.
type Progress struct {
	out io.Writer
	bar *progressbar.ProgressBar // nil without a terminal
	// status is the terminal on which it rewrites its line, in place of a bar; or nil.
	status *os.File
	start  time.Time
	ended  chan struct{}

	mu    sync.Mutex
	total int    // 0 if it is not known
	of    string // what is counted, as in "seeds"
	done  int
	note  string // further result so far, as in "2 failed"
	doing string // what happens now
	drawn int    // lines on the terminal
	over  bool
}

// The first line appears after firstProgress, the next ones after twice the time, and then every
// minute.
const (
	firstProgress = 10 * time.Second
	mostProgress  = time.Minute
)

// StartProgress begins to report. The caller ends it with End.
func StartProgress(out io.Writer, total int, of string) *Progress {
	p := &Progress{out: out, total: total, of: of, start: time.Now(), ended: make(chan struct{})}
	if f := terminalOf(out); f != nil {
		p.bar = progressbar.NewOptions(cmp.Or(total, -1), progressbar.OptionSetWriter(f), progressbar.OptionSetDescription(of), progressbar.OptionSetWidth(30),
			progressbar.OptionShowCount(), progressbar.OptionClearOnFinish(), progressbar.OptionSetPredictTime(true))
		return p
	}
	go p.lines()
	return p
}

// StartStatus is StartProgress for a command whose steps are slow, so that what it does now says more than a bar.
func StartStatus(out io.Writer, total int, of string) *Progress {
	p := &Progress{out: out, total: total, of: of, start: time.Now(), ended: make(chan struct{})}
	p.status = terminalOf(out)
	if p.status != nil && os.Getenv("TERM") != "dumb" {
		go p.repeat(time.Second, redrawEvery, p.draw)
	} else {
		go p.lines()
	}
	return p
}

const redrawEvery = 250 * time.Millisecond

func (p *Progress) lines() {
	p.repeat(firstProgress, mostProgress, func(line string) { fmt.Fprintln(p.out, line) })
}

// repeat shows the state after a first time, and then after twice the time up to a longest one.
func (p *Progress) repeat(first, longest time.Duration, show func(line string)) {
	for wait := first; ; wait = min(2*wait, longest) {
		select {
		case <-p.ended:
			return
		case <-time.After(wait):
		}
		line := p.line(time.Since(p.start))
		p.mu.Lock()
		if !p.over {
			show(line)
		}
		p.mu.Unlock()
	}
}

// draw replaces the lines on the terminal. The caller holds the lock.
func (p *Progress) draw(line string) {
	columns, _, err := term.GetSize(int(p.status.Fd()))
	if err != nil || columns < 20 {
		columns = LineWidth
	}
	rows := strings.Split(Fill(escape.Text(line), columns-1, 2), "\n")
	for i, row := range rows {
		rows[i] = fmt.Sprintf("%.*s", columns-1, row)
	}
	p.erase()
	fmt.Fprint(p.status, strings.Join(rows, "\n"))
	p.drawn = len(rows)
}

// erase removes what draw has written. The caller holds the lock.
func (p *Progress) erase() {
	if p.drawn > 0 {
		fmt.Fprint(p.status, "\r"+strings.Repeat("\x1b[A", p.drawn-1)+"\x1b[J")
	}
	p.drawn = 0
}

// line describes the state after the given time.
func (p *Progress) line(after time.Duration) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	done, of := strconv.Itoa(p.done), p.of
	if p.total > 0 {
		done += fmt.Sprintf(" of %d", p.total)
	} else if p.done == 1 {
		of = strings.TrimSuffix(of, "s")
	}
	s := fmt.Sprintf("simrun: %s %s after %v", done, of, after.Round(time.Second))
	if p.note != "" {
		s += ", " + p.note
	}
	if p.doing != "" {
		s += "; " + p.doing
	}
	return s
}

// Set records how much is done, and a further result.
func (p *Progress) Set(done int, note string) {
	p.mu.Lock()
	p.done, p.note = done, note
	p.mu.Unlock()
	if p.bar != nil {
		_ = p.bar.Set(done) // a failure of the progress bar does not matter
	}
}

// Expect records how much will be done, or 0 if that is not known.
func (p *Progress) Expect(total int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.total = total
}

// Does records what happens now.
func (p *Progress) Does(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.doing = text
	if p.bar != nil {
		p.bar.Describe(cmp.Or(text, p.of))
	}
}

// Above calls a function that prints, while no status is on the terminal.
func (p *Progress) Above(print func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.erase()
	print()
}

// Clear removes the bar, so that other output can follow.
func (p *Progress) Clear() {
	if p.bar != nil {
		_ = p.bar.Clear()
	}
}

// End ends the reports and removes the bar.
func (p *Progress) End() {
	close(p.ended)
	p.Above(func() { p.over = true })
	if p.bar != nil {
		_ = p.bar.Finish()
	}
}
