// Package assume (internal) has the form in which a command states what its answer takes for granted.
//
// # Invariants
//
//   - an assumption names the parts of the answer that depend on it
//
// Not here: the assumptions themselves, which the package of each answer lists, and text output (cmd/simrun).
package assume

import "slices"

// Assumption is something that an answer depends on, and that may be different in a real cluster. Its JSON keys must not
// change, because users parse them.
type Assumption struct {
	ID      string   `json:"id"`                // a short, stable name, such as "segments"
	Text    string   `json:"text"`              // whole sentences
	Affects []string `json:"affects,omitempty"` // the parts of the answer that depend on it; none means all
}

// For returns the assumptions on which one part of an answer depends, without Affects.
func For(part string, all []Assumption) []Assumption {
	var list []Assumption
	for _, a := range all {
		if len(a.Affects) == 0 || slices.Contains(a.Affects, part) {
			list = append(list, Assumption{ID: a.ID, Text: a.Text})
		}
	}
	return list
}
