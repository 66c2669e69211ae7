// Package marks turns the weaknesses that took effect in a run into ranges of a history, in which they excuse the rules that
// package weakness lists for each scope.
//
// # Ranges
//
//   - Records of a transaction without its own marker: for V5 and V7 the whole partition counts. After a missing marker in
//     __consumer_offsets, no consumer has to reach the end of its partition until the marker arrives.
//   - Offsets of such a transaction run from the group's previous commit to its own. Its members may lack
//     partitions (G3) until the marker arrives.
//   - Restored records run to the end of the deleted records that reappeared. If they differ from the committed ones, an era
//     ends for the log, linearizability and share group rules in that partition.
//   - Inputs that a member repeats after an offset reset to restored records run from its new position to its old one.
//   - A deleted partition only lets a consumer move back under L6.
//   - Inputs of a recreated topic run to the highest offset that the group had reached when a member last reset its position, or
//     last used an assignment from the deleted topic.
//   - Inputs after a delayed join run from the position of the second owner to the highest commit before the first one gave up.
//   - A reused generation lasts until the group has passed the generation that it lost.
//
// Not here: the loss of committed records (checks.EraEnd), and damaged internal logs (checks.LogStates).
package marks

import (
	"math"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/weakness"
)

// All stands for all offsets of a partition. Only the mark of a whole partition covers it.
const All = -1

// scope is a partition as a group reads it. With group 0 it is the partition itself, for all its readers.
type scope struct {
	group int32
	part  checks.Part
}

// Kind is one scope of a weakness.
type Kind struct {
	Weakness weakness.Kind
	Scope    weakness.Scope
}

type mark struct {
	kind        Kind
	first, last int64
}

// Set has the marks of a run for one checker.
type Set struct {
	marks    map[scope][]mark
	periods  []checks.Weakness // those of groups
	topics   map[history.TopicID]checks.KnownTopic
	findings *checks.Findings
}

// Of returns the marks of partitions. Their excuses are counted in f.
func Of(a *checks.Allowances, f *checks.Findings) *Set {
	s := &Set{marks: map[scope][]mark{}, topics: a.Topics, findings: f}
	for _, u := range a.Unmarked {
		if u.Ranges == nil {
			s.Add(Kind{u.Kind, weakness.Records}, 0, u.Part, All, math.MaxInt64)
		}
		for _, r := range u.Ranges {
			s.Add(Kind{u.Kind, weakness.Records}, 0, u.Part, r.From, r.To-1)
		}
	}
	for _, w := range Restored(a) {
		s.Add(Kind{w.Kind, weakness.Records}, 0, w.Part, 0, w.Ranges[len(w.Ranges)-1].To-1) // the range may have had the markers of earlier records
	}
	return s
}

// Restored returns the deleted records that have reappeared.
func Restored(a *checks.Allowances) (list []checks.Weakness) {
	for _, e := range a.Ends {
		if restores(e) {
			list = append(list, checks.Weakness{Kind: weakness.RestoredRecords, Until: clock.Never, Part: e.Part, Name: a.Name(e.Part), Ranges: e.Ranges})
		}
	}
	return list
}

func restores(e checks.EraEnd) bool { return e.Case == checks.CaseRestoredRecords && len(e.Ranges) > 0 }

// Losses returns the ends of eras that are no marks.
func Losses(a *checks.Allowances) []checks.EraEnd {
	return slices.DeleteFunc(slices.Clone(a.Ends), restores)
}

// Add marks the offsets from first to last for a group, or with group 0 for all readers.
func (s *Set) Add(k Kind, group int32, p checks.Part, first, last int64) {
	list := s.marks[scope{group, p}]
	if n := len(list) - 1; n >= 0 && list[n].kind == k && list[n].first <= first && first-1 <= list[n].last {
		list[n].last = max(list[n].last, last) // this keeps the list short in a long history
		return
	}
	s.marks[scope{group, p}] = append(list, mark{k, first, last})
}

// Find returns the kind of a mark that would excuse a rule at an offset.
func (s *Set) Find(rule string, group int32, p checks.Part, offset int64) (Kind, bool) {
	for _, m := range s.marks[scope{group, p}] {
		if m.first <= offset && offset <= m.last && m.kind.Weakness.ExcusesIn(m.kind.Scope, rule) {
			return m.kind, true
		}
	}
	if group == 0 {
		return Kind{weakness.DeletedTopic, weakness.Partition}, s.topics[p.Topic].Removed && weakness.DeletedTopic.ExcusesIn(weakness.Partition, rule)
	}
	return s.Find(rule, 0, p, offset)
}

// Excuse reports whether a mark excuses a rule at an offset, and counts that.
func (s *Set) Excuse(rule string, group int32, p checks.Part, offset int64) bool {
	k, found := s.Find(rule, group, p, offset)
	return found && s.findings.Excuse(k.Weakness, rule)
}

// ExcuseDuring reports whether a weakness of a group excuses a rule for one of its partitions at any time from one instant to
// another, and counts that. The zero Part stands for the group itself.
func (s *Set) ExcuseDuring(rule string, group int32, p checks.Part, from, to clock.Instant) bool {
	return slices.ContainsFunc(s.periods, func(w checks.Weakness) bool {
		inPlace := w.GroupNumber == group && (w.Part == checks.Part{} || w.Part == p)
		return inPlace && w.At <= to && from <= w.Until && w.Kind.ExcusesIn(weakness.Group, rule) && s.findings.Excuse(w.Kind, rule)
	})
}
