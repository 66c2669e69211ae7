package compare

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// The name of a field does not tell whether faults may change it: order_id may come from the input or from a sequence. A run that
// lacks some inputs tells. It moves the values of a sequence to other rows, as a rollback does.

// origin says where the values of a field come from.
type origin int

const (
	unknown origin = iota
	copied         // from a field of the inputs
	derived        // from the input of its row alone
	counted        // they depend on the number of earlier inputs
)

// Origins has those of the fields of a result.
type Origins map[Part]map[string]origin

// looksGenerated reports whether a field may have the values of a counter or of chance.
func looksGenerated(rows []Row, field string) bool {
	return isBookkeeping(field) || hasSequence(rows, field) || slices.ContainsFunc(rows, func(r Row) bool { return r[field].hasID })
}

func isBookkeeping(field string) bool { return bookkeeping.MatchString(snakeCase(field)) }

// Trace finds the origins in the result of some inputs. thinned is the result without some early ones, or nil.
func Trace(inputs []Row, whole, thinned Result) Origins {
	all := Origins{}
	for p, rows := range whole {
		fewer := thinned[p]
		anchors, _ := choose(ranked(fieldsOf(rows), rows), func(fields []string) bool { return includes(rows, fewer, fields) })
		all[p] = map[string]origin{}
		for _, f := range fieldsOf(rows) {
			bare := unmasking{f: derived}
			moves := !includes(bare.of(rows), bare.of(fewer), append(slices.Clip(anchors), f)) || lacksOnlyHighest(rows, fewer, f)
			isCopy, isTested := isCopied(inputs, rows, f), thinned != nil
			switch {
			case isCopy && (isTested && !moves || !startsLow(rows, f)):
				all[p][f] = copied
			case !isTested || !looksGenerated(rows, f):
			case moves:
				all[p][f] = counted
			case len(fewer) < len(rows) && !isBookkeeping(f): // the number of attempts is equal in all runs without faults
				all[p][f] = derived
			}
		}
	}
	return all
}

// includes reports whether each of some rows is like one of all.
func includes(all, some []Row, fields []string) bool {
	return len(classify(some, fields).beyond(classify(all, fields), false)) == 0
}

// numbersIn returns the last number of each value of a field, sorted and without repeats.
func numbersIn(rows []Row, field string) (list []int64) {
	for _, r := range rows {
		if found := digits.FindAllString(loadID.ReplaceAllString(r[field].withIDs, ""), -1); found != nil {
			n, _ := strconv.ParseInt(found[len(found)-1], 10, 64)
			list = append(list, n)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// lacksOnlyHighest recognizes a counter in rows that nothing else tells apart.
func lacksOnlyHighest(all, fewer []Row, field string) bool {
	whole, part := numbersIn(all, field), numbersIn(fewer, field)
	return len(part) < len(whole) && slices.Equal(part, whole[:len(part)])
}

// startsLow reports whether a field may be a counter that equals the numbers of the inputs by chance.
func startsLow(rows []Row, field string) bool {
	const low = 10
	numbers := numbersIn(rows, field)
	return len(numbers) > 0 && numbers[0] <= low
}

// isCopied reports whether one field of the inputs has all values of a field. Small numbers are equal by chance, so both fields must
// also have one name, or share most of several values.
func isCopied(inputs, rows []Row, field string) bool {
	own := frequencies(rows, field)
	delete(own, "")
	delete(own, "null")
	lastName := func(path string) string { return snakeCase(path[strings.LastIndex(path, ".")+1:]) }
	return slices.ContainsFunc(fieldsOf(inputs), func(source string) bool {
		given := frequencies(inputs, source)
		for value := range own {
			if given[value] == 0 {
				return false
			}
		}
		sharesMost := len(own) > 1 && 2*len(own) >= len(given)
		return sharesMost || len(own) > 0 && lastName(source) == lastName(field)
	})
}

// unmasking has the fields whose ids are compared. The times of a copied one are compared, too.
type unmasking map[string]origin

func (u unmasking) has(field string) bool {
	_, is := u[field]
	return is
}

// of returns rows without the masks of these fields.
func (u unmasking) of(rows []Row) []Row {
	if len(u) == 0 {
		return rows
	}
	bare := make([]Row, len(rows))
	for i, r := range rows {
		bare[i] = maps.Clone(r)
		for f, from := range u {
			c, has := r[f]
			if !has {
				continue
			}
			c.masked = c.withIDs
			if from == copied {
				c.masked = rounded(c.raw)
			}
			bare[i][f] = c
		}
	}
	return bare
}

// unmasked returns a result as the model compares it.
func (m *Model) unmasked(r Result) Result {
	bare := Result{}
	for p, rows := range r {
		bare[p] = m.varies[p].bare.of(rows)
	}
	return bare
}

// HasDoubts reports whether a field looks generated, is equal in all runs without faults, and has no known origin.
func (m *Model) HasDoubts() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(m.varies)), func(v variation) bool { return len(v.doubtful) > 0 })
}

// Doubts returns the names of such fields that differ between two results which are otherwise equal. Only the user knows whether
// faults may change them.
func (m *Model) Doubts(got, want Result) (names []string) {
	got, want = m.unmasked(got), m.unmasked(want)
	for _, p := range Parts(want) {
		for _, f := range m.varies[p].doubtful {
			bare := unmasking{f: unknown}
			if m.compares(p) && !includes(bare.of(got[p]), bare.of(want[p]), append(m.fields(p, want[p]), f)) {
				names = append(names, p.Name+"."+f)
			}
		}
	}
	return names
}
