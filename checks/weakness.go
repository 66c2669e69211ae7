package checks

import (
	"fmt"
	"strings"

	"trial/clock"
	"trial/engine/kafka/weakness"
)

// Weakness says where one of Kafka's weaknesses took effect. Fields that don't apply to its kind are zero.
type Weakness struct {
	Kind weakness.Kind
	// At and Until limit the time of its effect. Until is clock.Never if the effect has not ended.
	At, Until clock.Instant
	Node      int32 // the broker, or for a group its member's client

	Part
	Name   string  // of the partition, such as "orders-0"; "" for all partitions of the group
	Ranges []Range // sorted; nil for any offset of the partition

	Group       string // the group.id
	GroupNumber int32  // that group in the history
	Generation  int32  // of that group, which a failover has lost
	Txn         string // the transactional id

	// Open means that no marker has followed the transactional records in Ranges, so the last stable offset stays at the first.
	Open bool
	// Commits are the offsets that these transactions have committed in this partition of __consumer_offsets, by the name of the
	// consumed partition. If it is nil, they may be any offsets.
	Commits map[string][]int64
}

// Covers reports whether the record at an offset of the partition is affected.
func (w *Weakness) Covers(offset int64) bool { return covers(w.Ranges, offset) }

// Where describes the range, as in `orders-0 at offsets 3 to 5, group "billing"`.
func (w *Weakness) Where() string {
	var parts, offsets []string
	for _, r := range w.Ranges {
		if r.To-r.From == 1 {
			offsets = append(offsets, fmt.Sprint(r.From))
		} else {
			offsets = append(offsets, fmt.Sprintf("%d to %d", r.From, r.To-1))
		}
	}
	switch {
	case len(w.Ranges) == 1 && w.Ranges[0].To-w.Ranges[0].From == 1:
		parts = append(parts, w.Name+" at offset "+offsets[0])
	case offsets != nil:
		parts = append(parts, w.Name+" at offsets "+strings.Join(offsets, ", "))
	case w.Name != "":
		parts = append(parts, w.Name)
	}
	if w.Group != "" {
		parts = append(parts, fmt.Sprintf("group %q", w.Group))
	}
	if w.Txn != "" {
		parts = append(parts, fmt.Sprintf("transactional id %q", w.Txn))
	}
	if parts == nil {
		return fmt.Sprintf("n%d", w.Node)
	}
	return strings.Join(parts, ", ")
}

// Excused counts the checks that weaknesses have excused, by weakness.Kind.Key and then by rule.
type Excused map[string]map[string]int64

// Add adds the counts of more.
func (e *Excused) Add(more Excused) {
	for key, rules := range more { // unordered: it adds up
		if *e == nil {
			*e = Excused{}
		}
		if (*e)[key] == nil {
			(*e)[key] = map[string]int64{}
		}
		for rule, n := range rules { // unordered: it adds up
			(*e)[key][rule] += n
		}
	}
}

// Excuse reports whether the table lets a weakness excuse a rule, and counts that. The caller has checked that the weakness took
// effect in the place of the check. The empty kind excuses nothing.
func (f *Findings) Excuse(k weakness.Kind, rule string) bool {
	if k == "" || !k.Excuses(rule) {
		return false
	}
	f.Excused.Add(Excused{k.Key(): {rule: 1}})
	return true
}
