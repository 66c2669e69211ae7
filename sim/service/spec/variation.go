package spec

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service"
)

// Change is a variation with the record that it applies to.
type Change struct {
	service.Variation
	// Part is the load or the step that sends the record, and Load the load that it belongs to.
	Load, Part *Load
	Line       int // the index of its template
	// Valid says that the schema declares the record valid, so the promises cover it.
	Valid bool
	path  []string // of the field; nil for a placeholder or the timestamp
}

// mostLines of a file have their fields varied.
const mostLines = 20

// sampleNumber is the {{n}} of the records by which variations are checked. A template is unlikely to have it by itself.
const sampleNumber = 918273

// variable returns a change without a variation for each template that can be varied. A command owns its values, and a step that
// runs once serves all units.
func (s *Spec) variable() (all []Change) {
	for _, l := range s.Loads {
		parts := l.Steps
		if parts == nil && !l.IsCommand() {
			parts = []*Load{l}
		}
		for _, part := range xslices.Filter(parts, func(part *Load) bool { return !part.Once }) {
			for line := range min(len(part.Templates), mostLines) {
				all = append(all, Change{Load: l, Part: part, Line: line})
			}
		}
	}
	return all
}

// label is what a variation calls a load or a step.
func (l *Load) label() string { return cmp.Or(l.Topic, l.Request, l.Service) }

// errNoField says that another template may fit.
var errNoField = errors.New("no such field")

// ChangeFor returns the change of the first record that has the field of a variation.
func (s *Spec) ChangeFor(v service.Variation) (*Change, error) {
	var labels, names []string
	for _, c := range s.variable() {
		labels = xslices.AppendNew(labels, c.Part.label())
		if v.In != "" && v.In != c.Part.label() {
			continue
		}
		c.Variation = v
		err := s.completeChange(&c)
		if !errors.Is(err, errNoField) {
			return &c, err
		}
		names = xslices.Union(names, c.names())
	}
	switch {
	case labels == nil:
		return nil, errors.New("a load command generates its own records; use a workload with topic:, request:, steps: or sql: instead")
	case v.In != "" && !slices.Contains(labels, v.In):
		return nil, fmt.Errorf("there is no workload for %q; write %s", v.In, phrase.List(xslices.Map(labels, Quoted), "or"))
	}
	return nil, fmt.Errorf("the workload has no field %s; it has %s", v.Field, cmp.Or(phrase.List(names[:min(len(names), 20)], "and"), "none that can be varied"))
}

// names returns what can be varied in the record of a change.
func (c Change) names() []string {
	names := append(xslices.Map(fieldsIn(c.sample()), field.name), c.placeholdersIn(c.Part.Templates[c.Line].Value.Text)...)
	if c.Part.Topic != "" {
		names = append(names, service.Timestamp)
	}
	return names
}

// placeholdersIn returns the placeholders for times and amounts that a value has, or another part of the record except its key.
func (c Change) placeholdersIn(value string) (found []string) {
	if !c.hasValue() {
		value = ""
	}
	texts := []string{value, c.Part.Request, c.Part.SQL}
	for _, h := range c.Part.Templates[c.Line].Headers {
		texts = append(texts, h.Value.Text)
	}
	for _, m := range Placeholder.FindAllStringSubmatch(strings.Join(texts, " "), -1) {
		if slices.Contains([]string{"time", "ms", "random"}, m[1]) {
			found = xslices.AppendNew(found, "{{"+m[1]+"}}")
		}
	}
	return found
}

func (c Change) hasValue() bool {
	l, value := c.Part, c.Part.Templates[c.Line].Value
	return l.SQL == "" && !value.Null && !value.binary && (!l.Reads() || l.Value+l.File != "")
}

// sampleValues are the placeholders of the sample. What steps take from responses counts as an id.
func (c Change) sampleValues() func(string) (string, bool) {
	own := c.Part.Values(c.Line, sampleNumber, DefaultDate)
	return func(name string) (string, bool) {
		switch id, _ := own("id"); {
		case !slices.Contains(c.Part.taken, name):
			return own(name)
		case strings.HasSuffix(name, AsJSON):
			return Quoted(id), true
		default:
			return id, true
		}
	}
}

// sample returns the value of a record without the change, with the fields that its schema generates.
func (c Change) sample() string {
	if !c.hasValue() {
		return ""
	}
	return c.Part.WithGenerated(c.Part.RecordWith(c.Line, c.sampleValues()).Value.Text, c.Line, sampleNumber, DefaultDate)
}

// WithGenerated adds the fields that the schema of the load generates to a value.
func (l *Load) WithGenerated(value string, i, n int, now time.Time) string {
	if l.ValueFormat.schema == nil {
		return value
	}
	text, err := l.ValueFormat.schema.Complete(value, l.sample(i, n, now))
	if err != nil { // Encoded reports it
		return value
	}
	return text
}

// completeChange finds the field of a change, and checks that the record can be sent.
func (s *Spec) completeChange(c *Change) error {
	if !slices.Contains(c.names(), c.Field) {
		return errNoField
	}
	f := fieldIn(c.sample(), c.Field)
	c.path = f.path
	_, isTime := shifted(f.text(), 0)
	switch {
	case c.Shift != 0 && (c.path != nil && !isTime || c.Field == "{{random}}"):
		return fmt.Errorf("%s is not a timestamp; give it a value, as in: with %[1]s=0", c.Field)
	case c.path == nil && c.Shift == 0 && c.Value == "":
		return fmt.Errorf("a placeholder cannot be absent; give it a value, as in: with %s=0", c.Field)
	case c.Part.ValueFormat.schema == nil:
		return nil
	}
	x := c.Apply(c.Part, c.Part.RecordWith(c.Line, c.Values(c.Part, c.sampleValues())), c.Line, sampleNumber, DefaultDate)
	sent, err := c.Part.ValueFormat.schema.Complete(x.Value.Text, c.Part.sample(c.Line, sampleNumber, DefaultDate))
	if err != nil {
		return fmt.Errorf("the record does not fit %s: %w", c.Part.ValueFormat.File, err)
	} else if c.path == nil {
		return nil
	}
	if c.removes() && fieldIn(sent, c.Field).json != c.Value {
		return fmt.Errorf("%s has no record %s", c.Part.ValueFormat.File, c.How())
	}
	c.Valid = s.isValid(c)
	return nil
}

// removes reports whether the field becomes absent or null.
func (c Change) removes() bool { return c.Shift == 0 && (c.Value == "" || c.Value == "null") }

// isValid reports whether the description proves that a service must process the record of a change. A line of a file may be
// invalid as a repeat or out of its turn, and a promise that names a field relies on it.
func (s *Spec) isValid(c *Change) bool {
	l, allowed := c.Load, c.Part.ValueFormat.schema.Allowed(c.path)
	switch {
	case l.Finite || len(l.Templates) > 1 && !l.OwnKeys || slices.Contains(s.idFields(*c), c.Field):
		return false
	case c.removes():
		return (c.Value == "" && allowed.Absent || c.Value != "" && allowed.Null) && !s.promisesName(c.path[len(c.path)-1])
	}
	return slices.Contains(allowed.Numbers, c.Value)
}

// promisesName reports whether an expression about the inputs has a word.
func (s *Spec) promisesName(name string) bool {
	word := regexp.MustCompile(`\b` + regexp.QuoteMeta(name) + `\b`)
	return slices.ContainsFunc(s.Promises, func(p *Promise) bool {
		return p.Whole != nil && word.MatchString(p.Whole.Text) ||
			slices.ContainsFunc([]*ItemFormula{p.Where, p.Group, p.Amount}, func(f *ItemFormula) bool { return f != nil && word.MatchString(f.Text) })
	})
}

// Values changes a placeholder of a load or a step, if the change is about one. c may be nil.
func (c *Change) Values(l *Load, values func(string) (string, bool)) func(string) (string, bool) {
	if c == nil || c.Part != l || c.path != nil {
		return values
	}
	return func(name string) (string, bool) {
		text, known := values(name)
		switch {
		case "{{"+name+"}}" != c.Field:
			return text, known
		case c.Shift != 0:
			return shifted(text, time.Duration(c.Shift))
		}
		return PartOf(c.Value).Text, true
	}
}

// Apply changes a field of the i-th record of a load or a step, which is the n-th of the run, if the change is about one. c may be nil.
func (c *Change) Apply(l *Load, x Template, i, n int, now time.Time) Template {
	if c == nil || c.Part != l || c.path == nil {
		return x
	}
	text, value := l.WithGenerated(x.Value.Text, i, n, now), c.Value
	f := fieldIn(text, c.Field)
	if f.path == nil { // a generated record may have another alternative than the sample
		return x
	}
	if c.Shift != 0 {
		moved, isTime := shifted(f.text(), time.Duration(c.Shift))
		if !isTime {
			return x
		}
		value = f.like(moved)
	}
	x.Value.Text = withField(text, f.path, value)
	return x
}

// like returns a number or a time in JSON, with quotes if the field has them.
func (f field) like(text string) string {
	if f.isText() {
		return Quoted(text)
	}
	return text
}

// Skew returns by how much the timestamp of a record of a load or a step differs from the time of its sending. c may be nil.
func (c *Change) Skew(l *Load) clock.Duration {
	if c == nil || c.Part != l || c.path != nil || c.Field != service.Timestamp {
		return 0
	}
	return c.Shift
}
