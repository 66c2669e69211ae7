package spec

import (
	"cmp"

	"trial/internal/data/xslices"
	"trial/sim/service/promise"
)

// Without the framing of a registry a record does not name its schema, so its topic does.

func (s *Spec) readTopicFormats() error {
	for i := range s.Topics {
		t := &s.Topics[i]
		err := cmp.Or(s.readFormat(t.Place, &t.KeyFormat), s.readFormat(t.Place, &t.ValueFormat))
		if err != nil {
			return err
		}
		for _, l := range s.LoadsAndSteps() {
			if l.Topic != t.Name {
				continue
			} else if t.ValueFormat.File != "" && !t.ValueFormat.plain && l.ValueFormat.File+l.File == "" {
				return t.Errorf("the schema of a topic only decodes its records; to send them in that format, give it to the load for %s", t.Name)
			} else if s.Plain {
				t.KeyFormat, t.ValueFormat = cmp.Or(t.KeyFormat, l.KeyFormat), cmp.Or(t.ValueFormat, l.ValueFormat)
			}
		}
	}
	return nil
}

// DecodePlain returns a record with JSON in place of the formats of its topic.
func (s *Spec) DecodePlain(x promise.Record) promise.Record {
	if t := xslices.Find(s.Topics, func(t *Topic) bool { return t.Name == x.Topic }); t != nil {
		x.Key, x.Value = t.KeyFormat.schema.DecodePlain(x.Key), t.ValueFormat.schema.DecodePlain(x.Value)
	}
	return x
}

// PlainStrings returns the strings of a value that may be in the format of a plain load, with an unknown schema. If some of them
// are ids, it returns only those.
func (s *Spec) PlainStrings(value string, isID func(string) bool) (all []string) {
	for _, t := range s.Topics {
		if !t.ValueFormat.plain {
			continue
		}
		ids, others := t.ValueFormat.schema.StringsIn(value, isID)
		if len(ids) > 0 {
			return ids
		}
		all = append(all, others...)
	}
	return all
}
