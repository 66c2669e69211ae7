package brokers

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"trial/clock"
	"trial/engine"
)

// output has the lines that the processes of a node have printed, and notes about the node, which begin with a star.
type output struct{ lines []line }

type line struct {
	at   clock.Instant
	text string
}

const noteMark = "* "

// isStart reports whether the line is the note with which an incarnation begins.
func (l line) isStart() bool {
	return strings.HasPrefix(l.text, noteMark) && strings.HasSuffix(l.text, " starts")
}

// A node keeps between one and two times mostLines.
const mostLines, longestLine, longestCause = 100_000, 2000, 400

func (o *output) add(at clock.Instant, text string) {
	if len(o.lines) == 2*mostLines {
		o.lines = slices.Replace(o.lines, 0, mostLines, line{o.lines[mostLines].at, "* earlier lines are left out"})
	}
	o.lines = append(o.lines, line{at, shorten(text, longestLine)})
}

func shorten(text string, most int) string {
	if len(text) > most {
		return strings.ToValidUTF8(text[:most], "") + "..."
	}
	return text
}

func (o *output) String() string {
	var b strings.Builder
	for _, l := range o.lines {
		fmt.Fprintf(&b, "%4d.%03ds %s\n", l.at.Ms()/1000, l.at.Ms()%1000, l.text)
	}
	return b.String()
}

var exception = regexp.MustCompile(`^(Caused by: |Exception in thread "[^"]*" )?([\w.$]+(Exception|Error)\b.*|panic: .*|fatal error: .*)`)

// cause returns the line since the latest start that most likely says why a process has ended: the innermost exception of the
// last error, or the last line.
func (o *output) cause() string {
	var last, innermost string
	for _, l := range slices.Backward(o.lines) {
		if l.isStart() {
			break
		} else if strings.HasPrefix(l.text, noteMark) {
			continue
		}
		last = cmp.Or(last, l.text)
		switch m := exception.FindStringSubmatch(l.text); {
		case m != nil:
			innermost = cmp.Or(innermost, m[2])
		case strings.HasPrefix(l.text, "ERROR Exiting JVM"): // ZooKeeper's last line has no cause
		case levelOf(l.text) == engine.Error:
			return shorten(cmp.Or(innermost, l.text), longestCause)
		case levelOf(l.text) != engine.Debug:
			innermost = ""
		}
	}
	return shorten(cmp.Or(innermost, last, "it has printed nothing"), longestCause)
}

// excerpt returns the first and the last lines since the latest start. A server may print its usage after its error.
func (o *output) excerpt() string {
	const first, last = 3, 5
	var lines []string
	for _, l := range o.lines {
		if l.isStart() {
			lines = lines[:0]
		} else if !strings.HasPrefix(l.text, noteMark) && strings.TrimSpace(l.text) != "" {
			lines = append(lines, shorten(l.text, longestCause))
		}
	}
	if len(lines) == 0 {
		return "It has printed nothing"
	} else if len(lines) > first+last {
		lines = slices.Replace(lines, first, len(lines)-last, "...")
	}
	return "It has printed:\n" + strings.Join(lines, "\n")
}

var levels = map[string]engine.Level{"INFO": engine.Info, "WARN": engine.Warn, "ERROR": engine.Error, "FATAL": engine.Error}

// levelOf returns the level with which a line begins, or Debug.
func levelOf(text string) engine.Level {
	word, _, _ := strings.Cut(text, " ")
	return levels[word]
}
