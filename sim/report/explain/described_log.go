package explain

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/internal/data/xslices"
	"trial/internal/text/escape"
	"trial/sim/cluster/world"
	"trial/sim/report/recording"
)

// Limits of the log in the story of a described engine.
const (
	mostLogLines  = 8
	briefLogLines = 4
	mostWarnings  = 4
	longestLine   = 300
)

// startLines returns the first lines of a node after its next start within a time. They tell what it has recovered.
func (t *teller) startLines(log []recording.Line, node int32, from, until clock.Instant) (lines []int) {
	start := xslices.Find(t.r.Changes, func(c *checks.FaultEvent) bool {
		return c.Kind == checks.Restart && c.Node == node && from < c.At && c.At < until
	})
	for i, l := range log {
		if start != nil && int32(l.Node) == node && l.At >= start.At && len(lines) < mostLogLines {
			lines = append(lines, i)
		}
	}
	return lines
}

// warning matches the levels of common log formats.
var warning = regexp.MustCompile(`(?i)\b(warn|warning|wrn|error|fatal|panic|panicked)\b`)

// isWarning only selects lines for the reader.
func isWarning(l recording.Line) bool {
	return l.Kind == world.WarningNote || l.Kind == world.Printed && warning.MatchString(l.Text)
}

var wordWithDigit = regexp.MustCompile(`\w*\d\w*`)

// kindOfLine returns a line of a log without its numbers and ids. Quoted text stays, because many formats quote the message.
func kindOfLine(text string) string { return wordWithDigit.ReplaceAllString(text, "") }

// logOf returns the lines of a node up to the end of [from, until], and the first warnings of any broker in [begin, end]. The
// node 0 stands for all.
func (t *teller) logOf(node int32, from, until, begin, end clock.Instant) []Step {
	log := t.r.BrokerLog()
	var own, warnings []int
	var kinds []string
	for i, l := range log {
		if l.At <= until && (node == 0 || int32(l.Node) == node) {
			own = append(own, i)
		}
		if begin <= l.At && l.At <= end && len(warnings) < mostWarnings && isWarning(l) && !slices.Contains(kinds, kindOfLine(l.Text)) {
			warnings, kinds = append(warnings, i), append(kinds, kindOfLine(l.Text))
		}
	}
	recent := xslices.Filter(own, func(i int) bool { return log[i].At >= from.Add(-clock.Second) })
	if len(recent) < mostWarnings { // a quiet broker may have said why long before
		recent = own[max(len(own)-mostWarnings, 0):]
	}
	first := max(len(recent)-mostLogLines, 0)
	if i := slices.IndexFunc(recent, func(i int) bool {
		return log[i].At >= from.Add(-clock.Ms(10)) && isWarning(log[i])
	}); i >= 0 {
		first = min(first, i) // the top of a stack says more than its end
	}
	lines := xslices.Union(recent[first:min(first+mostLogLines, len(recent))], warnings, t.startLines(log, node, until, end))
	if len(lines) == 0 {
		return []Step{{At: until, Node: t.node(node), Text: "(nothing has been printed)"}}
	}
	return xslices.Map(lines, func(i int) Step { return t.quote(log[i]) })
}

func (t *teller) quote(l recording.Line) Step {
	return Step{At: l.At, Node: t.node(int32(l.Node)), Text: quotedText(l)}
}

func quotedText(l recording.Line) string {
	return escape.Text(fmt.Sprintf("%.*s", longestLine, l.Text))
}

// Routine has kinds of lines that brokers also print without faults.
type Routine map[string]bool

// Add marks log lines as routine if a run has printed them before both its first fault and the given time.
func (known Routine) Add(r *recording.Recording, before clock.Instant) {
	before = min(before, firstFault(r))
	for _, l := range r.BrokerLog() {
		if l.At < before {
			known[routineKind(quotedText(l))] = true
		}
	}
}

// nameInSentence matches a quoted word, such as a client id, but not the value of a field, which may be the whole message.
var nameInSentence = regexp.MustCompile(`(\w |\()"[\w.-]*"`)

// routineKind returns only the beginning of kindOfLine, because the length of its numbers decides where a long line is cut.
func routineKind(text string) string {
	return fmt.Sprintf("%.*s", longestLine/2, kindOfLine(nameInSentence.ReplaceAllString(text, "$1")))
}

// firstFault returns the time of the first fault, or clock.Never.
func firstFault(r *recording.Recording) clock.Instant {
	for _, f := range r.Faults {
		if f.Skipped == "" {
			return f.At
		}
	}
	return clock.Never
}

// unusualLines returns one line of each kind that the brokers have printed during a story, and not before it and before all faults.
// Warnings are first, and then the lines that are closest to an instant. Other lines of a starting broker count only if
// there is nothing else.
func (t *teller) unusualLines(e *Evidence, s *Story, at clock.Instant) (lines []Step) {
	if t.v.Rule == "EXIT" { // the top of its stack
		return xslices.Filter(s.Log, func(l Step) bool { return l.At >= at.Add(-clock.Ms(10)) && strings.TrimSpace(l.Text) != "" })
	}
	begin, end := s.Steps[0].At, s.Steps[len(s.Steps)-1].At
	known := Routine{}
	if firstFault(t.r) < at {
		known.Add(t.r, at)
	} else {
		known.Add(t.r, begin)
	}
	begin -= begin % clock.Instant(clock.Millisecond) // as the times of a log
	var warnings, others, ofStarts []recording.Line
	for _, l := range t.r.BrokerLog() {
		starting := func(c checks.FaultEvent) bool {
			return c.Kind == checks.Restart && c.Node == int32(l.Node) && c.At.Ms() <= l.At.Ms() && l.At < c.At.Add(clock.Ms(100))
		}
		switch {
		case l.At < begin || l.At > cmp.Or(e.done, end):
		case l.Level >= engine.Warn || isWarning(l):
			warnings = append(warnings, l)
		case strings.TrimSpace(l.Text) == "" || l.Kind != world.Printed: // the steps have the starts and ends
		case slices.ContainsFunc(t.r.Changes, starting):
			ofStarts = append(ofStarts, l)
		case l.At <= at:
			others = append(others, l)
		}
	}
	at = cmp.Or(e.since, at)
	distance := func(l recording.Line) clock.Duration { return max(l.At.Sub(at), at.Sub(l.At)) }
	add := func(list []recording.Line) {
		slices.SortStableFunc(list, func(a, b recording.Line) int { return cmp.Compare(distance(a), distance(b)) })
		for _, l := range list {
			if kind := routineKind(quotedText(l)); !known[kind] {
				known[kind], lines = true, append(lines, t.quote(l))
			}
		}
	}
	add(warnings)
	add(others)
	if lines == nil {
		add(ofStarts)
	}
	return lines
}
