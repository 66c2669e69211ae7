package coverage

import (
	"fmt"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/verdict"
)

// Notes keeps the notes of runs, each with the first run that has had it.
type Notes struct {
	List []note `json:"list,omitempty"`
	Runs int    `json:"runs"`
}

type note struct {
	verdict.Note
	Run  string `json:"run"`
	Runs int    `json:"runs"` // that have had it
}

// Add adds the notes of a run with a name.
func (n *Notes) Add(run string, notes []verdict.Note) {
	n.Runs++
	for _, own := range notes {
		xslices.FindOrAdd(&n.List, note{Note: own, Run: run}, func(x *note) bool { return x.Text == own.Text }).Runs++
	}
}

// Merge adds the notes of a shard. All shards begin with the same run without faults, so it counts once.
func (n *Notes) Merge(other Notes) {
	n.Runs += other.Runs - min(n.Runs, other.Runs, 1)
	for _, x := range other.List {
		sum := xslices.FindOrAdd(&n.List, note{Note: x.Note, Run: x.Run}, func(old *note) bool { return old.Text == x.Text })
		if sum.Runs > 0 && x.Run == WithoutFaults {
			x.Runs--
		}
		sum.Runs += x.Runs
	}
}

// OfAll returns the notes for a report about all runs. One that does not hold for each run names its own.
func (n *Notes) OfAll() []verdict.Note {
	return xslices.Map(n.List, func(x note) verdict.Note {
		switch {
		case x.Runs >= n.Runs:
		case x.Runs > 1:
			x.Text += fmt.Sprintf(" (%d runs, first: %s)", x.Runs, service.Title(x.Run))
		default:
			x.Text += fmt.Sprintf(" (1 run: %s)", service.Title(x.Run))
		}
		return x.Note
	})
}

// Covers reports whether a text is one of the notes, as OfAll of any release has printed it.
func (n *Notes) Covers(text string) bool {
	return slices.ContainsFunc(n.List, func(x note) bool { return strings.Contains(text, x.Text) })
}

// Beside returns the notes for a report about one run: its own, and then those of other runs, which only a verbose report prints.
func (n *Notes) Beside(own []verdict.Note) []verdict.Note {
	list := slices.Clone(own)
	for _, x := range n.List {
		if !slices.Contains(own, x.Note) {
			list = append(list, verdict.Detailf(x.Code, "%s (in another run: %s)", x.Text, service.Title(x.Run)))
		}
	}
	return list
}
