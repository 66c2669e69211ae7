package exits

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"trial/internal/data/xslices"
)

// Printed is a line of output.
type Printed struct {
	At   time.Duration
	Text string
}

// Ending is what a run shows about the end of a program.
type Ending struct {
	At     time.Duration
	Status string
	Failed bool
	Code   int // of its exit
	Signal syscall.Signal
	Errors []Printed // its standard error within LongestShutdown
	// Watched says that an agent has seen its code. Fatal is the exception that has left that code for good, and Handled the last one
	// that it has caught within Promptly. Each may be nil.
	Watched        bool
	Fatal, Handled *Cause
}

// A program ends within LongestShutdown after an uncaught exception, and Promptly after an error for which it chooses to exit.
const LongestShutdown, Promptly = 30 * time.Second, time.Second

// The processor ends a program with these signals of Linux. Package syscall lacks them for WebAssembly.
const sigIll, sigBus, sigFpe, sigSegv syscall.Signal = 4, 7, 8, 11

var faultSignals = []syscall.Signal{sigIll, sigBus, sigFpe, sigSegv}

// sigAbrt ends a program whose memory is corrupt. Some runtimes also raise it after an uncaught exception.
const sigAbrt syscall.Signal = 6

// uncaughtInCpp begins the report of such an exception in C++.
const uncaughtInCpp = "terminate called after throwing"

// signal returns the one that has ended the program, or its child if it is a shell.
func (e Ending) signal() syscall.Signal {
	const ofShell = 128
	return cmp.Or(e.Signal, syscall.Signal(max(e.Code-ofShell, 0)))
}

// Cause returns why the program has ended.
func (e Ending) Cause() Cause {
	if !e.Failed || slices.Contains(faultSignals, e.signal()) {
		return Cause{Error: e.Status, Defect: e.Failed}
	}
	if e.Fatal != nil {
		return e.uncaught()
	}
	output := e.printedWithin(Promptly)
	// An exception that the agent has not seen leave the code was only logged.
	reports := xslices.Filter(reportsIn(output), func(r report) bool { return r.final || !e.Watched && e.Signal == 0 })
	switch {
	case len(reports) > 0:
		return reports[len(reports)-1].cause()
	case e.signal() == sigAbrt && !strings.Contains(output, uncaughtInCpp):
		return Cause{Error: e.Status, Message: LastMessage(output), Defect: true}
	case e.Handled != nil:
		c := *e.Handled
		c.Caught = LastMessage(noise.ReplaceAllString(output, "")) != "" && !strings.Contains(output, c.Message)
		return c
	}
	c := Cause{Error: e.Status, Message: LastMessage(output)}
	if shown := LastMessage(noise.ReplaceAllString(output, "")); shown != c.Message {
		c.Shown = shown
	}
	return c
}

// uncaught prefers the report of the runtime for a defect, because only that has the causes and the frames of libraries.
func (e Ending) uncaught() Cause {
	c := *e.Fatal
	for _, r := range slices.Backward(reportsIn(e.printedWithin(LongestShutdown))) {
		if shortName(r.chain[0].Error) != shortName(c.Error) {
			continue
		} else if r.cause().Defect || len(r.members) > 0 {
			return r.cause()
		}
		c.During = r.during
		break
	}
	c.Defect = isDefect(c)
	return c
}

func (e Ending) printedWithin(d time.Duration) string {
	lines := xslices.Filter(e.Errors, func(l Printed) bool { return l.At >= e.At-d })
	return strings.Join(xslices.Map(lines, func(l Printed) string { return l.Text + "\n" }), "")
}

func shortName(class string) string { return class[strings.LastIndexByte(class, '.')+1:] }

// logTime matches the date with which a line of a log begins.
var logTime = regexp.MustCompile(`^\d{4}[-/]\d\d[-/]\d\d[ T][\d:.,]+Z? *`)

// noise matches a line that does not say why a program exits: the end of a printed object, or the log of librdkafka's own threads.
var noise = regexp.MustCompile(`(?m)^([^\pL\n]*|%\d\|.*)$`)

func isMessage(line string) bool { return line != "" && line[0] != ' ' && line[0] != '\t' }

// LastMessage returns the last line that is not indented.
func LastMessage(output string) string {
	for _, line := range slices.Backward(strings.Split(output, "\n")) {
		if isMessage(line) {
			return logTime.ReplaceAllString(line, "")
		}
	}
	return ""
}
