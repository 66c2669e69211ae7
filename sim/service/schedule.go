package service

import (
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
)

// Round has faults in the order of their times, which count from its beginning.
type Round []faults.Fault

// Schedule has the rounds of a run.
type Schedule []Round

// Calm stands for a round without faults.
const Calm = "calm"

// WithTime returns a fault as it is written.
func WithTime(f faults.Fault) string { return f.When() + " " + f.String() }

func (r Round) String() string {
	if len(r) == 0 {
		return Calm
	}
	return strings.Join(xslices.Map(r, WithTime), "; ")
}

// String returns the faults with semicolons between them, and slashes between rounds.
func (s Schedule) String() string { return strings.Join(xslices.Map(s, Round.String), " / ") }

// Shifted returns the round with later times. Its shape holds from the start.
func (r Round) Shifted(by clock.Duration) Round {
	return xslices.Map(r, func(f faults.Fault) faults.Fault {
		if !IsShape(f) {
			f.At = f.At.Add(by)
		}
		return f
	})
}

// Count returns the number of faults.
func (s Schedule) Count() (n int) {
	for _, r := range s {
		n += len(r)
	}
	return n
}

// ParseSchedule reads what String returns; a line feed may replace a semicolon. check gets each fault with its text.
func ParseSchedule(text string, check func(line string, f faults.Fault) error) (s Schedule, err error) {
	for _, round := range splitOutsideQuotes(text, "/") {
		var r Round
		for _, line := range splitOutsideQuotes(round, ";\n") {
			line = strings.TrimSpace(line)
			if line == "" || line == Calm {
				continue
			}
			f, err := ParseEntry(line)
			if err == nil {
				err = check(line, f)
			}
			if err != nil {
				return nil, err
			}
			r = append(r, f)
		}
		s = append(s, r)
	}
	return s, nil
}

// splitOutsideQuotes splits a text at each of some characters, except in double quotes. A varied record may have any text there.
func splitOutsideQuotes(text, separators string) (parts []string) {
	from, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\' && quoted:
			i++
		case c == '"':
			quoted = !quoted
		case !quoted && strings.IndexByte(separators, c) >= 0:
			parts, from = append(parts, text[from:i]), i+1
		}
	}
	return append(parts, text[from:])
}

func (r Round) sorted() Round { return Round(faults.Schedule(r).Sorted()) }
