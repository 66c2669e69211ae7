package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"math"
	"path"
	"slices"
	"strings"
)

// report prints the mutants that are not detected, by package, and the score.
func (h *hunt) report(w io.Writer) {
	byPackage := map[string][]*mutant{}
	for _, m := range h.Mutants {
		byPackage[path.Dir(m.File)] = append(byPackage[path.Dir(m.File)], m)
	}
	for _, name := range slices.Sorted(maps.Keys(byPackage)) {
		list := byPackage[name]
		slices.SortStableFunc(list, func(a, b *mutant) int {
			return cmp.Or(min(b.Runs, 1)-min(a.Runs, 1), cmp.Compare(a.File, b.File), a.Line-b.Line)
		})
		detected, changing := count(list)
		fmt.Fprintf(w, "%s: %d of %d detected\n", name, detected, changing)
		for _, m := range list {
			if m.Runs == 0 {
				fmt.Fprintf(w, "  no change      %v\n", m)
			} else if m.Failure == "" {
				fmt.Fprintf(w, "  survived %4dx %v\n", m.Runs, m)
			}
		}
	}
	for _, line := range h.BadSeeds {
		fmt.Fprintln(w, line)
	}
	detected, changing := count(h.Mutants)
	fmt.Fprintf(w, "\nseeds:    %d, and %d that fail without a mutant and do not count\n", h.Seeds, len(h.BadSeeds))
	fmt.Fprintf(w, "mutants:  %d, of which %d changed a value\n", len(h.Mutants), changing)
	if changing > 0 {
		low, high := wilson(detected, changing)
		fmt.Fprintf(w, "detected: %d of %d, %.0f %% (95 %% confidence: %.0f to %.0f %%)\n",
			detected, changing, 100*float64(detected)/float64(changing), 100*low, 100*high)
	}
}

// count returns how many mutants are detected, and how many have changed a value.
func count(list []*mutant) (detected, changing int) {
	for _, m := range list {
		if m.Failure != "" {
			detected++
		}
		if m.Runs > 0 {
			changing++
		}
	}
	return detected, changing
}

// wilson returns Wilson's 95 % confidence interval for the share of hits.
func wilson(hits, trials int) (low, high float64) {
	const z = 1.96
	k, n := float64(hits), float64(trials)
	middle, half := k+z*z/2, z*math.Sqrt(k*(n-k)/n+z*z/4)
	return max(0, (middle-half)/(n+z*z)), (middle + half) / (n + z*z)
}

// oneLine shortens a text to fit a line of a list.
func oneLine(text string) string {
	const most = 160
	line := []rune(strings.Join(strings.Fields(text), " "))
	if len(line) > most {
		line = append(line[:most], '…')
	}
	return string(line)
}
