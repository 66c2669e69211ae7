package load

import (
	"cmp"
	"slices"
	"time"

	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/ledger"
	"trial/sim/service/spec"
	"trial/try/internal/exchange"
	"trial/try/internal/world"
)

// Smoke tests are not written as loads. Some work only once, because they create a user with a fixed name, and some work only
// alone. A run before all others finds that out. It has a fixed seed, so a replay comes to the same conclusion.

// Habit is how a command behaves without faults.
type Habit struct {
	Known        bool
	Lack         Lack
	first, later exchange.Tally
	Single       bool          // it runs once in a life
	alone        bool          // executions do not overlap
	varies       bool          // the number of its writes does
	takes        time.Duration // the time of an execution
	lead         time.Duration // from its start to the write that leads to the first record
}

// CommandRest is the time in which services finish their start, or the work of an execution.
const CommandRest = 5 * time.Second

func (c *commander) concurrency() int {
	if c.habit.Single || c.habit.alone {
		return 1
	}
	return cmp.Or(c.Concurrency, defaultConcurrency)
}

// timeout is short where it can be, because a script that polls for a lost effect starts a program for each attempt.
func (c *commander) timeout() time.Duration {
	if c.habit.Known {
		return cmp.Or(c.Timeout, (time.Minute + 3*c.habit.takes).Round(time.Second))
	}
	return cmp.Or(c.Timeout, firstTimeout)
}

// resultOf judges an execution. In real time, connections to localhost cannot be seen.
func (h Habit) resultOf(x *execution, realTime bool) UnitResult {
	t, calm := x.tally, h.later
	if x.index == 0 {
		calm = h.first
	}
	switch {
	case realTime && t.Failed && t.Printed == 0:
		return UnitUnknown
	case !h.Known && (t.Worked() || realTime), h.Known && h.varies && t.Untroubled(calm), h.Known && !h.varies && t.Complete(calm):
		return UnitAcked
	case t.Harmless(calm) && !realTime:
		return UnitRefused
	}
	return UnitUnknown
}

// Study tries each command, and returns their habits by load.
func (t *Traffic) Study() map[int]Habit {
	t.w.Enter("testing the load command")
	habits := map[int]Habit{}
	for _, c := range t.commanders {
		habits[c.load] = t.habitOf(c)
	}
	return habits
}

// Pace lowers the rate of a command that the user has not chosen. All executions then write about as much as any other load.
func (h Habit) Pace(l *spec.Load) {
	if h.Known && !l.OwnRate {
		l.Rate = min(l.Rate, spec.DefaultRate/float64(max(h.later.Writes.Accepted, h.later.Printed, 1)))
	}
}

func (t *Traffic) habitOf(c *commander) Habit {
	first := t.tryCommand(c, 1, 0)
	if t.w.Over() {
		return Habit{alone: true}
	}
	x := first[0]
	lack := x.lack()
	if x.Result != UnitAcked || x.expired || lack.Fatal {
		return Habit{alone: true, Lack: lack}
	}
	h := Habit{Known: true, Lack: lack, first: x.tally, later: x.tally, takes: x.ended - x.begun, lead: t.leadOf(x), Single: c.Repeat == spec.Never}
	if h.Single {
		return h
	}
	second := t.tryCommand(c, 1, 0)
	if t.w.Over() {
		return h
	}
	y := second[0]
	h.Single = c.Repeat != spec.Always && (y.Result != UnitAcked || y.tally.Failed && !x.tally.Failed || t.causesNothingNew(x, y) || t.repeatsIDs(x, y))
	if h.Single {
		return h
	}
	h.later, h.lead = y.tally, t.leadOf(y)
	const overlapping = 3
	together := t.tryCommand(c, overlapping, min(c.Gap(), h.takes/overlapping))
	for _, z := range together {
		same := z.tally.Complete(h.later) && z.tally.Failed == h.later.Failed
		h.varies = h.varies || !same && z.tally.Untroubled(h.later)
		h.alone = h.alone || !same && !z.tally.Untroubled(h.later) && c.Concurrency == 0
	}
	return h
}

// causesNothingNew reports whether the second execution has led to no other records than the first. Then it has ignored errors, or
// its records would hide the loss of equal ones.
func (t *Traffic) causesNothingNew(first, second *execution) bool {
	known := map[[3]string]bool{}
	for i, b := range t.w.Witness.Tap.SentBatches()[first.batches:] {
		for _, x := range ledger.OfBatch(b) {
			content := [3]string{x.Topic, x.Key, x.Value}
			if first.batches+i >= second.batches && !known[content] {
				return false
			}
			known[content] = true
		}
	}
	return len(known) > 0
}

// repeatsIDs reports whether a promise would take records of two executions for the same one.
func (t *Traffic) repeatsIDs(first, second *execution) bool {
	t.Collect()
	for _, p := range xslices.Filter(t.w.Spec.Promises, func(p *spec.Promise) bool { return spec.HasEffects(p.Kind) }) {
		known, by := map[string]bool{}, t.w.Spec.IDOf(p)
		for _, x := range t.Acked[p.From] {
			if x.At >= second.begun && known[by.ID(x)] {
				return true
			} else if first.begun <= x.At && x.At < second.begun {
				known[by.ID(x)] = true
			}
		}
	}
	return false
}

// tryCommand runs a command n times, and returns the executions.
func (t *Traffic) tryCommand(c *commander, n int, gap time.Duration) []*execution {
	executions := len(c.ended)
	for i := range n {
		t.w.At(t.w.Now()+time.Duration(i)*gap, func() { t.sendNext(c.load) })
	}
	t.w.Await(time.Duration(n)*(c.timeout()+gap+world.Tick), func() bool {
		t.endFutile(c)
		return len(c.ended) == executions+n
	})
	t.w.Sleep(CommandRest)
	return c.ended[executions:]
}

func (t *Traffic) leadOf(x *execution) time.Duration {
	if len(x.writes) == 0 {
		return 0
	}
	for _, b := range t.w.Witness.Tap.SentBatches()[x.batches:] {
		if earlier, _ := slices.BinarySearch(x.writes, b.Sent+1); earlier > 0 {
			return x.writes[earlier-1] - x.begun
		}
	}
	return x.writes[0] - x.begun
}

// A command writes so long after the beginning of a fault, or before one that ends a machine at once.
const writeAfterFault, writeBeforeEnd = 200 * time.Millisecond, 20 * time.Millisecond

// AimCommands starts each command so that its work meets the first fault of a round. A test may sleep for most of its time, and
// may run only once. The round begins when AimCommands returns.
func (t *Traffic) AimCommands(round service.Round) {
	var aim, wait time.Duration
	if len(round) > 0 {
		f := slices.MinFunc(round, func(a, b faults.Fault) int { return cmp.Compare(a.At, b.At) })
		aim = time.Duration(f.At) + writeAfterFault
		if f.Request.When == "" && catalog.Of(f.Action).EndsProcess() {
			aim = time.Duration(f.At) - writeBeforeEnd
		}
	}
	for _, c := range t.commanders {
		wait = max(wait, c.habit.lead-aim)
	}
	for _, c := range t.commanders {
		c.targets = targetsOf(round)
		c.next = t.w.Now() + wait + aim - c.habit.lead
		if !c.habit.Single || t.counts[c.load] == 0 {
			t.w.At(c.next, func() { t.sendNext(c.load) })
		}
		c.next += c.Gap()
		for at := c.next; at < t.w.Now()+wait+aim+NearFault; at += c.Gap() {
			t.w.At(at, func() { t.SendOne(c.load) })
		}
	}
	t.w.Sleep(wait)
}

// targetsOf returns the nodes that the faults of a round name first.
func targetsOf(round service.Round) (nodes []string) {
	for _, f := range round {
		if len(f.Left) > 0 {
			nodes = append(nodes, f.Left[0].Node)
		}
	}
	return nodes
}

// AwaitsSingle reports whether a command that runs only once is still to come.
func (t *Traffic) AwaitsSingle() bool {
	return slices.ContainsFunc(t.commanders, func(c *commander) bool { return c.habit.Single && t.counts[c.load] == 0 })
}

// notes says where a command runs, and what limits it.
func (c *commander) notes() []string {
	notes := []string{c.Moved(), c.aboutHabit()}
	if programs := c.habit.Lack.Programs; len(programs) > 0 {
		notes = append(notes, c.Lacks(programs)+", and continues without it")
	}
	return notes
}

// aboutHabit says what limits the load of a command, or "".
func (c *commander) aboutHabit() string {
	switch {
	case c.habit.Single && c.Repeat != spec.Never:
		return "the load command runs only once per run, because a second execution failed or changed nothing. To test it under more faults, use fresh ids such as $TRIAL_ID"
	case c.habit.alone && c.habit.Known:
		return "the load command runs sequentially, because concurrent executions failed"
	}
	return ""
}

// NearFault is the time before and after the beginning of a fault in which a round has the full load.
const NearFault = 2 * time.Second
