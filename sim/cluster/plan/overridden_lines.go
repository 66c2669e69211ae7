package plan

import (
	"fmt"
	"slices"
	"strings"
)

// singleLines are the keys of the lines that a plan needs at most once.
var singleLines = []string{
	"seed", "scenario", "engine", "fs", "mode", "for", "brokers", "buggify", "kafka", "kraft", "txn", "elr", "linger", "inspect", "rest",
	"minority", "mutant",
}

// OverriddenLines returns a note for each line of a plan that a later line replaces, such as the first of two brokers
// lines. Such a plan is valid, and the last line wins.
func OverriddenLines(text string) (notes []string) {
	lines, _ := splitLines(text) // ParsePlan reports the error
	last := map[string]int{}
	for i, line := range lines {
		words := strings.Fields(line)
		if len(words) < 2 {
			continue
		}
		subject := words[0]
		if subject == "set" {
			subject, _, _ = strings.Cut(words[1], "=")
		} else if !slices.Contains(singleLines, subject) {
			continue
		}
		if earlier, ok := last[subject]; ok && !slices.Equal(strings.Fields(lines[earlier]), words) {
			notes = append(notes, fmt.Sprintf("line %d has no effect, because line %d sets %s again", earlier+1, i+1, subject))
		}
		last[subject] = i
	}
	return notes
}
