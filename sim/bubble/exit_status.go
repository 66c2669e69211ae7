package bubble

import (
	"fmt"
	"os"
	"path"
	"runtime"
	"strings"

	"trial/sim/linux"
	"trial/sim/linux/exits"
)

// statusOfCaller describes the call of os.Exit that the calling goroutine is in.
func statusOfCaller(code int) error {
	e := &exits.StatusError{Status: fmt.Sprint("exit status ", code), LastWords: lastPrinted()}
	e.Cause = exits.Cause{Error: e.Status, Message: exits.LastMessage(strings.Join(e.LastWords, "\n")), Line: callerOfExit()}
	return e
}

// callerOfExit returns the line that has called os.Exit or log.Fatal, or "".
func callerOfExit() string {
	var callers [16]uintptr
	frames, isAbove := runtime.CallersFrames(callers[:runtime.Callers(0, callers[:])]), false
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if isAbove && !strings.HasPrefix(f.Function, "log.") {
			return fmt.Sprint(path.Base(f.File), ":", f.Line)
		}
		isAbove = isAbove || f.Function == "os.Exit"
	}
	return ""
}

// lastPrinted returns the last line of the standard error if that is a file, as in the process of a run. All services share it, so
// earlier lines may be those of others.
func lastPrinted() []string {
	info, err := os.Stderr.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return nil
	}
	const longest = 4000
	tail := make([]byte, min(info.Size(), longest))
	n, _ := os.Stderr.ReadAt(tail, info.Size()-int64(len(tail))) // without the words, the line of code still tells exits apart
	lines := exits.LastWords(strings.Split(string(tail[:n]), "\n"))
	if len(lines) == 0 || strings.HasPrefix(lines[len(lines)-1], "=== ") { // of package testing
		return nil
	}
	return lines[len(lines)-1:]
}

// statusOf describes an exit of a program.
func (d *driver) statusOf(machine string, exit linux.Exit) error {
	e := &exits.StatusError{Status: exit.Status.String()}
	for _, x := range d.world.Endings {
		if x.Machine == machine && x.At == exit.At && !x.Race {
			e.Cause, e.LastWords = x.Cause, x.LastWords
		}
	}
	return e
}
