package promise

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"trial/internal/wire"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// The frames of a record do not show why a service has failed to process it. The faults of its dependencies, its own output and
// the errors that it has got often do.

// Printed is a line of a machine's output.
type Printed struct {
	At   time.Duration
	Text string
}

// work is the time in which a machine had a record, up to the step that has decided about it.
type work struct {
	machine  string
	from, to time.Duration
}

// surroundings tells what has happened around the work on the record.
func (s *recordStory) surroundings() {
	r := s.check.record
	w := s.work
	s.loadEvents(r)
	s.clocks()
	s.expired()
	s.gaps(r)
	s.refusals(w)
	s.calls(r)
	s.statements(r.ID())
	for _, x := range s.w.spans { // faults that were in progress when the machine got the record
		if w.machine != "" && x.from < w.from && w.from < x.to {
			s.hit(w.machine, x.from, x.from)
		}
	}
	if w.machine != "" && s.check.Dependencies != nil {
		for _, dependency := range s.check.Dependencies(w.machine) {
			s.during(dependency, w.from, w.to)
		}
	}
	if w.machine != "" && s.check.Printed != nil {
		s.printed(w, r.ID())
		s.printedLater(w, r.ID())
	}
	if w.machine == "" && r.IsRequest() && s.check.Printed != nil {
		s.printedByAny(r)
	}
	s.ignoredHeartbeats()
	machines := []string{w.machine}
	for _, e := range s.events {
		machines = xslices.AppendNew(machines, e.Machine)
	}
	if e := repeatedError(s.w.Tap.Errors(), machines, r.At); e.Text != "" {
		s.tell(e.At, e.Data, "%s", e.Text)
	}
}

// lingering is how long a dependency may be unusable after the time of its fault: a clean stop takes until the end of its grace
// period, a database recovers, and a client notices a broken connection only when it uses it.
const lingering = time.Minute

// during tells the faults of a machine that were in progress between two times. Without one, it tells the latest fault whose
// effect may have lasted.
func (s *recordStory) during(machine string, from, to time.Duration) {
	for _, since := range []time.Duration{from, from - lingering} {
		told := 0
		for _, f := range slices.Backward(s.faults) {
			at := time.Duration(f.At)
			if at <= to && s.lastsUntil(f, since) && (told == 0 || since == from) {
				told += s.hit(machine, at, at)
			}
		}
		if told > 0 {
			return
		}
	}
}

// lastsUntil reports whether a fault has not ended before a time.
func (s *recordStory) lastsUntil(f Fault, until time.Duration) bool {
	at := time.Duration(f.At)
	return at >= until || slices.ContainsFunc(s.w.spans, func(x span) bool { return x.from == at && x.to >= until })
}

// crashed tells the first end of a machine's program between two times that no fault has caused.
func (s *recordStory) crashed(machine string, from, to time.Duration) {
	i := slices.IndexFunc(s.check.Crashes, func(c Crash) bool { return c.Machine == machine && from <= c.At && c.At <= to })
	if i >= 0 {
		s.exited(s.check.Crashes[i])
	}
}

// hitOrCrashed tells the faults of a machine between two times, and its first crash.
func (s *recordStory) hitOrCrashed(machine string, from, to time.Duration) {
	s.hit(machine, from, to)
	s.crashed(machine, from, to)
}

func (s *recordStory) exited(c Crash) {
	s.tell(c.At, EvExited.by(c.Machine).failing(c.Why), "%s exited: %s", c.Machine, c.Why)
}

// The report of a record has at most mostPrinted lines of output, each with at most longestPrinted bytes.
const mostPrinted, longestPrinted = 2, 300

func (s *recordStory) printed(w work, id string) {
	for _, l := range telling(s.check.Printed(w.machine), w.from, w.to, id) {
		s.quote(w.machine, l)
	}
}

// printedByAny tells the errors that name a request whose server is not known, as with the load of a command.
func (s *recordStory) printedByAny(r Record) {
	left := mostPrinted
	for _, machine := range s.check.Machines {
		for _, l := range telling(s.check.Printed(machine), forever, forever, r.ID()) {
			if left > 0 && trouble.MatchString(l.Text) {
				s.quote(machine, l)
				left--
			}
		}
	}
}

// printedLater tells the error with which a machine may have dropped a record after its release. A library may commit in the middle
// of the work.
func (s *recordStory) printedLater(w work, id string) {
	if s.trail.Release == nil || w.to == forever {
		return
	}
	since := w.from
	if writes := s.writes(s.trail.Record, id); len(writes) > 0 {
		since = max(since, lastWrite(writes).from)
	}
	until := min(max(since, w.to)+longestAttempt, s.firstEnd(w.machine, w.from))
	if best := telling(s.check.Printed(w.machine), since, until, id); len(best) > 0 && best[0].At > w.to && trouble.MatchString(best[0].Text) {
		s.quote(w.machine, best[0])
	}
}

// longestAttempt is more than the default timeouts of the usual clients, such as delivery.timeout.ms of librdkafka.
const longestAttempt = 6 * time.Minute

func (s *recordStory) quote(machine string, l *alike) {
	times := ""
	if l.times > 1 {
		times = fmt.Sprintf(" %d lines like this", l.times)
	}
	d := Data{Kind: EvOutput, Machine: machine, Line: s.shorten(l.Text, longestPrinted), Count: l.times}
	s.tellFrom(origin{outputLog, l.index}, l.At, d, "%s printed%s: %s", machine, times, d.Line)
}

// isMessage reports whether a line of output is neither empty nor indented, as those of a stack trace are.
func isMessage(line string) bool { return line != "" && line[0] != ' ' && line[0] != '\t' }

// The weights of what makes a line of output worth telling.
const namesRecord, namesTrouble, isUnusual, isFatal = 2, 2, 1, 1

func weigh(is bool, weight int) int {
	if is {
		return weight
	}
	return 0
}

// stackInLine matches the stack that a structured log has in the line of its message.
var stackInLine = regexp.MustCompile(`,\s*"(stack|stack_?[tT]race|exc_info)":\s*"(\\.|[^"\\])*"`)

// shorten returns a text of a program without secrets, and with at most some bytes. It cuts a stack and the middle, because a line of a
// log ends with its message, and a statement with its condition.
func (s *recordStory) shorten(text string, most int) string {
	if s.check.Hide != nil {
		text = s.check.Hide(text)
	}
	if len(text) > most {
		text = stackInLine.ReplaceAllString(text, "")
	}
	if len(text) > most {
		text = text[:most/2] + "..." + text[len(text)-most/2:]
	}
	return strings.ToValidUTF8(text, "")
}

// alike stands for the lines of output that differ only in their numbers.
type alike struct {
	Printed           // the first one, or the first with the id of the record
	index         int // of Printed in the output
	times, weight int
	named         bool // Printed has the id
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
func telling(lines []Printed, from, to time.Duration, id string) (found []*alike) {
	word, before, kinds := wholeWord(id), map[string]bool{}, map[string]*alike{}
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
			a = &alike{Printed: l, index: i, weight: weigh(trouble.MatchString(l.Text), namesTrouble) + weigh(!before[kind], isUnusual)}
			a.weight += weigh(fatal.MatchString(l.Text), isFatal)
			kinds[kind], found = a, append(found, a)
		}
		a.times++
		if named && !a.named {
			a.Printed, a.index, a.named, a.weight = l, i, true, a.weight+namesRecord
		}
	}
	found = slices.DeleteFunc(found, func(a *alike) bool { return a.weight == 0 || a.weight == isUnusual && a.At-from > longIdle })
	for _, a := range found {
		if a.named { // the others are about other records
			a.times = 1
		}
	}
	slices.SortStableFunc(found, func(a, b *alike) int { return cmp.Or(cmp.Compare(b.weight, a.weight), cmp.Compare(b.times, a.times)) })
	return found[:min(len(found), mostPrinted)]
}

// fewestErrors is more than a client gets of one error while a leader or a coordinator moves.
const fewestErrors = 30

// RepeatedError returns a sentence about the error that one of some machines has got most often from brokers since a time; "" if
// none has come again and again.
func (w *Witness) RepeatedError(machines []string, since time.Duration) string {
	return repeatedError(w.Tap.Errors(), machines, since).Text
}

func repeatedError(all []wiretap.ErrorSeries, machines []string, since time.Duration) (told Event) {
	most := fewestErrors - 1
	for _, e := range all {
		i, _ := slices.BinarySearch(e.Times, since)
		if times := e.Times[i:]; len(times) > most && slices.Contains(machines, e.Machine) {
			most = len(times)
			told.At, told.Data = times[0], errorData(e, most)
			told.Text = fmt.Sprintf("%s got the error %s in %d responses to %s, the last at %s", e.Machine, wire.ErrorName(e.Code), most, e.API, When(times[most-1]))
		}
	}
	return told
}

func errorData(e wiretap.ErrorSeries, n int) Data {
	return Data{Kind: EvError, Machine: e.Machine, API: fmt.Sprint(e.API), Error: wire.ErrorName(e.Code), Count: n}
}
