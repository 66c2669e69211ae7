package brokers

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/world"
)

// output collects the log of a machine.
type output struct{ lines world.Log }

// A node keeps between one and two times mostLines.
const mostLines, longestLine, longestCause = 100_000, 2000, 400

func (o *output) add(at clock.Instant, kind world.LineKind, text string) {
	if len(o.lines) == 2*mostLines {
		o.lines = slices.Replace(o.lines, 0, mostLines, world.LogLine{At: o.lines[mostLines].At, Kind: world.PlainNote, Text: "* earlier lines are left out"})
	}
	o.lines = append(o.lines, world.LogLine{At: at, Kind: kind, Text: shorten(text, longestLine)})
}

func shorten(text string, most int) string {
	if len(text) > most {
		return strings.ToValidUTF8(text[:most], "") + "..."
	}
	return text
}

var exception = regexp.MustCompile(`^(Caused by: |Exception in thread "[^"]*" )?([\w.$]+(Exception|Error)\b.*|panic: .*|fatal error: .*)`)

// cause returns the line since the latest start that most likely says why a process has ended: the innermost exception of the
// last error, or the last line.
func (o *output) cause() string {
	var last, innermost string
	for _, l := range slices.Backward(o.lines) {
		if l.Kind == world.StartNote {
			break
		} else if l.Kind != world.Printed {
			continue
		}
		last = cmp.Or(last, l.Text)
		switch m := exception.FindStringSubmatch(l.Text); {
		case m != nil:
			innermost = cmp.Or(innermost, m[2])
		case strings.HasPrefix(l.Text, "ERROR Exiting JVM"): // ZooKeeper's last line has no cause
		case levelOf(l.Text) == engine.Error:
			return shorten(cmp.Or(innermost, l.Text), longestCause)
		case levelOf(l.Text) != engine.Debug:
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
		if l.Kind == world.StartNote {
			lines = lines[:0]
		} else if l.Kind == world.Printed && strings.TrimSpace(l.Text) != "" {
			lines = append(lines, shorten(l.Text, longestCause))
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
