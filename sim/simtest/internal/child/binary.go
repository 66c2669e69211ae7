package child

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"trial/internal/machine/testcache"
	"trial/internal/text/escape"
	"trial/sim/detruntime"
	"trial/sim/internal/gotest"
	"trial/sim/internal/process"
	"trial/sim/simtest/internal/testrun"
)

// EnvProcess selects where the runs of Live happen.
const EnvProcess = "SIM_PROCESS"

// Its values.
const (
	SameProcess  = "same"  // in the process of the test
	PlainProcess = "plain" // in processes of the test's own binary, without a second build
)

// IsTwin reports whether the runs have the deterministic runtime, and this process has not. It accepts nil.
func (p *Processes) IsTwin() bool { return p != nil && p.twin }

// Deterministic reports whether a seed gives the same run in every process. It accepts nil.
func (p *Processes) Deterministic() bool { return process.CanKill || p.IsTwin() }

const withoutRuntime = "Pauses and kills do not stop goroutines (a killed process loses only its network and its Effects), " +
	"and failures are neither shrunk nor replayed exactly"

const needsDialler = ". Clients need m.DialContext"

// NewProcesses chooses the binary for the runs of Live. It returns nil if they must happen in this process. gap says what they lack, or is "".
func NewProcesses(t testing.TB, x *testrun.Test) (p *Processes, gap string) {
	t.Helper()
	exe, err := os.Executable()
	p = &Processes{Test: x, exe: exe}
	switch word := os.Getenv(EnvProcess); {
	case word != "" && word != SameProcess && word != PlainProcess:
		t.Fatalf("%s=%q: use %s or %s, or leave it empty", EnvProcess, word, SameProcess, PlainProcess)
	case err != nil || word == SameProcess || Debugged():
		return nil, gapOfThisProcess()
	case process.CanKill:
	case word == PlainProcess:
		gap = EnvProcess + "=plain selects the standard Go runtime. " + withoutRuntime + needsDialler
	default:
		if exe, p.Unbuilt = buildTwin(t); p.Unbuilt != nil {
			gap = fmt.Sprintf("the test used the standard Go runtime, because the deterministic one cannot be built: %v. %s", p.Unbuilt, withoutRuntime+needsDialler)
		} else {
			p.exe, p.twin = exe, true
		}
	}
	testcache.Avoid() // go test does not see the files and variables that other processes read
	p.Dir, p.Deadline = t.TempDir(), gotest.EndOfRuns(t)
	return p, gap
}

func gapOfThisProcess() string {
	if process.CanKill {
		return ""
	}
	text := "the runs share the test's process, and use the standard Go runtime. " + withoutRuntime
	redirected := Debugged() && process.RedirectDials()
	if !redirected {
		text += needsDialler
	}
	if Debugged() {
		flags, err := detruntime.TestArgs(strings.Fields(gotest.Tags()))
		if err == nil {
			text += ". For the exact run, give the debugger these build flags: " + escape.ShellLine(flags)
		}
	}
	return text
}

// builds lets parallel tests share one build. After an error no other one begins.
var builds struct {
	sync.Mutex
	err error
}

// BuildTime is how long this process has waited for its twin.
var BuildTime atomic.Int64

// A build may take a third of the -timeout, or all of it except leftForRuns.
const leftForRuns = 3 * time.Minute

func buildTwin(t testing.TB) (string, error) {
	builds.Lock()
	defer builds.Unlock()
	exe, err := detruntime.FindTwin()
	if err == nil || builds.err != nil || gotest.IsFuzzWorker() { // the fuzzer has tried it before it started its workers
		return exe, cmp.Or(builds.err, err)
	}
	ctx, begun := context.Background(), time.Now()
	if end := gotest.Deadline(t); !end.IsZero() {
		left := time.Until(end)
		limited, cancel := context.WithTimeoutCause(ctx, max(left/3, left-leftForRuns), errors.New("the -timeout is too short for its first build; run the test once with -timeout 30m"))
		defer cancel()
		ctx = limited
	}
	twin := detruntime.Twin{Dir: sourceDir(), Fuzz: gotest.Flag("test.fuzz"), Slow: func() {
		fmt.Fprintln(os.Stderr, "simtest: building this test with the deterministic runtime. The first build takes a while, up to some minutes; later ones take seconds.")
	}}
	if mode := testing.CoverMode(); mode != "" {
		twin.Flags = []string{"-covermode=" + mode}
	}
	exe, builds.err = twin.Build(ctx)
	BuildTime.Add(int64(time.Since(begun)))
	return exe, builds.err
}

// sourceDir returns the folder of the calling test. A binary of go test -c may run in another one.
func sourceDir() string {
	for skip := 1; ; skip++ {
		_, file, _, ok := runtime.Caller(skip)
		if !ok {
			return gotest.FirstDir
		} else if strings.HasSuffix(file, "_test.go") && filepath.IsAbs(file) {
			return filepath.Dir(file)
		}
	}
}
