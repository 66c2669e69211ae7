package matrix

import (
	_ "embed"
	"html/template"
	"io"
	"slices"
	"strings"

	"trial/internal/text/phrase"
	"trial/sim/report"
)

//go:embed page.html
var pageText string

var page = template.Must(template.New("page").Funcs(template.FuncMap{
	"join":  strings.Join,
	"count": phrase.Count[int],
}).Parse(pageText))

// WritePage writes the cells as a page for a browser. It needs no other file. The cells are those of Table.
func WritePage(w io.Writer, t *Table) error { return page.Execute(w, t) }

// Table has the cells of all rows. A cell is nil if its fault cannot happen there.
type Table struct {
	Columns     []Fault
	Names       []string // the settings that differ between the rows
	Common      Row      // the settings that all rows have
	Lines       []Line
	Assumptions []report.Assumption // of all cells
	Partial     bool                // the matrix was interrupted, so cells are missing
}

// Empty reports whether a cell is empty.
func (t *Table) Empty() bool {
	return slices.ContainsFunc(t.Lines, func(l Line) bool { return slices.Contains(l.Cells, nil) })
}

// Line is one row of a table.
type Line struct {
	Values []string // of the settings in Names
	Cells  []*Cell
}

// NewTable arranges cells in rows and columns. The cells of a row follow each other.
func NewTable(columns []Fault, cells []Cell) *Table {
	t := &Table{Columns: columns}
	if len(cells) == 0 {
		return t
	}
	for i, s := range cells[0].Row {
		same := !slices.ContainsFunc(cells, func(c Cell) bool { return c.Row[i].Value != s.Value })
		if same {
			t.Common = append(t.Common, s)
		} else {
			t.Names = append(t.Names, s.Key)
		}
	}
	var rows []Row
	for i := range cells {
		c := &cells[i]
		if i == 0 || c.Row.String() != cells[i-1].Row.String() {
			l := Line{Cells: make([]*Cell, len(columns))}
			for _, name := range t.Names {
				l.Values = append(l.Values, strings.Replace(c.Row.Get(name), never, "default", 1))
			}
			t.Lines, rows = append(t.Lines, l), append(rows, c.Row)
		}
		for k := range columns {
			if columns[k].Key == c.Fault.Key {
				t.Lines[len(t.Lines)-1].Cells[k] = c
			}
		}
	}
	t.Assumptions = Assumptions(rows, columns)
	if len(cells) > 0 {
		t.Assumptions = onEngine(t.Assumptions, cells[0].Plan.Engine)
	}
	return t
}
