package faults

import (
	"math"
	"slices"

	"trial/clock"
	"trial/faults/catalog"
)

// Shrink searches for a smaller schedule that still fails: first with fewer faults (delta debugging,
// Zeller and Hildebrandt 2002), then with milder ones. fails runs a schedule and reports whether the
// same rule is still violated. It is called at most budget times. If s fails, the result fails, too. It
// is s itself if no smaller schedule was found. The second result is the number of calls.
func Shrink(s Schedule, budget int, fails func(Schedule) bool) (Schedule, int) {
	sh := &shrinker{fails: fails, left: budget}
	s = sh.fewerFaults(s)
	for sh.left > 0 {
		tamer := sh.milderFaults(s)
		tamer = sh.fewerFaults(tamer)
		if len(tamer) == len(s) && tamer.String() == s.String() {
			break
		}
		s = tamer
	}
	return s, budget - sh.left
}

// Fewer is the first step of Shrink, without a budget.
func Fewer(s Schedule, fails func(Schedule) bool) Schedule {
	return (&shrinker{fails: fails, left: math.MaxInt}).fewerFaults(s)
}

// SimplerAnchors simplifies only the triggers of a schedule that fails: no earliest time, fewer
// conditions, smaller counts and durations. It calls fails at most budget times, like Shrink.
func SimplerAnchors(s Schedule, budget int, fails func(Schedule) bool) (Schedule, int) {
	sh := &shrinker{fails: fails, left: budget}
	for i := range s {
		for again := true; again; {
			again = false
			for _, cand := range simpler(s[i]) {
				next := slices.Clone(s)
				next[i] = cand
				if sh.try(next) {
					s, again = next, true
					break
				}
			}
		}
	}
	return s, budget - sh.left
}

type shrinker struct {
	fails func(Schedule) bool
	left  int
}

func (sh *shrinker) try(s Schedule) bool {
	if sh.left == 0 {
		return false
	}
	sh.left--
	return sh.fails(s)
}

// fewerFaults removes groups of faults. It halves the group size down to single faults.
func (sh *shrinker) fewerFaults(s Schedule) Schedule {
	if len(s) > 0 && sh.try(nil) {
		return nil
	}
	for size := (len(s) + 1) / 2; size > 0 && len(s) > 0; {
		removed := false
		for i := 0; i < len(s); {
			end := min(i+size, len(s))
			cand := slices.Concat(s[:i], s[end:])
			if len(cand) > 0 && sh.try(cand) {
				s, removed = cand, true
				continue
			}
			i = end
		}
		if removed {
			size = min(size, (len(s)+1)/2)
		} else {
			size /= 2
		}
	}
	return s
}

// milderFaults simplifies one fault at a time: a milder action, fewer targets, a shorter duration, an earlier
// round time.
func (sh *shrinker) milderFaults(s Schedule) Schedule {
	s = slices.Clone(s)
	for i := range s {
		for _, cand := range milder(s[i]) {
			next := slices.Clone(s)
			next[i] = cand
			if sh.try(next.Sorted()) {
				s = next
			}
			if sh.left == 0 {
				return s.Sorted()
			}
		}
	}
	return s.Sorted()
}

func milder(f Fault) []Fault {
	var out []Fault
	add := func(change func(*Fault)) {
		g := f
		g.Left, g.Right, g.Steps = slices.Clone(f.Left), slices.Clone(f.Right), slices.Clone(f.Steps)
		change(&g)
		out = append(out, g)
	}
	d := catalog.Of(f.Action)
	if g, ok := f.MilderAction(); ok {
		out = append(out, g)
	}
	if d.Syntax.Has(catalog.Change) {
		if f.After.Kind != "" {
			add(func(g *Fault) { g.After, g.By = Change{}, 0 })
		}
		if f.After.Kind == PoweredOff {
			add(func(g *Fault) { g.After.Kind = Killed })
		}
		if f.By > 0 {
			add(func(g *Fault) { g.By = 0 })
		}
	}
	if f.Timer.When != "" {
		add(func(g *Fault) { g.Timer = TimerFault{} })
	}
	if f.File.When != "" {
		add(func(g *Fault) { g.File = FileFault{} })
	}
	if len(f.Left) > 1 {
		for i := range f.Left {
			add(func(g *Fault) { g.Left = slices.Delete(g.Left, i, i+1) })
		}
	}
	for _, unit := range []clock.Duration{clock.Second, 100 * clock.Millisecond} {
		if f.For > unit {
			add(func(g *Fault) { g.For = g.For / 2 / unit * unit; g.For = max(g.For, unit) })
		}
		if (d.Target == catalog.Timers || d.Target == catalog.Clock) && f.By > unit {
			add(func(g *Fault) { g.By = max(g.By/2/unit*unit, unit) })
		}
		if r := clock.Instant(int64(f.At) / int64(unit) * int64(unit)); r != f.At {
			add(func(g *Fault) { g.At = r })
		}
	}
	return out
}

// MilderAction returns the fault with a milder action, if there is one, and without the parts that this lacks.
func (f Fault) MilderAction() (Fault, bool) {
	was := catalog.Of(f.Action)
	d := catalog.Of(was.Milder)
	if d.Name == "" || was.Target == catalog.Rollout && len(f.Left) != 1 {
		return f, false
	}
	f.Action, f.Left = Action(d.Name), slices.Clone(f.Left)
	if !d.Syntax.Has(catalog.For) {
		f.For = 0
	}
	if !d.Syntax.Has(catalog.By) {
		f.By = 0
	}
	if d.Target != catalog.Disk {
		for i := range f.Left {
			f.Left[i].Volumes = 0
		}
	}
	return f, true
}

// maxCountSteps is the largest count that is reduced in steps of one.
const maxCountSteps = 8

// simpler returns simpler variants of a trigger: no earliest time, one condition less, smaller counts
// and durations.
func simpler(f Fault) []Fault {
	if !f.Anchored() {
		return nil
	}
	var out []Fault
	add := func(change func(*Fault)) {
		g := f
		g.Steps = slices.Clone(f.Steps)
		if change(&g); g.Steps[0].Later == 0 {
			out = append(out, g)
		}
	}
	if f.At != 0 {
		add(func(g *Fault) { g.At = 0 })
	}
	if f.Before.What != "" {
		add(func(g *Fault) { g.Before = Event{} })
	}
	for i, s := range f.Steps {
		if len(f.Steps) > 1 {
			add(func(g *Fault) { g.Steps = slices.Delete(g.Steps, i, i+1) })
		}
		for _, n := range []int64{1, s.Count / 2, s.Count / 4 * 3, s.Count - 1} {
			if n > 0 && n < s.Count && (n < s.Count-1 || s.Count <= maxCountSteps) {
				add(func(g *Fault) { g.Steps[i].Count = n })
			}
		}
		for _, unit := range []clock.Duration{clock.Second, 100 * clock.Millisecond, clock.Millisecond} {
			if d := s.Later / 2 / unit * unit; d > 0 {
				add(func(g *Fault) { g.Steps[i].Later = d })
			}
		}
	}
	return out
}
