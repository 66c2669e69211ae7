package report

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/internal/text/secret"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/look"
)

// Line is the command line that repeats a run.
type Line struct {
	Command string // the words before the flags, ready for a shell
	Flags   []Flag // that describe the trial
	Seed    uint64
	Hex     bool // the seed is written as hunts print it
	Faults  string
	// Recorded is the file with the Record of the run, or "".
	Recorded string
	Args     []string // after the flags
}

// Flag is a flag of a replay line.
type Flag struct {
	Name, Value string
	Form        FlagForm
}

// FlagForm says how a flag is written.
type FlagForm int

// The forms of flags.
const (
	Separate FlagForm = iota // --name value
	Bare                     // --name
	Joined                   // --name=value
	Variable                 // --name NAME=value, without the value if that may be a secret
)

// Of returns the line for a run.
func (l Line) Of(o *Run) Line {
	l.Seed, l.Faults = o.Seed, o.FaultsText()
	return l
}

// Text returns the line as files keep it, without the secrets that the spec knows.
func (l Line) Text(s *spec.Spec) string { return l.text(s, false) }

// text leaves out fewer values of variables for the user's terminal. The replay takes the others from the environment.
func (l Line) text(s *spec.Spec, onTerminal bool) string {
	words := wordsOf(l.Flags, onTerminal)
	seed := strconv.FormatUint(l.Seed, 10)
	if l.Hex {
		seed = fmt.Sprintf("%#x", l.Seed)
	}
	words = append(words, "--seed", seed, "--faults", l.Faults)
	if l.Recorded != "" {
		words = append(words, "--recorded", l.Recorded)
	}
	return l.Command + " " + s.Redaction.ShellLine(append(words, l.Args...))
}

func wordsOf(flags []Flag, onTerminal bool) []string {
	var words []string
	for _, f := range flags {
		switch name := "--" + f.Name; {
		case f.Form == Bare:
			words = append(words, name)
		case f.Form == Joined:
			words = append(words, name+"="+f.Value)
		case f.hidesValue(onTerminal):
			words = append(words, name, f.variable())
		default:
			words = append(words, name, f.Value)
		}
	}
	return words
}

func (f Flag) variable() string {
	name, _, _ := strings.Cut(f.Value, "=")
	return name
}

func (f Flag) hidesValue(onTerminal bool) bool {
	name, value, _ := strings.Cut(f.Value, "=")
	kind := secret.Classify(name, value)
	return f.Form == Variable && (kind == secret.Secret || kind == secret.Doubtful && !onTerminal)
}

func (r *Report) setReplay(o *Run, recorded string) {
	line := r.options.Line.Of(o)
	line.Recorded = recorded // a run with other faults or another seed still needs its locale
	r.replay = &line
	r.spellCommands()
}

// spellCommands sets the text of the replay line, and of the commands that add flags to it.
func (r *Report) spellCommands() {
	with := func(flags []Flag) string {
		if r.replay == nil || flags == nil {
			return ""
		}
		line := *r.replay
		line.Flags = slices.Concat(flags, line.Flags)
		return line.text(r.spec, r.onTerminal)
	}
	r.Replay, r.Look, r.Debug, r.Confirm = with([]Flag{}), with(r.look), with(r.debug), with(r.confirm)
}

// addLook adds the line that opens a shell where a failure shows most. That is the wrong act of its story.
func (r *Report) addLook(o *Run) {
	f := o.Failure
	if f == nil || r.RealTime {
		return
	}
	at := o.Virtual
	if act, ok := f.WrongAct(); ok {
		at = act
	} else if f.Kind == promise.BrokenRule { // the violation has ended the cluster
		at = max(min(f.At, o.Virtual)-2*time.Millisecond, 0)
	}
	r.LookAt(at, o)
}

// LookAt sets Look to the line that opens a shell at a time of the failed run.
func (r *Report) LookAt(at time.Duration, o *Run) {
	moment := look.End.String()
	if at+time.Millisecond < o.Virtual {
		moment = promise.When(at)
	}
	r.look = []Flag{{Name: "at", Value: moment}, {Name: "on", Value: o.Failure.Machines(r.spec)[0]}, {Name: "shell", Form: Bare}}
	r.spellCommands()
}

// ForTerminal returns a copy of the report whose commands have the values of variables, except the secret ones. Its text wraps at
// so many columns, or not at all for 0.
func (r Report) ForTerminal(columns int) *Report {
	r.columns, r.Others = columns, xslices.Map(r.Others, func(other *Report) *Report { return other.ForTerminal(columns) })
	if r.replay == nil {
		return &r
	}
	r.onTerminal = true
	r.spellCommands()
	for _, f := range r.replay.Flags {
		if f.hidesValue(true) {
			r.Notes = append(slices.Clip(r.Notes), verdict.Notef("secret-withheld", "the replay command reads %s from your environment, because it may be a secret", f.variable()))
		}
	}
	if marks := secret.Marks(r.Replay); len(marks) > 0 {
		r.Notes = append(slices.Clip(r.Notes), verdict.Notef("secret-withheld", "replace %s before you run the replay command; "+
			"if you pass a secret in a variable, as in --password \"$DB_PASSWORD\", the command keeps that variable", phrase.List(marks, "and")))
	}
	return &r
}
