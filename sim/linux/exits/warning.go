package exits

import (
	"fmt"
	"slices"
	"time"
)

// Kind is that of a warning. Files of accepted mistakes have its values.
type Kind string

// The kinds.
const (
	Crash         Kind = "crash"
	NeedlessExit  Kind = "exit"
	DataRace      Kind = "data-race"
	HangingStop   Kind = "hanging-stop"
	Standstill    Kind = "standstill"
	Duplicates    Kind = "avoidable-duplicates" // the subject is a cause; see promise.Surplus
	SideLoss      Kind = "unguarded-loss"       // the subject is a topic that no promise names
	MissingOutput Kind = "missing-output"       // the subject is the name of the outputs
	PhantomInput  Kind = "phantom-input"        // likewise
	StuckCommit   Kind = "stuck-commit"         // the subject is the input topic
	SplitKey      Kind = "split-key"            // the subject is the output topic
)

// Warning is a bug that has broken no promise, because Trial has restarted or killed the program, or ended a fault.
type Warning struct {
	Kind    Kind
	Service string
	// Subject tells the bugs of one kind apart. Unlike Line, it outlasts an edit of the code.
	Subject, Line string
	Headline      string
	At            time.Duration // of the crash or of the stop; 0 for a standstill
	Stack         []string
	// Scenario is the name of the fault scenario whose run gave the warning, or "".
	Scenario string `json:",omitempty"`
	Replay   string `json:",omitempty"` // the command that repeats that run
	// AsCrash is the subject of the crash for which earlier releases have taken an exit, or "".
	AsCrash string `json:"-"`
}

// Standstills returns the warning about a standstill that has ended with its fault, or none if the headline is "".
func Standstills(subject, headline string) []Warning {
	if headline == "" {
		return nil
	}
	return []Warning{{Kind: Standstill, Subject: subject, Headline: headline}}
}

func seconds(at time.Duration) string {
	return fmt.Sprintf("%.3fs", at.Truncate(time.Millisecond).Seconds())
}

// Told has the warnings that a report has.
type Told []Warning

// Has reports whether one of them is about the same bug as w.
func (t Told) Has(w Warning) bool {
	return slices.ContainsFunc(t, func(x Warning) bool {
		return x.Kind == w.Kind && x.Service == w.Service && x.Subject == w.Subject && x.Line == w.Line
	})
}

// Add adds a warning, and reports whether it is about a further bug.
func (t *Told) Add(w Warning) bool {
	isNew := !t.Has(w)
	if isNew {
		*t = append(*t, w)
	}
	return isNew
}
