package spec

import (
	"maps"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

func (v value) format() (f Format) {
	if v.Kind != yaml.MappingNode {
		return Format{File: v.text()}
	}
	text := func(to *string) func(value) { return func(v value) { *to = v.text() } }
	v.fields("a schema", fields{"file": text(&f.File), "message": text(&f.Message), "subject": text(&f.Subject)})
	return f
}

// contentFields returns the YAML keys that a load and a step have in common.
func contentFields(l *Load) fields {
	text := func(to *string) func(value) { return func(v value) { *to = v.text() } }
	body := func(v value) { l.Value = v.json(0) }
	return fields{
		"topic": text(&l.Topic), "service": text(&l.Service), "request": text(&l.Request), "database": text(&l.Database),
		"value": body, "body": body,
		"sql":        func(v value) { l.SQL = v.raw() },
		"key":        func(v value) { l.Key = v.json(0) },
		"headers":    func(v value) { l.Headers = v.texts() },
		"schema":     func(v value) { l.ValueFormat = v.format() },
		"key_schema": func(v value) { l.KeyFormat = v.format() },
		"timeout":    func(v value) { l.Timeout = v.duration() },
		"status":     func(v value) { v.items(func(v value) { l.Statuses = append(l.Statuses, v.number(200, 599)) }) },
		"take":       func(v value) { v.pairs(func(name string, v value) { l.Take = append(l.Take, v.pick(v.raw(), name)) }) },
	}
}

func (v value) pick(selector, text string) Pick {
	what, name, _ := strings.Cut(selector, " ")
	switch name = strings.TrimSpace(name); {
	case what == "field" && name != "":
		return Pick{Text: text, Field: strings.TrimPrefix(name, "$.")}
	case what == "header" && name != "":
		return Pick{Text: text, Header: name}
	case selector != "body":
		v.failf("%q is not a part of a response; write body, header NAME or field PATH, as in \"field order.id\"", selector)
	}
	return Pick{Text: text}
}

func (v value) step() *Load {
	l := &Load{Place: v.place()}
	known := contentFields(l)
	maps.Copy(known, fields{
		"wait": func(v value) { l.Wait = v.duration() },
		"once": func(v value) { l.Once = v.yes() },
		"until": func(v value) {
			v.pairs(func(selector string, v value) { l.Until = append(l.Until, v.pick(selector, v.raw())) })
		},
	})
	v.inStep = true
	v.fields("a step", known)
	return l
}

func (v value) load() *Load {
	l := &Load{Place: v.place()}
	text := func(to *string) func(value) { return func(v value) { *to = v.text() } }
	known := contentFields(l)
	maps.Copy(known, fields{
		"file": text(&l.File), "entity": text(&l.Entity),
		"aborts":      func(v value) { l.Aborts = v.yes() },
		"after":       func(v value) { l.After = v.duration() },
		"steps":       func(v value) { v.items(func(v value) { l.Steps = append(l.Steps, v.step()) }) },
		"command":     func(v value) { l.Command = v.command() },
		"working_dir": text(&l.Dir),
		"environment": func(v value) { v.pairs(func(name string, v value) { l.Env = append(l.Env, name+"="+v.text()) }) },
		"concurrency": func(v value) { l.Concurrency = v.number(1, mostConcurrency) },
		"repeat":      func(v value) { l.Repeat = map[bool]Repetition{true: Always, false: Never}[v.yes()] },
		"acked": func(v value) {
			v.literal = true
			l.Acked = v.text()
			if re := v.pattern(); re != nil && re.NumSubexp() == 0 {
				v.failf("acked needs a capture group for the id, as in 'created order (\\S+)'")
			}
		},
		"keys": func(v value) { l.Keys = v.number(1, 100_000) },
		"rate": func(v value) {
			var err error
			if l.Rate, err = strconv.ParseFloat(strings.TrimSuffix(v.text(), "/s"), 64); err != nil || !(l.Rate > 0) {
				v.failf("%q is not a rate; write a number per second, such as 10", v.text())
			}
		},
	})
	v.fields("a load", known)
	return l
}
