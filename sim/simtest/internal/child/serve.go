package child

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

	_ "trial/internal/machine/lessgc" // it prepares the heap of a run
	"trial/sim/cluster/run"
	"trial/sim/internal/gotest"
	"trial/sim/service/goprogram"
	"trial/sim/simtest/internal/testrun"

	"trial/sim/internal/process"
)

// envRun names the folder of one run. Only the processes that Live starts have it. The patched runtime
// knows the name, too (sim/detruntime/_src/runtime/det_machine.go).
const envRun = "SIM_RUN_DIR"

// The files of a run. The parent writes the first two.
const (
	fileOrder = "order.json"
	filePlan  = "plan"
	FileNotes = "notes"
	fileCrash = "crash"
	fileOut   = "output"
	fileClock = "clock"

	FolderTemp = "tmp"
)

// order selects the call of Live that a process runs, and how.
type order struct {
	Test     string // t.Name() of the call
	Call     int    // which call of Run or Live in this test, counted from 1
	Options  testrun.Options
	Draws    []byte // see property.Case
	Built    []goprogram.Result
	Verbose  string    // value of -test.v for the test
	Deadline time.Time // zero if there is none
}

// RunDir is the folder of the run if this is a process that Live has started.
var RunDir = os.Getenv(envRun)

// exitDone is the exit status if the test does not end by itself. It is not 0, because the package testing does not allow
// os.Exit(0) in a test.
const exitDone = 120

func init() {
	if RunDir == "" {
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
	if RunDir == "" {
		return o
	}
	text, err := os.ReadFile(filepath.Join(RunDir, fileOrder))
	err = cmp.Or(err, json.Unmarshal(text, &o))
	if err != nil {
		panic(fmt.Sprintf("simtest: %v", err))
	}
	return o
})

// printed returns the size of the output of this process so far.
func printed() int {
	info, err := os.Stat(filepath.Join(RunDir, fileOut))
	if err != nil {
		return 0
	}
	return int(info.Size())
}

// WantedCase implements property.Wanted.
func WantedCase() (test string, draws []byte) { return childOrder().Test, childOrder().Draws }

// hasServed says that this process has made its run.
var hasServed bool

// Serve runs the attempt of the parent and ends the test, if this call is the right one. rapid knows that by itself.
func Serve(t *testing.T, r *testrun.Test) {
	o := childOrder()
	if o.Test != r.Name || o.Call != r.Call && r.Case == nil || hasServed {
		return
	}
	hasServed = true                  // a fuzz target has further inputs
	_ = flag.Set("test.v", o.Verbose) // -test.v was set so that the output of the test is not lost
	a, err := testrun.ReadPlan(filepath.Join(RunDir, filePlan))
	if err != nil {
		t.Fatal(err)
	}
	a.Options = o.Options
	goprogram.Adopt(o.Built)
	crash, notes := create(t, fileCrash), create(t, FileNotes)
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
	write := func(n testrun.Note) {
		line, err := json.Marshal(n)
		if err == nil {
			_, err = notes.Write(append(line, '\n'))
		}
		if err != nil {
			panic(fmt.Sprintf("simtest: %v", err))
		}
	}
	process.OnHalt = func(h process.Halt) { write(testrun.Note{Kind: testrun.NoteHalt, Halt: h}) }
	if !o.Deadline.IsZero() {
		time.AfterFunc(time.Until(o.Deadline), tooSlow)
	}
	out := untilResult(t, r, a, testrun.Hooks{Options: opts, Note: write, Clock: sharedClock(filepath.Join(RunDir, fileClock))})
	write(testrun.Note{Kind: testrun.NoteEnd, End: out.Summary(), Size: printed()})
	gotest.AfterCleanups(t, func() {
		if t.Failed() && out.Key() == "" && !out.Skipped {
			write(testrun.Note{Kind: testrun.NoteCleanup, Size: printed()})
		}
	})
	time.AfterFunc(r.Config.Patience, func() { os.Exit(exitDone) }) // a cleanup may wait for a goroutine of the run
	t.SkipNow()
}

// untilResult runs an attempt of Live. Its bubble then stands still for good, because the goroutines of a test need not end.
func untilResult(t *testing.T, r *testrun.Test, a testrun.Attempt, h testrun.Hooks) testrun.Outcome {
	noteServers := func() {
		for _, address := range realPeers() {
			h.Note(testrun.Note{Kind: testrun.NoteOutside, Text: address})
		}
	}
	noteServers()
	outside := librdkafkaClients()
	done, never := make(chan testrun.Outcome), make(chan struct{})
	h.Done = func(out testrun.Outcome) {
		done <- out
		<-never
	}
	go r.Function.Play(t, r, a, h)
	out := <-done
	noteServers()
	if librdkafkaClients() > outside {
		out.Fails = []testrun.Failure{{Key: testrun.CgoClient, At: testrun.UnknownTime, Text: cClientText}}
	}
	return out
}

func create(t *testing.T, name string) *os.File {
	f, err := os.Create(filepath.Join(RunDir, name))
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// tooSlow ends the process with the stacks of all goroutines.
func tooSlow() {
	stacks := make([]byte, 4<<20)
	fmt.Fprintf(os.Stderr, "%s\n", stacks[:runtime.Stack(stacks, true)])
	process.Halt{Kind: process.TooLong, Text: testrun.TooLong}.Panic()
}
