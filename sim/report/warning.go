package report

import (
	"cmp"
	"slices"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// Warning is a finding that fails only a strict test.
type Warning struct {
	Cause
	Harm     int    // an identity.Harm; 0 is the worst
	Scenario string // the name of its run, or ""
	Headline string
	// Details has its events or its stack. A short report has only Pointers, which say why it occurred and where.
	Details, Pointers []string
	Replay            string
	// Hint says how to make a failure of it, if it is that of an advisory scenario.
	Hint string
}

// Cause is what a run shows about the origin of a warning. Shards store it, so its JSON keys must not change.
type Cause struct {
	Code    string `json:"code"` // a promise.Symptom or an exits.Kind
	Service string `json:"service,omitempty"`
	Subject string `json:"subject,omitempty"`
	Proven  string `json:"proven,omitempty"` // an identity.Cause
	Known   string `json:"known,omitempty"`  // the problem of a library or of Kafka
	Raised  string `json:"raised,omitempty"` // the line of an error, as in billing.py:12
}

// needlessExit is exits.NeedlessExit: a service gives up after a transient error.
const needlessExit = "exit"

// shares reports whether one change to a service may remove two warnings.
func (c Cause) shares(other Cause) bool {
	switch {
	case c.Known != "" || other.Known != "":
		return c.Known == other.Known
	case c.Service != other.Service:
		return false
	case c.Code == needlessExit && other.Code == needlessExit: // whichever the error is
		return true
	case c.Proven != "" || other.Proven != "":
		return c.Proven == other.Proven && c.Code == other.Code
	}
	return c.Raised != "" && c.Raised == other.Raised
}

// Group has the warnings with one cause, the most harmful first.
type Group []Warning

// GroupsOf groups warnings by their causes. The group with the most harmful one comes first.
func GroupsOf(all []Warning) (groups []Group) {
	for _, w := range slices.SortedStableFunc(slices.Values(all), func(a, b Warning) int { return cmp.Compare(a.Harm, b.Harm) }) {
		own := xslices.FindOrAdd(&groups, nil, func(g *Group) bool { return (*g)[0].shares(w.Cause) })
		*own = append(*own, w)
	}
	return groups
}

// Summary returns the warning that stands for a group in a short report.
func (g Group) Summary() Warning {
	w := g[0]
	if w.Details, w.Hint = w.Pointers, ""; len(g) > 1 {
		w.Headline += " (and " + phrase.Count(len(g)-1, "similar case") + ")"
	}
	return w
}

// Lines returns the headline after a label, the details and the replay command.
func (w Warning) Lines(label string) (l Lines) {
	l.Add(label, w.Headline)
	l.AddIndented(w.Details...)
	l.AddVerbatim("  replay", w.Replay)
	l.AddIndented(w.Hint)
	return l
}
