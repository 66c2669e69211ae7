package spec

import (
	"cmp"
	"encoding/json"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Step has the fields that a Load has as a step of another one.
type Step struct {
	Wait     time.Duration // before it
	Once     bool          // it runs once in a life, and all later units have its values
	Statuses []int         // that count as a success, beside 2xx
	Take     []Pick        // Text is the name of a new placeholder
	Until    []Pick        // Text is the value for which the request is repeated
}

// Pick selects a part of a response.
type Pick struct {
	Text string
	// With neither a header nor the path of a field, it selects the body.
	Header, Field string
}

// AsJSON is the suffix of a placeholder whose value is inserted as JSON, so that it keeps its type.
const AsJSON = ".json"

var takenName = regexp.MustCompile(`^[a-zA-Z][\w-]*$`)

// LoadsAndSteps returns each load, followed by its steps.
func (s *Spec) LoadsAndSteps() (all []*Load) {
	for _, l := range s.Loads {
		all = append(append(all, l), l.Steps...)
	}
	return all
}

// makeStep turns a load that needs what only steps can do into a sequence of one step.
func (l *Load) makeStep() {
	if l.Steps == nil && (l.SQL != "" || l.Take != nil || l.Statuses != nil) {
		step := *l
		step.Key = ""
		*l = Load{Place: l.Place, Key: l.Key, Keys: l.Keys, Rate: l.Rate, Entity: l.Entity, After: l.After, Steps: []*Load{&step}}
	}
}

func (s *Spec) completeSteps(l *Load) error {
	for i, step := range l.Steps {
		step.Keys, step.Service, step.taken = l.Keys, cmp.Or(step.Service, l.Service), slices.Clone(l.taken)
		switch {
		case step.Once && (i > 0 && !l.Steps[i-1].Once || i == len(l.Steps)-1):
			return step.Errorf("steps with once: must come first, followed by at least one other step")
		case step.Until != nil && !step.Reads():
			return step.Errorf("until: repeats its step, so that must be a GET request")
		case step.Take != nil && step.Topic != "":
			return step.Errorf("take: needs the response to a request, or the output of sql:")
		case step.File != "":
			return step.Errorf("file: cannot be combined with sql:, take: or status:")
		}
		if err := s.completeContent(step); err != nil {
			return err
		}
		for _, p := range step.Take {
			if !takenName.MatchString(p.Text) || slices.Contains(loadPlaceholders, p.Text) {
				return step.Errorf("%q cannot be the name of a value; choose a word that is not already a placeholder, such as order", p.Text)
			}
			l.taken = append(l.taken, p.Text, p.Text+AsJSON)
		}
	}
	return nil
}

// placeholders returns the names that the templates of a load may have.
func (l *Load) placeholders() []string { return slices.Concat(loadPlaceholders, l.taken) }

// Reads reports whether a step is a GET request.
func (l *Load) Reads() bool { return strings.HasPrefix(l.Request, http.MethodGet+" ") }

// LastWrite returns the index of the step after which a unit counts as acknowledged.
func (l *Load) LastWrite() int {
	for i, step := range slices.Backward(l.Steps) {
		givesID := slices.ContainsFunc(step.Take, func(p Pick) bool { return strings.Contains(l.Key, p.Text) })
		if (!step.Reads() || givesID) && !step.Once {
			return i
		}
	}
	return len(l.Steps) - 1
}

// From returns the JSON of the selected part, or "" if there is none.
func (p Pick) From(header http.Header, body string) string {
	text := strings.TrimSpace(body)
	if p.Header != "" {
		text = header.Get(p.Header)
	}
	switch valid := json.Valid([]byte(text)); {
	case p.Field == "" && (valid || text == ""):
		return text
	case p.Field == "":
		return Quoted(text)
	}
	for name := range strings.SplitSeq(p.Field, ".") {
		var object map[string]json.RawMessage
		var list []json.RawMessage
		_, _ = json.Unmarshal([]byte(text), &object), json.Unmarshal([]byte(text), &list) // at most one fits
		text = string(object[name])
		if i, err := strconv.Atoi(name); err == nil && i >= 0 && i < len(list) {
			text = string(list[i])
		}
	}
	return text
}

// Quoted returns a text as a string of JSON.
func Quoted(text string) string {
	b, _ := json.Marshal(text)
	return string(b)
}
