package run

import (
	"slices"
	"strings"

	"trial/checks"
)

// consequences has the rules that one wrong act of a broker violates in addition to another rule. For example, the next record
// gets the offset of a lost one (L1, L4). The table has no cycle.
var consequences = map[string][]string{
	"L3":  {"L1", "L4", "L6", "L7", "L10", "LIN", "P1", "T1", "T3", "T8", "G7", "V7"},
	"L7":  {"L1", "L4", "L6", "LIN", "P1", "T3", "T8", "G7"},
	"L1":  {"L4", "LIN", "P1"},
	"L4":  {"LIN", "P1"},
	"LIN": {"P1"},
	"L5":  {"C5"},
	"L6":  {"G7"},
	"L8":  {"L6", "T1", "T3", "T8", "G7"},
	"G5":  {"T1", "T8", "G6", "G7"},
	"G6":  {"T1", "T8", "G7"},
	"G10": {"T1", "T8"},
	"T1":  {"T2", "T3", "T8"},
	"T2":  {"T8"},
	"T3":  {"T8", "G7"},
	"V3":  {"V5", "V7", "V8", "G3"},
	"V5":  {"V7", "V8"},
	"V6":  {"V5", "V7"},
	"V7":  {"G3"},
}

// kind is a rule with the code of one of its kinds. Without a code it stands for all of them.
type kind struct{ rule, code string }

// consequencesOfKinds replace those of the rule. They are few, because the checkers do not rely on what these kinds have broken.
var consequencesOfKinds = map[kind][]kind{
	{"L1", "wrong-offset"}:       nil,
	{"L8", "ends-early"}:         {{"L6", "moved-back"}},
	{"L9", "corrupt"}:            {{"L9", "final-read-corrupt"}, {"V5", "fetch"}, {"V5", "final-read"}, {"V7", "behind"}, {"T8", ""}},
	{"L9", "final-read-corrupt"}: {{"V5", "fetch"}, {"V5", "final-read"}, {"V7", "behind"}},
}

// followsFrom reports whether another violation of the same run explains v.
func followsFrom(v, cause checks.Violation) bool {
	agree := func(a, b string) bool { return a == b || a == "" || b == "" }
	ofInput := v.Rule == "T8" // its cause may be in the partition of the output
	ofOneGroup := strings.HasPrefix(cause.Rule, "G")
	return mayCause(cause, v) && (ofInput || agree(v.Partition, cause.Partition)) && (!ofOneGroup || agree(v.Group, cause.Group)) && !precedes(v, cause)
}

func mayCause(cause, v checks.Violation) bool {
	if kinds, listed := consequencesOfKinds[kind{cause.Rule, cause.Code}]; listed {
		return slices.Contains(kinds, kind{v.Rule, v.Code}) || slices.Contains(kinds, kind{v.Rule, ""})
	}
	return slices.Contains(consequences[cause.Rule], v.Rule)
}

// precedes reports whether clients have seen v before a record that was lost, and below it. The loss cannot explain it then.
func precedes(v, loss checks.Violation) bool {
	seenAtOnce := v.Rule == "L1" || v.Rule == "L4" || v.Rule == "L6"
	return seenAtOnce && (loss.Rule == "L3" || loss.Rule == "L7") && v.At < loss.At && (v.Offset < loss.Offset || loss.Offset < 0)
}

func hasCause(v checks.Violation, list []checks.Violation) bool {
	return slices.ContainsFunc(list, func(cause checks.Violation) bool { return followsFrom(v, cause) })
}

// Alike reports whether two violations have the same rule and kind.
func Alike(a, b checks.Violation) bool { return a.Rule == b.Rule && a.Kind() == b.Kind() }

// causesFirst puts each violation after those from which it follows, and otherwise keeps the order.
func causesFirst(list []checks.Violation) []checks.Violation {
	var causes, rest []checks.Violation
	for _, v := range list {
		if hasCause(v, list) {
			rest = append(rest, v)
		} else {
			causes = append(causes, v)
		}
	}
	if rest == nil {
		return causes
	}
	return append(causes, causesFirst(rest)...)
}

// Causes returns the first violation of each kind, without those that follow from others.
func Causes(r *Result) (list []checks.Violation) {
	for _, v := range r.Violations {
		if !hasCause(v, r.Violations) && !slices.ContainsFunc(list, func(x checks.Violation) bool { return Alike(x, v) }) {
			list = append(list, v)
		}
	}
	return list
}

// LeadWith puts the first cause that is like v before all other violations. It reports whether there is one.
func LeadWith(r *Result, v checks.Violation) bool {
	i := slices.IndexFunc(r.Violations, func(x checks.Violation) bool { return Alike(x, v) && !hasCause(x, r.Violations) })
	if i > 0 {
		r.Violations = slices.Concat(r.Violations[i:i+1], r.Violations[:i], r.Violations[i+1:])
	}
	return i >= 0
}
