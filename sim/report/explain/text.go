package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// width is the number of columns of a terminal.
const width = 80

// Text returns the story as lines of at most 80 columns. Every step begins with its time.
func (s *Story) Text() string {
	var b strings.Builder
	switch {
	case s.Rule != "":
		wrap(&b, "", s.Rule+" "+s.Name+". "+guarantor(s.Rule)+" guarantees: "+s.Promise)
	default:
		wrap(&b, "", s.Headline)
	}
	if s.brief {
		wrap(&b, "  ", s.Did)
	}
	if s.Why != "" {
		wrap(&b, "  why: ", s.Why)
	}
	column := 0
	for _, x := range slices.Concat(s.Steps, s.Log) {
		column = max(column, len(instant(x.At)))
	}
	for _, x := range s.Steps {
		wrap(&b, fmt.Sprintf("  %*s  ", column, instant(x.At)), x.Text)
	}
	if s.Should != "" {
		wrap(&b, strings.Repeat(" ", column+4), "Right: "+s.Should)
	}
	if s.moreFaults > 0 {
		fmt.Fprintf(&b, "  simrun replay -v shows %s.\n", phrase.Count(s.moreFaults, "further fault"))
	}
	if len(s.Log) > 0 {
		b.WriteString("The log at that time:\n")
	}
	for _, x := range s.Log { // a line stays whole, so that a search finds it
		fmt.Fprintf(&b, "  %*s  %s| %s\n", column, instant(x.At), x.Node, x.Text)
	}
	return b.String()
}

// instant prints a time in seconds with milliseconds: 15.866s.
func instant(at clock.Instant) string {
	ms := int64(at) / int64(clock.Millisecond)
	return fmt.Sprintf("%d.%03ds", ms/1000, ms%1000)
}

// wrap writes text behind a prefix. Its following lines are indented as far.
func wrap(b *strings.Builder, prefix, text string) {
	b.WriteString(prefix)
	column := len(prefix)
	for i, word := range strings.Fields(text) {
		switch n := len([]rune(word)); {
		case i == 0:
			column += n
		case column+1+n > width:
			b.WriteString("\n" + strings.Repeat(" ", len(prefix)))
			column = len(prefix) + n
		default:
			b.WriteByte(' ')
			column += 1 + n
		}
		b.WriteString(word)
	}
	b.WriteByte('\n')
}

// Short returns the story with its n most important steps.
func (s Story) Short(n int) Story {
	s.Steps = strongest(s.Steps, n)
	return s
}

// WithFaults returns the story with the steps of a run's faults. They replace its own steps for the faults at their times, which
// name only one of the nodes.
func (s Story) WithFaults(faults []Step) Story {
	s.Steps = slices.DeleteFunc(slices.Clone(s.Steps), func(x Step) bool {
		return x.fault && slices.ContainsFunc(faults, func(f Step) bool { return f.At == x.At })
	})
	for _, f := range faults {
		s.Steps = append(s.Steps, Step{At: f.At, Text: "FAULT: " + f.Text, fault: true})
	}
	return s
}

// strongest returns the n most important steps, in the order in which they happened. Steps of one instant keep their
// order.
func strongest(steps []Step, n int) []Step {
	best := make([]int, len(steps))
	for i := range steps {
		best[i] = i
	}
	slices.SortStableFunc(best, func(a, b int) int {
		return cmp.Or(cmp.Compare(steps[b].weight, steps[a].weight), cmp.Compare(steps[b].At, steps[a].At))
	})
	best = best[:min(n, len(best))]
	slices.SortFunc(best, func(a, b int) int { return cmp.Or(cmp.Compare(steps[a].At, steps[b].At), cmp.Compare(a, b)) })
	return xslices.Map(best, func(i int) Step { return steps[i] })
}
