package effect

import (
	"slices"

	"trial/sim/service/promise"
)

// deletions follows the tombstones in the input of a guarantee about rows.
type deletions struct {
	live    map[string][]string // by key: the ids of its records since its last tombstone
	deleted map[string]bool     // the ids whose rows a service may rightly have deleted
}

// followDeletions gets each record that is sent.
func (f *Flow) followDeletions(x promise.Record) {
	if f.Rows == nil {
		return
	} else if f.live == nil {
		f.deletions = deletions{map[string][]string{}, map[string]bool{}}
	}
	if !x.IsTombstone() {
		f.live[x.Key] = append(f.live[x.Key], f.by.ID(x))
		delete(f.deleted, f.by.ID(x))
		return
	}
	for _, id := range f.live[x.Key] {
		f.deleted[id] = true
		delete(f.Missing, id)
	}
	delete(f.live, x.Key)
}

// lacksEffect reports whether an acknowledged record still needs an effect.
func (f *Flow) lacksEffect(x promise.Record, id string) bool {
	if f.Rows != nil || !x.IsTombstone() {
		return !f.has[id] && !f.deleted[id]
	}
	return !slices.ContainsFunc(f.log.Effects, func(e promise.Effect) bool { return e.ID == id && e.At >= x.EarliestEffect() })
}
