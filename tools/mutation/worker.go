package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"sync"
	"time"

	"trial/tools/mutation/planted"
)

// pool gives each order to a free worker.
type pool struct {
	free chan *worker
	// A run with mutants hangs if it takes ten times as long as without them, and patience more.
	patience time.Duration
	usual    sync.Map // seed -> time.Duration
}

// longestRun limits a run without mutants.
const longestRun = 5 * time.Minute

func newPool(binary string, workers int, patience time.Duration) *pool {
	p := &pool{free: make(chan *worker, workers), patience: patience}
	for range workers {
		p.free <- &worker{binary: binary}
	}
	return p
}

func (p *pool) run(ctx context.Context, o planted.Order) (planted.Outcome, error) {
	w := <-p.free
	defer func() { p.free <- w }()
	if usual, ok := p.usual.Load(o.Seed); ok {
		return w.run(ctx, o, p.patience+10*usual.(time.Duration))
	}
	defer func(start time.Time) { p.usual.Store(o.Seed, time.Since(start)) }(time.Now())
	return w.run(ctx, o, longestRun)
}

func (p *pool) close() {
	for range cap(p.free) {
		_ = (<-p.free).stop()
	}
}

// worker runs orders in a process of the mutated binary. A failure may leave damaged state behind, so the next order
// gets a new process.
type worker struct {
	binary string
	cmd    *exec.Cmd
	in     *json.Encoder
	out    *json.Decoder
	stderr bytes.Buffer
}

// run returns the outcome of an order. A crash and a hang are failures of the run, not errors.
func (w *worker) run(ctx context.Context, o planted.Order, limit time.Duration) (planted.Outcome, error) {
	var out planted.Outcome
	if w.cmd == nil {
		if err := w.start(ctx); err != nil {
			return out, err
		}
	}
	process := w.cmd.Process
	timer := time.AfterFunc(limit, func() { _ = process.Kill() })
	err := cmp.Or(w.in.Encode(o), w.out.Decode(&out))
	late := !timer.Stop()
	if err == nil && !late && out.Failure == "" {
		return out, nil
	}
	exit := w.stop()
	switch reason, _, _ := strings.Cut(w.stderr.String(), "\n"); {
	case err == nil:
	case late:
		out = planted.Outcome{Failure: fmt.Sprint("hang: no end after ", limit.Round(time.Second)), Changed: o.On}
	case reason != "":
		out = planted.Outcome{Failure: "crash: " + reason, Changed: o.On}
	default: // a signal from outside says nothing about a mutant
		return out, cmp.Or(ctx.Err(), fmt.Errorf("the runner ended at seed %d: %v", o.Seed, exit))
	}
	return out, nil
}

func (w *worker) start(ctx context.Context) error {
	cmd := exec.CommandContext(ctx, w.binary)
	w.stderr.Reset()
	cmd.Stderr = &w.stderr
	in, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	w.cmd, w.in, w.out = cmd, json.NewEncoder(in), json.NewDecoder(out)
	return nil
}

// stop ends the process, if there is one, and returns how it has ended.
func (w *worker) stop() error {
	cmd := w.cmd
	if cmd == nil {
		return nil
	}
	w.cmd = nil
	_ = cmd.Process.Kill() // it may have ended
	return cmd.Wait()
}
