package stories

import (
	"fmt"
	"slices"
	"strings"

	"trial/internal/data/xslices"
)

// Answer is what a run has shown.
type Answer struct {
	Table  [][]string // rows of equal length; the first one has the titles. It is empty if the run ended early
	Claims []Claim

	surprised bool            // the run had an event that the story does not expect
	shown     map[string]bool // the parts of captions that the run has shown, by name
}

// Claim is a sentence of an answer.
type Claim struct {
	Text  string
	Holds bool // it is an explanation of the story. Otherwise it only says what happened
}

// row adds a row to the table.
func (a *Answer) row(cells ...any) {
	a.Table = append(a.Table, xslices.Map(cells, func(c any) string { return fmt.Sprint(c) }))
}

// claim adds an explanation if the run has the evidence for it and no surprise. Otherwise it adds the observation, which
// must be true with and without the evidence, and may be empty.
func (a *Answer) claim(evidence bool, explanation, observation string) {
	c := Claim{explanation, true}
	if !evidence || a.surprised {
		c = Claim{observation, false}
	}
	a.Claims = append(a.Claims, c)
}

// surprise adds an event that the story does not expect. It may be the cause of anything, so no later claim explains.
func (a *Answer) surprise(text string) {
	a.surprised = true
	a.Claims = append(a.Claims, Claim{Text: strings.TrimRight(text, ".") + "."})
}

// show says whether the run has shown the part of a caption that has this name.
func (a *Answer) show(name string, evidence bool) {
	if a.shown == nil {
		a.shown = map[string]bool{}
	}
	a.shown[name] = evidence
}

// Sentences returns the texts of the claims, each one once.
func (a *Answer) Sentences() (list []string) {
	for _, c := range a.Claims {
		if c.Text != "" && !slices.Contains(list, c.Text) {
			list = append(list, c.Text)
		}
	}
	return list
}

// when returns a part of a sentence if the run has the evidence for it.
func when(evidence bool, text string) string {
	if evidence {
		return text
	}
	return ""
}
