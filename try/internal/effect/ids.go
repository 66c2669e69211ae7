package effect

import (
	"cmp"
	"iter"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"trial/sim/service/promise"
)

// ids returns the ids of the records that have caused an effect. Without "as" the first one is that of the selector of the records,
// the key or the value, if that is known. Those anywhere in the key and the value follow. If none is known, ids returns what the
// effect has in their place.
func (f *Flow) ids(x promise.Record) []string { return f.Match(x).IDs }

// plainIDs is ids for an effect that is no call.
func (f *Flow) plainIDs(x promise.Record) []string {
	if id, known := f.places[promise.LetterFor(x)]; known {
		return []string{id}
	}
	if f.As.ID != nil {
		return f.selected(f.As.ID(x))
	}
	x.Value = f.readable(x)
	return f.idsAnywhere(x)
}

// idsAnywhere is ids without "as", for a decoded effect.
func (f *Flow) idsAnywhere(x promise.Record) (ids []string) {
	whole := []string{f.by.ID(x), x.Key, x.Value}
	if i := slices.IndexFunc(whole, func(id string) bool { return f.known[id] }); i >= 0 {
		ids = append(ids, whole[i])
	}
	ids = f.mentions(ids, x.Key, x.Value)
	if ids == nil {
		return []string{cmp.Or(x.Key, x.Value)}
	}
	return ids
}

// readable returns the value of an effect. Of plain Protobuf or Avro without a schema it returns the strings, if they have an id.
func (f *Flow) readable(x promise.Record) string {
	if f.plain == nil || x.Topic == "" {
		return x.Value
	}
	text := strings.Join(f.plain(x.Value, func(id string) bool { return f.known[id] }), " ")
	if text != "" && f.known[text] || f.mentions(nil, text) != nil {
		return text
	}
	return f.withoutProtobuf(x.Value)
}

// selected returns the ids in what "as" has selected: the text itself, or those in the elements of a JSON array.
func (f *Flow) selected(text string) (ids []string) {
	elements, _ := promise.Elements(text)
	for _, e := range elements {
		if f.known[e] {
			ids = append(ids, e)
		} else {
			ids = f.mentions(ids, e)
		}
	}
	if ids == nil || f.known[text] {
		return []string{text}
	}
	return ids
}

var letter = regexp.MustCompile(`\pL`)

// Words returns the runs of letters and digits that single separators join, as in invoice-rec-7. Each comes as the positions
// in the text around its parts, and is valid until the next one. A regular expression would be too slow for large records.
func Words(text string) iter.Seq[[]int] {
	return func(yield func([]int) bool) {
		var edges []int
		inPart := false
		for i, c := range text + " " {
			wasInPart := inPart
			switch inPart = unicode.IsLetter(c) || unicode.IsNumber(c); {
			case inPart && len(edges) == 0:
				edges = append(edges, i-1)
			case inPart:
			case wasInPart && strings.ContainsRune("-_.:", c):
				edges = append(edges, i)
			case len(edges) > 0:
				if wasInPart {
					edges = append(edges, i)
				}
				if !yield(edges) {
					return
				}
				edges = edges[:0]
			}
		}
	}
}

// mentions adds the known ids that texts have as words or as parts of words, such as rec-7 in invoice-rec-7. A number could
// be an amount or an offset, so it does not count.
func (f *Flow) mentions(ids []string, texts ...string) []string {
	const mostParts = 12 // of one id
	added := map[string]bool{}
	for _, id := range ids {
		added[id] = true
	}
	text := strings.Join(texts, " ")
	for edges := range Words(text) {
		for from := 0; from < len(edges)-1; from++ {
			for to := min(from+mostParts, len(edges)-1); to > from; to-- { // the longest id that begins here
				id := text[edges[from]+1 : edges[to]]
				if !f.known[id] || !letter.MatchString(id) {
					continue
				}
				if !added[id] {
					ids, added[id] = append(ids, id), true
				}
				from = to - 1
				break
			}
		}
	}
	return ids
}

// isList reports whether an effect has its ids as equals: in an array, or without words between them. Otherwise it is about the
// first one, as {"id":"rec-2","after":"rec-1"} is, and only mentions the others.
func isList(x promise.Record, ids []string) bool {
	if len(ids) < 2 {
		return false
	}
	text := x.Value
	if strings.Contains(x.Key, ids[0]) {
		text = x.Key
	}
	before, rest, _ := strings.Cut(text, ids[0])
	between, _, both := strings.Cut(rest, ids[1])
	return both && (strings.Count(before, "[") > strings.Count(before, "]") || !letter.MatchString(between))
}
