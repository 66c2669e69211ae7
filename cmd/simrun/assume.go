package main

import (
	"strings"

	"trial/internal/cli"
	"trial/sim/report"
)

// assumptionsText lists assumptions under a title, each with the parts of the answer that depend on it. The text also
// serves as a paragraph of a command's help.
func assumptionsText(title string, list []report.Assumption, columns int) string {
	lines := []string{cli.Fill(title, columns, 0)}
	for _, a := range list {
		text := a.Text
		if len(a.Affects) > 0 {
			text = "[" + strings.Join(a.Affects, ", ") + "] " + text
		}
		lines = append(lines, cli.Fill("  - "+text, columns, 4))
	}
	return strings.Join(lines, "\n")
}
