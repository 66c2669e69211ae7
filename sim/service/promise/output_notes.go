package promise

import (
	"fmt"
	"strings"
	"time"

	"trial/internal/text/phrase"
	"trial/sim/service/ledger"
)

// Suspicion is a warning about a check that has passed.
type Suspicion struct {
	Service, Subject string // baselines store them
	Headline         string
	At               time.Duration
	Details          []string
	// Committer is the machine whose commits are at fault, or "".
	Committer string
}

// The codes of the notes about outputs.
const (
	notCounted       Code = "outputs-not-counted"
	additionalOutput Code = "additional-output"
	OtherOutcome     Code = "other-outcome"
)

// lookAlike explains a failure of once that may be a false alarm.
const lookAlike = "the outputs differ, but only as a repetition with a new timestamp or id would, and Trial can't tell which it is. " +
	"If both are intended, give them different types or part numbers, or use at-least-once"

func (b *Check) excerpt(x Output) string {
	const most = 120
	if b.Hide != nil {
		x.Content = b.Hide(x.Content)
	}
	if runes := []rune(x.Content); len(runes) > most {
		x.Content = string(runes[:most]) + "..."
	}
	return ledger.Quote(x.Content)
}

func (b *Check) describeMissing(id string) string {
	d := b.Compared.byID[id]
	return fmt.Sprintf("without faults, the same record has %s, including one like %s", phrase.Count(d.need, "output"), b.excerpt(d.missing[0]))
}

// MissingOutputs returns the warning about records that lack an output for no visible reason, or nil. advice says how to make that
// output optional or required.
func (b *Check) MissingOutputs(advice string) *Suspicion {
	r, n := b.firstWith(outputMissing)
	if n == 0 {
		return nil
	}
	return &Suspicion{Subject: b.Name, At: r.At,
		Headline: fmt.Sprintf("%s had fewer outputs in %s than without faults, either by design or because the service swallowed an error", phrase.Count(n, "record"), b.Name),
		Details:  []string{fmt.Sprintf("%s  %s is the first; %s", When(r.At), r.Place(), b.describeMissing(r.ID())), advice}}
}

// OutputNotes describes the differences that are neither failures nor warnings. A note names no record, so that all runs share it.
// whyIncomplete says why a reference may be missing.
func (b *Check) OutputNotes(whyIncomplete string) (notes []Remark) {
	has := func(v outputVerdict) bool { _, n := b.firstWith(v); return n > 0 }
	note := func(applies bool, code Code, format string) {
		if applies {
			notes = append(notes, Remark{Code: code, Text: strings.Replace(format, "%s", b.Name, 1)})
		}
	}
	note(b.Compared.Incomplete, notCounted, "records have different numbers of outputs in %s, and Trial can't tell whether any are missing, because "+whyIncomplete)
	note(has(outputVaries), notCounted, "some records lack an output in %s that they have without faults. Trial accepts that, because it varies between fault-free runs too")
	note(has(outputReplaced), OtherOutcome, "under faults, some records had another outcome in %s than without faults")
	note(has(outputAdded) && b.forbidsRepeats(), additionalOutput,
		"under faults, some records had an additional output in %s. It differs from their usual ones and came from the same delivery, so once allows it")
	return notes
}
