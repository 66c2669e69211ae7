package promise

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/report"
	"trial/sim/report/explain"
	"trial/sim/service/causes"
	"trial/sim/service/identity"
	"trial/sim/service/ledger"
)

// Failure is a broken promise, with what the run shows about it.
type Failure struct {
	Kind    Symptom
	Promise string // its name; "" if the service does not work at all
	// Subject tells the failures of one kind and promise apart, such as the table that differs, or the code of a rule.
	Subject string
	// Observed refines the symptom.
	Observed []identity.Sign
	// Replica is the machine that the failure belongs to, and Service its service. Each is "" if the run does not show it.
	Service, Replica string
	Record           Record // its topic is "" if the failure concerns no single record

	Headline string
	// Caveats say why the service may not be to blame. They stand in the line of the headline.
	Caveats []string
	// Loss is "" unless a record has no effect.
	Loss causes.Loss
	// Reason is the cause in words, and Code identifies it. Both are "" unless the run establishes one.
	Reason string
	Code   Code
	// Expected and Actual are the values that the promise compared, or "".
	Expected, Actual string
	// Affected is the number of records that break a promise about effects, out of Checked. Both are 0 for other failures.
	Affected, Checked int
	// NamesBug says that the reason ends with a known bug of a library.
	NamesBug bool
	// Weakness is nil unless the whole failure is inside the range of Kafka's weaknesses.
	Weakness *Weakness
	Story
	Advice Advice
	// BelongsToOdd says that Record is part of an unusual input or was derived from one, such as the payment for an order without items.
	BelongsToOdd bool

	id         identity.Identity
	why        causes.Explanation
	check      *Check         // that has found it, or nil
	run        *ledger.Ledger // of that check
	group      string         // of the service
	work       ledger.Work
	fallsShort bool // of a wrong result: it lacks a row, or a number is too low
	ofVaried   bool // Record is a varied one
}

// Advice says how to fix a service. It is zero unless the run proves its premise.
type Advice struct {
	Cause identity.Cause // "" if several bugs get this advice
	Text  string         // "" if it would add nothing to the reason
}

// Text returns the headline, the cause and the whole story.
func (f *Failure) Text() string { return f.Title() + f.Details() }

// Title returns the headline with its caveats.
func (f *Failure) Title() string {
	if len(f.Caveats) == 0 {
		return f.Headline
	}
	return f.Headline + " [" + strings.Join(f.Caveats, "; ") + "]"
}

// AddCaveat adds to Caveats. Copies of the failure keep theirs.
func (f *Failure) AddCaveat(text string) { f.Caveats = append(slices.Clip(f.Caveats), text) }

// Key is equal for failures that break one promise in the same way. Shrinking looks for the same key. Recorded runs and corpora
// contain keys, so their spelling must not change.
func (f *Failure) Key() string {
	b := cmp.Or(f.check, &Check{})
	none, twice := "have no effect", "have more than one effect"
	if b.Output != "" {
		none, twice = "are not in "+b.Output, "are in "+b.Output+" more than once"
	}
	ofCounts := map[Symptom]string{Lost: none + b.Late, Repeated: twice, Uncommitted: "not committed", Stray: "no record"}
	switch {
	case ofCounts[f.Kind] != "":
		return joinWords(string(b.Kind)+":", ofCounts[f.Kind], f.Promise)
	case f.Kind == Reordered:
		return joinWords(string(InOrderByKey), f.Promise)
	case f.Kind == Unmatched:
		return joinWords("no id matches", f.Promise)
	case f.Kind == Crashing:
		return string(NoCrashLoop)
	case f.Kind == Rebalancing:
		return string(NoEndlessRebalancing)
	case f.Kind == BrokenRule, f.Kind == WrongResult && f.Subject != "":
		return joinWords(string(b.Kind), f.Subject)
	}
	return joinWords(f.Promise, f.Subject)
}

// joinWords joins the words that are not empty.
func joinWords(words ...string) string {
	return strings.Join(xslices.Filter(words, func(w string) bool { return w != "" }), " ")
}

// Traced reports whether the failure is about effects or results, so that its story follows a record if the run shows one.
func (f *Failure) Traced() bool {
	return slices.Contains([]Symptom{Lost, Repeated, Reordered, Uncommitted, Stray, WrongResult}, f.Kind)
}

// Codes returns what identifies the failure, whatever its wording: its symptom, and its cause if that is known.
func (f *Failure) Codes() []string {
	symptom := string(f.Kind)
	if f.Kind == Lost && f.Loss == causes.StillWaiting {
		symptom = string(causes.StillWaiting)
	}
	return strings.Fields(symptom + " " + string(f.Code))
}

// Lines splits a message that may quote the output of a program into a headline and further lines, without their indentation.
func Lines(message string) (headline string, further []string) {
	lines := strings.Split(message, "\n")
	return lines[0], xslices.Map(lines[1:], func(line string) string { return strings.TrimPrefix(line, "  ") })
}

// Details returns the cause and the story. Each line begins with a line feed.
func (f *Failure) Details() string {
	return report.Failure{Cause: f.Reason}.Lines().Below() + f.Story.Details()
}

// NameBug adds a sentence about a known bug of a library to the reason. Advice without a proven cause would then mislead.
func (f *Failure) NameBug(sentence string) {
	f.Reason, f.NamesBug = strings.TrimPrefix(f.Reason+". "+sentence, ". "), true
	if f.Advice.Cause == "" {
		f.Advice.Text = ""
	}
}

// Brief returns the lines of the story that lead to the failure, without their indentation.
func (f *Failure) Brief() []string {
	brief := f.Story.Brief(f.Code, f.Loss)
	_, lines := Lines(brief.Details())
	return lines
}

// Explanation returns the cause with its proof. Refine changes it.
func (f *Failure) Explanation() *causes.Explanation { return &f.why }

// ProvenCause returns the class of bug that the explanation bears out, or "".
func (f *Failure) ProvenCause() identity.Cause {
	if f.Advice.Cause == "" {
		return ""
	}
	return identity.Cause(f.why.Bug)
}

// Work returns the machine that had the record, and the time of its work on it. The machine is "" if the story names none.
func (f *Failure) Work() (machine string, from, to time.Duration) {
	return f.work.Machine, f.work.From, min(f.work.To, f.work.From+ledger.Recently)
}

// Steps formats the steps of an explanation like the story of a record. Each one begins with a line feed.
func Steps(steps []explain.Step) string {
	var s Story
	for _, x := range steps {
		s.Add(Event{At: time.Duration(x.At), Text: strings.TrimSuffix(x.Text, ".")})
	}
	return s.Details()
}

// Steps returns the events for a page.
func (f *Failure) Steps() []explain.Step {
	return xslices.Map(f.Events, func(e Event) explain.Step { return explain.Step{At: clock.Instant(e.At), Text: e.Text, Wrong: e.Wrong} })
}
