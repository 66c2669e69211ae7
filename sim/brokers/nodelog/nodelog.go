// Package nodelog (internal) collects what the machines of another engine print. It finds the cause of an exit there, and
// the signs of known bugs in Kafka and ZooKeeper.
//
// Not here: what an exit means for a run (sim/brokers).
package nodelog

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/world"
)

// Output collects the log of a machine.
type Output struct{ Lines world.Log }

// A node keeps between one and two times mostLines.
const mostLines, longestLine, longestCause = 100_000, 2000, 400

// Add appends a line. It shortens a long one, and drops the older half of a full log.
func (o *Output) Add(at clock.Instant, kind world.LineKind, text string) {
	if len(o.Lines) == 2*mostLines {
		o.Lines = slices.Replace(o.Lines, 0, mostLines, world.LogLine{At: o.Lines[mostLines].At, Kind: world.PlainNote, Text: "* earlier lines are left out"})
	}
	o.Lines = append(o.Lines, world.LogLine{At: at, Kind: kind, Text: shorten(text, longestLine)})
}

func shorten(text string, most int) string {
	if len(text) > most {
		return strings.ToValidUTF8(text[:most], "") + "..."
	}
	return text
}

var exception = regexp.MustCompile(`^(Caused by: |Exception in thread "[^"]*" )?([\w.$]+(Exception|Error)\b.*|panic: .*|fatal error: .*)`)

// Cause returns the line since the latest start that most likely says why a process has ended: the innermost exception of the
// last error, or the last line.
func (o *Output) Cause() string {
	var last, innermost string
	for _, l := range slices.Backward(o.Lines) {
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
		case LevelOf(l.Text) == engine.Error:
			return shorten(cmp.Or(innermost, l.Text), longestCause)
		case LevelOf(l.Text) != engine.Debug:
			innermost = ""
		}
	}
	return shorten(cmp.Or(innermost, last, "it has printed nothing"), longestCause)
}

// Excerpt returns the first and the last lines since the latest start. A server may print its usage after its error.
func (o *Output) Excerpt() string {
	const first, last = 3, 5
	var lines []string
	for _, l := range o.Lines {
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

// LevelOf returns the level with which a line begins, or Debug.
func LevelOf(text string) engine.Level {
	word, _, _ := strings.Cut(text, " ")
	return levels[word]
}
