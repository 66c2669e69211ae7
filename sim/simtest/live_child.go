package simtest

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"sync"
	"testing"
	"time"

	"trial/clock"
	_ "trial/internal/lessgc" // it prepares the heap of a run
	"trial/internal/service"
	"trial/internal/service/goprogram"
	"trial/internal/service/promise"
	"trial/sim/cluster/run"
)

// envRun names the folder of one run. Only the processes that Live starts have it. The patched runtime
// knows the name, too (internal/detruntime/_src/runtime/det_machine.go).
const envRun = "SIM_RUN_DIR"

// The files of a run. The parent writes the first two.
const (
	fileOrder = "order.json"
	filePlan  = "plan"
	fileNotes = "notes"
	fileCrash = "crash"
	fileOut   = "output"
	fileClock = "clock"

	folderTemp = "tmp"
)

// order selects the call of Live that a process runs, and how.
type order struct {
	Test string // t.Name() of the call
	Call int    // which call of Run or Live in this test, counted from 1
	artifacts
	Draws      []byte // see property.Case
	Probe      *probeOrder
	Built      []goprogram.Result
	Spared     *sparedStop
	Tolerance  *tolerance
	References references
	Window     *service.Window
	Rerun      promise.Rerun
	Hasty      bool
	Screened   bool
	Want       string    // key of a failure that ends the run at once
	Verbose    string    // value of -test.v for the test
	Deadline   time.Time // zero if there is none
}

// runDir is the folder of the run if this is a process that Live has started.
var runDir = os.Getenv(envRun)

// exitDone is the exit status if the test does not end by itself. It is not 0, because the package testing does not allow
// os.Exit(0) in a test.
const exitDone = 120

func init() {
	if runDir == "" {
		return
	}
	_ = os.Unsetenv(envRun) // the programs that the test starts must not have it
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin) // ends when the parent has ended
		os.Exit(exitDone)
	}()
}

// childOrder returns the order of this process. It is zero in that of the user.
var childOrder = sync.OnceValue(func() (o order) {
	if runDir == "" {
		return o
	}
	text, err := os.ReadFile(filepath.Join(runDir, fileOrder))
	err = cmp.Or(err, json.Unmarshal(text, &o))
	if err != nil {
		panic(fmt.Sprintf("simtest: %v", err))
	}
	return o
})

// printed returns the size of the output of this process so far.
func printed() int {
	info, err := os.Stat(filepath.Join(runDir, fileOut))
	if err != nil {
		return 0
	}
	return int(info.Size())
}

// asChild runs the attempt of the parent and ends the test, if this call is the right one.
func (r *runner) asChild(t *testing.T) {
	o := childOrder()
	if o.Test != r.name || o.Call != r.call || r.over {
		return
	}
	r.over = true                     // a fuzz target has further inputs
	_ = flag.Set("test.v", o.Verbose) // -test.v was set so that the output of the test is not lost
	a, err := readPlan(filepath.Join(runDir, filePlan))
	if err != nil {
		t.Fatal(err)
	}
	a.spared, a.tolerance, a.window, a.probe, a.rerun, a.references = o.Spared, o.Tolerance, o.Window, o.Probe, o.Rerun, o.References
	a.hasty, a.screened = o.Hasty, o.Screened
	goprogram.Adopt(o.Built)
	crash, notes := r.create(t, fileCrash), r.create(t, fileNotes)
	if err := debug.SetCrashOutput(crash, debug.CrashOptions{}); err != nil {
		t.Fatal(err)
	}
	opts := run.RunOptions{}
	if o.Trace != "" {
		f, err := os.Create(o.Trace) // without a buffer, so that a crash loses nothing
		if err != nil {
			t.Fatal(err)
		}
		opts.Trace = f
	}
	write := func(n note) {
		line, err := json.Marshal(n)
		if err == nil {
			_, err = notes.Write(append(line, '\n'))
		}
		if err != nil {
			panic(fmt.Sprintf("simtest: %v", err))
		}
	}
	if !o.Deadline.IsZero() {
		time.AfterFunc(time.Until(o.Deadline), tooSlow)
	}
	r.sink, r.clock = write, sharedClock(filepath.Join(runDir, fileClock))
	out := r.untilResult(t, a, opts)
	write(note{Kind: noteEnd, End: out.summary()})
	afterCleanups(t, func() {
		if t.Failed() && out.key() == "" && !out.skipped {
			write(note{Kind: noteCleanup, Size: printed()})
		}
	})
	time.AfterFunc(r.cfg.Patience, func() { os.Exit(exitDone) }) // a cleanup may wait for a goroutine of the run
	t.SkipNow()
}

// untilResult runs an attempt of Live. Its bubble then stands still for good, because the goroutines of a test need not end.
func (r *runner) untilResult(t *testing.T, a attempt, opts run.RunOptions) outcome {
	noteServers := func() {
		for _, address := range realPeers() {
			r.sink(note{Kind: noteOutside, Text: address})
		}
	}
	noteServers()
	o, outside := childOrder(), librdkafkaClients()
	done, never := make(chan outcome), make(chan struct{})
	go r.inBubble(t, a, opts, o.artifacts, o.Want, func(out outcome) {
		done <- out
		<-never
	})
	out := <-done
	noteServers()
	if librdkafkaClients() > outside {
		out.fails = []failure{{cClient, unknown, cClientText}}
	}
	return out
}

func (r *runner) create(t *testing.T, name string) *os.File {
	f, err := os.Create(filepath.Join(runDir, name))
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// tooLong is the message of tooSlow.
const tooLong = "go test's -timeout interrupted this run: raise -timeout, or run fewer seeds"

// tooSlow ends the process with the stacks of all goroutines.
func tooSlow() {
	stacks := make([]byte, 4<<20)
	fmt.Fprintf(os.Stderr, "%s\n", stacks[:runtime.Stack(stacks, true)])
	panic("bubble: " + tooLong)
}

// summary is the part of an outcome that the notes before it do not have.
type summary struct {
	Seen                             seen
	Printed                          int // bytes of output
	Hash                             uint64
	Events, Acked, Delivered, Faults int64
	Written                          int64
	Virtual                          clock.Duration
	Fails                            []note
	Stack, Ends                      []string
	Survey                           *survey
	Skipped                          bool
	Restricted                       []run.Restriction
}

func (o *outcome) summary() *summary {
	res := &o.result
	s := &summary{Hash: res.Hash, Events: res.Events, Acked: res.Acked, Delivered: res.Delivered, Faults: res.Faults, Written: o.written, Virtual: res.Virtual, Stack: o.stack, Ends: o.ends, Skipped: o.skipped}
	s.Restricted, s.Survey, s.Seen, s.Printed = res.Restricted, o.survey, o.seen, printed()
	for _, f := range o.fails {
		s.Fails = append(s.Fails, note{At: f.at, Key: f.key, Text: f.text})
	}
	return s
}

// finish adds the summary to an outcome.
func (o *outcome) finish(s *summary) {
	o.result = run.Result{Hash: s.Hash, Events: s.Events, Acked: s.Acked, Delivered: s.Delivered, Faults: s.Faults, Virtual: s.Virtual, Restricted: s.Restricted}
	o.written, o.stack, o.ends, o.skipped, o.fails = s.Written, s.Stack, s.Ends, s.Skipped, nil
	o.survey, o.seen = s.Survey, s.Seen
	for _, f := range s.Fails {
		o.fails = append(o.fails, failure{f.Key, f.At, f.Text})
	}
}
