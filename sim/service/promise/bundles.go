package promise

import (
	"encoding/json"
	"slices"

	"trial/internal/data/xslices"
)

// One output, row, call or line can be an effect of several records. It then is one Effect for each id, with the same position.

// Elements returns the different elements of a JSON array, and false for any other text. Strings are without their quotes.
func Elements(text string) (elements []string, isArray bool) {
	if len(text) == 0 || text[0] != '[' {
		return nil, false
	}
	var list []json.RawMessage // it is on the heap, so other texts return before it
	if json.Unmarshal([]byte(text), &list) != nil {
		return nil, false
	}
	for _, raw := range list {
		elements = xslices.AppendNew(elements, unquoted(raw))
	}
	return elements, true
}

// spread returns the effects with one for each element of an id that is an array, unless that is the id of a record.
func (b *Check) spread() (all []Effect) {
	if !slices.ContainsFunc(b.Effects, func(x Effect) bool { return len(x.ID) > 0 && x.ID[0] == '[' }) {
		return b.Effects
	}
	known := b.index()
	for _, x := range b.Effects {
		ids, isArray := Elements(x.ID)
		if !isArray || known.hasRecord(x.ID) {
			ids = []string{x.ID}
		}
		for _, x.ID = range ids {
			all = append(all, x)
		}
	}
	return all
}

// own returns those effects of a record that are no mentions, or all if it has only mentions. So an output that refers to an
// earlier record does not repeat the effect of that record.
func own(effects []Effect) []Effect {
	if len(effects) > 1 && slices.ContainsFunc(effects, isOwn) {
		return xslices.Filter(effects, isOwn)
	}
	return effects
}

func isOwn(x Effect) bool { return !x.Mention }

// isShared reports whether an effect is also that of another record.
func (b *Check) isShared(x Effect) bool {
	return slices.ContainsFunc(b.Effects, func(y Effect) bool { return y.Index == x.Index && y.ID != x.ID })
}
