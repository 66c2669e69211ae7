package report

import (
	"fmt"
	"strings"

	"trial/internal/text/phrase"
)

// Assumption is something that an answer depends on, and that may be different in a real cluster. Its JSON keys must not
// change, because users parse them.
type Assumption struct {
	ID      string   `json:"id"`                // a short, stable name, such as "segments"
	Text    string   `json:"text"`              // whole sentences
	Affects []string `json:"affects,omitempty"` // the parts of the answer that depend on it; none means all
	Fields  []string `json:"fields,omitempty"`  // the parts of the user's files that it concerns
}

// mostFields is the number of fields that String names if there are many.
const mostFields = 12

// String returns the text with the fields.
func (a Assumption) String() string {
	n := len(a.Fields) - 1
	switch {
	case n < 0:
		return a.Text
	case n > mostFields:
		return fmt.Sprintf("%s See %s and %d more.", a.Text, strings.Join(a.Fields[:mostFields], ", "), n+1-mostFields)
	}
	return a.Text + " See " + phrase.List(a.Fields, "and") + "."
}
