package compare

import (
	"cmp"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"

	"trial/internal/text/phrase"
)

// How is the way in which a row differs.
type How string

// The ways.
const (
	Changed  How = "changed"
	Missing  How = "missing"
	Added    How = "added"
	Repeated How = "repeated"
)

// Difference is the first row of a part that differs.
type Difference struct {
	Part Part
	How  How
	// Row is of the run with faults, unless it is Missing. Was is what a Changed row is without faults.
	Row, Was Row
	// Fields are those that have Changed.
	Fields []string

	instead     Row // another version of a Missing row, or nil
	compared    []string
	alike, rows [2]int // with faults, and without
}

// Compare returns the differences between the result of a run with faults and that of one without. A part that only the former has,
// such as a topic for retries, is none.
func (m *Model) Compare(got, want Result) (list []Difference) {
	got, want = m.unmasked(got), m.unmasked(want)
	for _, p := range Parts(want) {
		if m.compares(p) {
			list = append(list, m.differ(p, got[p], want[p], m.fields(p, want[p]), true)...)
		}
	}
	return list
}

// CompareBetween is Compare for a load of which some inputs may have had their effects, all or in part. least is the result
// without these inputs, and most the one with them. It requires the rows of least, in the parts to which the inputs add rows, and
// in the fields that they do not change.
func (m *Model) CompareBetween(got, least, most Result) (list []Difference) {
	got, least, most = m.unmasked(got), m.unmasked(least), m.unmasked(most)
	for _, p := range Parts(least) {
		if !m.compares(p) || len(most[p]) <= len(least[p]) {
			continue
		}
		fields, _ := choose(m.fields(p, least[p]), func(fields []string) bool {
			return len(classify(least[p], fields).beyond(classify(most[p], fields), !m.varies[p].counts)) == 0
		})
		list = append(list, m.differ(p, got[p], least[p], fields, false)...)
	}
	return list
}

// differ returns at most one difference. Unless exact is set, got may have any further rows.
func (m *Model) differ(p Part, got, want []Row, fields []string, exact bool) []Difference {
	counted := !m.varies[p].counts
	has, wants := classify(got, fields), classify(want, fields)
	lacking := wants.members(wants.beyond(has, counted))
	novel := has.members(has.beyond(wants, false))
	surplus := has.members(slices.DeleteFunc(slices.Clone(has.order), func(key string) bool { return len(has.rows[key]) <= len(wants.rows[key]) }))
	d := Difference{Part: p, compared: fields, rows: [2]int{len(got), len(want)}}
	switch {
	case len(lacking) > 0:
		d.How, d.Row = Missing, rarest(lacking, has.members(wants.beyond(has, counted)), fields)
		now := sameEntity(d.Row, want, surplus, fields)
		if now == nil && exact {
			now = nearest(d.Row, novel, fields)
		}
		if now != nil && (len(novel) > 0 || len(got) == len(want)) {
			d.How, d.Row, d.Was, d.Fields = Changed, now, d.Row, differing(now, d.Row, fields)
			d.preferLast(got, want)
		} else if p.Kind == Table {
			d.instead = otherVersion(d.Row, got, want, novel, fields)
		}
	case exact && len(novel) > 0:
		d.How, d.Row = Added, novel[0]
	case exact && m.rules.Once && counted && len(surplus) > 0:
		d.How, d.Row = Repeated, rarest(surplus, want, fields)
	default:
		return nil
	}
	key := classify([]Row{d.Row}, fields).order[0]
	d.alike = [2]int{len(has.rows[key]), len(wants.rows[key])}
	return []Difference{d}
}

// preferLast compares the last records instead, if several differ from the changed one only in its changed fields. Of a series such
// as running totals, two other records need not belong together, so the higher one could be that of the lower total.
func (d *Difference) preferLast(got, want []Row) {
	last := func(rows []Row) Row {
		for _, r := range slices.Backward(rows) {
			if !slices.ContainsFunc(differing(r, d.Row, d.compared), func(f string) bool { return !slices.Contains(d.Fields, f) }) {
				return r
			}
		}
		return nil
	}
	now, was := last(got), last(want)
	if changed := differing(now, was, d.compared); d.Part.Kind == Topic && len(changed) > 0 {
		d.Row, d.Was, d.Fields = now, was, changed
	}
}

// rarest returns the first of the rows whose ids the others lack most.
func rarest(rows, others []Row, fields []string) Row {
	scores := make([]int, len(rows))
	for _, f := range fields {
		own, theirs := frequencies(rows, f), frequencies(others, f)
		for i, r := range rows {
			if r[f].hasID && theirs[r[f].raw] < own[r[f].raw] {
				scores[i]++
			}
		}
	}
	return rows[slices.Index(scores, slices.Max(scores))]
}

// otherVersion returns the candidate with the same value as a row in a column that may be the key, or nil. Such a column has the same
// values in both results, each once.
func otherVersion(row Row, got, want, candidates []Row, fields []string) Row {
	for _, f := range fields {
		values := frequencies(want, f)
		i := slices.IndexFunc(candidates, func(r Row) bool { return r[f].raw == row[f].raw })
		if i >= 0 && len(values) == len(want) && maps.Equal(values, frequencies(got, f)) {
			return candidates[i]
		}
	}
	return nil
}

// Replaced returns a Missing row as a Changed one, if the result has another version of it. Reports show that form. How stays Missing,
// because baselines have it.
func (d Difference) Replaced() (changed Difference, ok bool) {
	if d.instead == nil {
		return d, false
	}
	d.How, d.Row, d.Was, d.Fields, d.instead = Changed, d.instead, d.Row, differing(d.instead, d.Row, d.compared), nil
	return d, true
}

// sameEntity returns the candidate that has the value by which a row is known among all, or nil.
func sameEntity(row Row, all, candidates []Row, fields []string) Row {
	if len(fields) == 0 || frequencies(all, fields[0])[row[fields[0]].raw] > 1 {
		return nil
	}
	others := func(r Row) bool { return r[fields[0]].raw != row[fields[0]].raw }
	return nearest(row, slices.DeleteFunc(slices.Clone(candidates), others), fields)
}

// nearest returns the candidate that differs in the fewest fields, or nil. It has no other ids of the load.
func nearest(row Row, candidates []Row, fields []string) (best Row) {
	fewest := len(fields) + 1
	for _, r := range candidates {
		changed := differing(r, row, fields)
		otherID := slices.ContainsFunc(changed, func(f string) bool { return loadID.FindString(r[f].raw) != loadID.FindString(row[f].raw) })
		if len(changed) > 0 && len(changed) < fewest && !otherID {
			best, fewest = r, len(changed)
		}
	}
	return best
}

func differing(a, b Row, fields []string) []string {
	return slices.DeleteFunc(slices.Clone(fields), func(f string) bool { return a[f].masked == b[f].masked })
}

// show lists some fields of a row. hide removes secrets from a value.
func (d Difference) show(r Row, fields []string, named bool, hide func(string) string) string {
	const most = 4
	var parts []string
	for _, f := range fields {
		c, has := r[f]
		switch {
		case len(parts) == most:
		case has && named:
			parts = append(parts, strings.Replace(f, KeyField, "key", 1)+" "+c.shown(hide))
		case has:
			parts = append(parts, c.shown(hide))
		case slices.Contains(d.Fields, f):
			parts = append(parts, "no "+f)
		}
	}
	return strings.Join(parts, ", ")
}

func (d Difference) noun() string {
	return cmp.Or(map[Kind]string{Table: "row", Calls: "call"}[d.Part.Kind], "record")
}

// Values returns what differs, without faults and with them: the changed fields, or else the number of such rows.
func (d Difference) Values(hide func(string) string) (expected, actual string) {
	if d, _ = d.Replaced(); d.How == Changed {
		return d.show(d.Was, d.Fields, true, hide), d.show(d.Row, d.Fields, true, hide)
	}
	return phrase.Count(d.alike[1], "such "+d.noun()), phrase.Count(d.alike[0], "such "+d.noun())
}

// Text returns the difference as a sentence. hide removes secrets from a value.
func (d Difference) Text(hide func(string) string) string {
	d, _ = d.Replaced()
	show := func(r Row, fields []string, named bool) string { return d.show(r, fields, named, hide) }
	noun := d.noun()
	subject := "a " + noun
	same := slices.DeleteFunc(slices.Clone(d.compared), func(f string) bool { return slices.Contains(d.Fields, f) })
	if name := show(d.Row, same, true); name != "" {
		subject = fmt.Sprintf("the %s (%s)", noun, name)
	}
	sizes := fmt.Sprintf("The number of %ss is %d, and %d without faults", noun, d.rows[0], d.rows[1])
	switch d.How {
	case Changed:
		return fmt.Sprintf("in %v, %s has %s, and %s without faults", d.Part, subject, show(d.Row, d.Fields, true), show(d.Was, d.Fields, len(d.Fields) > 1))
	case Added:
		return fmt.Sprintf("in %v, %s exists only with faults. %s", d.Part, subject, sizes)
	case Repeated:
		return fmt.Sprintf("in %v, %s is repeated. %s", d.Part, subject, sizes)
	}
	if d.alike[1] > 1 {
		subject += ", or one like it,"
	}
	return fmt.Sprintf("in %v, %s is missing. %s", d.Part, subject, sizes)
}

// Words returns those of the fields that identify the row.
func (d Difference) Words() (words []string) {
	for _, f := range d.compared {
		if !slices.Contains(d.Fields, f) {
			words = append(words, Words(d.Row[f].raw)...)
		}
	}
	return words
}

// Changes returns the words of the fields that have changed: with faults, and without them.
func (d Difference) Changes() (got, want []string) {
	for _, f := range d.Fields {
		got, want = append(got, Words(d.Row[f].raw)...), append(want, Words(d.Was[f].raw)...)
	}
	return got, want
}

// Excess returns by how much a number of a changed row is higher than without faults; of several numbers the one that is lowest. It
// is nil if no number has changed.
func (d Difference) Excess() (least *big.Rat) {
	for _, f := range d.Fields {
		got, isNumber := Number(d.Row[f].raw)
		want, wasNumber := Number(d.Was[f].raw)
		if !isNumber || !wasNumber {
			continue
		}
		if excess := new(big.Rat).Sub(got, want); least == nil || excess.Cmp(least) < 0 {
			least = excess
		}
	}
	return least
}

// Number reads a decimal number. One with an exponent could need any amount of memory.
func Number(text string) (*big.Rat, bool) {
	if strings.Trim(text, "-.0123456789") != "" {
		return nil, false
	}
	return new(big.Rat).SetString(text)
}

// Ignore returns the names for Rules.Ignore that hide the difference.
func (d Difference) Ignore() (names []string) {
	for _, f := range d.Fields {
		names = append(names, d.Part.Name+"."+f)
	}
	if names == nil {
		return []string{d.Part.Name}
	}
	return names
}
