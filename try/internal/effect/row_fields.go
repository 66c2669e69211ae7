package effect

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/ruling"
)

// fields has the values in some rows, by JSON path or by column. The order of rows and of array elements does not count.
type fields map[string][]string

var (
	columnSeparator = regexp.MustCompile(`[\s,;|]+`)
	// timestamp matches a time of day, a date or a Unix time. Each instance may stamp its own copy, and without faults they often agree.
	timestamp = regexp.MustCompile(`\d\d:\d\d|\d{4}-\d\d-\d\d|\b1\d{9}(\d{3}){0,3}\b`)
)

func fieldsOf(rows []string) fields {
	all := fields{}
	for _, row := range rows {
		var object map[string]any
		decoder := json.NewDecoder(strings.NewReader(row))
		decoder.UseNumber()
		if decoder.Decode(&object) == nil {
			all.add("", object)
			continue
		}
		for i, text := range columnSeparator.Split(row, -1) {
			all.add(fmt.Sprint("column ", i+1), text)
		}
	}
	return all
}

func (f fields) add(path string, value any) {
	switch value := value.(type) {
	case map[string]any:
		for name, inner := range value { // unordered: the values of a path are sorted
			f.add(strings.TrimPrefix(path+"."+name, "."), inner)
		}
	case []any:
		for _, inner := range value {
			f.add(path, inner)
		}
	default:
		f[path] = xslices.Union(f[path], []string{fmt.Sprint(value)})
	}
}

// copies has the rows of one id, by instance.
type copies map[string][]string

// copiesOf returns what the instances printed in the last query, by id. A row that is about several ids counts without its text.
func (t *Tracker) copiesOf(p *spec.Promise) map[string]copies {
	all := map[string]copies{}
	for _, f := range xslices.Filter(t.Flows, func(f *Flow) bool { return f.Promise == p }) {
		about := map[string][]string{}
		for _, x := range xslices.Filter(f.log.Effects, func(x promise.Effect) bool { return !x.Mention }) {
			about[x.Content] = xslices.AppendNew(about[x.Content], x.ID)
		}
		for _, x := range f.log.Effects {
			id := x.ID
			if !f.known[id] { // a load command reports only the ids that were acknowledged
				id = spec.GeneratedID.FindString(id)
			}
			if all[id] == nil {
				all[id] = copies{}
			}
			rows := all[id][f.instance]
			if !x.Mention && len(about[x.Content]) == 1 {
				rows = append(rows, x.Content)
			}
			all[id][f.instance] = rows
		}
	}
	delete(all, "")
	return all
}

// values returns the text of each field, by name and instance. It is "" on an instance whose rows lack the field.
func (c copies) values() map[string]map[string]string {
	all := map[string]map[string]string{}
	for instance, rows := range c { // unordered: it fills a map
		for name, values := range fieldsOf(rows) { // unordered: it fills a map
			if all[name] == nil {
				all[name] = map[string]string{}
			}
			all[name][instance] = strings.Join(xslices.Map(values, strconv.Quote), ", ")
		}
	}
	return all
}

// dissent returns the instances that have the most common value of a field, and the others.
func (c copies) dissent(values map[string]string) (most, others []string) {
	instances := slices.Sorted(maps.Keys(c))
	for _, name := range instances {
		if same := xslices.Filter(instances, func(o string) bool { return values[o] == values[name] }); len(same) > len(most) {
			most = same
		}
	}
	return most, xslices.Filter(instances, func(name string) bool { return !slices.Contains(most, name) })
}

// LearnFields finds the fields on which the instances agree without faults. "each: true" compares those, and a note names the others.
func (t *Tracker) LearnFields() (v ruling.Ruling) {
	promises := xslices.Filter(t.w.Spec.Promises, comparesInstances)
	if len(promises) > 0 && t.query() == nil { // the last query may have come before an update reached all instances
		t.Update()
	}
	for _, p := range promises {
		var seen, local []string
		for _, c := range t.copiesOf(p) { // unordered: Union sorts
			for name, values := range c.values() { // unordered: Union sorts
				seen = xslices.Union(seen, []string{name})
				if _, others := c.dissent(values); len(others) > 0 || slices.ContainsFunc(slices.Collect(maps.Values(values)), timestamp.MatchString) {
					local = xslices.Union(local, []string{name})
				}
			}
		}
		t.agreed[p] = xslices.Filter(seen, func(name string) bool { return !slices.Contains(local, name) })
		if len(local) > 0 {
			v.Notes = append(v.Notes, verdict.Notef("fields-not-compared", "each compares the ids and fields in the rows of %s, except those that hold "+
				"a time, or differ between instances even without faults: %.200s", p.On, phrase.List(local, "and")))
		} else if len(seen) == 0 {
			v.Notes = append(v.Notes, verdict.Notef("fields-not-compared", "each compares only the ids in the rows of %s, because no row "+
				"before the faults was about a single id", p.On))
		}
	}
	return v
}
