package cli

import (
	"io"
	"strings"
)

// Gap is the space between two columns of a table.
const Gap = 2

// Table prints rows of equal length, the first one with the titles. If the table is too wide, the cells
// of its widest column are broken between words.
func (s *Screen) Table(rows [][]string) {
	columns := make([]int, len(rows[0]))
	total := -Gap
	for i := range columns {
		for _, r := range rows {
			columns[i] = max(columns[i], Width(r[i]))
		}
		total += columns[i] + Gap
	}
	if total > s.Width {
		widest := 0
		for i, n := range columns {
			if n > columns[widest] {
				widest = i
			}
		}
		columns[widest] = max(columns[widest]-total+s.Width, 16)
	}
	for _, r := range rows {
		s.row(r, columns)
	}
}

func (s *Screen) row(cells []string, columns []int) {
	parts := make([][]string, len(cells))
	lines := 0
	for i, c := range cells {
		parts[i] = strings.Split(Fill(c, columns[i], 2), "\n")
		lines = max(lines, len(parts[i]))
	}
	for k := range lines {
		var b strings.Builder
		for i, p := range parts {
			text := ""
			if k < len(p) {
				text = p[k]
			}
			b.WriteString(text + strings.Repeat(" ", max(columns[i]-Width(text), 0)+Gap))
		}
		_, _ = io.WriteString(s.W, strings.TrimRight(b.String(), " ")+"\n")
	}
}
