package files

import (
	"fmt"
	"slices"
	"testing"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
)

// triedWith returns what a trial with some guarantees tries: its scenarios with their lists and cluster sizes, and its kinds of input.
func triedWith(t *testing.T, load, promises string) (tried []string) {
	s := withLoad(t, fmt.Sprintf("%s\ntopics: [t, out]\npromises: [%s]", load, promises))
	app := service.Service{Name: "app", Machines: s.Services[0].Machines(), Reads: []string{"t"}, Writes: []string{"out"}, Groups: []string{"g"},
		SharesGroups: true, Discovers: true, Coordinator: "n1", Leaders: []string{"n2"}, Requests: []string{"fetch", "offset-commit", "produce"},
		Steps: []faults.RequestKind{faults.JoinRequest, faults.FetchRequest, faults.SendRequest, faults.CommitRequest}}
	m := &service.Map{Services: []service.Service{app}, Events: s.HarmlessEvents()}
	for _, x := range (&service.Search{Setting: s.Setting(false), Map: m, Seed: 1, Selection: []string{service.WholeList}}).Selected() {
		for list, has := range map[string]bool{service.WholeList: true, service.LikelyList: x.Likely(), service.QuickList: x.Quick()} {
			if has {
				tried = append(tried, fmt.Sprintf("%s: %s [%s]", list, x.Name, x.Size.Numbers()))
			}
		}
	}
	if s.MayDivert(s.Loads[0]) {
		tried = append(tried, diverted)
	}
	return tried
}

const diverted = "records in new topics"

// sim/service/unittests has the other half: with the same list, checking more never turns red into green.
func TestAFurtherGuaranteeRemovesNoScenario(t *testing.T) {
	const own, repeating = "{topic: t}", "{topic: t, keys: 3}"
	// A result lacks the records of a topic that a correct service never reads.
	needsAllInput := func(lost string) bool { return lost == diverted }
	const base = "at-least-once: {topic: out}"
	withRepeats := triedWith(t, repeating, base)
	for _, load := range []string{own, repeating} {
		before := triedWith(t, load, base)
		for added, isException := range map[string]func(lost string) bool{
			"once: {topic: out}":                         nil,
			"at-most-once: {topic: out}":                 nil,
			"within: 1m":                                 nil,
			"no-crash-loop, no-endless-rebalancing":      nil,
			"always: {in: out, that: value.amount > 0}":  nil,
			`always: 'len(items("out")) >= len(inputs)'`: needsAllInput,
			"same-result":                                needsAllInput,
			"sum: {of: value.amount, in: out}":           needsAllInput,
			"count: {in: out}, judge: python3 check.py":  needsAllInput,
			// An order needs keys that repeat, so Trial chooses that workload, in which new partitions or topics would split a key.
			"in-order-by-key: {topic: out}": func(lost string) bool { return load == own && !slices.Contains(withRepeats, lost) },
		} {
			after := triedWith(t, load, base+", "+added)
			lost := xslices.Filter(before, func(x string) bool { return !slices.Contains(after, x) && (isException == nil || !isException(x)) })
			if len(lost) > 0 {
				t.Errorf("with the workload %s, %s removes %q", load, added, lost)
			}
		}
	}
}
