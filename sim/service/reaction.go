package service

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// Reaction is something that a service does under a fault, and has not done before the faults.
type Reaction struct {
	Service, Machine string
	Moment           faults.RequestFault // selects it in a run with the same faults
	At               clock.Duration      // since the beginning of the round
	Handler          bool                // it is the first line of an error handler
	OfRecord         bool                // it is output that names a record
	Node             string              // that gets the request or the statement, or whose call has timed out
	Class            string              // of a Kafka request
}

// String returns the reaction in the words of its moment.
func (r Reaction) String() string {
	_, words, _ := strings.Cut(r.Moment.String(), " ")
	return words
}

// key is equal for the same reaction of all replicas.
func (r Reaction) key() string { return r.Service + " " + r.String() }

// Behaviour is what a run has shown of the services under its faults.
type Behaviour struct {
	Reactions []Reaction
	Ended     clock.Duration // the end of the last fault, since the beginning of the round
	// Outlasted says that a fault has waited in vain until a service gives up.
	Outlasted bool
	// Guards and Handled are those of Observer. They include the time before the faults.
	Guards  []Guard
	Handled []string
}

// Phase is a part of a run.
type Phase int

// The phases, in their order.
const (
	Starting Phase = iota
	Working        // from the first record on
	Faulty         // the first round, up to its first check
	Over
)

// Observer finds the reactions of a run. It takes what the services do before the faults as usual.
type Observer struct {
	// HasSecret reports whether a text must not be a part of a fault.
	HasSecret func(text string) bool
	// IDs, unless it is nil, matches the ids of records.
	IDs *regexp.Regexp

	phase     Phase
	since     clock.Duration
	known     map[string]bool     // the shapes that are usual for a service, and those that a machine has shown under faults
	texts     map[string][]string // by service: an example of each shape of its output and its statements
	lines     map[string][]string // by service: the lines of code that it has first reached at work
	reactions []Reaction
	sent      []sentRequest
	shapes    []statementShape
	guards    []Guard
	handled   []string
}

// Enter begins a phase at a time of the run, unless a later phase has begun.
func (o *Observer) Enter(p Phase, now clock.Duration) {
	if p > o.phase {
		o.phase, o.since = p, now
	}
}

// Reactions returns the reactions so far.
func (o *Observer) Reactions() []Reaction { return o.reactions }

// Lines returns the lines of a service's own code that its records have reached, and its start has not.
func (o *Observer) Lines(service string) []string { return o.lines[service] }

// The limits for services whose output has ever new shapes. Reactions only add situations to the list.
const mostShapes, mostReactions = 4000, 60

// See gets all that a machine does. The Text of the moment is whole, and At is a time of the run.
func (o *Observer) See(r Reaction) {
	if r.Handler {
		o.handled = xslices.AppendNew(o.handled, Guard{Service: r.Service, Handler: r.Moment.Text}.key())
	}
	kind := r.Moment.Kind
	isText := kind == faults.LinePrinted || kind == faults.StatementSent
	if o.phase == Over || isText && len(o.texts[r.Service]) >= mostShapes || slices.Contains(handshakes, r.Class) {
		return
	}
	if o.known == nil {
		o.known, o.texts, o.lines = map[string]bool{}, map[string][]string{}, map[string][]string{}
	}
	whole := r.Moment.Text[:min(len(r.Moment.Text), longestText)]
	parts := []string{whole}
	if isText {
		parts = constantParts(whole)
	} else if kind == faults.NamedRequest && r.Class == "" { // a path may have an id
		path, _, _ := strings.Cut(whole, "?")
		parts = constantParts(path)[:1]
	}
	shape := " " + string(kind) + " " + strings.Join(parts, "#")
	if o.known[r.Service+shape] || o.known[r.Machine+"/"+shape] {
		return
	}
	r.Moment.Text = parts[0]
	if isText && o.phase == Faulty {
		r.Moment.Text = distinctive(parts, o.texts[r.Service])
	}
	if isText {
		o.texts[r.Service] = append(o.texts[r.Service], whole)
	}
	switch {
	case o.phase == Faulty:
		o.known[r.Machine+"/"+shape] = true
		if (!isText || r.Moment.Text != "") && !o.HasSecret(whole) {
			r.At, r.OfRecord = r.At-o.since, kind == faults.LinePrinted && o.IDs != nil && o.IDs.MatchString(whole)
			o.add(r)
		}
	case kind == faults.NamedRequest && (o.phase == Starting || slices.Contains(starting, r.Class)): // a recovery repeats these
	case kind != faults.TimedOut && kind != faults.Exited:
		o.known[r.Service+shape] = true
		if kind == faults.LineReached && o.phase == Working && !r.Handler {
			o.lines[r.Service] = append(o.lines[r.Service], whole)
		}
	}
}

// handshakes begin each connection.
var handshakes = []string{"api-versions", "sasl-handshake", "sasl-authenticate"}

// ClassOf returns the class of a Kafka request, or "" if faults have none for it.
func ClassOf(key int16) string {
	if c := xslices.Find(plan.HoldClasses, func(c *plan.HoldClass) bool { return c.Key == key }); c != nil {
		return c.Name
	}
	return ""
}

// together is the time within which the lines of code, the output and the timeouts of a machine are one reaction.
const together = 20 * clock.Millisecond

// add keeps the most telling one of the reactions that come together. Each request and each handler is one of its own.
func (o *Observer) add(r Reaction) {
	for i, old := range slices.Backward(o.reactions) {
		if old.At < r.At-together || r.isSent() {
			break
		} else if old.Machine != r.Machine || old.isSent() || old.Handler && r.Handler {
			continue
		}
		if r.weight() > old.weight() {
			o.reactions[i] = r
		}
		return
	}
	if len(o.reactions) < mostReactions || r.Handler {
		o.reactions = append(o.reactions, r)
	}
}

func (r Reaction) isSent() bool {
	return r.Moment.Kind == faults.NamedRequest || r.Moment.Kind == faults.StatementSent
}

// weight decides which one of the reactions that come together gives them their name.
func (r Reaction) weight() int {
	switch kind := r.Moment.Kind; {
	case r.Handler:
		return 40
	case r.OfRecord:
		return 30
	case kind == faults.TimedOut && (r.Node != "" || slices.Contains([]string{"Produce", "OffsetCommit", "EndTxn"}, r.Moment.Text)):
		return 18
	case kind == faults.TimedOut: // of a connection to a broker, or of a request that the client repeats by itself
		return -10
	case kind == faults.LineReached:
		return 15
	case kind == faults.Exited:
		return 12
	}
	return 10
}

// longestText is the beginning of a line or a statement that decides its shape.
const longestText = 400

// constantParts returns the parts of a text between its words that have a digit, which are its times, numbers and ids.
func constantParts(text string) (parts []string) {
	from, word, variable := 0, 0, false
	for i, c := range text + " " {
		if unicode.IsLetter(c) || unicode.IsDigit(c) || c == '_' || c == '-' {
			variable = variable || unicode.IsDigit(c)
			continue
		}
		if variable {
			parts, from = append(parts, text[from:word]), i
		}
		_, size := utf8.DecodeRuneInString(text[min(i, len(text)):])
		word, variable = i+size, false
	}
	return append(parts, text[from:])
}

// distinctive returns some consecutive words of a text that occur in no earlier text, or "". A moment selects the text by these words.
func distinctive(parts, earlier []string) string {
	const shortest, longest = 3, 48
	parts = slices.SortedStableFunc(slices.Values(parts), func(a, b string) int { return cmp.Compare(len(b), len(a)) })
	for _, part := range parts {
		words := letters.FindAllStringIndex(part, -1)
		for i, first := range words {
			end := first[1]
			for _, w := range words[i:] {
				if w[1]-first[0] <= longest {
					end = w[1]
				}
			}
			text := part[first[0]:end]
			if len(text) >= shortest && !slices.ContainsFunc(earlier, func(old string) bool { return strings.Contains(old, text) }) {
				return text
			}
		}
	}
	return ""
}

var letters = regexp.MustCompile(`\pL+`)
