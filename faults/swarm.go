package faults

import (
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/faults/catalog"
)

// Scope limits the faults of a generated schedule.
type Scope struct {
	Brokers, Clients []string
	Partitions       []string // for targets with a role, "t-0"
	Classes          []string // for Hold
	ClientClasses    []string // the ones of Classes that only clients send: a hold fault names a client for them
	Volumes          int      // number of volumes of each broker, for disk faults; with 0 or 1, faults name none
	// Files are the kinds of files for AnyFile. FileDraw chooses these faults, so that the others do not depend on
	// them.
	Files    []FileKind
	FileDraw *engine.Stream
	// Timers are the classes of timers for AnyTimer. TimerDraw chooses these faults.
	Timers      []TimerClass
	TimerDraw   *engine.Stream
	From, Until clock.Instant
	// Hard is true without a fault budget: faults may affect several nodes at once and lose disks.
	Hard bool
}

// Climate is the fault mix of one run: its kinds of faults and how often they occur. In swarm testing
// (Groce et al. 2012) each run has only some kinds. For example, a run without pauses finds bugs that
// pauses would hide.
type Climate struct {
	Weights []Weight
	// Gap is the mean time between faults.
	Gap clock.Duration
	// Long is the maximum duration of a fault.
	Long clock.Duration
	// Roles is the percentage of targets that are named by role.
	Roles int64
	// Flaps is the percentage of faults that are soon injected again, with the same target. If that is
	// a role, another node may have it by then. For example, the next leader fails before the followers
	// have learned about the first failure.
	Flaps int64
	// Relapses is the percentage of faults that are followed by a power failure during the restart of
	// the node, if the fault names its node and ends the process.
	Relapses int64
}

// Weight is the relative frequency of an action in a run.
type Weight struct {
	Action Action
	Share  int64
}

// shares are the default weights. Faults that run fast and find many bugs are more frequent. Faults
// that fill, corrupt or lose disks are not included; the scenario "disks" of package sim/cluster has
// its own fault mix. DrawLate generates late faults for every fault mix.
var shares = [...]Weight{
	{Kill, 10}, {Power, 8}, {Stop, 4}, {Pause, 8}, {Cut, 14}, {Clog, 5}, {Slow, 5}, {Reset, 8},
	{SlowDisk, 4}, {SlowSync, 4}, {FailAppend, 2}, {ShortAppend, 2}, {FailSync, 2}, {Flip, 4}, {Hold, 10}, {AnyFile, 30},
	{AnyTimer, 20},
}

// Drawn reports whether schedules with the default fault mix may contain the action. Operations on pods
// and disk corruption must be written in the plan.
func (a Action) Drawn() bool {
	return a == AnyFile || a == AnyTimer || catalog.Of(a).Drawn == catalog.ByDefault
}

// DrawClimate generates the fault mix of a run.
func DrawClimate(s *engine.Stream, sc Scope) Climate {
	c := Climate{
		Gap:   clock.Ms(s.Between(300, 3000)),
		Long:  clock.Ms(s.Between(500, 14_000)),
		Roles: s.Between(0, 100),
	}
	if s.Chance(1, 2) {
		c.Flaps = s.Between(5, 40)
	}
	for len(c.Weights) == 0 {
		for _, w := range shares {
			if w.Action == AnyFile || w.Action == AnyTimer || w.Action == Hold && len(sc.Classes) == 0 {
				continue
			}
			if s.Chance(1, 2) { // each run has about half of the kinds
				c.Weights = append(c.Weights, Weight{w.Action, w.Share * s.Between(1, 4)})
			}
		}
	}
	if len(sc.Files) > 0 && sc.FileDraw.Chance(1, 2) {
		c.Weights = append(c.Weights, Weight{AnyFile, shareOf(AnyFile) * sc.FileDraw.Between(1, 4)})
	}
	if len(sc.Timers) > 0 && sc.TimerDraw.Chance(1, 2) {
		c.Weights = append(c.Weights, Weight{AnyTimer, shareOf(AnyTimer) * sc.TimerDraw.Between(1, 4)})
	}
	return c
}

func shareOf(a Action) int64 {
	return shares[slices.IndexFunc(shares[:], func(w Weight) bool { return w.Action == a })].Share
}

// Draw generates a schedule with the given fault mix.
func Draw(s *engine.Stream, c Climate, sc Scope) Schedule {
	waiting := append(c.drawFiles(sc), c.drawTimers(sc)...)
	c.Weights = slices.DeleteFunc(slices.Clone(c.Weights), func(w Weight) bool { return w.Action == AnyFile || w.Action == AnyTimer })
	if len(waiting) == 0 {
		return c.drawOthers(s, sc)
	}
	return append(c.drawOthers(s, sc), waiting...).Sorted()
}

// drawOthers generates all faults except those of AnyFile and AnyTimer.
func (c Climate) drawOthers(s *engine.Stream, sc Scope) Schedule {
	var out Schedule
	if len(c.Weights) == 0 {
		return out
	}
	at := sc.From.Add(clock.Duration(s.N(int64(c.Gap) + 1)))
	for at < sc.Until {
		f := c.draw(s, sc, at)
		out = append(out, f)
		if c.Relapses > 0 && f.Action.Downs() && f.For > 0 && f.Left[0].Of == "" && s.Chance(c.Relapses, 100) {
			if g := c.relapse(s, f); g.At < sc.Until {
				out = append(out, g)
				at = max(at, g.At)
			}
		}
		for c.Flaps > 0 && s.Chance(c.Flaps, 100) {
			if f = c.repeat(s, f); f.At >= sc.Until {
				break
			}
			out = append(out, f)
			at = max(at, f.At)
		}
		at = at.Add(gap(s, c.Gap))
	}
	return out
}

// maxRepeatDelay is the maximum time in milliseconds between a fault and its repetition.
const maxRepeatDelay = 2000

// repeat generates the repetition of a fault.
func (c Climate) repeat(s *engine.Stream, f Fault) Fault {
	f.At = f.At.Add(clock.Ms(s.Between(20, maxRepeatDelay)))
	if f.For > 0 {
		f.For = c.duration(s)
	}
	f.Left, f.Right = slices.Clone(f.Left), slices.Clone(f.Right)
	return f
}

// logLoadingTime is the approximate time in milliseconds for which a broker loads its logs during a start.
const logLoadingTime = 500

// relapse generates a power failure during the restart of a node.
func (c Climate) relapse(s *engine.Stream, f Fault) Fault {
	return Fault{At: f.At.Add(f.For + clock.Ms(s.Between(1, logLoadingTime))), Action: Power, For: clock.Ms(s.Between(50, maxVeryShort)), Left: slices.Clone(f.Left[:1])}
}

// gap chooses a duration with about the given mean, in whole milliseconds. Some are short, some are
// long.
func gap(s *engine.Stream, mean clock.Duration) clock.Duration {
	switch s.N(4) {
	case 0:
		return clock.Ms(s.Between(0, mean.Ms()/4)) // a burst of faults
	case 1:
		return clock.Ms(s.Between(mean.Ms(), 3*mean.Ms()))
	default:
		return clock.Ms(s.Between(mean.Ms()/2, 3*mean.Ms()/2))
	}
}

func (c Climate) draw(s *engine.Stream, sc Scope, at clock.Instant) Fault {
	var total int64
	for _, w := range c.Weights {
		total += w.Share
	}
	pick := s.N(total)
	f := Fault{At: clock.Instant(clock.Ms(at.Ms()))}
	for _, w := range c.Weights {
		if pick -= w.Share; pick < 0 {
			f.Action = w.Action
			break
		}
	}
	d := catalog.Of(f.Action)
	if d.Syntax.Has(catalog.For) {
		f.For = c.duration(s)
	}
	if d.Syntax.Has(catalog.By) {
		f.By = clock.Ms(s.Between(5, 400))
	}
	if d.Syntax.Has(catalog.Class) {
		f.Class = sc.Classes[s.Pick(len(sc.Classes))]
	}
	f.Left = []Target{c.target(s, sc)}
	if d.Syntax.Has(catalog.Class) && len(sc.Clients) > 0 && slices.Contains(sc.ClientClasses, f.Class) {
		f.Left = []Target{{Node: sc.Clients[s.Pick(len(sc.Clients))]}}
	}
	if d.Target == catalog.Link {
		c.sides(s, sc, &f)
		f.OneWay = d.Syntax.Has(catalog.OneWay) && s.Chance(1, 3)
		if f.OneWay && s.Chance(1, 2) && f.Right[0].Node != Rest {
			f.Left, f.Right = f.Right, f.Left
		}
		return f
	}
	if (f.Action == Kill || f.Action == Pause) && len(sc.Clients) > 0 && s.Chance(1, 8) {
		f.Left = []Target{{Node: sc.Clients[s.Pick(len(sc.Clients))]}}
	}
	if d.Target == catalog.Disk && sc.Volumes > 1 && s.Chance(2, 3) {
		f.Left[0].Volumes = Volume(s.Pick(sc.Volumes))
	}
	if sc.Hard && f.Action.Downs() && s.Chance(1, 5) { // several nodes at once, up to all
		for _, n := range sc.Brokers {
			if s.Chance(1, 2) && (Target{Node: n}) != f.Left[0] {
				f.Left = append(f.Left, Target{Node: n})
			}
		}
	}
	return f
}

// maxVeryShort is the maximum duration in milliseconds of very short faults. The process is back before any
// timeout has passed, but its leaderships still move immediately.
const maxVeryShort = 400

// duration chooses the duration of a fault: sometimes very short, mostly short, sometimes longer than the
// session timeouts.
func (c Climate) duration(s *engine.Stream) clock.Duration {
	long := c.Long.Ms()
	if s.Chance(1, 4) {
		return clock.Ms(s.Between(50, maxVeryShort))
	}
	if s.Chance(1, 2) {
		long = max(100, long/4)
	}
	return clock.Ms(s.Between(50, long))
}

func (c Climate) target(s *engine.Stream, sc Scope) Target {
	if !s.Chance(c.Roles, 100) || len(sc.Partitions) == 0 {
		return Target{Node: sc.Brokers[s.Pick(len(sc.Brokers))]}
	}
	switch s.N(5) {
	case 0:
		return Target{Node: Controller}
	case 1, 2:
		return Target{Node: Follower, Of: sc.Partitions[s.Pick(len(sc.Partitions))]}
	default:
		return Target{Node: Leader, Of: sc.Partitions[s.Pick(len(sc.Partitions))]}
	}
}

// sides chooses the second side of a network fault: all other brokers, one other broker, a client, or
// all clients.
func (c Climate) sides(s *engine.Stream, sc Scope, f *Fault) {
	switch k := s.N(8); {
	case k < 5 || len(sc.Brokers) == 1:
		f.Right = []Target{{Node: Rest}}
		if len(sc.Brokers) == 1 || k == 4 && len(sc.Clients) > 0 {
			f.Right = []Target{{Node: Everyone}}
		}
	case k == 5 && len(sc.Clients) > 0:
		f.Right = []Target{{Node: sc.Clients[s.Pick(len(sc.Clients))]}}
	default:
		f.Right = []Target{c.target(s, sc)}
	}
}
