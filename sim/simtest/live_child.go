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

	_ "trial/internal/lessgc" // it prepares the heap of a run
	"trial/internal/service/goprogram"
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
	Test     string // t.Name() of the call
	Call     int    // which call of Run or Live in this test, counted from 1
	Options  options
	Draws    []byte // see property.Case
	Built    []goprogram.Result
	Verbose  string    // value of -test.v for the test
	Deadline time.Time // zero if there is none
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

// wantedCase implements property.Wanted.
func wantedCase() (test string, draws []byte) { return childOrder().Test, childOrder().Draws }

// hasServed says that this process has made its run.
var hasServed bool

// serveParent runs the attempt of the parent and ends the test, if this call is the right one. rapid knows that by itself.
func serveParent(t *testing.T, r *test) {
	o := childOrder()
	if o.Test != r.Name || o.Call != r.Call && r.Case == nil || hasServed {
		return
	}
	hasServed = true                  // a fuzz target has further inputs
	_ = flag.Set("test.v", o.Verbose) // -test.v was set so that the output of the test is not lost
	a, err := readPlan(filepath.Join(runDir, filePlan))
	if err != nil {
		t.Fatal(err)
	}
	a.options = o.Options
	goprogram.Adopt(o.Built)
	crash, notes := create(t, fileCrash), create(t, fileNotes)
	if err := debug.SetCrashOutput(crash, debug.CrashOptions{}); err != nil {
		t.Fatal(err)
	}
	opts := run.RunOptions{}
	if a.Files.Trace != "" {
		f, err := os.Create(a.Files.Trace) // without a buffer, so that a crash loses nothing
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
	out := untilResult(t, r, a, hooks{Options: opts, Note: write, Clock: sharedClock(filepath.Join(runDir, fileClock))})
	write(note{Kind: noteEnd, End: out.Summary(), Size: printed()})
	afterCleanups(t, func() {
		if t.Failed() && out.Key() == "" && !out.Skipped {
			write(note{Kind: noteCleanup, Size: printed()})
		}
	})
	time.AfterFunc(r.Config.Patience, func() { os.Exit(exitDone) }) // a cleanup may wait for a goroutine of the run
	t.SkipNow()
}

// untilResult runs an attempt of Live. Its bubble then stands still for good, because the goroutines of a test need not end.
func untilResult(t *testing.T, r *test, a attempt, h hooks) outcome {
	noteServers := func() {
		for _, address := range realPeers() {
			h.Note(note{Kind: noteOutside, Text: address})
		}
	}
	noteServers()
	outside := librdkafkaClients()
	done, never := make(chan outcome), make(chan struct{})
	h.Done = func(out outcome) {
		done <- out
		<-never
	}
	go r.Function.Play(t, r, a, h)
	out := <-done
	noteServers()
	if librdkafkaClients() > outside {
		out.Fails = []failure{{Key: cClient, At: unknown, Text: cClientText}}
	}
	return out
}

func create(t *testing.T, name string) *os.File {
	f, err := os.Create(filepath.Join(runDir, name))
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// tooSlow ends the process with the stacks of all goroutines.
func tooSlow() {
	stacks := make([]byte, 4<<20)
	fmt.Fprintf(os.Stderr, "%s\n", stacks[:runtime.Stack(stacks, true)])
	panic("bubble: " + tooLong)
}
