// Package assume (internal) has the form in which a command states what its answer takes for granted.
//
// # Invariants
//
//   - an assumption names the parts of the answer that depend on it
//
// Not here: the assumptions themselves, which the package of each answer lists, and text output (cmd/simrun).
package assume

// Assumption is something that an answer depends on, and that may be different in a real cluster. Its JSON keys must not
// change, because users parse them.
type Assumption struct {
	ID      string   `json:"id"`                // a short, stable name, such as "segments"
	Text    string   `json:"text"`              // whole sentences
	Affects []string `json:"affects,omitempty"` // the parts of the answer that depend on it; none means all
}
