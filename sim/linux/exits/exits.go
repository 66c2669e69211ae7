package exits

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/verdict"
)

// Exit is the end of a program that Trial has not killed, or a report of its race detector.
type Exit struct {
	At               time.Duration
	Service, Machine string
	Stopping         bool // it had got its stop signal
	Clean            bool // its status is 0
	Race             bool // it is such a report, so the program may still run
	Cause
	LastWords []string
	// Under has the faults before it, if Kafka's clients normally survive all of them. Unprovoked says that the run has had none so far.
	Under      []string
	Unprovoked bool
	// Calm is how long no fault had been active. It is 0 if a fault or its aftermath may have caused the exit.
	Calm time.Duration
}

// Counts reports whether a program has ended by itself. A stop may end with any status, so only its defects count.
func (e Exit) Counts() bool { return !e.Race && (e.Defect || !e.Stopping) }

// StatusError is the exit status of a process in a Go test, with what else is known about its end.
type StatusError struct {
	Status    string
	Cause     Cause // zero if the end is no Exit
	LastWords []string
}

func (e *StatusError) Error() string { return e.Status }

// Cause is the error with which a program has ended.
type Cause struct {
	Error   string `json:"error"` // the type of an exception, or else the exit status
	Message string `json:"message,omitempty"`
	// Shown replaces Message in reports if that is only a closing brace or a library log line. Baselines still match Message.
	Shown string `json:"shown,omitempty"`
	Line  string `json:"line,omitempty"` // as in billing.py:41
	// Defect says that no code has chosen the exit: it is a failed assertion, a nil access or a panic of the runtime.
	Defect bool     `json:"defect,omitempty"`
	Stack  []string `json:"-"` // the innermost frame first
	// Caught says that the code handled this error, and then printed another message. So it may not be the reason for the exit.
	Caught bool `json:"caught,omitempty"`
	// During is the subject of a defect that the code was handling when it raised this error, or "".
	During string `json:"-"`
}

func (c Cause) String() string {
	const longest = 120
	text, message := c.Error, strings.Join(strings.Fields(cmp.Or(c.Shown, c.Message)), " ")
	if c.Caught {
		text = "an error soon after it caught " + text
	}
	if c.Line != "" {
		text += " at " + c.Line
	}
	if len(message) > longest {
		message = strings.ToValidUTF8(message[:longest], "") + "..."
	}
	if message != "" {
		text += " (" + message + ")"
	}
	return text
}

// key is equal for exits with the same error and line. Without a line, the words of the message tell errors apart.
func (c Cause) key() string {
	if c.Line != "" {
		return c.Error + " " + c.Line
	}
	return c.Error + " " + gist(cmp.Or(c.Shown, c.Message))
}

// Count is the number of a service's exits with one error and line. It has the message of the first.
type Count struct {
	Service string `json:"service"`
	Cause
	Times int    `json:"times"`
	First string `json:"first"` // the name of a run
}

// text describes the error. Exits at one line may have different messages.
func (c Count) text() string {
	if c.Times > 1 && c.Line != "" && c.Message != "" {
		c.Shown = "first: " + c.Message
	}
	return c.Cause.String()
}

// Tally counts the exits of several runs.
type Tally []Count

// Add adds the exits of a run with a name.
func (t *Tally) Add(run string, exits []Exit) {
	for _, e := range xslices.Filter(exits, Exit.Counts) {
		t.Merge(Tally{{Service: e.Service, Cause: e.Cause, Times: 1, First: run}})
	}
}

// Merge adds the exits of further runs.
func (t *Tally) Merge(other Tally) {
	for _, x := range other {
		same := func(c *Count) bool { return c.Service == x.Service && c.key() == x.key() }
		xslices.FindOrAdd((*[]Count)(t), Count{Service: x.Service, Cause: x.Cause, First: x.First}, same).Times += x.Times
	}
}

// ExitsNote is the code of the notes that count exits.
const ExitsNote = "exits"

// Total returns the number of exits.
func (t Tally) Total() (n int) {
	for _, c := range t {
		n += c.Times
	}
	return n
}

// Notes returns a note for each service, with its most frequent error. Each other error gets a note for verbose reports.
func (t Tally) Notes() (list []verdict.Note) {
	for _, name := range xslices.Union(xslices.Map(t, func(c Count) string { return c.Service })) {
		own := xslices.Filter(t, func(c Count) bool { return c.Service == name })
		slices.SortStableFunc(own, func(a, b Count) int { return cmp.Compare(b.Times, a.Times) })
		note := verdict.Notef(ExitsNote, "%s exited %s", name, phrase.Count(Tally(own).Total(), "time"))
		if len(own) > 1 {
			note.Text += fmt.Sprintf(" with %d different errors, %s", len(own), phrase.Count(own[0].Times, "time"))
		}
		note.Text += " with " + own[0].text()
		list = append(list, note)
		for _, c := range own[1:] {
			list = append(list, verdict.Detailf(ExitsNote, "%s exited %s with %s", name, phrase.Count(c.Times, "time"), c.text()))
		}
	}
	return list
}
