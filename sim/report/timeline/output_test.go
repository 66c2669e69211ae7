package timeline

import (
	"strings"
	"testing"

	"trial/clock"
)

func TestALongOutputKeepsTheLinesAroundTheWrongAct(t *testing.T) {
	b := &builder{doc: Doc{Nodes: []Node{{Name: "db"}, {Name: "app"}}, Story: Story{At: 2 * mostPrinted}}}
	b.extra.Output = []Printed{{0, "db", strings.Repeat("€", longestPrinted)}}
	for i := range 4 * mostPrinted {
		b.extra.Output = append(b.extra.Output, Printed{clock.Instant(i * 1000), "app", "line"})
	}
	b.output()
	db, app := b.doc.Output[0], b.doc.Output[1:]
	if db.Node != 0 || len(db.Text) > longestPrinted+3 || !strings.HasSuffix(db.Text, "€...") {
		t.Errorf("the line of db is %+v", db)
	}
	first, middle, last := app[0], app[len(app)/2], app[len(app)-1]
	if len(app) != mostPrinted+2 || middle.At != b.doc.Story.At || !strings.Contains(first.Text, "earlier") || !strings.Contains(last.Text, "later") {
		t.Errorf("app has %d lines: %+v, %+v, %+v", len(app), first, middle, last)
	}
}
