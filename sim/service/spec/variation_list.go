package spec

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/service"
)

// The unusual values. The text has characters of two, three and four bytes in UTF-8.
const (
	unusualText  = `"Zoë 東京 🙂"`
	beyondInt32  = "2147483648"
	mostInt32    = "2147483647"
	beyondDouble = "9007199254740993"
)

// largestVaried limits the values whose fields are varied, because each variation is encoded once before the run.
const largestVaried = 32 << 10

// What the name of a field says. A kind has few valid values, and a service cannot work without it.
var (
	kindName   = regexp.MustCompile(`(?i)(type|kind|status|state|action|event|currency|version|schema|method|unit|^op)$`)
	idName     = regexp.MustCompile(`(?i:(^|[_-])(id|key)|uuid)$|[a-z](Id|ID|Key)$`)
	amountName = regexp.MustCompile(`(?i)amount|cents|price|total|quantity|qty|value`)
	timeName   = regexp.MustCompile(`(?i:time|date|^ts|_ts|_ms|^at$|_at$|^t$)|At$`)
	isNumber   = regexp.MustCompile(`^-?\d+(\.\d+)?([eE][-+]?\d+)?$`)
)

// Variations returns those that the templates and schemas of the loads allow.
func (s *Spec) Variations() (all []service.Input) {
	templates := s.variable()
	several := slices.ContainsFunc(templates, func(c Change) bool { return c.Part.label() != templates[0].Part.label() })
	seen := map[[2]string]bool{} // ChangeFor finds only the first template with a field
	for _, c := range templates {
		for _, list := range s.candidates(c) {
			key := [2]string{c.Part.label(), list[0].Field}
			if seen[key] {
				continue
			}
			seen[key] = true
			for _, x := range s.possible(c, list) {
				if several {
					x.In = c.Part.label()
				}
				all = append(all, x)
			}
		}
	}
	// A large number or a time that is ahead stops more services than the rest, and would hide that.
	last := func(x service.Input) int {
		return xslices.Count([]bool{x.Shift > 0, x.Value == beyondInt32, x.Value == mostInt32}, func(is bool) bool { return is })
	}
	slices.SortStableFunc(all, func(a, b service.Input) int { return cmp.Compare(last(a), last(b)) })
	return all
}

// possible returns the variations of one field that fit the schema.
func (s *Spec) possible(c Change, list []service.Input) (kept []service.Input) {
	has := func(value string) bool {
		return slices.ContainsFunc(kept, func(x service.Input) bool { return x.Shift == 0 && x.Value == value })
	}
	for _, x := range list {
		c.Variation, c.Valid = x.Variation, false
		if x.Shift == 0 && has(x.Value) || x.Value == mostInt32 && has(beyondInt32) && x.Situation != service.ValidValues {
			continue
		}
		err := s.completeChange(&c)
		switch {
		case err != nil:
			continue
		case c.Valid:
			x.Situation, x.Valid, x.Rare = service.ValidValues, true, false
		case x.Situation == service.ValidValues:
			x.Situation = service.UnusualValues
		}
		kept = append(kept, x)
	}
	return kept
}

// candidates returns the variations of each field of a template, whether its schema allows them or not.
func (s *Spec) candidates(c Change) (lists [][]service.Input) {
	sample, template := c.sample(), c.Part.Templates[c.Line].Value.Text
	fields, ids := fieldsIn(sample), s.idFields(c)
	if len(fields) > 0 {
		template = "" // its placeholders are in fields
	}
	for _, f := range fields {
		if len(sample) <= largestVaried && !slices.Contains(ids, f.name()) {
			lists = append(lists, c.candidatesOf(f))
		}
	}
	for _, name := range c.placeholdersIn(template) {
		if name == "{{random}}" {
			lists = append(lists, numberInputs(field{[]string{name}, "1"}))
		} else {
			lists = append(lists, service.TimeInputs(name))
		}
	}
	if c.Part.Topic != "" {
		lists = append(lists, service.TimeInputs(service.Timestamp))
	}
	return xslices.Filter(lists, func(list []service.Input) bool { return len(list) > 0 })
}

func (f field) input(situation, value string, rare bool) service.Input {
	return service.Input{Variation: service.Variation{Field: f.name(), Value: value}, Situation: situation, Rare: rare}
}

func numberInputs(f field) []service.Input {
	return xslices.Map([]string{"0", beyondInt32, mostInt32, beyondDouble}, func(n string) service.Input {
		return f.input(service.UnusualValues, f.like(n), n == beyondDouble)
	})
}

func (c Change) candidatesOf(f field) (list []service.Input) {
	name, text := f.path[len(f.path)-1], f.text()
	if schema := c.Part.ValueFormat.schema; schema != nil {
		list = xslices.Map(schema.Allowed(f.path).Numbers, func(n string) service.Input { return f.input(service.ValidValues, n, false) })
	}
	_, isTime := shifted(text, 0)
	isTime = isTime && (!isNumber.MatchString(text) || timeName.MatchString(name) || strings.HasPrefix(text, strconv.FormatInt(DefaultDate.Unix(), 10)))
	isCode := kindName.MatchString(name) || idName.MatchString(name) || text == strings.ToUpper(text) && text != strings.ToLower(text) && f.isText()
	switch {
	case isTime:
		list = append(list, service.TimeInputs(f.name())...)
	case isCode:
	case isNumber.MatchString(text):
		list = append(list, numberInputs(f)...)
	case f.isText():
		list = append(list, f.input(service.UnusualValues, unusualText, false))
	}
	// A service mostly needs the amounts, times and codes of its records, and a malformed record already shows what it does without them.
	isAmount := isNumber.MatchString(text) && (amountName.MatchString(name) || !c.isLiteral(f))
	needed := isTime || isCode || isAmount || c.Part.ValueFormat.schema != nil
	if name != "0" {
		list = append(list, f.input(service.MissingValues, "", needed), f.input(service.MissingValues, "null", needed))
	}
	if empty := map[byte]string{'"': `""`, '[': "[]"}[f.json[0]]; empty != "" {
		list = append(list, f.input(service.MissingValues, empty, isTime || isCode || isNumber.MatchString(text)))
	}
	return xslices.Filter(list, func(x service.Input) bool { return x.Value != f.json || x.Situation == service.ValidValues })
}

// isLiteral reports whether the template has a field without a placeholder.
func (c Change) isLiteral(f field) bool {
	return fieldIn(masked(c.Part.Templates[c.Line].Value.Text), f.name()).json == f.json
}

// idFields returns the fields by which a service or a promise may know a record, and those that contain them. A schema generates
// the id for each string, so only the first of those counts.
func (s *Spec) idFields(c Change) (names []string) {
	x, given := c.Part.sample(c.Line, sampleNumber, DefaultDate), c.Part.RecordWith(c.Line, c.sampleValues()).Value.Text
	ids, found := []string{x.ID, x.Key, x.UUID, strconv.Itoa(x.N)}, map[string]bool{}
	sized := sizedValuesIn(c.Part.Templates[c.Line].Value.Text, sampleNumber)
	for _, f := range fieldsIn(c.sample()) {
		text := f.text()
		if isContainer(f.json) || text == ids[3] && amountName.MatchString(f.name()) {
			continue
		}
		isID := slices.Contains(ids, text) && (!found[text] || fieldIn(given, f.name()).path != nil)
		hasID := strings.Contains(text, x.ID)
		selected := slices.ContainsFunc(s.Promises, func(p *Promise) bool { return strings.Replace(p.By.Text, " $.", " ", 1) == "field "+f.name() })
		hasSizedID := slices.ContainsFunc(sized, func(id string) bool { return strings.Contains(text, id) })
		if isID || hasSizedID || hasID && !found[x.ID] || selected {
			for i := range f.path {
				names = append(names, strings.Join(f.path[:i+1], "."))
			}
		}
		found[text], found[x.ID] = true, found[x.ID] || hasID
	}
	return names
}
