package report

import (
	"regexp"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/linux"
	"trial/sim/service/spec"
)

func lastSpeaker(output []linux.Line) []string {
	for _, l := range slices.Backward(output) {
		if l.Stream != 0 {
			return []string{l.Machine}
		}
	}
	return nil
}

// onTrial returns the output without that of dependencies.
func onTrial(s *spec.Spec, output []linux.Line) []linux.Line {
	var dependencies []string
	for _, v := range s.Services {
		if v.Single {
			dependencies = append(dependencies, v.Machines()...)
		}
	}
	return xslices.Filter(output, func(l linux.Line) bool { return !slices.Contains(dependencies, l.Machine) })
}

// A report has shownLines of a machine, each with at most shownBytes.
const shownLines, shownBytes = 15, 1000

// stackFrame matches the lines of Java and Node that would push the message of an exception out of a report.
var stackFrame = regexp.MustCompile(`^\s+(at \S|\.\.\. \d+ )`)

// lastLines returns the end of a machine's output, with its last warning. Of a stack trace it has only the first line.
func lastLines(s *spec.Spec, output []linux.Line, machine string) []string {
	var lines []linux.Line
	inTrace := false
	for _, l := range output {
		if l.Machine != machine {
			continue
		}
		frame := stackFrame.MatchString(l.Text)
		if !frame || !inTrace {
			lines = append(lines, l)
		}
		inTrace = frame
	}
	return xslices.Map(phrase.LastLines(lines, shownLines, func(l linux.Line) string { return l.Text }), func(l linux.Line) string {
		l.Text = s.Hide(l.Text)
		if len(l.Text) > shownBytes {
			l.Text = strings.ToValidUTF8(l.Text[:shownBytes], "") + "..."
		}
		return l.String()
	})
}
