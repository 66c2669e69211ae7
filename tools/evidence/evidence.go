// Package evidence (internal) writes and reads the measured tables of docs/inside/evidence.md. A table stands between the
// lines <!-- NAME --> and <!-- end -->, and ends with its command, its Go version and its computer.
//
// Not here: the measurements (tests/detection, tests/benchmarks).
package evidence

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"trial/internal/file/atomicfile"
)

// Page is the path of the evidence in the project.
const Page = "docs/inside/evidence.md"

const endMark = "<!-- end -->"

// Table is one measurement.
type Table struct {
	Name    string     // of its place in the page
	Command string     // that renews it
	Rows    [][]string // the first one has the titles
}

// Add appends a row.
func (t *Table) Add(cells ...any) {
	var row []string
	for _, cell := range cells {
		row = append(row, fmt.Sprint(cell))
	}
	t.Rows = append(t.Rows, row)
}

var cellText = strings.NewReplacer("|", `\|`, "\n", " ")

func (t Table) markdown(origin string) string {
	var b strings.Builder
	for i, row := range t.Rows {
		for _, cell := range row {
			fmt.Fprintf(&b, "| %s ", cellText.Replace(cell))
		}
		b.WriteString("|\n")
		if i == 0 {
			b.WriteString(strings.Repeat("|---", len(row)) + "|\n")
		}
	}
	fmt.Fprintf(&b, "\nWritten by `%s`\n%s.\n", t.Command, origin)
	return b.String()
}

// Write replaces the table in the page of the project at root.
func (t Table) Write(root string) error { return t.write(root, origin()) }

func (t Table) write(root, origin string) error {
	before, _, after, err := split(root, t.Name)
	if err != nil {
		return err
	}
	return atomicfile.Save(filepath.Join(root, Page), []byte(before+t.markdown(origin)+after))
}

// Cell returns a cell of a table in the page. The row is given by its first cell, and the column by its title.
func Cell(root, table, row, column string) (string, error) {
	_, text, _, err := split(root, table)
	if err != nil {
		return "", err
	}
	var titles []string
	for line := range strings.Lines(text) {
		cells := strings.Split(strings.TrimSuffix(strings.TrimPrefix(line, "| "), " |\n"), " | ")
		if titles == nil {
			titles = cells
		}
		for i, title := range titles {
			if cells[0] == row && title == column && i < len(cells) {
				return cells[i], nil
			}
		}
	}
	return "", fmt.Errorf("%s: the table %s has no row %q with a column %q", Page, table, row, column)
}

// split cuts the page at the marks of a table. The marks stay in before and after.
func split(root, name string) (before, table, after string, err error) {
	data, err := os.ReadFile(filepath.Join(root, Page))
	if err != nil {
		return "", "", "", err
	}
	mark := "<!-- " + name + " -->\n"
	before, rest, _ := strings.Cut(strings.ReplaceAll(string(data), "\r\n", "\n"), mark)
	table, after, ends := strings.Cut(rest, endMark)
	if !ends || strings.Contains(table, "<!--") {
		return "", "", "", fmt.Errorf("%s needs the lines <!-- %s --> and %s at the place of this table", Page, name, endMark)
	}
	return before + mark, table, endMark + after, nil
}
