package promise

import (
	"fmt"
	"slices"
	"strings"

	"trial/internal/text/phrase"
	"trial/sim/service/causes"
)

// countHeadline says first what happened to the records that Check.count found: they were lost or duplicated, or are late or still
// waiting. f must have its explanation, which tells a stall from a loss.
func (b *Check) countHeadline(f *Failure, waiting Records) string {
	var outcome string
	switch others := len(b.violating) - len(waiting); {
	case f.Kind == Repeated:
		outcome = b.share(others, "was duplicated", "were duplicated")
	case f.Loss == causes.StillWaiting && b.Kind != Within:
		outcome = "processing stalled, and " + b.share(len(b.violating), "is still waiting", "are still waiting")
		if others == 0 {
			outcome += " (none is lost)"
		} else if len(waiting) > 0 {
			outcome = "processing stalled, and " + b.share(len(waiting), "is still waiting", "are still waiting") + fmt.Sprintf(" (%d more may be lost)", others)
		}
	case b.Kind == Within && f.mayBeInProgress(): // the deadline ends the run, so it cannot show whether they would come later
		outcome = b.share(len(b.violating), "missed the deadline", "missed the deadline")
		if f.id.Gone {
			outcome += " and may be lost"
		}
	case b.lacksPart():
		outcome = b.share(len(b.violating), "lost some outputs", "lost some outputs")
	case len(waiting) > 0 && others > 0:
		outcome = b.share(others, "was lost", "were lost") + fmt.Sprintf(" (and %d more not processed yet)", len(waiting))
	default:
		outcome = b.share(len(b.violating), "was lost", "were lost")
	}
	separator := ": "
	if len(b.violating) > 1 {
		separator = ". For example, "
	}
	return b.Title + ": " + outcome + separator + b.example(f) + b.hints()
}

// mayBeInProgress reports whether a service may still read the missing record, or hold it in memory.
func (f *Failure) mayBeInProgress() bool {
	return f.Loss == "" || f.Loss == causes.StillWaiting || f.Trail().Ended == 0 && (f.Loss == causes.CommittedEarly || f.Loss == causes.GivenUp || f.Loss == causes.LostInOutput)
}

// share returns "1 record" or "3 of 44 records", followed by the verb for that number.
func (b *Check) share(n int, one, many string) string {
	noun := "record"
	if b.record.IsRequest() {
		noun = "accepted request"
	}
	if n == 1 {
		return "1 " + noun + " " + one
	}
	return fmt.Sprintf("%d of %s %s", n, phrase.Count(b.checked, noun), many)
}

// example says what is wrong with the first record.
func (b *Check) example(f *Failure) string {
	r, late := spelledOut(b.record), OutageWords(b.Late)
	switch t := b.tallies[b.record.ID()]; {
	case b.lacksPart():
		return fmt.Sprintf("%s has only %d of its %d outputs in %s%s", r, len(t.groups), t.need, b.Name, late)
	case f.why.IsWritten:
		return "the output of " + r + " did not reach a consumer of " + b.Output + late
	case b.symptom == Lost && b.Output != "":
		return r + " is not in " + b.Output + late
	case b.symptom == Lost:
		return "the side effect of " + r + " is missing" + late
	case len(b.tallies) > 0 && b.Fanout.Most > 1:
		return r + " has too many outputs in " + b.Name
	case b.Output != "":
		return r + " is in " + b.Output + " more than once"
	}
	return "the side effect of " + r + " happened more than once"
}

// hints names the ways in which the choice of ids can fake a duplicate.
func (b *Check) hints() (text string) {
	if len(b.at) > 1 && slices.ContainsFunc(b.at, b.isShared) {
		text += ". An effect with several ids counts for each of them"
	}
	if len(b.at) > 1 && b.checked < len(b.Records) {
		text += fmt.Sprintf(". The %d records have only %s, and records with the same id must have one effect together: if each record has its own effect, %s",
			len(b.Records), phrase.Count(b.checked, "id"), b.HowToCount)
	}
	return text
}

// spelledOut is Record.String, and explains the notation: orders-0@5 (partition 0, offset 5, key "a", value "b").
func spelledOut(r Record) string {
	if r.IsRequest() || r.Offset < 0 {
		return r.String()
	}
	return strings.Replace(r.String(), " (", fmt.Sprintf(" (partition %d, offset %d, ", r.Partition, r.Offset), 1)
}

// OutageWords returns the words to display for " while one replica is away". Keys and baselines store that spelling.
func OutageWords(stored string) string {
	return strings.NewReplacer("one replica", "one instance", " is away", " is down").Replace(stored)
}
