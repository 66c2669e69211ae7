package timeline

import (
	"cmp"
	"slices"
	"strings"

	"trial/clock"
)

// Printed is a line that a program has printed.
type Printed struct {
	At            clock.Instant
	Machine, Text string
}

// A page has mostPrinted lines of each machine, and longestPrinted bytes of each line.
const mostPrinted, longestPrinted = 5000, 500

// output adds what machines have printed. Of a long output it keeps the lines around the wrong act, and marks the gaps.
func (b *builder) output() {
	byMachine := map[string][]Printed{}
	for _, p := range b.extra.Output {
		byMachine[p.Machine] = append(byMachine[p.Machine], p)
	}
	for node, n := range b.doc.Nodes {
		lines := byMachine[n.Name]
		act, _ := slices.BinarySearchFunc(lines, b.doc.Story.At, func(p Printed, at int64) int { return cmp.Compare(us(p.At), at) })
		from := max(min(act-mostPrinted/2, len(lines)-mostPrinted), 0)
		to := min(from+mostPrinted, len(lines))
		if from > 0 {
			b.addOutput(node, lines[from-1].At, "(earlier lines are left out)")
		}
		for _, p := range lines[from:to] {
			b.addOutput(node, p.At, p.Text)
		}
		if to < len(lines) {
			b.addOutput(node, lines[to].At, "(later lines are left out)")
		}
	}
	slices.SortStableFunc(b.doc.Output, func(a, b Line) int { return cmp.Compare(a.At, b.At) })
}

func (b *builder) addOutput(node int, at clock.Instant, text string) {
	if len(text) > longestPrinted {
		text = strings.ToValidUTF8(text[:longestPrinted], "") + "..."
	}
	b.doc.Output = append(b.doc.Output, Line{us(at), node, text})
}
