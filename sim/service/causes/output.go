package causes

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"trial/internal/text/phrase"
	"trial/sim/service/ledger"
)

// The report of a record has at most mostPrinted lines of output, each with at most longestPrinted bytes.
const mostPrinted, longestPrinted = 2, 300

// isMessage reports whether a line of output is neither empty nor indented, as those of a stack trace are.
func isMessage(line string) bool { return line != "" && line[0] != ' ' && line[0] != '\t' }

// The weights of what makes a line of output worth telling.
const namesRecord, namesTrouble, isUnusual, isFatal = 2, 2, 1, 1

// alike stands for the lines of output that differ only in their numbers.
type alike struct {
	ledger.Printed     // the first one, or the first with the id of the record
	index          int // of Printed in the output
	times, weight  int
	named          bool // Printed has the id
}

var trouble = regexp.MustCompile(`(?i)error|exception|fail|fatal|panic|refused|timed? ?out|cannot|unable|\bnot\b|skip|drop|discard`)

// fatal matches the errors from which a client does not recover. Many timeouts may precede one.
var fatal = regexp.MustCompile(`(?i)fatal|panic`)

func withoutNumbers(text string) string {
	return strings.Map(func(r rune) rune {
		if r >= '0' && r <= '9' {
			return -1
		}
		return r
	}, text)
}

// telling selects the lines between two times that may explain a failure: those that name the record, those with words for
// trouble, and those of a kind that the machine has not printed before and that come soon.
// A line that names the record may be earlier.
func telling(lines []ledger.Printed, from, to time.Duration, id string) (found []*alike) {
	word, before, kinds := ledger.WholeWord(id), map[string]bool{}, map[string]*alike{}
	for i, l := range lines {
		if l.At > to || !isMessage(l.Text) {
			continue
		}
		kind := withoutNumbers(l.Text)
		named := id != "" && strings.Contains(l.Text, id) && word.MatchString(l.Text)
		if l.At < from && !named {
			before[kind] = true
			continue
		}
		a := kinds[kind]
		if a == nil {
			a = &alike{Printed: l, index: i, weight: either(trouble.MatchString(l.Text), namesTrouble, 0) + either(before[kind], 0, isUnusual)}
			a.weight += either(fatal.MatchString(l.Text), isFatal, 0)
			kinds[kind], found = a, append(found, a)
		}
		a.times++
		if named && !a.named {
			a.Printed, a.index, a.named, a.weight = l, i, true, a.weight+namesRecord
		}
	}
	found = slices.DeleteFunc(found, func(a *alike) bool { return a.weight == 0 || a.weight == isUnusual && a.At-from > ledger.LongIdle })
	for _, a := range found {
		if a.named { // the others are about other records
			a.times = 1
		}
	}
	slices.SortStableFunc(found, func(a, b *alike) int { return cmp.Or(cmp.Compare(b.weight, a.weight), cmp.Compare(b.times, a.times)) })
	return found[:min(len(found), mostPrinted)]
}

func (t *timeline) quote(machine string, l *alike) *Entry {
	return t.add(ledger.Event{At: l.At, ID: ledger.EventID{Log: ledger.OutputLog, Index: l.index}, Kind: ledger.Output, Machine: machine,
		Line: t.Shorten(l.Text, longestPrinted), Count: l.times})
}

// printed adds what a machine printed during its work on a record.
func (t *timeline) printed(w ledger.Work, id string) {
	for _, l := range telling(t.Printed(w.Machine), w.From, w.To, id) {
		t.quote(w.Machine, l)
	}
}

// printedByAny adds the errors that name a request whose server is not known, as with the workload of a command.
func (t *timeline) printedByAny(id string) {
	left := mostPrinted
	for _, machine := range t.Machines {
		for _, l := range telling(t.Printed(machine), ledger.Forever, ledger.Forever, id) {
			if left > 0 && trouble.MatchString(l.Text) {
				t.quote(machine, l)
				left--
			}
		}
	}
}

// printedLater adds the error with which a machine may have dropped a record after its release. A library may commit in the middle
// of the work.
func (t *lossRules) printedLater() {
	w, since := t.x.Work, t.x.Work.From
	if t.x.Release == nil || w.To == ledger.Forever || w.Machine == "" || t.Printed == nil {
		return
	} else if len(t.attempts) > 0 {
		since = max(since, t.attempts.Last().From)
	}
	until := min(max(since, w.To)+ledger.LongestAttempt, t.FirstEnd(w.Machine, w.From))
	if best := telling(t.Printed(w.Machine), since, until, t.x.ID); len(best) > 0 && best[0].At > w.To && trouble.MatchString(best[0].Text) {
		t.quote(w.Machine, best[0])
	}
}

// lastWords adds the last warning or error of a machine since a time. It prefers the last line of a thread that exited, and then also adds
// that exit. Each result may be nil.
func (t *timeline) lastWords(machine string, since time.Duration) (line, exit *Entry) {
	if t.Printed == nil {
		return nil, nil
	}
	var last *alike
	var exited time.Duration
	for i, l := range t.Printed(machine) {
		if l.At < since || !isMessage(l.Text) || !trouble.MatchString(l.Text) && !phrase.IsWarning(l.Text) {
			continue
		}
		if t.ThreadExit != nil && t.ThreadExit(machine, l.At) > 0 {
			last, exited = &alike{Printed: l, index: i, times: 1}, t.ThreadExit(machine, l.At)
		} else if exited == 0 && (last == nil || phrase.IsWarning(l.Text) || !phrase.IsWarning(last.Text)) { // a level says more than a word
			last = &alike{Printed: l, index: i, times: 1}
		}
	}
	if last != nil {
		line = t.quote(machine, last)
	}
	if exited > 0 {
		exit = t.add(ledger.Event{At: exited, Kind: ledger.ThreadEnd, Machine: machine})
	}
	return line, exit
}
