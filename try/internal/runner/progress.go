package runner

import (
	"strings"
	"sync"
	"time"

	"trial/try/internal/world"
)

// reporter passes the progress of all runs to Options.Progress.
type reporter struct {
	mu           sync.Mutex
	rounds       int            // that have passed
	inSituations bool           // only showTried changes rounds
	stage        string         // of the trial
	active       []*world.World // the oldest first
}

// progress adds rounds that have passed, and sets what the trial does now.
func (t *trial) progress(more int, stage string) {
	t.reporter.change(func(p *reporter) {
		p.stage = stage
		if !p.inSituations {
			p.rounds += more
		}
	})
	t.tell()
}

// showTried makes the progress of a list count as its verdict does: without kept failures, second tries and random rounds.
func (x *executor) showTried() {
	if x.search.Situations != nil && len(x.spec.Situations) > 0 && x.o.Expect != nil && x.search.Further == nil {
		x.reporter.change(func(p *reporter) { p.rounds, p.inSituations = x.search.Situations.Coverage.Tried(), true })
	}
}

func (t *trial) expect(rounds int) {
	if t.o.Expect != nil {
		t.o.Expect(rounds)
	}
}

func (p *reporter) change(f func(*reporter)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f(p)
}

// tell reports the oldest run, because the result waits for that one.
func (t *trial) tell() {
	if t.o.Progress == nil {
		return
	}
	t.reporter.change(func(p *reporter) {
		note := p.stage
		if len(p.active) > 0 {
			text, _ := p.active[0].Doing()
			note = strings.TrimPrefix(note+"; "+text, "; ")
		}
		if len(t.warm.coldNotes()) > 0 {
			note += "; each run starts the programs again, which is slow"
		}
		t.o.Progress(p.rounds, t.spec.Hide(note))
	})
}

// tellEvery is the real time between two reports of progress.
const tellEvery = 250 * time.Millisecond

// keepTelling reports the progress until stop is called.
func (t *trial) keepTelling() (stop func()) {
	var telling sync.WaitGroup
	stopped := make(chan struct{})
	telling.Go(func() {
		for ticks := time.Tick(tellEvery); ; t.tell() {
			select {
			case <-ticks:
			case <-stopped:
				return
			}
		}
	})
	return func() {
		close(stopped)
		telling.Wait()
	}
}
