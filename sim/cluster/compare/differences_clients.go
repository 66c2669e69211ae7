package compare

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"trial/internal/data/xslices"
)

// named returns the element with a name from each list, or a zero value.
func named[T any](lists [2][]T, nameOf func(T) string, name string) (found [2]T) {
	for k, list := range lists {
		if i := slices.IndexFunc(list, func(v T) bool { return nameOf(v) == name }); i >= 0 {
			found[k] = list[i]
		}
	}
	return found
}

func (x *comparer) groups(lists [2][]Group) {
	nameOf := func(g Group) string { return g.Name }
	for _, name := range xslices.Union(xslices.Map(lists[0], nameOf), xslices.Map(lists[1], nameOf)) {
		g := named(lists, nameOf, name)
		x.subject = Difference{Clients: "group " + name}
		x.add(Generations, x.generations([2][]Generation{g[0].Generations, g[1].Generations}))
		x.add(Evictions, x.unequal(func(k int) string { return fmt.Sprint("evicted ", slices.Sorted(slices.Values(g[k].Evicted))) }))
		x.add(Unowned, x.periods([2][]period{g[0].unowned(x.endMs), g[1].unowned(x.endMs)}, x.member, "a partition has no owner"))
		x.add(Offsets, x.unequal(func(k int) string { return fmt.Sprint("the final offsets add up to ", g[k].Offsets) }))
	}
}

func (g *Generation) equal(o *Generation) bool {
	return g.Number == o.Number && maps.Equal(g.Members, o.Members)
}

func (g *Generation) text() string {
	members := xslices.Map(slices.Sorted(maps.Keys(g.Members)), func(name string) string { return fmt.Sprintf("%s with %d", name, g.Members[name]) })
	return fmt.Sprintf("generation %d {%s} since %s", g.Number, strings.Join(members, ", "), seconds(g.Ms))
}

// generations describes the first generation that one engine keeps for some time, and the other doesn't reach at about
// the same time.
func (x *comparer) generations(lists [2][]Generation) string {
	first := x.endMs
	for k, list := range lists {
		for i, g := range list {
			until := x.endMs
			if i+1 < len(list) {
				until = min(until, list[i+1].Ms)
			}
			if until-g.Ms > x.member && !slices.ContainsFunc(lists[1-k], func(o Generation) bool { return o.equal(&g) && max(o.Ms-g.Ms, g.Ms-o.Ms) <= x.member }) {
				first = min(first, g.Ms)
			}
		}
	}
	if first == x.endMs {
		return ""
	}
	return x.both(func(k int) string {
		if i := xslices.LastIndex(lists[k], func(g Generation) bool { return g.Ms <= first+x.member }); i >= 0 {
			return lists[k][i].text()
		}
		return "no generation"
	})
}

// unowned returns the periods in which the members own fewer partitions than at their best.
func (g *Group) unowned(endMs int64) (list []period) {
	most, open := 0, false
	for _, o := range g.Owned {
		switch most = max(most, o.Partitions); {
		case o.Ms >= endMs:
		case o.Partitions < most && !open:
			list, open = append(list, period{o.Ms, endMs}), true
		case o.Partitions == most && open:
			list[len(list)-1].to, open = o.Ms, false
		}
	}
	return list
}

func (x *comparer) transactors(lists [2][]Transactor) {
	idOf := func(t Transactor) string { return t.ID }
	for _, id := range xslices.Union(xslices.Map(lists[0], idOf), xslices.Map(lists[1], idOf)) {
		t := named(lists, idOf, id)
		x.subject = Difference{Clients: "transactional id " + id}
		if len(t[0].Fenced) != len(t[1].Fenced) { // the error depends on which request happens to be next
			x.add(Fencing, x.both(func(k int) string { return fmt.Sprint("fenced with ", t[k].Fenced) }))
		}
		x.add(Outcomes, x.unequal(func(k int) string {
			return fmt.Sprintf("%d committed records are hidden and %d aborted ones visible", t[k].Committed.Records-t[k].Committed.Visible, t[k].Aborted.Visible)
		}))
	}
	// How many records each id writes depends on when the partitions move, but their sum doesn't.
	x.subject = Difference{Clients: "all transactions"}
	x.add(Outcomes, x.unequal(func(k int) string {
		visible := 0
		for _, t := range lists[k] {
			visible += t.Committed.Visible + t.Aborted.Visible + t.Unknown.Visible
		}
		return fmt.Sprint("read_committed sees ", visible, " records")
	}))
}

// OnlyErrors returns the pairs of a request type and an error code that one of two runs lacks. Timing decides about
// many of them, so they say something only over many plans.
func OnlyErrors(these, others map[string]int) []string {
	return xslices.Filter(slices.Sorted(maps.Keys(these)), func(name string) bool { return others[name] == 0 })
}
