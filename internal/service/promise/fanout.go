package promise

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"trial/internal/phrase"
	"trial/internal/xslices"
)

// Fanout says how many different outputs a record has without faults. The zero value requires one.
//
// Two outputs differ if their stable words do: those that the input has, and those that the outputs of all records share. So
// timestamps, counters and generated ids don't make a duplicate look like a further output, whatever the format. If every record also
// has the same number of outputs that differ in any way, it needs that many too.
type Fanout struct {
	// Unchecked says why some outputs may go missing unnoticed, or is "".
	Unchecked string

	rules []fanoutRule
}

// fanoutRule holds for the outputs that go to one destination.
type fanoutRule struct {
	to     destination
	common map[string]bool // words
	// A record needs base outputs, and one more for each different element of the JSON array at the path list.
	base int
	list []string
	// variants, unless it is 0, is how many outputs each record has if any difference counts. Those may be computed values.
	variants int
	sample   int // records
}

// destination is the topic and the end of an output. It is zero for calls, lines and rows.
type destination struct {
	topic string
	end   int
}

func (x Effect) destination() destination {
	if x.record == nil {
		return destination{}
	}
	return destination{x.record.Topic, x.End}
}

// contentOf returns all that can tell an output record from another one.
func contentOf(r Record) string {
	parts := []string{r.Key, r.Value}
	if r.sent != nil {
		for _, name := range slices.Sorted(maps.Keys(r.sent.headers)) {
			parts = append(parts, r.sent.headers[name])
		}
	}
	return strings.Join(parts, " ")
}

func (x Effect) content() string {
	if x.record != nil {
		return contentOf(*x.record)
	}
	return x.Content
}

// minus matches the sign of a number, and no hyphen within a word.
var minus = regexp.MustCompile(`([^\pL\pN])-(\d)`)

func plainWords(text string) []string {
	if strings.Contains(text, "-") {
		text = minus.ReplaceAllString(text, "$1 minus $2")
	}
	return strings.FieldsFunc(text, func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) })
}

// signer returns a function for the stable words of the outputs of a record.
func (u *fanoutRule) signer(r Record) func(content string) string {
	ofInput := map[string]bool{}
	for _, word := range plainWords(contentOf(r)) {
		ofInput[word] = true
	}
	return func(content string) string {
		return strings.Join(xslices.Filter(plainWords(content), func(word string) bool { return ofInput[word] || u.common[word] }), " ")
	}
}

// groupBy returns the outputs with equal keys, in the order of their first ones.
func groupBy(outputs []Effect, key func(content string) string) (groups [][]Effect) {
	index := map[string]int{}
	for _, x := range outputs {
		k := key(x.content())
		if _, known := index[k]; !known {
			index[k], groups = len(groups), append(groups, nil)
		}
		groups[index[k]] = append(groups[index[k]], x)
	}
	return groups
}

func verbatim(content string) string { return content }

func (u *fanoutRule) need(r Record) int { return u.base + elementsAt(r, u.list) }

// elementsAt counts the different elements of an array in the value of a record. It is 0 for a nil path.
func elementsAt(r Record, path []string) int {
	if path == nil {
		return 0
	}
	elements, _ := Elements(field(r.Value, strings.Join(path, ".")))
	return len(elements)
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
		_ = json.Unmarshal([]byte(field(r.Value, strings.Join(path, "."))), &all) // it is an array
		return len(all) > elementsAt(r, path)
	})
}

// countable returns the outputs of each record that may be counted. A record has none if it shares its id or an output with another
// record, or if its outputs went to several destinations, as after a dead letter.
func countable(records Records, effects []Effect) map[string][]Effect {
	inputs, parts, outputs := map[string]int{}, map[int]int{}, map[string][]Effect{}
	for _, r := range records {
		inputs[r.ID()]++
	}
	effects = xslices.Filter(effects, isOwn)
	for _, x := range effects {
		parts[x.n]++
	}
	for _, x := range effects {
		own := outputs[x.ID]
		if parts[x.n] > 1 || len(own) > 0 && own[0].destination() != x.destination() {
			inputs[x.ID] = 0
		}
		if x.record != nil || x.Content != "" {
			outputs[x.ID] = append(own, x)
		}
	}
	maps.DeleteFunc(outputs, func(id string, _ []Effect) bool { return inputs[id] != 1 })
	return outputs
}

// LeastSample is how many records must agree before their number of outputs counts as a rule.
const LeastSample = 4

// LearnFanout derives the rules from records whose outputs no fault has disturbed. name is that of the outputs.
func LearnFanout(name string, records Records, effects []Effect) (f Fanout) {
	outputs := countable(records, effects)
	records = xslices.Filter(records, func(r Record) bool { return outputs[r.ID()] != nil })
	var destinations []destination
	for _, r := range records {
		destinations = xslices.AppendNew(destinations, outputs[r.ID()][0].destination())
	}
	for _, to := range destinations {
		sample := xslices.Filter(records, func(r Record) bool { return outputs[r.ID()][0].destination() == to })
		if len(sample) < LeastSample || !slices.ContainsFunc(sample, func(r Record) bool { return len(outputs[r.ID()]) > 1 }) {
			continue
		}
		u := fanoutRule{to: to, common: commonWords(sample, outputs), sample: len(sample)}
		counts := xslices.Map(sample, func(r Record) int { return len(groupBy(outputs[r.ID()], u.signer(r))) })
		u.base = slices.Min(counts)
		variants := xslices.Map(sample, func(r Record) int { return len(groupBy(outputs[r.ID()], verbatim)) })
		switch most := slices.Max(counts); {
		case u.base == most && slices.Min(variants) == slices.Max(variants) && variants[0] > most:
			u.variants = variants[0]
		case u.base < most && !u.fitList(sample, counts):
			f.Unchecked = fmt.Sprintf("even without faults, a record has %d to %d outputs in %s, so Trial requires only %d", u.base, most, name, u.base)
		case slices.ContainsFunc(sample, func(r Record) bool { return len(groupBy(outputs[r.ID()], verbatim)) > u.need(r) }):
			f.Unchecked = fmt.Sprintf("the number of outputs of a record in %s varies even without faults, so Trial does not require each of them", name)
		}
		f.rules = append(f.rules, u)
	}
	return f
}

// commonWords returns those that occur in the outputs of all records with the most outputs.
func commonWords(sample Records, outputs map[string][]Effect) (common map[string]bool) {
	most := slices.Max(xslices.Map(sample, func(r Record) int { return len(outputs[r.ID()]) }))
	for _, r := range xslices.Filter(sample, func(r Record) bool { return len(outputs[r.ID()]) == most }) {
		own := map[string]bool{}
		for _, x := range outputs[r.ID()] {
			for _, word := range plainWords(x.content()) {
				own[word] = own[word] || common == nil || common[word]
			}
		}
		common = own
	}
	return common
}

// fitList looks for an array in the input whose length explains the counts, as the items of an order do.
func (u *fanoutRule) fitList(sample Records, counts []int) bool {
	for _, path := range arraysIn([]byte(sample[0].Value), nil) {
		base, fits := counts[0]-elementsAt(sample[0], path), true
		for i, r := range sample {
			fits = fits && counts[i] == base+elementsAt(r, path)
		}
		if fits {
			u.base, u.list = base, path
			return true
		}
	}
	return false
}

// Several reports whether a record may need more than one output.
func (f Fanout) Several() bool {
	return slices.ContainsFunc(f.rules, func(u fanoutRule) bool { return u.base > 1 || u.list != nil || u.variants > 0 })
}

// IsLoose reports whether a duplicate could pass for a further output.
func (f Fanout) IsLoose() bool {
	return f.Unchecked != "" || slices.ContainsFunc(f.rules, func(u fanoutRule) bool { return u.variants > 0 })
}

// tally is what a record with a rule has had.
type tally struct {
	rule   *fanoutRule
	need   int
	sign   func(content string) string
	groups [][]Effect // of equal outputs
}

func (t tally) isShort() bool { return len(t.groups) < t.need }

// tallies returns those of the records that have outputs with a rule, by id.
func (f Fanout) tallies(records Records, effects []Effect) map[string]tally {
	if len(f.rules) == 0 {
		return nil
	}
	all, outputs := map[string]tally{}, countable(records, effects)
	for _, r := range records {
		own := outputs[r.ID()]
		if u := xslices.Find(f.rules, func(u *fanoutRule) bool { return own != nil && u.to == own[0].destination() }); u != nil {
			sign := u.signer(r)
			t := tally{u, max(u.need(r), 1), sign, groupBy(own, sign)}
			if u.variants > 0 && !t.isShort() {
				t = tally{u, u.variants, verbatim, groupBy(own, verbatim)}
			}
			all[r.ID()] = t
		}
	}
	return all
}

// Short returns the records that have some of their outputs, but not all.
func (f Fanout) Short(records Records, effects []Effect) Records {
	if !f.Several() {
		return nil
	}
	all := f.tallies(records, effects)
	return xslices.Filter(records, func(r Record) bool { return all[r.ID()].isShort() })
}

// Needs returns how many outputs some records must have together.
func (f Fanout) Needs(records Records, effects []Effect) (n int) {
	all := f.tallies(records, effects)
	for _, r := range records {
		n += max(all[r.ID()].need, 1)
	}
	return n
}

// origin says where the number of outputs comes from.
func (t tally) origin() string {
	each := phrase.Count(t.need, "different output")
	if t.rule.list != nil {
		each = "an output for each element of " + strings.Join(t.rule.list, ".")
		if t.rule.base != 0 {
			each = "a number of outputs that followed the length of " + strings.Join(t.rule.list, ".")
		}
	} else if t.need > 1 {
		each = "at least " + each
	}
	return fmt.Sprintf("before any fault, each of %d records had %s", t.rule.sample, each)
}
