package child

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/file/atomicfile"
	"trial/sim/detruntime"
	"trial/sim/internal/gotest"
	"trial/sim/internal/process"
	"trial/sim/service/goprogram"
	"trial/sim/simtest/internal/memory"
	"trial/sim/simtest/internal/testrun"
)

// firstEnv is the environment before TestMain and the test could change it. A process for a run starts with it, in gotest.FirstDir,
// and does the same changes.
var firstEnv = os.Environ()

// Slots limits the number of processes that run at the same time.
var Slots = make(chan struct{}, runtime.GOMAXPROCS(0))

// Processes starts the runs of one call of Live.
type Processes struct {
	*testrun.Test
	exe      string
	twin     bool      // see IsTwin
	Unbuilt  error     // why there is no twin, or nil
	Dir      string    // for the folders of the runs
	Deadline time.Time // of each run; zero without one
}

// runOnce runs an attempt with the Go packages that are built so far.
func (p *Processes) runOnce(a testrun.Attempt) testrun.Outcome {
	select {
	case Slots <- struct{}{}:
		defer func() { <-Slots }()
	case <-a.Stop:
		return testrun.Outcome{}
	}
	dir, err := os.MkdirTemp(p.Dir, "run")
	if err != nil {
		return notStarted(err)
	}
	defer os.RemoveAll(dir)
	o := order{Test: p.Name, Call: p.Call, Options: a.Options, Built: goprogram.Results(), Verbose: gotest.Flag("test.v"), Deadline: p.Deadline}
	if c := p.Case; c != nil {
		o.Draws = c.Draws
	}
	text, err := json.Marshal(o)
	if err != nil {
		return notStarted(err)
	}
	err = errors.Join(
		os.Mkdir(filepath.Join(dir, FolderTemp), 0o777),
		os.WriteFile(filepath.Join(dir, fileOrder), text, 0o666),
		os.WriteFile(filepath.Join(dir, filePlan), []byte(a.Text("")), 0o666),
	)
	if err != nil {
		return notStarted(err)
	}
	var late <-chan time.Time
	if !p.Deadline.IsZero() { // a process ends itself at the deadline, but only after the set-up of its test
		late = time.After(time.Until(p.Deadline) + gotest.ReportTime/2)
	}
	status, err := p.start(dir, a, late)
	if err != nil && !errors.Is(err, errLate) && !errors.Is(err, errSignal) {
		return notStarted(err)
	}
	keepCounters(dir)
	if p.twin {
		_, _ = detruntime.FindTwin() // a long search must not lose it
	}
	return p.collect(a, dir, status, err)
}

// notStarted reports that a run could not be started. This is no failure of the test's code.
func notStarted(err error) testrun.Outcome {
	return testrun.FailedWith(testrun.NoProcess, 0, "cannot start the child process for a run: "+err.Error()+"; SIM_PROCESS=same runs everything in the test's own process")
}

// killedBy reports that a signal ended the process of a run. The seed doesn't reproduce that, so it is no regression case.
func killedBy(signal string) testrun.Failure {
	return testrun.Failure{Key: testrun.NoProcess, At: testrun.UnknownTime, Text: "the child process for a run was ended by a signal (" + signal + "), so the run has no verdict. " +
		"The kernel sends SIGKILL when memory runs out; go test -cpu 1 starts one process at a time"}
}

var (
	errLate   = errors.New(testrun.TooLong) // the process was killed after its deadline
	errSignal = errors.New("a signal ended the process")
)

// start runs the test binary and returns its exit status, as text.
func (p *Processes) start(dir string, a testrun.Attempt, late <-chan time.Time) (status string, err error) {
	out, err := os.Create(filepath.Join(dir, fileOut))
	if err != nil {
		return "", err
	}
	defer out.Close()
	cmd := exec.Command(p.exe, Args(os.Args[1:], p.Name)...)
	cmd.Dir = gotest.FirstDir
	cmd.Env = append(firstEnv[:len(firstEnv):len(firstEnv)], envRun+"="+dir, "TMPDIR="+filepath.Join(dir, FolderTemp))
	if a.Probe != nil {
		cmd.Env = append(cmd.Env, "GODEBUG="+os.Getenv("GODEBUG")+","+memory.Setting)
	}
	if testing.CoverMode() != "" {
		cmd.Args, cmd.Env = slices.Insert(cmd.Args, 1, "-test.gocoverdir="+dir), append(cmd.Env, "GOCOVERDIR="+dir)
	}
	if c := p.Case; c != nil {
		cmd.Args = append(cmd.Args, c.Flags...)
	}
	cmd.Stdout, cmd.Stderr = out, out
	life, err := cmd.StdinPipe() // it closes when this process ends, and then the child ends, too
	if err != nil {
		return "", err
	}
	if err := cmd.Start(); err != nil {
		return "", err
	}
	defer life.Close()
	var isLate atomic.Bool
	done := make(chan struct{})
	defer close(done)
	go func() {
		select {
		case <-a.Stop:
			_ = cmd.Process.Kill()
		case <-late:
			isLate.Store(true)
			_ = cmd.Process.Kill()
		case <-done:
		}
	}()
	err = cmd.Wait()
	if isLate.Load() {
		return "", errLate
	}
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) && !exit.Exited() {
		return exit.String(), errSignal
	} else if exit != nil {
		return exit.String(), nil
	}
	return "exit status 0", err
}

// keptFlags are the flags of the package testing that a child gets as they are.
var keptFlags = []string{"short", "parallel", "paniconexit0", "fullpath"}

var testFlag = regexp.MustCompile(`^--?test\.([a-z0-9]+)(=.*)?$`)

// Args returns the arguments of a process that runs only this test.
func Args(args []string, test string) []string {
	out := []string{"-test.run=" + gotest.Exactly(test), "-test.v=true", "-test.count=1", "-test.timeout=0"}
	for i := 0; i < len(args); i++ {
		m := testFlag.FindStringSubmatch(args[i])
		switch {
		case m == nil:
			out = append(out, args[i])
		case slices.Contains(keptFlags, m[1]):
			out = append(out, args[i])
		case m[2] == "" && !isBool("test."+m[1]):
			i++ // the next argument is the value
		}
	}
	return out
}

func isBool(name string) bool {
	f := flag.Lookup(name)
	if f == nil {
		return false
	}
	b, ok := f.Value.(interface{ IsBoolFlag() bool })
	return ok && b.IsBoolFlag()
}

// collect reads what a run has left in its folder. ended is errLate, errSignal or nil.
func (p *Processes) collect(a testrun.Attempt, dir, status string, ended error) (o testrun.Outcome) {
	var end *testrun.Summary
	var halt process.Halt
	printed, cleanedUp := 0, 0
	f, err := os.Open(filepath.Join(dir, FileNotes))
	if err == nil {
		defer f.Close()
		for in := bufio.NewReader(f); ; {
			line, err := in.ReadBytes('\n')
			if err != nil {
				break
			}
			var n testrun.Note
			if json.Unmarshal(line, &n) != nil {
				break // a process that was killed can leave half a line
			}
			switch {
			case n.Kind == testrun.NoteEnd:
				end, printed = n.End, n.Size
			case n.Kind == testrun.NoteCleanup:
				cleanedUp = n.Size
			case n.Kind == testrun.NoteHalt:
				halt = n.Halt
			case end == nil:
				o.Apply(n)
			}
		}
	}
	text, _ := os.ReadFile(filepath.Join(dir, fileOut))
	crash, _ := os.ReadFile(filepath.Join(dir, fileCrash))
	if end != nil {
		o.Finish(end)
	}
	if a.Tolerance != nil { // a failure that may be accepted must hide no later crash or race
		earlier := xslices.Filter(o.Fails, func(f testrun.Failure) bool { return f.Key != testrun.FailedT })
		o.Fails = xslices.Filter(o.Fails, func(f testrun.Failure) bool { return f.Key == testrun.FailedT })
		defer func() { o.Fails = append(earlier, o.Fails...) }()
	}
	if end != nil {
		ofRun := text[:min(printed, len(text))]
		o.Output = OutputOf(string(ofRun), "", false)
		if cleanedUp > 0 {
			failedInCleanup(&o, string(text[len(ofRun):min(cleanedUp, len(text))]))
		}
		completeTestingT(&o)
		p.raced(&o, string(ofRun))
		return o
	}
	o.Output = OutputOf(string(text), string(crash), halt.PrintedStacks())
	switch {
	case errors.Is(ended, errLate) && len(crash) == 0:
		o.Fails = append(o.Fails, testrun.Failure{Key: testrun.TimedOut, At: testrun.UnknownTime, Text: testrun.TooLong})
	case errors.Is(ended, errSignal) && len(crash) == 0:
		o.Fails = append(o.Fails, killedBy(strings.TrimPrefix(status, "signal: ")))
	case bytes.HasPrefix(crash, []byte("SIGQUIT")): // Go's runtime prints all stacks, and exits
		o.Fails = append(o.Fails, killedBy("quit"))
	default:
		p.AddCrash(&o, readClock(filepath.Join(dir, fileClock)), halt, string(text), string(crash), status)
	}
	return o
}

// keepCounters gives the coverage of a run to the test.
func keepCounters(dir string) {
	to := gotest.Flag("test.gocoverdir")
	files, _ := os.ReadDir(dir) // a run that has crashed has none
	for _, f := range files {
		if to != "" && strings.HasPrefix(f.Name(), "covcounters.") {
			_ = CopyFile(filepath.Join(dir, f.Name()), filepath.Join(to, f.Name()))
		}
	}
}

func noTests(status string) string {
	return fmt.Sprintf("the child process for a run exited (%s) before it reached this call of Live: does the test call Live conditionally?", status)
}

// CopyFile replaces a rename, since the target may be on another disk.
func CopyFile(from, to string) error {
	b, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return atomicfile.Save(to, b)
}

// mostBuilds ends a test that names another package each time.
const mostBuilds = 30

// Run runs an attempt in a child process, after the builds that it needs.
func (p *Processes) Run(a testrun.Attempt) (o testrun.Outcome) {
	defer func() { o.Live, o.Repeats, o.Files = true, p.Deterministic(), a.Files }()
	ctx := context.Background()
	if !p.Deadline.IsZero() {
		limited, cancel := context.WithDeadline(ctx, p.Deadline)
		defer cancel()
		ctx = limited
	}
	for range mostBuilds {
		out := p.runOnce(a)
		if out.Script.Unbuilt == nil {
			return out
		}
		built, err := out.Script.Unbuilt.Build(ctx)
		if err != nil {
			return testrun.FailedWith(testrun.TimedOut, testrun.UnknownTime, testrun.TooLong)
		} else if built.Error != "" {
			return testrun.FailedWith(testrun.NoProcess, 0, built.Error)
		}
	}
	text := fmt.Sprintf("Program was given %d different Go packages or flags; give it the same ones in each run", mostBuilds)
	return testrun.FailedWith(testrun.NoProcess, 0, text)
}
