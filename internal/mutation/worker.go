package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"trial/internal/mutation/planted"
)

// worker runs orders in a process of the mutated binary. A failure may leave damaged state behind, so the next order
// gets a new process.
type worker struct {
	binary string
	// A run with mutants hangs if it takes ten times as long as the last run without, and patience more.
	patience time.Duration
	usual    time.Duration

	cmd    *exec.Cmd
	in     *json.Encoder
	out    *json.Decoder
	stderr bytes.Buffer
}

// longestRun limits a run without mutants.
const longestRun = 5 * time.Minute

// run returns the outcome of an order. A crash and a hang are failures of the run, not errors.
func (w *worker) run(ctx context.Context, o planted.Order) (planted.Outcome, error) {
	var out planted.Outcome
	if w.cmd == nil {
		if err := w.start(ctx); err != nil {
			return out, err
		}
	}
	limit := w.patience + 10*w.usual
	if len(o.On) == 0 {
		limit = longestRun
		defer func(start time.Time) { w.usual = time.Since(start) }(time.Now())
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
