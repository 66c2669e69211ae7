// Package weakness (internal) is the table of Apache Kafka's known weaknesses: what each one does, what helps on real Kafka, and which
// rules it excuses.
//
// A weakness excuses a rule only where it took effect. Trial's broker reports that at the branch that imitates Kafka
// (view.Weakness). Checkers infer it where no broker can know, such as for a delayed request, and for other engines.
//
// Not here: where a weakness took effect in a run (checks.Weakness), and the count of excuses (checks.Findings.Excuse).
package weakness

import (
	"cmp"
	"slices"
)

// Kind is the name of a weakness.
type Kind string

// Scope is the part of a run in which a weakness excuses some rules.
type Scope string

// The scopes. Package marks derives the exact offsets from the history.
const (
	Records     Scope = "the affected offsets"
	Keys        Scope = "the keys of the affected records"
	Outputs     Scope = "inputs whose outputs are affected"
	Offsets     Scope = "inputs of an affected offset commit"
	Partition   Scope = "the partition"
	Inputs      Scope = "the inputs that the group may repeat or skip"
	Position    Scope = "one position or commit"
	Group       Scope = "the group or its partition, while it lasts"
	Replica     Scope = "one replica"
	Transaction Scope = "one transactional id, until its transaction ends"
)

// Excuse lists the rules that need not hold in a scope.
type Excuse struct {
	Scope Scope
	Rules []string
}

// Row describes one weakness.
type Row struct {
	Kind Kind
	// Case is its loss case in docs/reference/losses.md, if it has one.
	Case string
	// Issue is its key in Kafka's issue tracker, if one is known.
	Issue string
	// Effect says what Kafka does, and Helps what an operator or developer can do about it on real Kafka.
	Effect, Helps string
	// Avoidable means that a design or a setting of Kafka prevents it. Otherwise random faults can reach it with any design.
	Avoidable bool
	Excuses   []Excuse
}

// All returns the table. The caller must not change it.
func All() []Row { return table }

// Row returns the row of a weakness. It is empty for an unknown one.
func (k Kind) Row() Row {
	if i := slices.IndexFunc(table, func(r Row) bool { return r.Kind == k }); i >= 0 {
		return table[i]
	}
	return Row{}
}

// Key is the name under which the JSON reports count its excuses: its loss case if it has one.
func (k Kind) Key() string { return cmp.Or(k.Row().Case, string(k)) }

// Excuses reports whether a weakness excuses a rule in any of its scopes.
func (k Kind) Excuses(rule string) bool {
	return slices.ContainsFunc(k.Row().Excuses, func(e Excuse) bool { return slices.Contains(e.Rules, rule) })
}

// ExcusesIn reports whether a weakness excuses a rule in one scope.
func (k Kind) ExcusesIn(s Scope, rule string) bool {
	return slices.ContainsFunc(k.Row().Excuses, func(e Excuse) bool { return e.Scope == s && slices.Contains(e.Rules, rule) })
}
