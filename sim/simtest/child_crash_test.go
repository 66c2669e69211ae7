package simtest_test

import (
	"slices"
	"strings"
	"testing"

	"trial/sim/internal/process"
	"trial/sim/simtest/internal/child"
	"trial/sim/simtest/internal/testrun"
)

func TestWhatStopsVirtualTimeIsNamed(t *testing.T) {
	stack := func(state, frames string) string {
		return "goroutine 5 [select (durable), synctest bubble 1]:\ntrial/examples/a.wait()\n\t/a/wait.go:1 +0x1\n\ngoroutine 7 [" + state + ", synctest bubble 1] {process: 2, step: \"(durable)\"}:\n" +
			frames + "trial/examples/a.(*B).run(0x1, {0x2, 0x3})\n\t/a/b.go:42 +0x104\ncreated by trial/examples/a.Start in goroutine 5\n\t/a/a.go:7 +0x1\n\n"
	}
	const crash = "panic: bubble: virtual time has not advanced from 1s: for 20s of real time, a goroutine\n\ngoroutine 2 [running]:\n"
	locks := "internal/sync.(*Mutex).lockSlow(0x1)\n\t/go/mutex.go:1 +0x1\nsync.(*Mutex).Lock(...)\n\t/go/mutex.go:1\n"
	for _, x := range []struct{ state, frames, want string }{
		{"runnable", "", "b.go:42: virtual time has stopped: this goroutine runs without waiting"},
		{"sync.Mutex.Lock", locks, "b.go:42: virtual time has stopped: this goroutine waits for a lock"},
		{"syscall", "example.com/db._Cfunc_step(0x1)\n\t_cgo_gotypes.go:1 +0x1\n", "b.go:42: virtual time has stopped: this goroutine is in C code"},
		{"IO wait", "", "something outside the simulation (IO wait)"},
		{"chan receive", "github.com/rcrowley/go-metrics.(*meterArbiter).tick(...)\n\t/m/meter.go:239\n", "metrics.UseNilMetrics"},
	} {
		if process.CanKill && x.state == "chan receive" {
			continue // simrun test can continue such a run
		}
		r, o := &child.Processes{Test: &testrun.Test{}}, &testrun.Outcome{}
		text := "hello\n" + stack(x.state, x.frames) + crash
		r.AddCrash(o, 5, process.Halt{Kind: process.Frozen}, text, crash, "exit status 2")
		if len(o.Fails) != 1 || !strings.Contains(o.Fails[0].Text, x.want) || o.Fails[0].At != 5 {
			t.Errorf("%s: %+v, want %q", x.state, o.Fails, x.want)
		}
		if want := []string{"b.go:42 a.(*B).run", "a.go:7 a.Start"}; !slices.Equal(o.Stack, want) {
			t.Errorf("%s: stack %q, want %q", x.state, o.Stack, want)
		}
		if out := child.OutputOf(text, crash, true); !slices.Equal(out, []string{"hello"}) {
			t.Errorf("%s: output %q", x.state, out)
		}
	}
}

func TestTheGoroutineThatRunsIsNamed(t *testing.T) {
	const crash = "panic: bubble: virtual time has not advanced from 1s: for 10s of real time\n\ngoroutine 2 [running]:\n"
	stack := func(state, fn string) string {
		return "goroutine 5 [" + state + ", synctest bubble 1]:\ntrial/examples/a." + fn + "()\n\t/a/" + fn + ".go:1 +0x1\n\n"
	}
	for _, states := range [][2]string{{"queued", "runnable"}, {"queued", "syscall"}, {"sync.Mutex.Lock", "runnable"}} {
		r, o := &child.Processes{Test: &testrun.Test{}}, &testrun.Outcome{}
		r.AddCrash(o, 5, process.Halt{Kind: process.Frozen}, stack(states[0], "bystander")+stack(states[1], "spin")+crash, crash, "exit status 2")
		if o.Key() != "frozen spin.go:1" || !o.EndsTest() {
			t.Errorf("%q: %+v", states, o.Fails)
		}
	}
}

func TestRealTimeAndClientsInCAreNoFaultOfTheService(t *testing.T) {
	for kind, key := range map[process.HaltKind]string{process.TooLong: testrun.TimedOut, process.InLibrdkafka: testrun.CgoClient} {
		const crash = "panic: bubble: any text\n\ngoroutine 2 [running]:\n"
		r, o := &child.Processes{Test: &testrun.Test{}}, &testrun.Outcome{}
		r.AddCrash(o, 5, process.Halt{Kind: kind}, crash, crash, "exit status 2")
		if o.Key() != key || !o.EndsTest() {
			t.Errorf("%s: %+v", key, o.Fails)
		}
	}
}

func TestAPanicOfAServiceIsOneWhateverItSays(t *testing.T) {
	for _, text := range []string{"the loan has not returned", "virtual time has not advanced in librdkafka"} {
		crash := "panic: " + text + "\n\ngoroutine 2 [running]:\ntrial/examples/a.lend()\n\t/a/lend.go:7 +0x1\n"
		r, o := &child.Processes{Test: &testrun.Test{}}, &testrun.Outcome{}
		if r.AddCrash(o, 5, process.Halt{}, crash, crash, "exit status 2"); o.Key() != "panic lend.go:7" {
			t.Errorf("%s: %+v", text, o.Fails)
		}
	}
}

// The run says nothing about the user's service if only the client's goroutines wait for a lock.
func TestALockOfAClientIsNoFailure(t *testing.T) {
	const text = "goroutine 5 [sync.RWMutex.RLock, synctest bubble 1]:\nexample.com/kgo.commit()\n\t/kgo/c.go:1 +0x1\n\n" +
		"goroutine 6 [chan receive, synctest bubble 1]:\ntrial/sim/bubble.(*lockDetector).enter.func1()\n\t/b/locked.go:1 +0x1\n\n"
	const crash = "panic: bubble: virtual time has not advanced from 1s: a mutex\n\ngoroutine 2 [running]:\n"
	r, o := &child.Processes{Test: &testrun.Test{}}, &testrun.Outcome{}
	r.AddCrash(o, 5, process.Halt{Kind: process.Frozen}, text+crash, crash, "exit status 2")
	if want := map[bool]string{true: "frozen", false: testrun.ClientLock}[process.CanKill]; o.Key() != want {
		t.Errorf("got %+v, want %q", o.Fails, want)
	}
}

func TestAChildRunsOnlyItsTest(t *testing.T) {
	args := []string{"-test.run=X", "-test.v", "-test.timeout", "3s", "-test.short", "-test.count=5", "-mine", "7", "--test.cpuprofile=f", "more"}
	want := []string{`-test.run=^TestA$/^b\(c$`, "-test.v=true", "-test.count=1", "-test.timeout=0", "-test.short", "-mine", "7", "more"}
	if got := child.Args(args, "TestA/b(c"); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
