package report

import (
	"regexp"
	"strings"

	"trial/internal/xslices"
	"trial/sim/service/promise"
)

// A short report of a failure has at most so many situations that have found it, lines of output, and bytes in each of these. It begins no
// further thread after mostStackLines.
const mostFinders, mostOutput, longestOutput, mostStackLines = 3, 5, 300, 8

// failureText returns what has broken, why, the advice, the code and the story.
func (r *Report) failureText(isShort bool) string {
	own := xslices.Filter(r.InCode, func(f Finding) bool { return f.Situation == "" && !(isShort && f.Aside) })
	code := promise.Labelled("right", r.Should) + findingsText(own)
	b := r.Broken
	if b == nil || b.Why == "" { // it has no story of a record, or is from an older shard
		return r.Failure + code
	}
	story := promise.Story{Intro: b.Story}
	if isShort {
		story.Intro = b.ShortStory
	}
	return r.Headline + promise.Labelled("why", b.Why) + code + story.Details()
}

var digitsAndSpace = regexp.MustCompile(`[\d\s]+`)

// continued matches a line of output that is empty, or a part of a stack or of a printed object.
var continued = regexp.MustCompile(`^[^|]*\|( [\s}]| ?$)`)

// shortOutput returns the last messages that differ in more than their numbers.
func shortOutput(all []string) (lines []string) {
	seen := map[string]bool{}
	for _, line := range all {
		kind := digitsAndSpace.ReplaceAllString(line, "")
		if len(line) > longestOutput {
			line = strings.ToValidUTF8(line[:longestOutput/2]+"..."+line[len(line)-longestOutput/2:], "")
		}
		if !seen[kind] && !continued.MatchString(line) {
			seen[kind], lines = true, append(lines, line)
		}
	}
	return lines[max(len(lines)-mostOutput, 0):]
}

// firstThreads returns the beginning of a summary of stacks, in which frames are indented most.
func firstThreads(lines []string) []string {
	for i, line := range lines {
		if i >= mostStackLines && !strings.HasPrefix(line, "    ") {
			return lines[:i]
		}
	}
	return lines
}
