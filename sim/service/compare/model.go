package compare

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Rules are what the user says about a comparison.
type Rules struct {
	// Ignore has names of parts, of fields, and of both as in orders.status. A name may have *.
	Ignore []string
	// Once forbids repeats.
	Once bool
}

// Names reports whether a name of Rules.Ignore means a part, or a field of it. It must match whole words between dots.
func Names(name string, p Part, field string) bool {
	pattern := strings.ReplaceAll(regexp.QuoteMeta(name), `\*`, ".*")
	ofPart, _ := regexp.MatchString(`(^|\.)`+pattern+`$|^`+pattern+`\.`, p.Name)
	if ofPart || field == "" {
		return ofPart
	}
	for _, at := range regexp.MustCompile(`(^|\.)`+pattern+`(\.|$)`).FindAllStringIndex(p.Name+"."+field, -1) {
		if at[1] > len(p.Name)+1 {
			return true
		}
	}
	return false
}

func (r Rules) ignores(p Part, field string) bool {
	return slices.ContainsFunc(r.Ignore, func(name string) bool { return Names(name, p, field) })
}

// Model says what is equal in all runs without faults. It does not change after Learn.
type Model struct {
	rules  Rules
	varies map[Part]variation
}

// variation is what varies in a part.
type variation struct {
	fields   []string
	counts   bool // of the rows that are alike
	presence bool // of any row

	bare     unmasking
	doubtful []string // see HasDoubts
}

// Learn returns the model of groups of results. The runs of a group have had the same load, and no faults.
func Learn(rules Rules, origins Origins, groups ...[]Result) *Model {
	m := &Model{rules, map[Part]variation{}}
	for _, p := range Parts(slices.Concat(groups...)...) {
		m.varies[p] = m.learn(p, origins[p], groups)
	}
	return m
}

func (m *Model) learn(p Part, origins map[string]origin, groups [][]Result) variation {
	v := variation{bare: unmasking{}}
	var pairs [][2][]Row
	var all []Row
	for _, group := range groups {
		for _, other := range group {
			a, b := group[0][p], other[p]
			v.counts, v.presence = v.counts || len(a) != len(b), v.presence || (len(a) == 0) != (len(b) == 0)
			pairs, all = append(pairs, [2][]Row{a, b}), append(all, b...)
		}
	}
	agree := func(fields []string, bare unmasking) bool {
		return !slices.ContainsFunc(pairs, func(pair [2][]Row) bool {
			a, b := classify(bare.of(pair[0]), fields), classify(bare.of(pair[1]), fields)
			return len(a.beyond(b, !v.counts))+len(b.beyond(a, !v.counts)) > 0
		})
	}
	var kept []string
	kept, v.fields = choose(m.fields(p, all), func(fields []string) bool { return !hasSequence(all, fields[len(fields)-1]) && agree(fields, nil) })
	for _, f := range m.wanted(p, all) {
		from, bare := origins[f], maps.Clone(v.bare)
		bare[f] = from
		hasCopiedTime := from == copied && slices.ContainsFunc(all, func(r Row) bool { return strings.Contains(r[f].masked, "<time>") })
		switch {
		case from == counted || !looksGenerated(all, f) && !hasCopiedTime:
		case !agree(append(slices.Clip(kept), f), bare):
		case from == unknown:
			v.doubtful = append(v.doubtful, f)
		default:
			v.bare, kept = bare, append(kept, f)
		}
	}
	v.fields = slices.DeleteFunc(v.fields, v.bare.has)
	return v
}

// choose keeps each field that fits together with those before it. A field alone says too little: the ranks 1 to 10 are in each
// run, but belong to other rows.
func choose(fields []string, fit func([]string) bool) (kept, left []string) {
	for _, f := range fields {
		if fit(append(slices.Clip(kept), f)) {
			kept = append(kept, f)
		} else {
			left = append(left, f)
		}
	}
	return kept, left
}

// wanted returns the fields of some rows that are compared unless they vary. Those that identify a row best come first.
func (m *Model) wanted(p Part, rows []Row) []string {
	all := fieldsOf(rows)
	isChange := slices.Contains(all, "source.connector") // after a crash Debezium may read a row in a snapshot
	return ranked(slices.DeleteFunc(all, func(f string) bool {
		return m.rules.ignores(p, f) || isChange && (f == "op" || strings.HasPrefix(f, "source."))
	}), rows)
}

// fields returns those of them in which a difference is a failure.
func (m *Model) fields(p Part, rows []Row) []string {
	v := m.varies[p]
	return slices.DeleteFunc(m.wanted(p, rows), func(f string) bool { return slices.Contains(v.fields, f) || isBookkeeping(f) && !v.bare.has(f) })
}

// ranked sorts fields by how well they identify a row.
func ranked(fields []string, rows []Row) []string {
	rank := map[string]int{}
	for _, f := range fields {
		rank[f] = distinct(rows, f)
		if slices.ContainsFunc(rows, func(r Row) bool { return r[f].hasID || loadID.MatchString(r[f].masked) }) {
			rank[f] += len(rows)
		}
	}
	slices.SortStableFunc(fields, func(a, b string) int { return cmp.Compare(rank[b], rank[a]) })
	return fields
}

// compares reports whether a part counts.
func (m *Model) compares(p Part) bool {
	own := m.varies[p]
	if own.presence || m.rules.ignores(p, "") {
		return false
	}
	// Where all records are compared, another last one is only a repeat, or another order.
	records := m.varies[Part{Topic, p.Name}]
	return p.Kind != LastValues || slices.ContainsFunc(records.fields, func(f string) bool { return !slices.Contains(own.fields, f) })
}

// classes has the rows that are alike in some fields.
type classes struct {
	fields []string
	order  []string
	rows   map[string][]Row
}

func classify(rows []Row, fields []string) classes {
	c := classes{fields: fields, rows: map[string][]Row{}}
	for _, r := range rows {
		var b strings.Builder
		for _, f := range fields {
			b.WriteString(r[f].masked)
			b.WriteByte(0)
		}
		key := b.String()
		if c.rows[key] == nil {
			c.order = append(c.order, key)
		}
		c.rows[key] = append(c.rows[key], r)
	}
	return c
}

// beyond returns the classes that other lacks. If counted is set, it adds those of which other has fewer rows or fewer ids: a
// repeat of one order must not make up for the loss of another.
func (c classes) beyond(other classes, counted bool) (keys []string) {
	for _, key := range c.order {
		own, theirs := c.rows[key], other.rows[key]
		fewerIDs := func(f string) bool { return own[0][f].hasID && distinct(theirs, f) < distinct(own, f) }
		if len(theirs) == 0 || counted && len(own) > 1 && (len(theirs) < len(own) || slices.ContainsFunc(c.fields, fewerIDs)) {
			keys = append(keys, key)
		}
	}
	return keys
}

func (c classes) members(keys []string) (rows []Row) {
	for _, key := range keys {
		rows = append(rows, c.rows[key]...)
	}
	return rows
}

// frequencies counts the rows by their value in a field.
func frequencies(rows []Row, field string) map[string]int {
	counts := map[string]int{}
	for _, r := range rows {
		counts[r[field].raw]++
	}
	return counts
}

func distinct(rows []Row, field string) int { return len(frequencies(rows, field)) }

// Scope says how much of a part is compared.
type Scope struct {
	Part Part
	// Compared and LeftOut are fields. Masked are those of Compared that have times or generated ids.
	Compared, Masked, LeftOut []string
	// Skipped says that nothing is compared, and Uncounted that the number of rows is not.
	Skipped, Uncounted bool
}

// Scopes describes a comparison with a result.
func (m *Model) Scopes(want Result) (list []Scope) {
	for _, p := range Parts(want) {
		rows := m.varies[p].bare.of(want[p])
		s := Scope{Part: p, Compared: m.fields(p, rows), Uncounted: m.varies[p].counts}
		s.Skipped = !m.compares(p) || s.Uncounted && len(s.Compared) == 0
		for _, f := range fieldsOf(rows) {
			if slices.Contains(m.varies[p].doubtful, f) { // Doubts compares it
				continue
			}
			if !slices.Contains(s.Compared, f) {
				s.LeftOut = append(s.LeftOut, f)
			} else if slices.ContainsFunc(rows, func(r Row) bool {
				return r[f].hasID && !m.varies[p].bare.has(f) || strings.Contains(r[f].masked, "<time>")
			}) {
				s.Masked = append(s.Masked, f)
			}
		}
		if !s.Skipped || p.Kind != LastValues {
			list = append(list, s)
		}
	}
	return list
}

// Without returns a result without the tables of some services.
func (r Result) Without(services []string) Result {
	rest := maps.Clone(r)
	maps.DeleteFunc(rest, func(p Part, _ []Row) bool {
		return p.Kind == Table && slices.ContainsFunc(services, func(s string) bool { return strings.HasPrefix(p.Name, s+".") })
	})
	return rest
}
