package promise

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/internal/xslices"
)

// Symptom is the kind of a failure. JSON has its values.
type Symptom string

// The symptoms.
const (
	Lost        Symptom = "lost"        // a record has no effect
	Repeated    Symptom = "repeated"    // it has several
	Reordered   Symptom = "reordered"   // effects are in another order than their records
	Uncommitted Symptom = "uncommitted" // a record of an open or aborted transaction has an effect
	Stray       Symptom = "stray"       // an effect belongs to no record
	Unmatched   Symptom = "unmatched"   // no effect belongs to a record
	WrongResult Symptom = "wrong-result"
	Crashing    Symptom = "crashing"
	Rebalancing Symptom = "rebalancing"
	Looping     Symptom = "looping" // a record is redelivered without end
	OutOfMemory Symptom = "out-of-memory"
	Stopped     Symptom = "stopped"     // a replica has worked, and does so no more
	NotWorking  Symptom = "not-working" // a service does not get so far that a promise can be checked
	BrokenRule  Symptom = "broken-rule" // of the brokers
	// NotLinearizable says that no order of the clients' operations explains their results.
	NotLinearizable Symptom = "not-linearizable"
)

// Symptoms has all symptoms.
var Symptoms = []Symptom{Lost, Repeated, Reordered, Uncommitted, Stray, Unmatched, WrongResult, Crashing, Rebalancing, Looping, OutOfMemory, Stopped, NotWorking, BrokenRule,
	NotLinearizable}

// Failure is a broken promise, with what the run shows about it.
type Failure struct {
	Kind    Symptom
	Promise string // its name; "" if the service does not work at all
	// Subject tells the failures of one kind and promise apart, such as the table that differs, or the code of a rule.
	Subject string
	// Observed refines the symptom.
	Observed []Sign
	// MixesGroups says that the events may belong to several groups, so they prove no cause and no line.
	MixesGroups bool
	// Replica is the machine that the failure blames, and Service its service. Each is "" if the run does not show it.
	Service, Replica string
	Record           Record // its topic is "" if the failure concerns no single record

	Headline string
	// Caveats say why the service may not be to blame. They stand in the line of the headline.
	Caveats []string
	// Loss is "" unless a record has no effect.
	Loss Loss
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
	// CodeIsAside says that Trail is about another record or copy than the story, so its code explains nothing.
	CodeIsAside bool

	check      *Check // that has found it, or nil
	fallsShort bool   // of a wrong result: it lacks a row, or a number is too low
	group      string // of the service
	work       work
	trail      Trail
	steps      FaultSteps // of the run
	ofVaried   bool       // Record is a varied one
	firstStep  *Step      // see retell
	withdrawn  Code       // the cause that WithdrawCause removed
	isRefuted  bool
	ofLoss
}

// Advice says how to fix a service. It is zero unless the run proves its premise.
type Advice struct {
	Cause Cause  // "" if several mistakes get this advice
	Text  string // "" if it would add nothing to the reason

	machine string // that should have acted otherwise
	settled bool   // the story has found its mistake, so no later guess may replace it
}

// advise returns the advice for a machine, which is "" if it is not known.
func advise(cause Cause, machine, format string, args ...any) Advice {
	return Advice{Cause: cause, machine: machine, Text: fmt.Sprintf(format, args...), settled: true}
}

// evident returns the advice for a mistake whose reason already says what to change.
func evident(cause Cause, machine string) Advice {
	return Advice{Cause: cause, machine: machine, settled: true}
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

// Should returns the advice as reports print it, or "".
func (f *Failure) Should() string { return f.Advice.Text }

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

// Missing reports whether the record of the failure has no effect. That can also be why a result is wrong.
func (f *Failure) Missing() bool { return f.trail.Lost }

// MissingToTheEnd reports whether the last record in the partition of that record has no effect either.
func (f *Failure) MissingToTheEnd() bool { return f.Missing() && f.check.missingToTheEnd() }

// StandsStill reports whether the service has not got past the missing record.
func (f *Failure) StandsStill() bool {
	step := f.step()
	return f.Kind == Lost && (step == "" || step == atDelivery) && f.MissingToTheEnd()
}

// Work returns the machine that had the record, and the time of its work on it. The machine is "" if the story names none.
func (f *Failure) Work() (machine string, from, to time.Duration) {
	return f.work.machine, f.work.from, min(f.work.to, f.work.from+recently)
}

// Trail returns the steps of the story to which code may belong.
func (f *Failure) Trail() Trail { return f.trail }

// Dropped adds what the code shows about a lost record: its machine has given it up after an error.
func (f *Failure) Dropped() {
	f.MetError()
	switch {
	case f.Advice.settled:
	case f.CodeIsAside, !f.mayBlameCode, f.BlamesBrokers():
		f.Advice.Cause = ""
	default:
		f.Advice = advise("", f.trail.Machine, "retry until the record succeeds, send it to a dead-letter topic, or exit without committing")
	}
}

// WithdrawCause removes the cause and the advice from the report. What baselines compare stays.
func (f *Failure) WithdrawCause() {
	f.withdrawn = cmp.Or(f.Code, f.withdrawn)
	f.Reason, f.Code, f.Advice.Text = "", "", ""
}

// Codes returns what identifies the failure, whatever its wording: its symptom, and its cause if that is known.
func (f *Failure) Codes() []string {
	symptom := string(f.Kind)
	if f.Kind == Lost && f.Loss == StillWaiting {
		symptom = string(StillWaiting)
	}
	return strings.Fields(symptom + " " + string(f.Code))
}

// BlamesBrokers reports whether the brokers have lost or removed the record or its output. No line of the service explains that.
func (f *Failure) BlamesBrokers() bool {
	return slices.Contains([]Code{whyBrokerLoss, whyDeleted, whyNotInLog, whyOffsetReused}, f.Code)
}

// BlamesError reports whether only an exception in the service's code is the evidence for the cause.
func (f *Failure) BlamesError() bool { return f.Code == whyErrorThenCommit }

// MetError adds that the work on a record has ended with an exception.
func (f *Failure) MetError() {
	if cmp.Or(f.Code, f.withdrawn) == whyStalled && !f.CodeIsAside {
		f.because(reasonf(whyErrorThenSkip, "%s hit an error while processing the record, and neither retried it nor went back to its offset", f.trail.Machine))
	}
	if f.CodeIsAside || !f.mayBlameCode || f.BlamesBrokers() {
		return
	}
	f.releaseDoubt, f.stalled = "", false
	if t := f.trail; t.Release != nil && (t.Tried == 0 || f.Loss == CommittedEarly) {
		f.Loss = GivenUp
		f.because(reasonf(whyErrorThenCommit, "%s hit an error while processing the record, did not retry, and %s", t.Machine, releaseVerbs[t.Release.Via]))
	}
}

// KeepsRetrying adds what the code shows about a stall: the same error still recurs for one record, also without any request.
func (f *Failure) KeepsRetrying() {
	if cmp.Or(f.Code, f.withdrawn) == whyStalled && !f.CodeIsAside {
		f.because(reasonf(whyRetrying, "%s keeps retrying one record, and fails with the same error each time", f.trail.Machine))
	}
}

// LeftPath adds what the code shows about a released record without any attempt: lines ran for it, and for no healthy record.
func (f *Failure) LeftPath() {
	if t := f.trail; t.Release != nil && t.Tried == 0 && f.Loss == GivenUp && f.Code == whyNoOutput && !f.CodeIsAside {
		f.because(reasonf(whyOtherPath, "%s took a different code path for this record than for healthy ones, and %s", t.Machine, releaseVerbs[t.Release.Via]))
	}
}

// Lines splits a message that may quote the output of a program into a headline and further lines, without their indentation.
func Lines(message string) (headline string, further []string) {
	lines := strings.Split(message, "\n")
	return lines[0], xslices.Map(lines[1:], func(line string) string { return strings.TrimPrefix(line, "  ") })
}
