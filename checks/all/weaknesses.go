package all

import (
	"cmp"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/marks"
	"trial/engine/kafka/weakness"
)

// Excuse is checks.Findings.Excuse for a check that the runner leaves out.
func (p *Panel) Excuse(k weakness.Kind, rule string) bool {
	return p.invariants.Findings().Excuse(k, rule)
}

// Forgot reports whether a transaction coordinator of a partition has another state than its log, and excuses C4 for it.
func (p *Panel) Forgot(partition string) bool { return p.invariants.Forgot(partition) }

// MayStayPrepared reports whether a known Kafka weakness can leave a transaction stuck in PrepareCommit or PrepareAbort, because
// partitions reject its markers. The given rule then doesn't require that transaction to complete.
func (p *Panel) MayStayPrepared(id, rule string) bool { return p.invariants.MayStayPrepared(id, rule) }

// Misaligned counts the replicas of a partition that an unregistered leader has left unable to fetch.
func (p *Panel) Misaligned(k checks.Part) int { return p.invariants.Misaligned(k) }

// Weaknesses returns where Kafka's weaknesses have taken effect so far. It reads the metadata logs, so it is slow.
func (p *Panel) Weaknesses(h *history.History, d checks.Disk) []checks.Weakness {
	return weaknessesOf(new(p.allowances(&End{History: h, Disk: d}, p.allLosses(d))))
}

func weaknessesOf(a *checks.Allowances) []checks.Weakness {
	list := slices.Concat(a.Unmarked, a.Weaknesses, marks.Restored(a))
	slices.SortStableFunc(list, func(a, b checks.Weakness) int { return cmp.Compare(a.At, b.At) })
	return list
}

// NameGroups tells the checkers the group.id of each group number in the history, or "" for an unknown number.
func (p *Panel) NameGroups(id func(number int32) string) { p.groupID = id }

// numberGroups finds the groups of weaknesses in the history.
func (p *Panel) numberGroups(list []checks.Weakness, h *history.History) {
	if p.groupID == nil || !slices.ContainsFunc(list, func(w checks.Weakness) bool { return w.Group != "" }) {
		return
	}
	numbers, last := map[string]int32{}, int32(0)
	for e := range h.All() {
		if e.Group != 0 && e.Group != last {
			last, numbers[p.groupID(e.Group)] = e.Group, e.Group
		}
	}
	delete(numbers, "")
	for i := range list {
		list[i].GroupNumber = numbers[list[i].Group]
	}
}
