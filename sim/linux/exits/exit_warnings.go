package exits

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// Warnings returns those for the exits of a run. calm has the exits of the run without faults: a service that also ends there, as after
// a number of records, does not end because of a fault.
func Warnings(exits, calm []Exit) (list []Warning) {
	habits := xslices.Filter(slices.Concat(calm, exits), func(e Exit) bool { return e.Unprovoked && e.Counts() })
	for _, e := range exits {
		isHabit := func(x Exit) bool { return x.Service == e.Service && x.subject() == e.subject() }
		switch {
		case e.Race:
			list = append(list, e.race())
		case e.Defect:
			list = append(list, e.crash())
		case e.Calm > 0 && !e.Clean && !e.Stopping:
			list = append(list, e.withoutFault())
		case len(e.Under) > 0 && !e.Stopping && !slices.ContainsFunc(habits, isHabit):
			list = append(list, e.needless())
		}
	}
	return list
}

func (e Exit) warning(kind Kind, subject, headline string) Warning {
	const mostFrames = 6
	return Warning{Kind: kind, Service: e.Service, Subject: subject, Line: e.Line, At: e.At, Headline: headline, AsCrash: e.During,
		Stack: xslices.Map(e.Stack[:min(len(e.Stack), mostFrames)], func(frame string) string { return "  " + frame })}
}

func (e Exit) crash() Warning {
	when := "at " + seconds(e.At)
	if e.Stopping {
		when += ", during graceful shutdown"
	}
	return e.warning(Crash, e.errorOfFile(), fmt.Sprintf("%s crashed %s: %v", e.Machine, when, e.Cause))
}

func (e Exit) race() Warning {
	return e.warning(DataRace, e.Error, fmt.Sprintf("Go's race detector found a data race in %s at %s: %s", e.Machine, seconds(e.At), e.Message))
}

func (e Exit) deliberate(when string) Warning {
	c := e.Cause
	c.Message = e.words()
	w := e.warning(NeedlessExit, e.subject(), fmt.Sprintf("%s exited at %s%s: %v", e.Machine, seconds(e.At), when, c))
	for _, line := range e.LastWords {
		w.Stack = append(w.Stack, e.Machine+" | "+line)
	}
	return w
}

func (e Exit) withoutFault() Warning {
	if e.Unprovoked {
		return e.deliberate(" without any fault")
	}
	return e.deliberate(fmt.Sprintf(", %v after the last fault had ended", e.Calm.Truncate(time.Second)))
}

func (e Exit) needless() Warning {
	const mostFaults = 4
	w := e.deliberate(" during a transient fault, instead of retrying or continuing")
	earlier := max(len(e.Under)-mostFaults, 0)
	under := "faults: " + strings.Join(e.Under[earlier:], "; ")
	if earlier > 0 {
		under += ", and " + phrase.Count(earlier, "earlier fault")
	}
	w.Stack = append(w.Stack, under, "Many client libraries return an error after only a few retries. The service must then retry or continue.")
	return w
}

func (c Cause) errorOfFile() string {
	if file, _, known := strings.Cut(c.Line, ":"); known {
		return c.Error + " of " + file
	}
	return c.Error
}

// words returns the message of the error. If only the status is known, the last line of the program takes its place.
func (e Exit) words() string {
	if e.Line != "" {
		return e.Message
	}
	return cmp.Or(e.Message, LastMessage(strings.Join(e.LastWords, "\n")))
}

// subject is in the files of users, so it must not change. It has the message, because one line of code often ends a program for all errors.
func (e Exit) subject() string { return strings.TrimSuffix(e.errorOfFile()+": "+gist(e.words()), ": ") }

var (
	word = regexp.MustCompile(`[\pL\d_]+(?:[-+/][\pL\d_]+)*`)
	// variable matches a number, a name with a number, a hexadecimal id, and a part of a date.
	variable = regexp.MustCompile(`\d|^([a-f]{6,}|Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|AM|PM)$`)
)

// gist returns the words of a message that are the same in each run. Each comes once, because lists of partitions vary in length.
func gist(message string) string {
	const mostWords = 40
	var words []string
	for _, w := range word.FindAllString(message, -1) {
		if len(words) < mostWords && !variable.MatchString(w) {
			words = xslices.AppendNew(words, w)
		}
	}
	return strings.Join(words, " ")
}

// LastWords returns the last lines of an output that are no frames of a stack, with its last warning.
func LastWords(lines []string) []string {
	const mostLines = 3
	return phrase.LastLines(xslices.Filter(lines, isMessage), mostLines, strings.TrimSpace)
}
