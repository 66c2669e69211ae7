package spec

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"
)

// field is a part of a value in JSON. An element of a list has its index as its name.
type field struct {
	path []string
	json string
}

// name returns the path as a variation has it.
func (f field) name() string { return strings.Join(f.path, ".") }

// text returns a string without its quotes, and any other value as it is.
func (f field) text() string { return PartOf(cmp.Or(f.json, "null")).Text }

func (f field) isText() bool { return f.json[0] == '"' }

func isContainer(text string) bool {
	return strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[")
}

// Variations look at the first mostFields of a value, down to mostFieldDepth.
const mostFields, mostFieldDepth = 200, 8

// fieldsIn returns the fields of an object or a list, each before those in it. The first element of a list stands for all.
func fieldsIn(text string) (all []field) {
	var add func(path []string, text string)
	add = func(path []string, text string) {
		if !isContainer(text) || len(path) == mostFieldDepth {
			return
		}
		for i, m := range membersOf(text) {
			if len(all) == mostFields || text[0] == '[' && i > 0 {
				return
			} else if text[0] == '[' {
				m.name = "0"
			}
			f := field{append(slices.Clip(path), m.name), m.json}
			all = append(all, f)
			add(f.path, f.json)
		}
	}
	if text = strings.TrimSpace(text); json.Valid([]byte(text)) {
		add(nil, text)
	}
	return all
}

// fieldIn returns the field with a name. Its path is nil if there is none.
func fieldIn(text, name string) field {
	all := fieldsIn(text)
	if i := slices.IndexFunc(all, func(f field) bool { return f.name() == name }); i >= 0 {
		return all[i]
	}
	return field{}
}

// withField gives a field of fieldsIn another value, or removes it if that is "". The other fields keep their order.
func withField(text string, path []string, value string) string {
	if len(path) == 0 {
		return value
	}
	text = strings.TrimSpace(text)
	var parts []string
	for i, m := range membersOf(text) {
		label := Quoted(m.name) + ":"
		if text[0] == '[' {
			m.name, label = strconv.Itoa(i), ""
		}
		if m.name == path[0] {
			m.json = withField(m.json, path[1:], value)
		}
		if m.json != "" {
			parts = append(parts, label+m.json)
		}
	}
	return text[:1] + strings.Join(parts, ",") + text[len(text)-1:]
}

// shifted moves a time, and keeps its form. That is a date with or without a time of day, or a number of seconds, milliseconds,
// microseconds or nanoseconds since 1970. It returns false for other text.
func shifted(text string, by time.Duration) (string, bool) {
	whole, fraction, _ := strings.Cut(text, ".")
	if n, err := strconv.ParseInt(whole, 10, 64); err == nil {
		unit := map[int]time.Duration{10: time.Second, 13: time.Millisecond, 16: time.Microsecond, 19: time.Nanosecond}[len(whole)]
		if unit == 0 || whole[0] != '1' && whole[0] != '2' || strings.Trim(fraction, "0123456789") != "" {
			return "", false
		}
		return strconv.FormatInt(n+int64(by/unit), 10) + text[len(whole):], true
	}
	for _, layout := range []string{"2006-01-02T15:04:05", time.DateTime, time.DateOnly} {
		at, err := time.Parse(layout, text[:min(len(text), len(layout))])
		if err == nil {
			return at.Add(by).Format(layout) + text[len(layout):], true // the fraction and the zone stay
		}
	}
	return "", false
}
