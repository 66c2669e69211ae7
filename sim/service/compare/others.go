package compare

import "slices"

// CompareOthers is Compare for a load of which some inputs may have any effects. without is the result without these inputs, and with
// the one with ordinary inputs in their place. It requires the rows that both have, except those with one of some words, such as the
// keys of these inputs.
func (m *Model) CompareOthers(got, without, with Result, words []string) (list []Difference) {
	got, without, with = m.unmasked(got), m.unmasked(without), m.unmasked(with)
	named := func(r Row) bool {
		return slices.ContainsFunc(fieldsOf([]Row{r}), func(f string) bool {
			return slices.ContainsFunc(Words(r[f].raw), func(w string) bool { return slices.Contains(words, w) })
		})
	}
	for _, p := range Parts(without) {
		if !m.compares(p) {
			continue
		}
		fields := m.fields(p, without[p])
		all := classify(slices.DeleteFunc(slices.Clone(without[p]), named), fields)
		changed := all.beyond(classify(with[p], fields), !m.varies[p].counts)
		stable := all.members(slices.DeleteFunc(all.order, func(key string) bool { return slices.Contains(changed, key) }))
		for _, d := range m.differ(p, got[p], stable, fields, false) {
			d.rows[1] = len(with[p])
			list = append(list, d)
		}
	}
	return list
}
