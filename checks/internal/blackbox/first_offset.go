package blackbox

import (
	"maps"
	"slices"

	"trial/checks"
	"trial/checks/history"
)

// fromFirst converts offsets of partitions that do not begin at offset 0 (checks.Config.FirstOffset). The
// checkers of histories index records by offset, so they get offsets that count from the first one.
// Partitions that were created during the run begin at offset 0, and so do logs after the loss of all disks.
type fromFirst struct {
	first  int64
	events *history.History // with the real offsets
}

// high reports whether an offset counts from 0 in a log that begins at f.first. All offsets of a run are near
// 0 or near f.first, because no run writes as many records as the lowest first offset of a plan.
func (f fromFirst) high(o int64) bool { return f.first > 0 && o > f.first/2 }

func (f fromFirst) offset(o int64) int64 {
	if f.high(o) {
		return max(o-f.first, 0) // a DeleteRecords request may name an offset below the first one
	}
	return o
}

func (f fromFirst) history(h *history.History) *history.History {
	if f.first == 0 {
		return h
	}
	return h.Edited(func(e *history.Event) {
		switch e.Kind {
		case history.SendAttempt, history.TxnReady: // their Offset is another number
		case history.Fetched:
			e.Offset, e.Query = f.offset(e.Offset), f.offset(e.Query) // Query is the high watermark
		default:
			e.Offset = f.offset(e.Offset)
		}
	})
}

func (f fromFirst) ranges(list []checks.Range) []checks.Range {
	list = slices.Clone(list)
	for i := range list {
		list[i] = checks.Range{From: f.offset(list[i].From), To: f.offset(list[i].To)}
	}
	return list
}

func (f fromFirst) allowances(a checks.Allowances) checks.Allowances {
	a.Ends, a.Unmarked, a.Damage = slices.Clone(a.Ends), slices.Clone(a.Unmarked), f.damage(&a)
	for i, e := range a.Ends {
		a.Ends[i].Offset, a.Ends[i].Ranges = f.offset(e.Offset), f.ranges(e.Ranges)
	}
	for i, u := range a.Unmarked {
		a.Unmarked[i].Ranges, a.Unmarked[i].Commits = f.ranges(u.Ranges), maps.Clone(u.Commits)
		for name, offsets := range u.Commits { // unordered: each entry is changed alone
			converted := make([]int64, len(offsets))
			for k, o := range offsets {
				converted[k] = f.offset(o)
			}
			a.Unmarked[i].Commits[name] = converted
		}
	}
	a.Weaknesses = slices.Clone(a.Weaknesses)
	for i, w := range a.Weaknesses {
		a.Weaknesses[i].Ranges = f.ranges(w.Ranges)
	}
	return a
}

// damage returns one entry for each delivery that a damage explains. A converted range would also explain the same
// offsets of a log that has restarted at 0.
func (f fromFirst) damage(a *checks.Allowances) (list []checks.Damage) {
	if f.first == 0 || len(a.Damage) == 0 {
		return a.Damage
	}
	for e := range f.events.All() {
		if e.Kind != history.Delivered {
			continue
		}
		d := checks.Damage{Partition: a.Name(checks.Part{Topic: e.Topic, Partition: e.Partition}), Seq: e.Seq, Until: e.Seq + 1}
		at := checks.Range{From: f.offset(e.Offset), To: f.offset(e.Offset) + 1}
		if a.Damaged(d.Partition, e.Offset, e.Seq) {
			d.Offsets = at
		}
		if a.Misplaced(d.Partition, e.Offset, e.Seq) {
			d.Misplaced = at
		}
		if d.Offsets == at || d.Misplaced == at {
			list = append(list, d)
		}
	}
	return list
}

// explain says in the violations of checkers of histories how their offsets count.
func (f fromFirst) explain(list []checks.Violation) {
	for i := range list {
		v := &list[i]
		if f.first == 0 || v.Seq < 0 || v.Seq >= f.events.Len() || v.Offset < 0 {
			continue
		}
		switch e := f.events.At(v.Seq); e.Kind {
		case history.SendInvoked, history.SendAttempt, history.TxnReady: // do not show the offset
		default:
			if !f.high(e.Offset) {
				continue
			}
		}
		v.Offset += f.first
		v.Say("%v (offsets count from %d, the first one)", v.Sentence(), f.first)
	}
}
