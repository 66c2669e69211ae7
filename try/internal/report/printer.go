package report

import (
	"fmt"
	"regexp"
	"strings"

	"trial/internal/cli"
)

// labelWidth is the column at which the text of a labelled line begins.
const labelWidth = 10

// printer builds the text of a report. It wraps prose at the width of a terminal, and never wraps what users copy.
type printer struct {
	strings.Builder
	columns int // 0 for a file or a pipe, where each finding stays on one line
}

func labelled(label, text string) string {
	return fmt.Sprintf("%-*s %s", labelWidth-1, label+":", text)
}

// wrap prints prose whose further lines have an indentation.
func (p *printer) wrap(indent int, text string) {
	const narrowest = 40
	if p.columns > 0 {
		text = cli.Fill(text, max(p.columns, narrowest), indent)
	}
	p.verbatim(text)
}

// verbatim prints lines as they are.
func (p *printer) verbatim(lines ...string) {
	for _, line := range lines {
		p.WriteString(line + "\n")
	}
}

// prose prints a labelled line for each text that is not empty.
func (p *printer) prose(label string, texts ...string) {
	for _, text := range texts {
		if text != "" {
			p.wrap(labelWidth, labelled(label, text))
		}
	}
}

// command prints a labelled command or path, unless it is empty.
func (p *printer) command(label, text string) {
	if text != "" {
		p.verbatim(labelled(label, text))
	}
}

var eventTime = regexp.MustCompile(`^ *\d+\.\d{3}s  `)

// history prints the indented lines of an event history. The text of an event wraps beside its time.
func (p *printer) history(lines ...string) {
	for _, line := range lines {
		p.wrap(2+max(len(eventTime.FindString(line)), 2), "  "+line)
	}
}
