package spec

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"trial/internal/file/input"
	"trial/internal/file/textfile"
	"trial/internal/file/yamlfile"
	"trial/sim/service/promise"
)

// ReadFile reads the file of a trial, or a Compose file. The caller completes the spec.
func ReadFile(name string) (*Spec, error) {
	r, err := newReader(name)
	if err != nil {
		return nil, err
	}
	root, err := r.open(name)
	if err != nil {
		return nil, err
	}
	if root.isCompose() {
		return ReadProject(name)
	}
	if files := root.get("include"); files.given() {
		files.includeAll()
	}
	root.spec(r.spec)
	return r.finish()
}

func newReader(name string) (*reader, error) {
	dir, err := filepath.Abs(filepath.Dir(name))
	if err != nil {
		return nil, err
	}
	return &reader{spec: &Spec{Dir: dir, variables: newVariables(dir)}, mounted: map[string]string{}, places: map[string]Place{}}, nil
}

// open returns the content of a file.
func (r *reader) open(name string) (value, error) {
	text, err := textfile.ReadText(name, "this file", yamlfile.MostBytes)
	if err != nil {
		return value{}, input.Wrong(err)
	}
	doc, err := onlyDocument(name, text)
	if err != nil {
		return value{}, err
	}
	root := value{r: r, file: name}.child(doc)
	r.root = cmp.Or(r.root, root)
	return root, nil
}

// finish reads the services. They come last, because they change those of a project, and their commands depend on the registry.
func (r *reader) finish() (*Spec, error) {
	s, root := r.spec, r.root
	if r.err == nil {
		r.err = r.loadProject()
	}
	if r.err != nil {
		return nil, r.err
	}
	for _, e := range r.services {
		r.addService(e)
	}
	for _, v := range s.Services {
		r.readPlatform(v)
	}
	s.linkProject()
	r.err = cmp.Or(r.err, s.linkLoads())
	s.Notes = append(s.Notes, s.variables.notes...)
	if len(s.Services) == 0 {
		root.failf("the file has no services; add one with its command")
	}
	return s, r.err
}

// onlyDocument returns the content of the one YAML document of a file that is not empty.
func onlyDocument(name, text string) (*yaml.Node, error) {
	doc, err := yamlfile.Parse(text)
	if err != nil {
		return nil, input.Wrong(yamlfile.In(name, err))
	} else if len(doc.Content) == 0 {
		return nil, input.Errorf("%s is empty; it needs the keys services, load and promises", name)
	}
	return doc.Content[0], nil
}

func (v value) spec(s *Spec) {
	v.fields("the file", fields{
		"topics": func(v value) { v.named(func(name string, v value) { s.setTopic(v.topic(name)) }) },
		"groups": func(v value) { v.pairs(func(name string, v value) { s.Groups = append(s.Groups, v.group(name)) }) },
		"services": func(v value) {
			v.pairs(func(name string, v value) { v.r.services = append(v.r.services, entry{name, v}) })
		},
		"volumes": func(v value) { v.pairs(func(_ string, v value) { v.namedVolume() }) },
		"load": func(v value) {
			s.Loads = nil // of an included file
			v.items(func(v value) { s.Loads = append(s.Loads, v.load()) })
		},
		"promises": func(v value) {
			s.Promises = nil
			s.AllowsCrashLoops = false
			v.named(func(name string, v value) {
				if kind, _ := ParseKind(name); kind == promise.NoCrashLoop && !v.isNull() && !v.yes() {
					s.AllowsCrashLoops = true
				} else {
					s.Promises = append(s.Promises, v.promise(name))
				}
			})
		},
		"faults": func(v value) { s.Faults, s.FaultsPlace = v.faults(), v.place() },
		"rounds": func(v value) { s.Rounds = v.number(1, MostRounds) },
		"situations": func(v value) {
			s.SituationsPlace = v.place()
			v.items(func(v value) { s.Situations = append(s.Situations, v.text()) })
		},
		"endpoint": func(v value) { v.endpoint(s) },
		"kafka": func(v value) {
			v.fields("kafka", fields{"brokers": func(v value) { s.Brokers = v.number(1, mostBrokers) }, "config": func(v value) { s.Configs = v.texts() },
				"users":   func(v value) { v.users(s) },
				"release": func(v value) { s.Release = v.text() },
				"engine":  func(v value) { s.Engine, s.EnginePlace = s.engineInFile(v.text()), v.place() }})
		},
		"schema_registry": func(v value) {
			s.Registry = v.Kind == yaml.MappingNode || v.yes()
			s.Plain = !s.Registry && v.given()
			if v.Kind == yaml.MappingNode {
				v.pairs(func(subject string, v value) {
					s.Schemas = append(s.Schemas, Schema{Place: v.place(), Subject: subject, File: v.text()})
				})
			}
		},
		"include":   func(value) {}, // see includeAll
		"profiles":  func(v value) { v.r.project.Profiles = v.list() },
		"leave_out": func(v value) { v.r.project.LeaveOut = append(v.r.project.LeaveOut, v.list()...) },
		"version":   nil, "name": nil,
	})
	s.Registry = s.Registry || s.HasFraming()
}

func (v value) faults() string {
	var parts []string
	v.items(func(v value) { parts = append(parts, v.text()) })
	return strings.Join(parts, "\n")
}

// setTopic adds a topic. It replaces one of an included file.
func (s *Spec) setTopic(t Topic) {
	s.Topics = append(slices.DeleteFunc(s.Topics, func(old Topic) bool { return old.Name == t.Name }), t)
}

func (v value) topic(name string) Topic {
	t := Topic{Place: v.place(), Name: name}
	v.fields("a topic", fields{
		"partitions": func(v value) { t.Partitions = v.number(1, mostPartitions) },
		"replicas":   func(v value) { t.Replicas = v.number(1, mostBrokers) },
		"config":     func(v value) { t.Configs = v.texts() },
		"schema":     func(v value) { t.ValueFormat = v.format() },
		"key_schema": func(v value) { t.KeyFormat = v.format() },
	})
	return t
}

func (v value) group(name string) Group {
	g := Group{Place: v.place(), Name: name}
	v.fields("a group", fields{"config": func(v value) { g.Configs = v.texts() }})
	return g
}
