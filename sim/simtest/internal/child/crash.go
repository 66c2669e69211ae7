package child

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"trial/clock"
	"trial/internal/text/escape"
	"trial/internal/text/traceback"
	"trial/sim/internal/process"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/simtest/internal/usercode"
)

// AddCrash adds the failure of a run whose process ended before the run did.
func (p *Processes) AddCrash(o *testrun.Outcome, at clock.Instant, halt process.Halt, output, crash, status string) {
	what, stacks := message(crash), usercode.Parse(crash)
	if i := strings.LastIndex(output, "fatal error: "); i >= 0 && strings.HasPrefix(what, "goroutine ") {
		what = message(output[i:]) // the runtime prints this line before it begins to write the crash file
	}
	f := testrun.Failure{At: at}
	switch {
	case halt.Kind == process.InLibrdkafka: // earlier failures are its result
		o.Fails, f = nil, testrun.Failure{Key: testrun.CgoClient, At: testrun.UnknownTime, Text: cClientText}
	case len(o.Fails) > 0: // it failed before
		return
	case !p.Deterministic() && lostCount.MatchString(output):
		f.Key, f.Text = testrun.ClientLock, lockText
	case crash == "":
		f.Key, f.Text = status, "the test process exited with "+status+": the test or a service called os.Exit or log.Fatal"
		if len(o.Script.Calls) == 0 && strings.Contains(output, "\nPASS\n") {
			f.Key, f.Text = testrun.NoProcess, noTests(status)
		}
	case halt.Kind == process.TooLong:
		f.Key, f.Text = testrun.TimedOut, halt.Text
		_, o.Stack = p.Shorten(hindrance(p.Code, output).Frames)
	case halt.Kind == process.Frozen:
		g := hindrance(p.Code, output)
		f.Key, f.Text = testrun.FrozenKey, "virtual time has stopped: "+obstacle(g, p.Config.Patience, p.Deterministic())
		if len(halt.Locks) > 0 {
			f.Text += ". Killed processes held these locks: " + strings.Join(halt.Locks, ", ")
		}
		o.Stack, o.Blocked = p.Place(&f, g), g
		switch {
		case p.Deterministic():
		case strings.Contains(output, "go-metrics.(*meterArbiter).tick("): // its ticker is a package variable
			f.Key, f.Text = testrun.ClientLock, "the metrics of a client, such as sarama, wait for real time. Set go-metrics' metrics.UseNilMetrics = true in an init function"
		case f.Key == testrun.FrozenKey && g.WaitsForLock():
			f.Key, f.Text = testrun.ClientLock, lockText
		}
	case halt.Kind == process.Waits:
		f.Key, f.Text = "waits", halt.Text
		o.Stack = p.Place(&f, p.Blame(stacks, plays))
	case len(stacks) > 0:
		at, stack := p.Shorten(stacks[0].Frames)
		f.Key, f.Text, o.Stack = "panic "+at, at+": "+what, stack
		o.Frames = stacks[0].Frames
	default:
		f.Key, f.Text = "crash", what
	}
	o.Fails = append(o.Fails, f)
}

const lockText = "a goroutine waited for a mutex whose holder was waiting for a timer"

// lostCount matches how Go's runtime ends such a run: it counts too few goroutines, or the clock has advanced while one
// was running. See bubble.Config.OwnProcess.
var lostCount = regexp.MustCompile(`fatal error: (running < 0|time went backwards|bad g->status in ready)|panic: deadlock: all goroutines in bubble are blocked`)

// message returns the first line of a crash.
func message(crash string) string {
	for l := range strings.Lines(crash) {
		l = strings.TrimSpace(l)
		if strings.HasPrefix(l, "panic: ") || strings.HasPrefix(l, "fatal error: ") {
			l, _, _ = strings.Cut(l, " [recovered")
			return strings.TrimPrefix(l, "panic: bubble: ")
		}
	}
	return strings.TrimSpace(crash)
}

// hindrance returns the goroutine that stops virtual time. One that runs comes first, because others may wait for it.
func hindrance(r usercode.Code, stacks string) usercode.Goroutine {
	if g := r.Blame(usercode.Parse(stacks), func(g usercode.Goroutine) bool { return hinders(g) && g.Runs() }); g.State != "" {
		return g
	}
	return r.Blame(usercode.Parse(stacks), hinders)
}

// obstacle says why a goroutine stops virtual time.
func obstacle(g usercode.Goroutine, patience time.Duration, deterministic bool) string {
	slow := fmt.Sprintf(" for %v. If it is only slow, raise Config.Patience", patience)
	switch {
	case slices.ContainsFunc(g.Frames, func(f usercode.Frame) bool { return strings.Contains(f.Fn, "._Cfunc_") }):
		return "this goroutine is in C code (cgo), which has threads, sockets and a clock outside the simulation," + slow
	case g.Runs() && !deterministic:
		return "this goroutine runs without waiting" + slow + ". If it polls the clock, a channel or a context, the deterministic runtime lets time pass"
	case g.Runs():
		return "this goroutine runs without waiting" + slow
	case g.WaitsForGroup():
		return "this goroutine waits for " + testrun.OuterGroupText
	case g.WaitsForLock() && !deterministic:
		return "this goroutine waits for a lock. If its holder is waiting for a timer, only the deterministic runtime can continue"
	case g.WaitsForLock():
		return "this goroutine waits for a lock that a goroutine outside the simulation may hold"
	}
	return "this goroutine waits for something outside the simulation (" + g.Status() + "), such as a socket, or a channel that was made before the run. " + testrun.RealServerText
}

// hinders reports whether a goroutine stops virtual time: it runs, or waits for something outside the bubble. With
// the patched runtime, a goroutine that only waits for its turn is queued.
func hinders(g usercode.Goroutine) bool {
	return g.Bubble() != 0 && !g.Durable() && g.Status() != "queued" &&
		!slices.ContainsFunc(g.Frames, func(f usercode.Frame) bool {
			return strings.HasSuffix(f.Fn, "bubble.(*driver).loop") || strings.Contains(f.Fn, "bubble.(*lockDetector)") || strings.Contains(f.Fn, "bubble.(*standIns)")
		})
}

// plays reports whether a goroutine runs the test function.
func plays(g usercode.Goroutine) bool {
	return slices.ContainsFunc(g.Frames, func(f usercode.Frame) bool { return strings.HasSuffix(f.Fn, "simtest.(*Cluster).play") })
}

var (
	testLine   = regexp.MustCompile(`^(=== |--- |PASS$|FAIL$|\s+--- )`)
	raceReport = regexp.MustCompile(`(?s)==================\nWARNING: DATA RACE\n.*?\n==================\n|(?m)^\s+testing\.go:\d+: race detected during execution of test$\n?`)
	logLine    = regexp.MustCompile(`^\s+(\S+\.go:\d+): (.*)$`)
)

// OutputOf returns the lines that the test and its services have printed.
func OutputOf(text, crash string, hasStacks bool) []string {
	if crash != "" {
		text, _, _ = strings.Cut(text, crash[:min(len(crash), 200)])
	}
	if hasStacks {
		text, _, _ = strings.Cut(text, "\ngoroutine ")
	}
	text = raceReport.ReplaceAllString(text, "")
	var out []string
	for l := range strings.Lines(text) {
		if l = strings.TrimRight(l, "\r\n"); !testLine.MatchString(l) {
			out = append(out, escape.WithoutColours(l))
		}
	}
	return out
}

// completeTestingT completes a failure that the test reported with its testing.T. The text is only in the output.
func completeTestingT(o *testrun.Outcome) {
	if len(o.Fails) == 0 || o.Fails[0].Key != testrun.FailedT {
		return
	}
	for i, l := range slices.Backward(o.Output) {
		if m := logLine.FindStringSubmatch(l); m != nil {
			f := &o.Fails[0]
			f.Key = testrun.FailedT + " " + m[1]
			end := min(len(o.Output), i+testrun.FewLines)
			f.Text = strings.TrimSpace(m[1] + ": " + strings.Join(append([]string{m[2]}, o.Output[i+1:end]...), "\n"))
			o.Output = slices.Delete(o.Output, i, end)
			return
		}
	}
}

// raced adds a failure for the first data race that the race detector found.
func (p *Processes) raced(o *testrun.Outcome, output string) {
	_, report, found := strings.Cut(output, "WARNING: DATA RACE\n")
	if !found || len(o.Fails) > 0 && !strings.HasPrefix(o.Fails[0].Key, testrun.FailedT) {
		return
	}
	report, _, _ = strings.Cut(report, "==================")
	f := testrun.Failure{Key: "race", At: testrun.UnknownTime, Text: "data race"}
	for i, part := range strings.Split(report, "\n\n") {
		what, stack, _ := strings.Cut(part, "\n")
		if access, _, ok := strings.Cut(what, " at "); ok && i < 2 {
			at, _ := p.Shorten(usercode.SourceFrames(traceback.Frames(stack)))
			f.Text += map[int]string{0: ": ", 1: ", "}[i] + strings.ToLower(access) + " at " + at
		}
	}
	o.Fails = []testrun.Failure{f}
}

// stackHead begins the stack of a goroutine.
var stackHead = regexp.MustCompile(`[Gg]oroutine \d+ `)

// failedInCleanup adds the failure of a cleanup or a deferred call from before the run. A checker of leaks lists the goroutines
// that the run has left standing, which is no failure.
func failedInCleanup(o *testrun.Outcome, output string) {
	if !stackHead.MatchString(output) {
		o.Fails, o.Output = []testrun.Failure{{Key: testrun.FailedT, At: testrun.UnknownTime, Text: "the test failed"}}, append(o.Output, OutputOf(output, "", false)...)
	}
}
