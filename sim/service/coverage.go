package service

import (
	"fmt"
	"slices"
	"strings"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// Result says what has become of a situation.
type Result struct {
	Family Family `json:"family"`
	Name   string `json:"name"`
	Title  string `json:"title"` // see Title
	Faults string `json:"faults"`
	Result string `json:"result"`
	// Code identifies the cause of its failure or warning, if that is proven.
	Code string `json:"code,omitempty"`
	// Service is the one that it was listed for. Fault and Step are those of a single fault at a step.
	Service string `json:"service,omitempty"`
	Fault   string `json:"fault,omitempty"`
	Step    string `json:"step,omitempty"`
	// Values are those of a listed dense round.
	Values []Ingredient `json:"values,omitempty"`

	// Advisory says that its failure is only a warning.
	Advisory bool `json:"advisory,omitempty"`
	// Aimed says that it is an earlier situation with one change at a reaction, or that it aims at a handler.
	Aimed bool `json:"aimed,omitempty"`
	// Outlasted, unless it is "", says that a fault has lasted up to its limit, so a later reaction was not tried.
	Outlasted string `json:"outlasted,omitempty"`

	Why string `json:"why,omitempty"` // it was not reached or checked, or the first line of a warning
	// Story and Replay are the rest of a warning.
	Story  string `json:"story,omitempty"`
	Replay string `json:"replay,omitempty"`
}

// The values of Result.Result.
const (
	Occurred   = "occurred"
	Unchecked  = "unchecked" // it has occurred, but no promise was checked in it
	NotReached = "not reached"
	NotTried   = "not tried"
	Failed     = "failed"
	Accepted   = "accepted" // it has shown only mistakes that the user accepts
)

// Apart reports whether this is a failure that does not fail the trial.
func (r Result) Apart() bool { return r.Replay != "" }

// Where names the situation in a warning.
func (r Result) Where() string {
	where := Title(r.Name)
	if slices.Contains(events, faults.Action(r.Name)) {
		where = "after one " + strings.ReplaceAll(r.Name, "-", " ")
	}
	return where
}

// Coverage has the results of all listed situations.
type Coverage []Result

// Of returns the result of a situation, or nil.
func (c Coverage) Of(x Situation) *Result {
	return xslices.Find(c, func(r *Result) bool { return r.Name == x.Name })
}

// With returns the situations that have a result.
func (c Coverage) With(result string) Coverage {
	return xslices.Filter(c, func(r Result) bool { return r.Result == result })
}

// In returns the situations of a family.
func (c Coverage) In(f Family) Coverage {
	return xslices.Filter(c, func(r Result) bool { return r.Family == f })
}

// Tried returns the number of situations that have had a run.
func (c Coverage) Tried() int { return len(c) - len(c.With(NotTried)) }

// Gap says why a search without a failure has shown nothing, or is "". Advisory situations count only if nothing else was tried.
func (c Coverage) Gap() string {
	if others := Coverage(xslices.Filter(c, func(r Result) bool { return !r.Advisory })); others.Tried() > 0 {
		c = others
	}
	switch {
	case c.Tried() == 0:
		return "no fault scenario ran, because none of the selected scenarios applies to these services"
	case len(c.With(Occurred))+len(c.With(Unchecked))+len(c.With(Accepted)) == 0:
		return fmt.Sprintf("%s ran, but none happened as planned", phrase.Count(c.Tried(), "fault scenario"))
	}
	return ""
}

// Tally counts the situations of a family by their results.
type Tally struct {
	Family     Family `json:"family"`
	Occurred   int    `json:"occurred"`
	Failed     int    `json:"failed"`
	NotReached int    `json:"notReached"`
	NotTried   int    `json:"notTried"`
	Unchecked  int    `json:"unchecked,omitempty"`
	Accepted   int    `json:"accepted,omitempty"`
}

// Tallies returns one for each family.
func (c Coverage) Tallies() []Tally {
	return xslices.Map(Families, func(f Family) Tally {
		own := c.In(f)
		return Tally{f, len(own.With(Occurred)), len(own.With(Failed)), len(own.With(NotReached)), len(own.With(NotTried)), len(own.With(Unchecked)), len(own.With(Accepted))}
	})
}

// covered counts the situations that were tried, by family.
func (c Coverage) covered() string {
	var families []string
	for _, f := range Families {
		if own := c.In(f); own.Tried() > 0 {
			families = append(families, fmt.Sprintf("%s %d of %d", f, len(own.With(Occurred)), own.Tried()))
		}
	}
	others := ""
	if n := xslices.Count(c, Result.Apart); n > 0 {
		others += fmt.Sprintf("; %d gave a warning", n)
	}
	if n := len(c.With(NotReached)); n > 0 {
		others += fmt.Sprintf("; %d did not happen as planned", n)
	}
	if n := len(c.With(Accepted)); n > 0 {
		others += fmt.Sprintf("; %d hit an accepted failure", n)
	}
	if n := len(c.With(Unchecked)); n > 0 {
		others += fmt.Sprintf("; in %d no guarantee could be checked", n)
	}
	return fmt.Sprintf("%d of %d fault scenarios happened as planned and passed (%s)%s", len(c.With(Occurred)), c.Tried(), strings.Join(families, ", "), others)
}

// Text names so many situations that were not reached.
const mostMissed = 5

// Text says in a few lines what was covered. option returns how the user selects a list or a family.
func (c Coverage) Text(m *Map, option func(name string) string) string {
	var b strings.Builder
	line := func(head, format string, args ...any) {
		fmt.Fprintf(&b, "%-9s %s\n", head+":", fmt.Sprintf(format, args...))
	}
	for _, s := range m.Services {
		line("service", "%v", s)
	}
	if c.Tried() > 0 {
		line("covered", "%s", c.covered())
	}
	if pairs := c.Pairs(); pairs != nil {
		line("dense", "%v pairs of conditions were tested together and passed", pairs)
	}
	if aimed := xslices.Count(c, func(r Result) bool { return r.Aimed }); aimed > 0 {
		line("targeted", "%d of these scenarios target error handlers or recovery code", aimed)
	}
	for _, r := range xslices.Filter(c, func(r Result) bool { return r.Outlasted != "" && !r.Aimed }) {
		line("waited", "%s: %s", Title(r.Name), r.Outlasted)
	}
	missed := xslices.Filter(c.With(NotReached), func(r Result) bool { return !r.Aimed })
	for _, r := range missed[:min(len(missed), mostMissed)] {
		line("never reached", "%s, because %s", Title(r.Name), r.Why)
	}
	if len(missed) > mostMissed {
		line("never reached", "%d more", len(missed)-mostMissed)
	}
	if n := len(c.With(NotTried)); n > 0 {
		line("not tried", "%s; select them with %s", phrase.Count(n, "more scenario"), option(WholeList))
	}
	if text := m.NotSimulated(); text != "" {
		line("not simulated", "%s", text)
	}
	return b.String()
}

// NotSimulated says which faults the peers of the services cannot have, or is "".
func (m *Map) NotSimulated() string {
	names := m.unreadPeers()
	if len(names) == 0 {
		return ""
	}
	return "errors for individual statements or calls to " + phrase.List(names, "and") + ", because the connections are encrypted or use an unsupported protocol"
}
