package simtest

import (
	"runtime"
	"slices"
	"strconv"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/service"
	"trial/internal/service/rounds"
	"trial/internal/service/search"
	"trial/internal/xslices"
	"trial/sim/cluster/run"
)

// A random fault seldom falls between two particular steps of a service, such as the transaction that checks for a duplicate and
// the one that posts. Other faults of the seed then often keep the other instances from taking over. So some seeds of Run also
// record the steps of a fault-free run, and repeat it with a single pause or kill in each gap between two steps, and with
// a handover.

const (
	handoverSeedEvery = 20 // of the seeds; it must be sampled, too
	mostGaps          = 12 // for one such seed
)

// serviceStep is a call, send, commit or non-empty poll by an instance of a service.
type serviceStep struct {
	machine string
	kind    faults.RequestKind
	at      clock.Instant
	site    callStack
}

// callStack tells steps apart even if they go through the same helper function.
type callStack [12]uintptr

// storesOffsets marks a call that commits offsets, or adds them to a transaction. Every run records those, for the audit of commits.
const storesOffsets faults.RequestKind = "offsets"

// noteStep records that a service is about to take a step.
func (c *Cluster) noteStep(kind faults.RequestKind) {
	if c.thread == nil || kind != storesOffsets && (!c.recordsSteps || c.calmed > 0) {
		return
	}
	s := serviceStep{machine: c.thread.replica.name, kind: kind, at: c.now()}
	runtime.Callers(2, s.site[:])
	c.steps = append(c.steps, s)
}

// faultsBetweenSteps returns a pause and a kill for each gap in the recorded steps. A gap is a pair of consecutive call sites. The
// seed chooses which of its occurrences to hit, and which gaps if there are too many.
func (c *Cluster) faultsBetweenSteps() (list []faults.Schedule) {
	type gap struct {
		from, to callStack
		steps    []int // the index of each step that ends it
	}
	var gaps []gap
	latest := map[string]callStack{} // by machine
	for i, s := range c.steps {
		if s.kind == storesOffsets || s.kind == faults.FetchRequest {
			continue
		}
		if from, ok := latest[s.machine]; ok {
			g := xslices.FindOrAdd(&gaps, gap{from: from, to: s.site}, func(g *gap) bool { return g.from == from && g.to == s.site })
			g.steps = append(g.steps, i)
		}
		latest[s.machine] = s.site
	}
	random := engine.NewStream(c.seed, "simtest/steps")
	random.Shuffle(len(gaps), func(i, k int) { gaps[i], gaps[k] = gaps[k], gaps[i] })
	for _, g := range gaps[:min(len(gaps), mostGaps)] {
		i := g.steps[random.Pick((len(g.steps)+1)/2)] // some work must remain for the other instances
		pause, kill := c.faultBefore(i), c.faultBefore(i)
		pause.Action, pause.For = faults.Pause, c.beyondSession(c.steps[i].machine)
		kill.Action, kill.For = faults.Kill, clock.Second
		list = append(list, faults.Schedule{pause}, faults.Schedule{kill})
	}
	return list
}

func (c *Cluster) beyondSession(machine string) clock.Duration {
	return service.BeyondSession(rounds.Survey(c.saw.Tap, "", []string{machine}).Timeouts)
}

// faultBefore returns the target, time and injection point of a fault just before a recorded step.
func (c *Cluster) faultBefore(i int) faults.Fault {
	s, origin := c.steps[i], c.clientFaults.origin
	f := faults.Fault{At: clock.Instant(clock.Ms((s.at.Sub(origin) - 1).Ms())), Left: c.targetOf(s.machine), Request: faults.RequestFault{When: faults.Before, Kind: s.kind}}
	if s.kind == faults.CallRequest { // several can share an instant, whereas a client batches such sends into one request
		f.Request.Skip = xslices.Count(c.steps[:i], func(x serviceStep) bool {
			return x.machine == s.machine && x.kind == s.kind && x.at >= origin.Add(clock.Duration(f.At))
		})
	}
	return f
}

// targetOf returns the last "service K" that means a machine.
func (c *Cluster) targetOf(machine string) (targets []faults.Target) {
	for k := range run.Machines(c.stage) {
		target := faults.Target{Node: faults.Service, Of: strconv.Itoa(k + 1)}
		if nodes, _ := c.stage.Resolve(target.String()); slices.Contains(nodes, machine) {
			targets = []faults.Target{target}
		}
	}
	return targets
}

// failBetweenSteps follows the passing run of a seed. It returns the first run that fails without faults or with aimed ones, or nil.
func (x *executor) failBetweenSteps(a search.Attempt, passed *ran, isOver func() bool) *ran {
	in, hasSteps, mayStop := passed.in, passed.Services > 0, x.cfg.allows(service.Deployments)
	if !in.aimsAtSteps || !hasSteps || passed.key() != "" || passed.differs != "" || !x.cfg.mayKill() && !mayStop || x.cfg.realBrokers() || !x.cfg.keepsDrawnFaults(in.plan) {
		return nil
	}
	in.plan.Faults, in.twice, in.aims, in.repeatsFaults = nil, false, false, false
	recording := in.attempt
	recording.recordsSteps = true
	calm := x.repeat(recording, "")
	var list []faults.Schedule
	if calm.key() != "" {
		list = append(list, nil)
	} else if len(calm.Repaired.Exits)+len(calm.Repaired.Outputs) == 0 {
		x.passedWithoutFaults.Store(true)
	}
	if x.cfg.mayKill() {
		list = append(list, calm.betweenSteps...)
	}
	if mayStop && in.handsOver {
		list = append(list, calm.handovers...)
	}
	for _, in.plan.Faults = range list {
		if isOver() {
			break
		}
		screened := in.attempt
		screened.screened = true
		if o := x.repeat(screened, ""); o.key() != "" {
			failed := &ran{in: in}
			x.execute(a, failed, nil)
			return failed
		}
	}
	return nil
}
