package spec

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/formats"
)

// Format is the schema of the keys or the values of a load.
type Format struct {
	File    string
	Message string // of Protobuf
	Subject string // the default is the topic with -key or -value

	schema *formats.Schema
	id     int  // it is the same in each run
	plain  bool // records have no framing
}

// readFormats compiles the schemas of a load.
func (s *Spec) readFormats(l *Load) error {
	for i, f := range l.formats() {
		if *f == (Format{}) {
			continue
		} else if l.Topic == "" {
			return l.Errorf("only records for a topic can have a schema")
		}
		err := s.readFormat(l.Place, f)
		if err != nil {
			return err
		}
		f.Subject, f.plain = cmp.Or(f.Subject, l.Topic+[]string{"-key", "-value"}[i]), s.Plain
	}
	return nil
}

func (s *Spec) readFormat(at Place, f *Format) (err error) {
	if *f == (Format{}) {
		return nil
	} else if f.File == "" {
		return at.Errorf("a schema needs its file, such as order.avsc, order.proto or order.json")
	}
	f.schema, err = formats.Read(s.path(f.File), f.Message)
	if err != nil {
		return at.Errorf("%s: %v", f.File, err)
	}
	return nil
}

func (l *Load) formats() []*Format { return []*Format{&l.KeyFormat, &l.ValueFormat} }

// HasFraming reports whether a load needs the registry.
func (s *Spec) HasFraming() bool {
	return !s.Plain && slices.ContainsFunc(s.LoadsAndSteps(), func(l *Load) bool { return l.KeyFormat.File+l.ValueFormat.File != "" })
}

// checkEncoding encodes each template of a load once, so that most mistakes show before a run.
func (l *Load) checkEncoding() error {
	if l.KeyFormat.schema == nil && l.ValueFormat.schema == nil {
		return nil
	}
	for i := range l.Templates {
		_, err := l.Encoded(l.Record(i, i+1, DefaultDate), i, i+1, DefaultDate)
		if err != nil {
			return err
		}
	}
	return nil
}

// Encoded returns a record of Load.record with the schemas of the load.
func (l *Load) Encoded(x Template, i, n int, now time.Time) (Template, error) {
	ofValue := l.sample(i, n, now)
	ofKey := ofValue
	if l.Keys > 0 { // all fields of a generated key follow from its number
		ofKey = l.sample(i, 1+i%l.Keys, DefaultDate)
		ofKey.ID = ofKey.Key
	}
	err := cmp.Or(l.KeyFormat.encode(&x.Key, ofKey), l.ValueFormat.encode(&x.Value, ofValue))
	if err != nil {
		return x, l.Errorf("record %d does not fit %v", i+1, err)
	}
	return x, nil
}

// generatesTimes reports whether the schema of the values adds the time of the sending.
func (l *Load) generatesTimes() bool {
	x := l.Record(0, 1, DefaultDate)
	early, _ := l.Encoded(x, 0, 1, DefaultDate)
	late, _ := l.Encoded(x, 0, 1, DefaultDate.Add(time.Hour))
	return early.Value != late.Value
}

func (f *Format) encode(p *Part, sample formats.Sample) error {
	if f.schema == nil || p.Null || p.binary {
		return nil
	}
	data, err := f.bytesOf(p.Text, sample)
	if err != nil {
		return fmt.Errorf("%s: %w", f.File, err)
	}
	*p = Part{Text: string(data), binary: true}
	return nil
}

func (f *Format) bytesOf(template string, sample formats.Sample) ([]byte, error) {
	if f.plain {
		return f.schema.EncodePlain(template, sample)
	}
	return f.schema.Encode(f.id, template, sample)
}

func (s *Spec) readSchemas() (err error) {
	for i := range s.Schemas {
		x := &s.Schemas[i]
		x.text, err = s.readFile(x.Place, x.File)
		if err != nil {
			return err
		}
	}
	_, err = s.NewRegistry(func(f *Format, id int) { f.id = id })
	return err
}

// NewRegistry returns a registry with the schemas of the file and of the loads. registered gets the ids of the latter.
func (s *Spec) NewRegistry(registered func(f *Format, id int)) (*formats.Registry, error) {
	registry := formats.NewRegistry()
	for _, x := range s.Schemas {
		err := registry.AddText(x.Subject, x.File, x.text)
		if err != nil {
			return nil, x.Errorf("%s: %v", x.File, err)
		}
	}
	for _, l := range s.LoadsAndSteps() {
		for _, f := range xslices.Filter(l.formats(), func(f *Format) bool { return f.schema != nil && !f.plain }) {
			id, err := registry.Add(f.Subject, f.schema)
			if err != nil {
				return nil, l.Errorf("%s: %v", f.File, err)
			}
			registered(f, id)
		}
	}
	return registry, nil
}

// DefaultDate is fixed, because a run depends on it.
var DefaultDate = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
