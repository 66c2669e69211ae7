package look

import (
	"fmt"
	"strings"
	"time"

	"trial/sim/service/promise"
	"trial/try/internal/world"
)

// Moment is a time of a run.
type Moment time.Duration

// End is the moment at which a run has its verdict.
const End = Moment(world.AtEnd)

const endWord = "end"

// ParseMoment reads a time as reports print it. They cut off what is below a millisecond, so such a time stands for the end of
// its millisecond: all that a report tells at this time has happened.
func ParseMoment(text string) (Moment, error) {
	text = strings.ReplaceAll(text, " ", "") // as the timeline writes it
	if text == endWord {
		return End, nil
	}
	d, err := time.ParseDuration(text)
	switch {
	case err != nil || d < 0 || d > time.Duration(End)-time.Second:
		return 0, fmt.Errorf("%q is not a point in time; write a timestamp from the report, such as 12.345s, or %s", text, endWord)
	case d%time.Millisecond == 0:
		d += time.Millisecond - 1
	}
	return Moment(d), nil
}

func (m Moment) String() string {
	if d := time.Duration(m); m == End {
		return endWord
	} else if (d+1)%time.Millisecond != 0 {
		return fmt.Sprintf("%.6fs", d.Seconds())
	}
	return promise.When(time.Duration(m))
}
