// Package traceback parses the goroutine stacks that Go 1.21 and later print at a panic, at a fatal signal, or for runtime.Stack.
//
// # Invariants
//
//   - any text is accepted; what is not a goroutine is left out
//   - pprof labels never change the result, whatever they contain
//
// Not here: which frames are the user's, and what a report says about them.
package traceback

import (
	"regexp"
	"runtime"
	"strconv"
	"strings"
)

// HeaderPattern is a regular expression for the first line of a goroutine, such as
//
//	goroutine 7 gp=0xc000 m=nil [chan send, 2 minutes] {service: billing}:
//
// Go 1.27 prints pprof labels after the brackets. Go 1.26 prints them inside, with GODEBUG=tracebacklabels=1.
const HeaderPattern = `goroutine (\d+) [^\[\n]*\[([^\]\n]*?)(?: labels:\{.*\})?\](?: \{.*\})?:`

var (
	header   = regexp.MustCompile(`^` + HeaderPattern + `\s*$`)
	position = regexp.MustCompile(`^\s+(\S.*):(\d+)(?: \+0x[0-9a-f]+)?(?: (?:fp|pc)=.*)?$`)
	flags    = strings.NewReplacer(" (durable)", "", " (leaked)", "", " (scan)", "")
)

// Goroutine is one goroutine of a traceback.
type Goroutine struct {
	ID    int
	State string // as printed, such as "select (durable), 2 minutes, synctest bubble 1"
	Stack string // the lines after the header
}

// Frame is a call that has not returned, or a go statement.
type Frame struct {
	Function string // with its import path, such as example.com/shop.(*Worker).run
	File     string
	Line     int
}

// Parse returns the goroutines in a text.
func Parse(text string) (all []Goroutine) {
	start, end := -1, 0 // of the current stack; start is -1 between two stacks
	for line := range strings.Lines(text) {
		end += len(line)
		if m := header.FindStringSubmatch(line); m != nil {
			id, _ := strconv.Atoi(m[1]) // only digits
			all, start = append(all, Goroutine{ID: id, State: m[2]}), end
		} else if strings.TrimSpace(line) == "" {
			start = -1
		} else if start >= 0 {
			all[len(all)-1].Stack = text[start:end]
		}
	}
	return all
}

// Current returns the calling goroutine, without its stack.
func Current() Goroutine {
	for size := 256; ; size *= 4 { // labels make a header as long as they like
		text := make([]byte, size)
		if first, _, complete := strings.Cut(string(text[:runtime.Stack(text, false)]), "\n"); complete {
			return Parse(first)[0]
		}
	}
}

// Status returns what the goroutine does, such as "running" or "chan receive".
func (g Goroutine) Status() string {
	status, _, _ := strings.Cut(g.State, ",")
	return flags.Replace(status)
}

// Runs reports whether the goroutine is running or runnable.
func (g Goroutine) Runs() bool { return g.Status() == "running" || g.Status() == "runnable" }

// Durable reports whether the goroutine is durably blocked, as testing/synctest defines it.
func (g Goroutine) Durable() bool { return strings.Contains(g.State, " (durable)") }

// Bubble returns the number of the goroutine's synctest bubble, or 0 if it is in none.
func (g Goroutine) Bubble() int { return numberAfter(g.State, ", synctest bubble ") }

// Parent returns the ID of the goroutine that started this one, or 0.
func (g Goroutine) Parent() int {
	_, creation := g.split()
	return numberAfter(creation, " in goroutine ")
}

// Calls returns the frames of the stack, the innermost first.
func (g Goroutine) Calls() []Frame {
	calls, _ := g.split()
	return Frames(calls)
}

// Creator returns the go statement that started the goroutine. The main goroutine has none.
func (g Goroutine) Creator() (Frame, bool) {
	_, creation := g.split()
	if frames := Frames(creation); frames != nil {
		return frames[0], true
	}
	return Frame{}, false
}

func (g Goroutine) split() (calls, creation string) {
	calls, creation, _ = strings.Cut("\n"+g.Stack, "\ncreated by ")
	return calls, creation
}

// Frames parses a stack without a header, such as one in a report of the race detector.
func Frames(stack string) (frames []Frame) {
	previous := ""
	for line := range strings.Lines(stack) {
		line = strings.TrimRight(line, "\r\n")
		if m := position.FindStringSubmatch(line); m != nil && previous != "" {
			number, _ := strconv.Atoi(m[2]) // only digits
			frames, previous = append(frames, Frame{functionOf(previous), m[1], number}), ""
		} else {
			previous = strings.TrimSpace(line)
		}
	}
	return frames
}

// functionOf returns the name in "shop.(*Worker).run(0x1, {0x2, 0x3})" or "shop.Start in goroutine 7".
func functionOf(line string) string {
	if name, _, ok := strings.CutLast(line, "("); ok && strings.HasSuffix(line, ")") {
		return name
	}
	name, _, _ := strings.Cut(line, " in goroutine ")
	return name
}

// numberAfter returns the number between a marker and the end of its line, or 0.
func numberAfter(text, marker string) int {
	_, rest, _ := strings.Cut(text, marker)
	digits, _, _ := strings.Cut(rest, "\n")
	n, _ := strconv.Atoi(strings.TrimSpace(digits))
	return n
}
