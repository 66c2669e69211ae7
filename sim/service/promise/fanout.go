package promise

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// This file tells the outputs of one record apart, whatever their format. Take the order {"id":"o-7","sku":"bolt"} and the output
// {"order":"o-7","event":"picked","sku":"bolt","part":2,"at":1767225600}:
//
//   - its type is its constant words without digits: "order event picked at". Types can be compared between runs.
//   - its signature also has short constant numbers and the words of the input. A repeated output has the same one, even with a new
//     timestamp or id.

// Output is an output of a record, without its time and its writer.
type Output struct {
	Topic   string // "" for a call, a line or a row
	End     int    // see Effect.End
	Content string
}

func outputOf(x Effect) Output { return Output{destinationOf(x).topic, x.End, contentOf(x)} }

// destination is the topic and the end of an output. It is zero for calls, lines and rows.
type destination struct {
	topic string
	end   int
}

func destinationOf(x Effect) destination {
	if x.Record == nil {
		return destination{}
	}
	return destination{x.Record.Topic, x.End}
}

func hasContent(x Effect) bool { return x.Record != nil || x.Content != "" }

func contentOf(x Effect) string {
	if x.Record != nil {
		return ledger.ContentOf(*x.Record)
	}
	return x.Content
}

var (
	// minus matches the sign of a number, and no hyphen within a word.
	minus = regexp.MustCompile(`([^\pL\pN])-(\d)`)
	// generated matches dates, times and UUIDs, whose short parts could pass for constants.
	generated = regexp.MustCompile(`\d{4}-\d\d-\d\d|\d\d?:\d\d(:\d\d)?([.,]\d+)?|\d{9,}\.\d+|[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}`)
)

func plainWords(text string) []string {
	return strings.FieldsFunc(text, func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) })
}

// token matches a long id with separators, such as a nanoid.
var token = regexp.MustCompile(`[\w-]{20,}`)

// wordsWithoutIDs omits the parts of generated values. Short ones recur by chance, and would pass for constants.
func wordsWithoutIDs(text string) []string {
	const longestPart = 3
	return plainWords(token.ReplaceAllStringFunc(generated.ReplaceAllString(text, " "), func(id string) string {
		if id == strings.ToLower(id) || id == strings.ToUpper(id) { // a name in snake case
			return id
		}
		return strings.Join(xslices.Filter(plainWords(id), func(word string) bool { return len(word) > longestPart }), " ")
	}))
}

func digitsIn(word string) int { return xslices.Count([]rune(word), unicode.IsDigit) }

func inputWords(r Record) map[string]bool {
	words := map[string]bool{}
	for _, word := range plainWords(ledger.ContentOf(r)) {
		words[word] = true
	}
	return words
}

// constants are the words that a service writes for several records without copying them from the input.
type constants map[string]bool

// constantsIn finds them in the outputs of a run and of its references.
func constantsIn(records Records, outputs map[string][]Effect, references ...Reference) constants {
	const mostDigits = 6 // longer numbers are timestamps, which the records of one batch share
	found, firstID := constants{}, map[string]string{}
	for _, r := range records {
		id, ofInput := r.ID(), inputWords(r)
		all := xslices.Map(outputs[id], outputOf)
		for _, reference := range references {
			all = append(all, reference[id].Outputs...)
		}
		for _, x := range all {
			for _, word := range wordsWithoutIDs(x.Content) {
				if other, seen := firstID[word]; !seen && !ofInput[word] {
					firstID[word] = id
				} else if other != id && !ofInput[word] && digitsIn(word) <= mostDigits {
					found[word] = true
				}
			}
		}
	}
	return found
}

// outputKey maps the outputs that count as the same one to the same value.
type outputKey func(Output) Output

func verbatim(x Output) Output { return x }

func (c constants) typeOf(x Output) Output {
	x.Content = strings.Join(xslices.Filter(wordsWithoutIDs(x.Content), func(word string) bool { return c[word] && digitsIn(word) == 0 }), " ")
	return x
}

// signer returns the function for the signatures of a record's outputs.
func (c constants) signer(r Record) outputKey {
	ofInput := inputWords(r)
	return func(x Output) Output {
		text := generated.ReplaceAllStringFunc(x.Content, func(value string) string {
			if strings.Contains(ledger.ContentOf(r), value) {
				return value
			}
			return " "
		})
		words := plainWords(minus.ReplaceAllString(text, "$1 minus $2"))
		x.Content = strings.Join(xslices.Filter(words, func(word string) bool { return ofInput[word] || c[word] || word == "minus" }), " ")
		return x
	}
}

// groupBy returns the outputs with equal keys, in the order of their first ones.
func groupBy(outputs []Effect, key outputKey) (groups [][]Effect) {
	if len(outputs) == 1 { // most records have one, and keys are costly
		return [][]Effect{outputs}
	}
	index := map[Output]int{}
	for _, x := range outputs {
		k := key(outputOf(x))
		if _, known := index[k]; !known {
			index[k], groups = len(groups), append(groups, nil)
		}
		groups[index[k]] = append(groups[index[k]], x)
	}
	return groups
}

// hasSeveral reports whether any record has outputs that differ in some way.
func hasSeveral(outputs map[string][]Effect) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(outputs)), func(own []Effect) bool { return len(groupBy(own, verbatim)) > 1 })
}

// arraysIn returns the paths of the arrays in a JSON object and in the objects that it contains.
func arraysIn(text []byte, path []string) (paths [][]string) {
	var object map[string]json.RawMessage
	_ = json.Unmarshal(text, &object) // any other value has none
	for _, name := range slices.Sorted(maps.Keys(object)) {
		own := append(slices.Clip(path), name)
		if object[name][0] == '[' {
			paths = append(paths, own)
		}
		paths = append(paths, arraysIn(object[name], own)...)
	}
	return paths
}

// repeatsElement reports whether an array in the value of a record has equal elements, which may rightly have equal outputs.
func repeatsElement(r Record) bool {
	return slices.ContainsFunc(arraysIn([]byte(r.Value), nil), func(path []string) bool {
		var all []json.RawMessage
		array := field(r.Value, strings.Join(path, "."))
		_ = json.Unmarshal([]byte(array), &all) // it is an array
		different, _ := Elements(array)
		return len(all) > len(different)
	})
}

// countable returns the outputs of each record that may be counted. A record has none if it shares its id or an output with another
// record, or if its outputs went to several destinations, as after a dead letter.
func countable(records Records, effects []Effect) map[string][]Effect {
	outputs := map[string][]Effect{}
	if !slices.ContainsFunc(effects, hasContent) {
		return outputs
	}
	effects = xslices.Filter(effects, isOwn)
	inputs, parts := xslices.CountBy(records, Record.ID), xslices.CountBy(effects, func(x Effect) int { return x.Index })
	for _, x := range effects {
		own := outputs[x.ID]
		if parts[x.Index] > 1 || len(own) > 0 && destinationOf(own[0]) != destinationOf(x) {
			inputs[x.ID] = 0
		}
		if hasContent(x) {
			outputs[x.ID] = append(own, x)
		}
	}
	maps.DeleteFunc(outputs, func(id string, _ []Effect) bool { return inputs[id] != 1 })
	return outputs
}

// Fanout describes the outputs of the records before the first fault. It requires nothing of later records; it only selects those
// that are worth comparing with a fault-free run. The zero value stands for a run without such records.
type Fanout struct {
	Most  int  // different outputs of one record
	alike bool // some differ only in computed values, such as amounts
}

// LearnFanout looks at records whose outputs no fault has disturbed.
func LearnFanout(records Records, effects []Effect) (f Fanout) {
	outputs := countable(records, effects)
	if !hasSeveral(outputs) {
		return Fanout{Most: min(len(outputs), 1)}
	}
	words := constantsIn(records, outputs)
	for _, r := range records {
		n := len(groupBy(outputs[r.ID()], verbatim))
		f.Most, f.alike = max(f.Most, n), f.alike || len(groupBy(outputs[r.ID()], words.signer(r))) < n
	}
	return f
}

// Fewer reports whether a record has some outputs, but fewer than one before the first fault had.
func (f Fanout) Fewer(records Records, effects []Effect) bool {
	return f.Most > 1 && slices.ContainsFunc(slices.Collect(maps.Values(countable(records, effects))), func(own []Effect) bool {
		return len(groupBy(own, verbatim)) < f.Most
	})
}

// Different returns how many outputs a record has without its duplicates, and at least 1. all are the records of the run.
func (f Fanout) Different(r Record, all Records, effects []Effect) int {
	if f.Most <= 1 || f.alike {
		return max(f.Most, 1)
	}
	own := xslices.Filter(effects, func(x Effect) bool { return x.ID == r.ID() && isOwn(x) })
	return max(len(groupBy(own, constantsIn(all, countable(all, effects)).signer(r))), 1)
}
