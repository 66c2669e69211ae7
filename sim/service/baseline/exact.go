package baseline

import (
	"cmp"
	"regexp"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/identity"
	"trial/sim/service/known"
)

// Dropped is the cause of a loss in which a service has given up a record after an error. Only exact entries have it.
const Dropped identity.Cause = "dropped-after-error"

// IsExact reports whether an entry is limited to its situations, its harm and its place.
func (e Entry) IsExact() bool {
	if e.Harm == "" && len(e.At) > 0 {
		return !e.At[0].WholeFile
	}
	return e.Harm != "" || len(e.Situations) > 0
}

// isLimited reports whether an entry accepts an early commit only where it has lost records before.
func (e Entry) isLimited() bool { return len(e.Under) > 0 && e.isEarly() }

// sourceFile matches a line of code in the name of a situation.
var sourceFile = regexp.MustCompile(`\S+\.\w+:\d+\b`)

// Lists reports whether an entry has a situation. The files, lines and brokers in its name do not count.
func (e Entry) Lists(situation string) bool {
	withoutFile := func(name string) string { return sourceFile.ReplaceAllString(name, ":0") }
	return slices.Contains(e.Situations, situation) ||
		slices.ContainsFunc(e.Situations, func(own string) bool { return service.MeansSame(withoutFile(own), withoutFile(situation)) })
}

// IsProvedBy reports whether the entry accepts a run that fits it in any scenario.
func (e Entry) IsProvedBy(seen Entry) bool {
	return known.NameOf(seen.Known) != "" || e.hasLineOf(seen)
}

// MayOccurUnder reports whether some families of faults include those that the mistake needs.
func (e Entry) MayOccurUnder(families []service.Family) bool {
	return includes(families, e.Needs) || includesOne(families, e.Under)
}

func includes[T comparable](all, part []T) bool {
	return !slices.ContainsFunc(part, func(x T) bool { return !slices.Contains(all, x) })
}

func includesOne(families []service.Family, sets [][]service.Family) bool {
	return slices.ContainsFunc(sets, func(set []service.Family) bool { return includes(families, set) })
}

// underWith returns the smallest sets of families among those of two entries.
func (e Entry) underWith(other Entry) (smallest [][]service.Family) {
	all := append(slices.Concat(e.Under, other.Under), e.Needs, other.Needs)
	slices.SortFunc(all, func(a, b []service.Family) int { return cmp.Or(len(a)-len(b), slices.Compare(a, b)) })
	for _, set := range all {
		if !includesOne(set, smallest) {
			smallest = append(smallest, set)
		}
	}
	return smallest
}

// fits reports whether a run has the harm of an entry, and proves no other cause or place.
func (e Entry) fits(seen Entry) bool {
	return e.Resembles(seen) && e.Known == seen.Known && agree(e.Harm, seen.Harm) && (seen.Cause == "" || seen.Cause == e.Cause) && !e.isElsewhere(seen)
}

// isElsewhere reports whether a run went wrong at another place than the entry.
func (e Entry) isElsewhere(seen Entry) bool {
	return len(seen.At) > 0 && !hasPlaces(e.At, seen.At) && (seen.hasDecidingPlace() || slices.ContainsFunc(e.At, func(p Place) bool { return p.Role == seen.At[0].Role }))
}

// Resembles reports whether two runs may have one mistake, by what they show without any knowledge of the code.
func (e Entry) Resembles(seen Entry) bool {
	a, b := e.mistake(), seen.mistake()
	a.Needs = nil
	if waits := identity.Standstill.Name(); e.Harm == waits || seen.Harm == waits { // the step at which records wait is chance
		a.Step = b.Step
	}
	return a.Explains(b)
}

func agree(a, b string) bool { return a == b || a == "" || b == "" }

// effectRoles are those of the calls that give a record its effect.
var effectRoles = []string{"send", "call", "statement"}

// hasDecidingPlace reports whether the place has decided the fate of the record. A commit or a setting serves all records.
func (e Entry) hasDecidingPlace() bool {
	deciding := []string{"handler", "exception", unusualRole}
	if e.Cause == Dropped || slices.Contains(e.Observed, identity.Failed) {
		deciding = append(deciding, effectRoles...)
	}
	return len(e.At) > 0 && slices.Contains(deciding, e.At[0].Role)
}

// Survives reports whether a run with fewer faults still shows the mistake. It may prove more, but not less.
func (e Entry) Survives(small Entry) bool { return small.fits(e) }

// Shrunk returns the entry with the faults of such a run, and with what only that run proves.
func (e Entry) Shrunk(small Entry) Entry {
	if e.isLimited() || small.isLimited() {
		e.Under = e.underWith(small)
	}
	e.Faults, e.Needs = small.Faults, small.Needs
	if e.Cause == "" && small.Cause != "" {
		e.Cause, e.Unproven = small.Cause, true
	}
	if len(e.At) == 0 {
		e.At = small.At
	}
	return e
}

// Join adds the situations of another entry of the same mistake.
func (e *Entry) Join(other Entry) {
	for _, name := range other.Situations {
		if !e.Lists(name) {
			e.Situations = xslices.Union(e.Situations, []string{name})
		}
	}
	if e.isLimited() || e.Version > 0 && e.IsExact() {
		e.Under = e.underWith(other)
	}
	e.Observed, e.Since = xslices.Union(e.Observed, other.Observed), min(e.Since, other.Since)
	e.Pipeline = e.Pipeline || other.Pipeline
	e.Unproven = e.Cause != "" && e.IsExact() && (e.Unproven || other.Unproven || other.Cause == "")
}

// Group is a mistake with the runs that have shown it.
type Group struct {
	Entry
	// Members are indexes in the argument of Grouped. The first one proves most.
	Members []int
}

// Grouped sorts what some runs have shown into mistakes, in the order of their first runs. Each entry accepts all its members.
func Grouped(seen List) (groups []Group) {
	order := make([]int, len(seen))
	for i := range order {
		order[i] = i
	}
	lacks := func(n int) int { return 1 - min(n, 1) }
	rank := func(e Entry) []int { return []int{lacks(len(e.Cause)), lacks(len(e.At)), len(e.Needs)} }
	slices.SortStableFunc(order, func(a, b int) int { return slices.Compare(rank(seen[a]), rank(seen[b])) })
	// A record without a proof belongs to a mistake that other records prove in the same situation.
	beside := func(e Entry) *Group {
		return xslices.Find(groups, func(g *Group) bool { return g.fits(e) && slices.ContainsFunc(e.Situations, g.Lists) })
	}
	add := func(i int) {
		e := seen[i]
		g := beside(e)
		if g == nil {
			g = xslices.FindOrAdd(&groups, Group{Entry: e}, func(g *Group) bool { return g.Explains(e) })
		}
		g.Join(e)
		g.Members = append(g.Members, i)
	}
	var doubtful []int
	for _, i := range order {
		if seen[i].Cause == "" && beside(seen[i]) == nil {
			doubtful = append(doubtful, i)
		} else {
			add(i)
		}
	}
	for _, i := range doubtful {
		add(i)
	}
	slices.SortFunc(groups, func(a, b Group) int { return cmp.Compare(slices.Min(a.Members), slices.Min(b.Members)) })
	return groups
}

// Explains reports whether a run in any situation needs no further mistake than that of the entry.
func (e Entry) Explains(seen Entry) bool {
	// A call that loses records needs one entry, whichever fault makes it fail.
	isSameCall := seen.Kind == identity.Lost && len(seen.At) > 0 && slices.Contains(effectRoles, seen.At[0].Role) && hasPlaces(e.At, seen.At)
	hasEvidence := seen.Cause != "" || seen.Known != "" || seen.hasDecidingPlace() || isSameCall && e.Cause == ""
	return e.fits(seen) && (hasEvidence || (e.Cause == "" || e.Unproven) && includes(seen.Needs, e.Needs))
}
