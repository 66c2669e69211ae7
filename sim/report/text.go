package report

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"trial/internal/data/xslices"
)

// Lines returns the text report. A short one has one warning for each cause, and details only for the worst one of a strict failure.
func (r Result) Lines(verbose bool) Lines {
	l := slices.Clone(r.Opening)
	for i, group := range GroupsOf(r.Warnings) {
		if !verbose {
			summary := group.Summary()
			if i == 0 && r.Strict {
				summary.Details = group[0].Details
			}
			group = Group{summary}
		}
		for _, w := range group {
			l = append(l, w.Lines("warning")...)
		}
	}
	l.Add("gap", r.Gaps...)
	for _, a := range r.Accepted {
		if a.Runs > 0 || r.Verdict == "pass" || r.Strict { // a failure may have ended the test before it
			l.Add("accepted", a.String())
		}
	}
	return slices.Concat(l, r.Notes, r.Closing)
}

// Layout says how lines are printed. The zero value gives "label: text", and wraps nothing.
type Layout struct {
	// Column is where the text after a label begins.
	Column int
	// Wrap, unless it is nil, breaks a line and indents its further parts.
	Wrap func(text string, indent int) string
}

var eventTime = regexp.MustCompile(`^ *\d+\.\d{3}s  `)

// Text returns the lines, each with its line break.
func (l Lines) Text(layout Layout) string {
	var b strings.Builder
	for _, line := range l {
		text, indent := line.Text, layout.Column
		if line.Style == Indented {
			text, indent = "  "+text, 2+max(len(eventTime.FindString(text)), 2)
		} else if line.Label != "" {
			text = fmt.Sprintf("%-*s %s", max(layout.Column-1, 0), line.Label+":", text)
		}
		if line.Style != Verbatim && layout.Wrap != nil {
			text = layout.Wrap(text, indent)
		}
		b.WriteString(text + "\n")
	}
	return b.String()
}

// Strings returns each line in the plain layout.
func (l Lines) Strings() []string {
	return xslices.Map(l, func(line Line) string { return Lines{line}.String() })
}

// Below returns the lines indented, to follow a headline. Each one begins with a line feed.
func (l Lines) Below() string { return strings.Join(append([]string{""}, l.Strings()...), "\n  ") }

// String returns the lines in the plain layout, without the last line break.
func (l Lines) String() string { return strings.TrimSuffix(l.Text(Layout{}), "\n") }
