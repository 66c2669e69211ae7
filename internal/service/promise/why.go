package promise

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// Why returns the cause of a failure. It is "" unless the events of the run establish one.
func (f *Failure) Why() string { return f.Reason }

// Details returns the cause and the story. Each line begins with a line feed.
func (f *Failure) Details() string { return Labelled("cause", f.Why()) + f.Story.Details() }

// Labelled returns a line below a headline, which begins with a line feed. It is "" without a text.
func Labelled(label, text string) string {
	if text == "" {
		return ""
	}
	return "\n  " + label + ": " + text
}

// Waits reports whether a process owes work on the missing record, so that its threads may tell more. machine is "" if it is not known.
func (f *Failure) Waits() (machine string, ok bool) {
	return f.owes, f.Loss == StillWaiting || f.stalled
}

// IsNewlyExplained reports whether earlier releases have found no cause for this loss. Only baseline entries without a version need that.
func (f *Failure) IsNewlyExplained() bool { return f.newlyExplained }

// IsUnfenced reports whether a record is repeated because its client lacks KIP-447.
func (f *Failure) IsUnfenced() bool { return f.Advice.Cause == noFencing }

// OnlySend returns the batch with a lost output, if there was one attempt, and the input was released after its end. Otherwise it is nil.
func (f *Failure) OnlySend() *wiretap.Batch { return f.onlySend }

// NameBug adds a sentence about a known bug of a library to the reason. Advice without a proven cause would then mislead.
func (f *Failure) NameBug(sentence string) {
	f.Reason, f.NamesBug = strings.TrimPrefix(f.Reason+". "+sentence, ". "), true
	if f.Advice.Cause == "" {
		f.Advice.Text = ""
	}
}

// reason is a cause that the run establishes. It is zero if there is none.
type reason struct {
	code Code
	text string
}

func reasonf(code Code, format string, args ...any) reason {
	return reason{code, fmt.Sprintf(format, args...)}
}

func (r reason) isKnown() bool { return r.code != "" }

func (f *Failure) because(r reason) { f.Code, f.Reason = r.code, r.text }

// because gives the reason of the failure. A later call replaces it, since a story goes from the symptom to its cause.
func (s *recordStory) because(code Code, format string, args ...any) {
	s.why = reasonf(code, format, args...)
}

// conclude gives a failure its reason, and sets aside the events that came too late to matter.
func (s *recordStory) conclude(f *Failure) {
	f.because(s.why)
	f.newlyExplained = s.newlyExplained
	if !s.trail.Lost {
		return
	}
	loss, why := s.place()
	f.because(why)
	f.Loss = loss
	f.ofLoss = s.ofLoss
	s.blameEarlyOffsets(f)
	release := s.trail.Release
	if release == nil {
		return
	}
	if all := s.outputs(s.trail.ID); len(all) == 1 && !release.Early && !all[0].acked() {
		f.onlySend = all[0].sent.batch
	}
	if t := &s.trail; f.Loss == CommittedEarly && t.Ended > 0 {
		s.hitOrCrashed(t.Machine, t.Ended, t.Ended)
	}
	decided := s.decidedAt() + time.Second
	for i, e := range s.lines {
		s.lines[i].aside = e.aside || f.Loss != Skipped && e.At > decided && e.fault == nil && e.origin.log == noLog
	}
}

// TellNeeded adds the faults that a failure needs to its story, unless it has them or has no events.
func (f *Failure) TellNeeded(needed Faults) {
	for _, x := range needed {
		at := time.Duration(x.At)
		isTold := func(e Event) bool {
			return e.fault != nil && e.fault.At == x.At && e.fault.Text == x.Text || e.At == at && (e.ofLoad || e.leads)
		}
		if !x.isPlanned() || len(f.Events) == 0 || slices.ContainsFunc(f.Events, isTold) {
			continue
		}
		for _, step := range f.steps.Shown(x) {
			f.Add(Event{At: time.Duration(step.At), Text: faultLabel + step.Text, Data: x.data(EvFault, step.Node), fault: &x, needed: true})
		}
	}
}

// MostNeeded is the number of faults that a timeline shows even if shrinking has not proved that the failure needs them.
const MostNeeded = 6

// Planned returns the faults without their ends, and without those that follow from others.
func (s Faults) Planned() Faults { return xslices.Filter(s, Fault.isPlanned) }

func (e Fault) isPlanned() bool { return e.Own >= 0 && !e.Implied }
