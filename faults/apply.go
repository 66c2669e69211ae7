package faults

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
)

// World is the simulation to which a schedule is applied. Nodes have the names of the text: n1 for
// brokers, c1 for clients. Every method takes effect immediately.
type World interface {
	// At calls f at the given time, between two events.
	At(at clock.Instant, f func())

	Brokers() []string
	Clients() []string
	// Resolve returns the node that has a role at this moment: Leader or Follower of a partition, or
	// Controller.
	Resolve(role, of string) (node string, ok bool)
	// Up reports whether the process of the node exists. That includes a paused one.
	Up(node string) bool
	// Life returns the number of the node's current incarnation.
	Life(node string) uint64
	// Paused reports whether the process of the node is suspended.
	Paused(node string) bool

	Start(node string)
	Kill(node string)
	PowerFail(node string)
	Stop(node string)
	SetPaused(node string, paused bool)

	// Cut drops packets from one node to another, Clog makes them wait, and Slow delays them. Faults
	// may overlap: each call with on=false ends one earlier call with on=true.
	Cut(from, to string, on bool)
	Clog(from, to string, on bool)
	Slow(from, to string, by clock.Duration, on bool)
	ResetConns(a, b string)

	SlowDisk(node string, vs Volumes, by clock.Duration, syncOnly, on bool)
	// FailNext makes the next append, sync or read of a node fail, on each of the volumes. what=""
	// cancels failures that have not occurred yet.
	FailNext(node string, vs Volumes, what Action)
	// Flip corrupts the records of the first frame with records that one node sends to another before
	// the given time.
	Flip(from, to string, until clock.Instant)
	// Hold delays frames of a class from the node until the given time. It returns false for an unknown
	// class.
	Hold(node, class string, until clock.Instant) bool
}

// Budget decides whether a fault may be injected now. A nil Budget allows every fault.
type Budget interface {
	// Allow reports whether Kafka's guarantees must survive this action on the node at this moment.
	// Otherwise why is the guarantee that may be violated.
	Allow(a Action, node string) (ok bool, why string)
}

// Model is an optional interface of a Budget that lets any delay overlap a crash.
type Model interface {
	// Mode returns the name of the mode that has this budget.
	Mode() string
}

// refusal returns the reason for a fault that a budget has rejected.
func refusal(b Budget, why string) string {
	mode := "budget"
	if m, ok := b.(Model); ok {
		mode = m.Mode()
	}
	return "not allowed in " + mode + " mode: " + why
}

// Log is called for each fault when it is injected, is skipped or ends. For a fault with a trigger,
// f.At is the time of the injection.
type Log func(f Fault, nodes []string, skipped string, ended bool)

// Injector applies a schedule to a World.
type Injector struct {
	world      World
	budget     Budget
	log        Log
	injected   int
	skipped    int
	stopped    bool
	quiet      bool // no fault begins any more
	ends       []func()
	triggers   []*triggerWait // of faults with a trigger
	fileWaits  []*wait        // of faults that begin with an operation on a file
	timerWaits []*wait        // of faults that begin with a timer

	requestWaits []*requestWait // of faults that begin or end with a moment of a client
}

// Apply schedules every fault of s. Call Heal to end the fault phase early or late: it ends all faults
// that are still active.
func Apply(w World, s Schedule, b Budget, log Log) *Injector {
	if log == nil {
		log = func(Fault, []string, string, bool) {}
	}
	in := &Injector{world: w, budget: b, log: log}
	in.Schedule(s)
	return in
}

// Schedule adds faults, to which the budget applies.
func (in *Injector) Schedule(s Schedule) {
	for _, f := range s.Sorted() {
		if f.Anchored() {
			in.await(f)
			continue
		}
		in.world.At(f.At, func() { in.inject(f) })
	}
}

// Add adds a fault with a trigger.
func (in *Injector) Add(f Fault) {
	if !in.stopped {
		in.await(f)
	}
}

// Strike injects a fault now, without the budget. It returns the reason if the fault did not take
// effect, else "".
func (in *Injector) Strike(f Fault) (why string) {
	budget, log, before := in.budget, in.log, in.injected
	in.budget = nil
	in.log = func(f Fault, nodes []string, skipped string, ended bool) {
		if skipped != "" {
			why = skipped
		}
		log(f, nodes, skipped, ended)
	}
	in.inject(f)
	in.budget, in.log = budget, log
	if in.injected > before {
		return ""
	}
	if in.stopped {
		return "all faults have ended"
	}
	return why
}

// Quiet drops the faults that have not begun. Active faults end at their time.
func (in *Injector) Quiet() { in.quiet = true }

// Find returns the nodes that one side of a fault names at this moment, such as "n1, n2" or "leader of
// t-0". other contains the nodes of the other side, for "rest".
func (in *Injector) Find(side string, other []string) ([]string, error) {
	ts, err := ParseTargets(side)
	if err == nil {
		if unknown, is := errors.AsType[*UnknownNodeError](Check(Schedule{{Left: ts}}, in.world.Brokers(), in.world.Clients())); is {
			err = fmt.Errorf("no node is called %s; this cluster has %s", unknown.Node, strings.Join(unknown.Nodes, ", "))
		}
	}
	if err != nil {
		return nil, fmt.Errorf("target %q: %w", side, err)
	}
	nodes, ok := in.group(ts, other)
	if !ok {
		return nil, fmt.Errorf("target %q: %w", side, ErrNobody)
	}
	return nodes, nil
}

// Injected returns the number of faults that took effect.
func (in *Injector) Injected() int { return in.injected }

// Skipped returns the number of faults that the budget did not allow, that had no target or whose
// trigger did not occur.
func (in *Injector) Skipped() int { return in.skipped }

// End ends all faults and drops those that are still to come. Faults whose trigger did not occur are skipped.
func (in *Injector) End() {
	in.stopped = true
	for _, a := range in.triggers {
		a.skip()
	}
	for _, a := range in.fileWaits {
		a.skip("no such operation occurred")
	}
	for _, a := range in.timerWaits {
		a.skip("no such timer was due")
	}
	for _, a := range in.requestWaits {
		if !a.ends {
			in.skip(a.f, []string{a.node}, "its moment did not come")
		}
	}
	in.requestWaits = nil
	for _, end := range in.ends {
		if end != nil {
			end()
		}
	}
	in.ends = nil
}

// Heal ends all faults, and starts and resumes every node.
func (in *Injector) Heal() {
	in.End()
	for _, n := range slices.Concat(in.world.Brokers(), in.world.Clients()) {
		if in.world.Paused(n) {
			in.world.SetPaused(n, false)
		}
		if !in.world.Up(n) {
			in.world.Start(n)
		}
	}
}

func (in *Injector) skip(f Fault, nodes []string, why string) {
	in.skipped++
	in.log(f, nodes, why, false)
}

// inject begins a fault, or lets it wait for the moment of its client.
func (in *Injector) inject(f Fault) {
	waits := f.Request.waits() && !in.stopped && !in.quiet && in.awaitRequest(f)
	if !waits {
		in.begin(f)
	}
}

// restart returns the function that starts a node again if a fault has ended its process. A process that
// continues without a failed disk is replaced, too.
func (in *Injector) restart(f Fault, n string) func() {
	w := in.world
	return func() {
		if disks, ok := w.(Disks); ok && catalog.Of(f.Action).Target == catalog.Disk && f.Action.Downs() && w.Up(n) && disks.Limps(n) {
			w.Kill(n)
		}
		if !w.Up(n) {
			w.Start(n)
		}
	}
}

// stopPoll is the interval at which a clean shutdown is checked again if it takes longer than its fault.
const stopPoll = 100 * clock.Millisecond

// afterStop starts a node again after the incarnation that was asked to stop has ended.
func (in *Injector) afterStop(n string, life uint64, at clock.Instant, restart func()) {
	if in.world.Up(n) && in.world.Life(n) == life {
		at = at.Add(stopPoll)
		in.world.At(at, func() { in.afterStop(n, life, at, restart) })
		return
	}
	restart()
}

// until schedules the end of an injected fault; Heal may end it earlier.
func (in *Injector) until(f Fault, nodes []string, end func()) {
	in.untilTime(f, nodes, func(clock.Instant) { end() })
}

// untilTime is until for a function that needs the time at which the fault ends. After Heal that is the end of its duration.
func (in *Injector) untilTime(f Fault, nodes []string, end func(at clock.Instant)) {
	slot := len(in.ends)
	in.ends = append(in.ends, func() { end(f.At.Add(f.For)) })
	in.atEnd(f, func(ended Fault) {
		if in.stopped || in.ends[slot] == nil {
			return
		}
		in.ends[slot] = nil
		in.log(ended, nodes, "", true)
		end(ended.At.Add(ended.For))
	})
}

func (in *Injector) resolve(f Fault) (left, right []string, ok bool) {
	if left, ok = in.group(f.Left, nil); !ok {
		return nil, nil, false
	}
	if f.Right == nil {
		return left, nil, true
	}
	if right, ok = in.group(f.Right, left); !ok {
		return nil, nil, false
	}
	if len(f.Left) == 1 && f.Left[0].Node == Rest { // "rest | n1": resolve the other side first
		left, ok = in.group(f.Left, right)
	}
	return left, right, ok
}

func (in *Injector) group(ts []Target, other []string) ([]string, bool) {
	var out []string
	add := func(n string) {
		out = xslices.AppendNew(out, n)
	}
	for _, t := range ts {
		switch t.Node {
		case Leader, Follower, Controller:
			n, ok := in.world.Resolve(t.Node, t.Of)
			if !ok {
				return nil, false
			}
			add(n)
		case Rest:
			for _, n := range in.world.Brokers() {
				if !slices.Contains(other, n) {
					add(n)
				}
			}
		case Everyone:
			for _, n := range in.world.Clients() {
				add(n)
			}
		case Service:
			if t.Of == "" { // a client with this name
				add(t.Node)
				continue
			}
			n, ok := in.service(t.Of)
			if !ok {
				return nil, false
			}
			add(n)
		case Zone:
			if pods, ok := in.world.(Pods); ok {
				for _, n := range pods.Zone(t.Of) {
					add(n)
				}
			}
		default:
			add(t.Node)
		}
	}
	return out, len(out) > 0
}

// targets returns the targets that name nodes.
func (f Fault) targets() []Target {
	all := slices.Concat(f.Left, f.Right)
	if f.Request.Peer != "" {
		all = append(all, Target{Node: f.Request.Peer})
	}
	for _, machine := range []string{f.Request.Of, f.Until.Of, f.Until.Peer} {
		if machine != "" {
			all = append(all, Target{Node: machine})
		}
	}
	if of := f.Timer.Of; of.Node != "" {
		all = append(all, of)
	}
	if of := f.After.Of; of.Node != "" && of.Node != Sender && of.Node != Receiver {
		all = append(all, of)
	}
	return all
}

// Check returns an error for the first fault that names an unknown node, or a node that it cannot hit.
func Check(s Schedule, brokers, clients []string) error {
	for _, f := range s {
		if err := f.checkMachine(brokers); err != nil {
			return err
		}
		for _, t := range f.targets() {
			switch t.Node {
			case Leader, Follower, Controller, Rest, Everyone, Zone:
				continue
			}
			if t.Node == Service && t.Of != "" || f.awaitsMessage() && (t.Node == Sender || t.Node == Receiver) {
				continue
			}
			if !slices.Contains(brokers, t.Node) && !slices.Contains(clients, t.Node) {
				return &UnknownNodeError{Fault: f, Node: t.Node, Nodes: slices.Concat(brokers, clients)}
			}
		}
	}
	return nil
}
