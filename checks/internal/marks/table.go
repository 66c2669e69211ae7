package marks

import (
	"slices"

	"trial/checks"
)

// Kind is an effect of one of Kafka's weaknesses.
type Kind uint8

// The kinds. docs/inside/excused-checks.md describes their ranges.
const (
	MissingMarker    Kind = iota // records of transactions that share a marker, or have none
	UncertainOutputs             // inputs of a group whose outputs are such records, or wait behind them
	UncertainOffsets             // offsets that a group has committed in such a transaction
	Restored                     // deleted offsets that a replica has again, perhaps with other records
	RestoredOutputs              // inputs of a group whose outputs are at such offsets
	Deleted                      // a partition of a deleted topic
	DeletedOffsets               // the committed offsets of such a partition
	Recreated                    // inputs that a group may skip or repeat, because a deleted topic had the same name
	OldPosition                  // one position or commit that may belong to that deleted topic
)

// table says which kind of mark excuses which rules.
var table = [...]struct {
	name, lossCase string
	rules          []string
}{
	MissingMarker:    {"missing marker", checks.CaseMissingMarker, []string{"T1", "T2", "T4", "T6", "T7", "T8", "V5", "V6", "V7", "W17"}},
	UncertainOutputs: {"uncertain outputs", checks.CaseMissingMarker, []string{"T8"}},
	UncertainOffsets: {"uncertain offsets", checks.CaseMissingMarker, []string{"G3", "G4", "G6", "G10", "T1", "T8", "V7"}},
	Restored:         {"restored records", checks.CaseRestoredRecords, []string{"G7", "G10", "L11", "T1", "T2", "T3", "T8", "V6", "W13", "W17"}},
	RestoredOutputs:  {"restored outputs", checks.CaseRestoredRecords, []string{"T8"}},
	Deleted:          {"deleted topic", checks.CaseDeletedTopic, []string{"G3", "L3", "L6", "L7", "L8", "T6"}},
	DeletedOffsets:   {"deleted offsets", checks.CaseDeletedTopic, []string{"G4", "G6", "T1", "T8"}},
	Recreated:        {"recreated input", checks.CaseDeletedTopic, []string{"T1", "T8"}},
	OldPosition:      {"old position", checks.CaseDeletedTopic, []string{"G5", "G6", "G7", "G10", "L6", "T3"}},
}

// Excuses reports whether this kind excuses a rule, and counts that in f. A checker calls it directly if its own model
// has the mark, such as an open transaction.
func (k Kind) Excuses(rule string, f *checks.Findings) bool {
	if !slices.Contains(table[k].rules, rule) {
		return false
	}
	f.Excused.Add(checks.Excused{table[k].lossCase: {rule: 1}})
	return true
}
