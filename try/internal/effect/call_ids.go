package effect

import (
	"slices"

	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

const (
	// mostLayers is how often a text is decoded. JSON in a string of JSON in a form needs three.
	mostLayers = 4
	// shortestInBase64 keeps out the ids that an ordinary word may have by chance, if it is read as Base64.
	shortestInBase64 = 4
)

// Match has the ids of an effect; see Flow.ids and isList.
type Match struct {
	IDs    []string
	Listed bool
}

// Match finds the ids of an effect. A call may have them in an encoded form. Base64 counts only in a call without other ids,
// because a cursor or a token may name a record that the call is not for.
func (f *Flow) Match(x promise.Record) Match {
	if f.Calls == nil || x.Topic != "" {
		ids := f.plainIDs(x)
		return Match{ids, isList(x, ids)}
	}
	if f.As.ID == nil {
		x.Value = f.withoutProtobuf(x.Value)
	}
	text := x
	text.Value, _ = partsOf(x)
	find, selector := f.idsAnywhere, f.by
	if f.As.ID != nil {
		text, selector = ledger.Text(x.At, "", f.As.ID(x), nil), f.As
		find = func(part promise.Record) []string { return f.selected(part.Value) }
	}
	m, text := f.withoutEscapes(text, find)
	if f.known[m.IDs[0]] {
		return m
	}
	x.Value = formAsJSON(x)
	field := selector.ID(x)
	if ids := f.selected(field); field != "" && f.known[ids[0]] {
		return Match{ids, true}
	} else if f.As.ID != nil && text.Value == "" {
		text.Value = field
	}
	if inner := f.inBase64(text); inner != nil {
		return *inner
	}
	return m
}

// withoutEscapes returns the ids of the layer that has most, and the last layer. Each layer counts, because dir\rec-1 only seems to
// have an escape.
func (f *Flow) withoutEscapes(x promise.Record, find func(promise.Record) []string) (Match, promise.Record) {
	plain := find(x)
	best := Match{plain, isList(x, plain)}
	for range mostLayers {
		changed := decode(&x, unescaped)
		if !changed {
			break
		}
		if ids := find(x); f.known[ids[0]] && len(ids) >= len(best.IDs) {
			best = Match{ids, isList(x, ids)}
		}
	}
	if i := slices.Index(best.IDs, plain[0]); i > 0 { // an escaped link to another record does not make the call one for that record
		best.IDs[0], best.IDs[i] = best.IDs[i], best.IDs[0]
	}
	return best, x
}

// inBase64 returns the ids in the first layer of Base64 that has some, or nil.
func (f *Flow) inBase64(x promise.Record) *Match {
	for range mostLayers {
		var m Match
		changed := decode(&x, withoutBase64)
		if !changed {
			break
		}
		m, x = f.withoutEscapes(x, f.idsAnywhere)
		m.IDs = slices.DeleteFunc(m.IDs, func(id string) bool { return !f.known[id] || len(id) < shortestInBase64 })
		if len(m.IDs) > 0 {
			return &m
		}
	}
	return nil
}

// decode applies a decoder to the target and the body of a call.
func decode(x *promise.Record, decoder func(string) string) (changed bool) {
	key, value := x.Key, x.Value
	x.Key, x.Value = decoder(key), decoder(value)
	return x.Key != key || x.Value != value
}
