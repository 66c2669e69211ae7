package exits

import (
	"strings"
	"syscall"
	"testing"
	"time"
)

func endingWith(output string) Ending {
	e := Ending{Status: "exit status 1", Failed: true}
	for line := range strings.SplitSeq(output, "\n") {
		e.Errors = append(e.Errors, Printed{Text: line})
	}
	return e
}

func pythonError(file, failure string) string {
	return "Traceback (most recent call last):\n  File \"/app/main.py\", line 1, in <module>\n    run()\n  File \"" + file + "\", line 7, in run\n" + failure + "\n"
}

func goPanic(message, file string) string {
	return message + "\n\ngoroutine 9 [running] {job: \"a:\"}:\npanic({0x1, 0x2})\n\t/go/src/runtime/panic.go:8 +0x1\nshop.(*T).run(0x0)\n\t" + file + ":7 +0x1d\n"
}

var inC = goPanic("SIGSEGV: segmentation violation", "_cgo_gotypes.go") + "kafka.poll(...)\n\t/mod/kafka@v1.8.2/event.go:168\n"

var wrapped = pythonError("/lib/sender.py", "AssertionError") + "\nDuring handling of the above exception, another exception occurred:\n\n" + pythonError("app.py", "errors.KafkaError: unexpected")

var handled = pythonError("pool.py", "IndexError: pop from empty list") + "\nDuring handling of the above exception, another exception occurred:\n\n" +
	pythonError("app.py", "ConnectionError: too many")

func inTaskGroup(member string) string {
	return "  + Exception Group Traceback (most recent call last):\n  |   File \"/lib/taskgroups.py\", line 1, in __aexit__\n" +
		"  | ExceptionGroup: unhandled errors in a TaskGroup (1 sub-exception)\n  +-+---------------- 1 ----------------\n    | " +
		strings.ReplaceAll(strings.TrimSpace(member), "\n", "\n    | ") + "\n    +------------------------------------"
}

func TestRuntimesTellDefectsFromChosenExits(t *testing.T) {
	for _, c := range []struct {
		output, want string
		defect       bool
	}{
		{"2026/01/01 00:00:09 no database", "exit status 1 (no database)", false},
		{"ERROR AssertionError: only a word in a log", "exit status 1", false},
		{goPanic("panic: no database", "/app/main.go"), "panic at main.go:7 (no database)", false},
		{goPanic("panic: send on closed channel", "/app/main.go"), "panic at main.go:7", true},
		{goPanic("panic: runtime error: invalid memory address\n[signal SIGSEGV]", "/app/main.go"), "panic at main.go:7", true},
		{goPanic("fatal error: concurrent map writes", "/app/main.go"), "fatal error at main.go:7", true},
		{goPanic("panic: negative count", "/mod/segmentio/kafka-go@v0.4.1/reader.go"), "panic at reader.go:7", true},
		{goPanic("panic: no database", "/mod/go.uber.org/zap@v1.2.0/entry.go"), "panic at entry.go:7", false},
		{pythonError("app.py", "TimeoutError: late"), "TimeoutError at app.py:7 (late)", false},
		{pythonError("app.py", "AttributeError: 'NoneType' object has no attribute 'x'"), "AttributeError at app.py:7", true},
		{handled, "ConnectionError at app.py:7", false},
		{inTaskGroup(pythonError("app.py", "AssertionError")), "AssertionError at app.py:7", true},
		{inTaskGroup(handled), "ConnectionError at app.py:7", false},
		{goPanic("SIGSEGV: segmentation violation\nPC=0x4 m=0 sigcode=1\nsignal arrived during cgo execution", "/app/main.go"), "SIGSEGV at main.go:7", true},
		{inC + "main.route()\n\t/app/router.go:111 +0x1\n", "SIGSEGV at router.go:111", true},
		{inC, "SIGSEGV at event.go:168", true},
		{wrapped, "AssertionError at sender.py:7", true},
		{pythonError("app.py", "OSError") + "Exception ignored in: <function __del__>\n" + pythonError("c.py", "TypeError: 'NoneType' object is not callable"), "OSError", false},
		{"Exception in thread \"main\" a.Failed: x\n\tat a.B.main(B.java:3)\nCaused by: java.lang.NullPointerException\n\tat a.C.f(C.java:7)", "java.lang.NullPointerException at C.java:7", true},
		{"a.Logged: x\n\tat a.B.main(B.java:3)\nCaused by: java.lang.NullPointerException\n\tat a.C.f(C.java:7)", "exit status 1", false},
		{"a.b\n  ^\n\nTypeError: Cannot read properties of null (reading 'b')\n    at f (/app/a.js:7:3)\n\nNode.js v22.1.0", "TypeError at a.js:7", true},
		{"a.b\n  ^\n\nTypeError: fetch failed\n    at /app/a.js:7:3\n\nNode.js v22.1.0", "TypeError at a.js:7", false},
		{"Unhandled exception. System.NullReferenceException: Object\n   at P.Main(String[] a) in /app/P.cs:line 7", "System.NullReferenceException at P.cs:7", true},
		{"thread 'main' panicked at src/main.rs:7:5:\ncalled `Option::unwrap()` on a `None` value", "panic at main.rs:7", true},
		{"thread 'main' panicked at src/main.rs:7:5:\ncalled `Result::unwrap()` on an `Err` value", "panic at main.rs:7", false},
		{"app: queue.c:7: pop: Assertion `n > 0' failed.", "Assertion at queue.c:7", true},
	} {
		if got := endingWith(c.output).Cause(); !strings.HasPrefix(got.String(), c.want) || got.Defect != c.defect {
			t.Errorf("%v (defect: %v), want %s, for:\n%s", got, got.Defect, c.want, c.output)
		}
	}
}

func TestACaughtErrorIsNotBlamedForAnExitWithAnotherMessage(t *testing.T) {
	for printed, isDoubtful := range map[string]bool{"giving up: unknown member": false, "max.poll.interval.ms exceeded": true} {
		e := endingWith(printed)
		e.Watched, e.Handled = true, &Cause{Error: "KafkaException", Message: "unknown member"}
		if got := e.Cause(); got.Caught != isDoubtful {
			t.Errorf("%q: %#v", printed, got)
		}
	}
}

func TestOnlyTheErrorThatEndsAProgramIsADefect(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Ending)
		defect bool
	}{
		"uncaught":             {func(e *Ending) { e.Watched, e.Fatal = true, &Cause{Error: "KafkaError"} }, true},
		"another one":          {func(e *Ending) { e.Watched, e.Fatal = true, &Cause{Error: "OSError"} }, false},
		"logged":               {func(e *Ending) { e.Watched, e.Handled = true, &Cause{Error: "AssertionError"} }, false},
		"long ago":             {func(e *Ending) { e.At = 5 * time.Second }, false},
		"status 0":             {func(e *Ending) { e.Failed = false }, false},
		"a stop signal":        {func(e *Ending) { e.Signal = syscall.SIGTERM }, false},
		"a double free":        {func(e *Ending) { e.Errors, e.Signal = nil, sigAbrt }, true},
		"an exception of .NET": {func(e *Ending) { e.Errors, e.Signal = []Printed{{Text: "Unhandled exception. A.Failed: x"}}, sigAbrt }, false},
		"below a shell":        {func(e *Ending) { e.Errors, e.Code = nil, 139 }, true},
		"a stop below a shell": {func(e *Ending) { e.Errors, e.Code = nil, 143 }, false},
		"a bad address":        {func(e *Ending) { e.Errors, e.Signal = nil, sigSegv }, true},
	} {
		e := endingWith(wrapped)
		c.change(&e)
		if got := e.Cause(); got.Defect != c.defect {
			t.Errorf("%s: %#v", name, got)
		}
	}
}
