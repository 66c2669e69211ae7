package simtest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"trial/clock"
	"trial/internal/escape"
	"trial/internal/traceback"
)

// crashed adds the failure of a run whose process ended before the run did.
func (r *runner) crashed(o *outcome, at clock.Instant, output, crash, status string) {
	what, stacks := message(crash), parseStacks(crash)
	if i := strings.LastIndex(output, "fatal error: "); i >= 0 && strings.HasPrefix(what, "goroutine ") {
		what = message(output[i:]) // the runtime prints this line before it begins to write the crash file
	}
	f := failure{at: at}
	switch {
	case frozen(what) && strings.Contains(what, "librdkafka"): // earlier failures are its result
		o.fails, f = nil, failure{cClient, unknown, cClientText}
	case len(o.fails) > 0: // it failed before
		return
	case !r.deterministic() && lostCount.MatchString(output):
		f.key, f.text = clientLock, lockText
	case crash == "":
		f.key, f.text = status, "the test process exited with "+status+": the test or a service called os.Exit or log.Fatal"
		if len(o.script.calls) == 0 && strings.Contains(output, "\nPASS\n") {
			f.key, f.text = noProcess, noTests(status)
		}
	case what == tooLong:
		f.key, f.text = timedOut, what
		_, o.stack = r.shorten(r.hindrance(output).frames)
	case frozen(what):
		g := r.hindrance(output)
		f.key, f.text = frozenKey, "virtual time has stopped: "+g.obstacle(r.cfg.Patience, r.deterministic())
		if _, held, found := strings.Cut(what, "locks of killed processes: "); found {
			f.text += ". Killed processes held these locks: " + held
		}
		o.stack, o.blocked = r.place(&f, g), g
		switch {
		case r.deterministic():
		case strings.Contains(output, "go-metrics.(*meterArbiter).tick("): // its ticker is a package variable
			f.key, f.text = clientLock, "the metrics of a client, such as sarama, wait for real time. Set go-metrics' metrics.UseNilMetrics = true in an init function"
		case f.key == frozenKey && g.waitsForLock():
			f.key, f.text = clientLock, lockText
		}
	case strings.Contains(what, "has not returned"):
		f.key, f.text = "waits", what
		o.stack = r.place(&f, r.blame(stacks, plays))
	case len(stacks) > 0:
		at, stack := r.shorten(stacks[0].frames)
		f.key, f.text, o.stack = "panic "+at, at+": "+what, stack
		o.frames = stacks[0].frames
	default:
		f.key, f.text = "crash", what
	}
	o.fails = append(o.fails, f)
}

// clientLock is the key of a run that only the patched runtime can continue. It says nothing about the user's code.
const clientLock = "client lock"

const lockText = "a goroutine waited for a mutex whose holder was waiting for a timer"

// lostCount matches how Go's runtime ends such a run: it counts too few goroutines, or the clock has advanced while one
// was running. See bubble.Config.OwnProcess.
var lostCount = regexp.MustCompile(`fatal error: (running < 0|time went backwards|bad g->status in ready)|panic: deadlock: all goroutines in bubble are blocked`)

// The keys of runs that real time has ended. The position of a goroutine can follow frozenKey.
const (
	frozenKey = "frozen"
	timedOut  = "timeout"
)

// endsTest reports whether a run is neither repeated nor shrunk, and no further seed runs. Each of these runs would
// wait for the same real time again, or has an end that its seed does not determine.
func (o *outcome) endsTest() bool {
	key := o.key()
	isSticky := key == failedT && !o.live // see runner.simulate
	return isSticky || key == cClient || key == unsimulated || key == noProcess || key == timedOut || key == frozenKey || strings.HasPrefix(key, frozenKey+" ")
}

// frozen reports whether a process ended because a run took too long in real time. Before the crash, it printed
// the stacks of all goroutines.
func frozen(what string) bool {
	return what == tooLong || strings.HasPrefix(what, "virtual time has not advanced")
}

// unknown is the time of a failure outside virtual time.
const unknown = -1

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

// blame returns the goroutine that causes a failure, if possible one that runs the user's code.
func (r *runner) blame(all []goroutine, guilty func(goroutine) bool) goroutine {
	all = slices.DeleteFunc(all, func(g goroutine) bool { return !guilty(g) })
	for _, g := range all {
		if slices.ContainsFunc(g.frames, r.owns) {
			return g
		}
	}
	if len(all) == 0 {
		return goroutine{}
	}
	return all[0]
}

// hindrance returns the goroutine that stops virtual time. One that runs comes first, because others may wait for it.
func (r *runner) hindrance(stacks string) goroutine {
	if g := r.blame(parseStacks(stacks), func(g goroutine) bool { return hinders(g) && g.Runs() }); g.State != "" {
		return g
	}
	return r.blame(parseStacks(stacks), hinders)
}

// place adds the position of a goroutine to a failure, and returns its relevant frames.
func (r *runner) place(f *failure, g goroutine) []string {
	at, stack := r.shorten(g.frames)
	if slices.ContainsFunc(g.frames, r.owns) {
		f.key += " " + at
		f.text = at + ": " + f.text
	}
	return stack
}

// obstacle says why a goroutine stops virtual time.
func (g goroutine) obstacle(patience time.Duration, deterministic bool) string {
	slow := fmt.Sprintf(" for %v. If it is only slow, raise Config.Patience", patience)
	switch {
	case slices.ContainsFunc(g.frames, func(f frame) bool { return strings.Contains(f.fn, "._Cfunc_") }):
		return "this goroutine is in C code (cgo), which has threads, sockets and a clock outside the simulation," + slow
	case g.Runs() && !deterministic:
		return "this goroutine runs without waiting" + slow + ". If it polls the clock, a channel or a context, the deterministic runtime lets time pass"
	case g.Runs():
		return "this goroutine runs without waiting" + slow
	case g.waitsForGroup():
		return "this goroutine waits for " + outerGroupText
	case g.waitsForLock() && !deterministic:
		return "this goroutine waits for a lock. If its holder is waiting for a timer, only the deterministic runtime can continue"
	case g.waitsForLock():
		return "this goroutine waits for a lock that a goroutine outside the simulation may hold"
	}
	return "this goroutine waits for something outside the simulation (" + g.Status() + "), such as a socket, or a channel that was made before the run. " + realServerText
}

func (g goroutine) waitsForLock() bool { return strings.HasPrefix(g.State, "sync.") }

func (g goroutine) waitsForGroup() bool { return strings.HasPrefix(g.State, "sync.WaitGroup") }

func (g goroutine) waitsForChannel() bool {
	return strings.HasPrefix(g.State, "chan ") || strings.HasPrefix(g.State, "select")
}

// hinders reports whether a goroutine stops virtual time: it runs, or waits for something outside the bubble. With
// the patched runtime, a goroutine that only waits for its turn is queued.
func hinders(g goroutine) bool {
	return g.Bubble() != 0 && !g.Durable() && g.Status() != "queued" &&
		!slices.ContainsFunc(g.frames, func(f frame) bool {
			return strings.HasSuffix(f.fn, "bubble.(*driver).loop") || strings.Contains(f.fn, "bubble.(*lockDetector)") || strings.Contains(f.fn, "bubble.(*standIns)")
		})
}

// plays reports whether a goroutine runs the test function.
func plays(g goroutine) bool {
	return slices.ContainsFunc(g.frames, func(f frame) bool { return strings.HasSuffix(f.fn, "simtest.(*Cluster).play") })
}

var (
	testLine   = regexp.MustCompile(`^(=== |--- |PASS$|FAIL$|\s+--- )`)
	raceReport = regexp.MustCompile(`(?s)==================\nWARNING: DATA RACE\n.*?\n==================\n|(?m)^\s+testing\.go:\d+: race detected during execution of test$\n?`)
	logLine    = regexp.MustCompile(`^\s+(\S+\.go:\d+): (.*)$`)
)

// outputOf returns the lines that the test and its services have printed.
func outputOf(text, crash string) []string {
	if crash != "" {
		text, _, _ = strings.Cut(text, crash[:min(len(crash), 200)])
	}
	if frozen(message(crash)) {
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

// testingT completes a failure that the test reported with its testing.T. The text is only in the output.
func (o *outcome) testingT() {
	if len(o.fails) == 0 || o.fails[0].key != failedT {
		return
	}
	for i, l := range slices.Backward(o.output) {
		if m := logLine.FindStringSubmatch(l); m != nil {
			f := &o.fails[0]
			f.key = failedT + " " + m[1]
			end := min(len(o.output), i+fewLines)
			f.text = strings.TrimSpace(m[1] + ": " + strings.Join(append([]string{m[2]}, o.output[i+1:end]...), "\n"))
			o.output = slices.Delete(o.output, i, end)
			return
		}
	}
}

// raced adds a failure for the first data race that the race detector found.
func (r *runner) raced(o *outcome, output string) {
	_, report, found := strings.Cut(output, "WARNING: DATA RACE\n")
	if !found || len(o.fails) > 0 && !strings.HasPrefix(o.fails[0].key, failedT) {
		return
	}
	report, _, _ = strings.Cut(report, "==================")
	f := failure{key: "race", at: unknown, text: "data race"}
	for i, part := range strings.Split(report, "\n\n") {
		what, stack, _ := strings.Cut(part, "\n")
		if access, _, ok := strings.Cut(what, " at "); ok && i < 2 {
			at, _ := r.shorten(sourceFrames(traceback.Frames(stack)))
			f.text += map[int]string{0: ": ", 1: ", "}[i] + strings.ToLower(access) + " at " + at
		}
	}
	o.fails = []failure{f}
}
