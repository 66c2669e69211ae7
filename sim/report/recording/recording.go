// Package recording (internal) keeps in memory what happened in a run: facts of the brokers, what clients
// observed, faults and log lines. Explanations, timelines and lessons are made from it. [Facts] has queries for single events, and
// an [Index] says what became of each record. Tests of services keep only a [Digest], unless they repeat a failure.
//
// # Invariants
//
//   - a recording changes nothing in the run: the trace hash is that of the run without it
//   - the events of each list are in the order in which they happened
//
// Not here: verdicts, and sentences about the events.
package recording

import (
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/world"
)

// Recording is one run with all its events.
type Recording struct {
	Plan    plan.Plan
	Result  run.Result
	Checked run.Result // the result of the run itself: without the time after Ended
	Facts   Facts
	History []history.Event
	Worked  []history.Event     // see run.RunOptions.OnWorked
	Changes []checks.FaultEvent // what faults and the operator did to nodes, links and disks
	Faults  []run.Struck        // the faults of the schedule
	Spans   run.FaultSpans
	Exits   []Exit // the processes that ended by themselves
	Log     []Line

	// Ended is the time at which a checker of the brokers' state ended the run, or 0. Everything after it comes
	// from a second run without these checkers, so that the consequences are visible.
	Ended clock.Instant

	// Nodes and Groups have the names that the plan does not contain: those of clients of a Stage and of a user's
	// services, by node id, and those of consumer groups, by their number in the history.
	Nodes  map[int32]string
	Groups map[int32]string

	// Contents has the keys and values of a test's records, as in ` (value "order 7")`. With it, stories name a record by its
	// partition and offset instead of its id.
	Contents map[history.RecordID]string

	frames  frames
	clients []plan.Client // started by actions
	names   names
}

// Exit is the end of a process that was not killed.
type Exit struct {
	At   clock.Instant
	Node engine.NodeID
	Err  error // nil after a clean shutdown
}

// Line is a line that a program logged.
type Line struct {
	At    clock.Instant
	Node  engine.NodeID
	Level engine.Level
	Text  string
	Kind  world.LineKind
}

// Run runs a plan and records it.
func Run(p plan.Plan) *Recording {
	r := &Recording{Plan: p}
	r.Result = run.Run(p, r.Options())
	r.Checked = r.Result
	if v := r.Result.Violations; len(v) == 0 || p.Engine != nil || !readsFacts(v[0].Rule) {
		return r
	}
	long := &Recording{Plan: p, Ended: r.Result.Violations[0].At, Checked: r.Result}
	o := long.Options()
	o.BlackBox = true
	long.Result = run.Run(p, o)
	if long.Result.Virtual <= r.Result.Virtual {
		return r
	}
	long.Result.Violations = append(r.Result.Violations, long.Result.Violations...)
	long.Result.Verdict, long.Result.Note, long.Result.Hash = r.Result.Verdict, r.Result.Note, r.Result.Hash
	return long
}

// RunWith runs a plan with some options, and records it. The recording ends where the run ends.
func RunWith(p plan.Plan, o run.RunOptions) *Recording {
	r := &Recording{Plan: p}
	r.Result = run.Run(p, Along(r, o))
	r.Checked = r.Result
	return r
}

// readsFacts reports whether a rule is checked during the run, so that a violation ends it.
func readsFacts(rule string) bool {
	return slices.ContainsFunc(checks.Rules(), func(r checks.RuleInfo) bool {
		return r.Code == rule && slices.Contains(r.Packages, "invariant")
	})
}

// Options returns the options that make a run fill the recording.
func (r *Recording) Options() run.RunOptions { return Along(r, run.RunOptions{}) }

// Along returns options that fill a recording, and still call the functions of o.
func Along(r *Recording, o run.RunOptions) run.RunOptions {
	all := o
	all.Spans = &r.Spans
	all.OnFact = both4(o.OnFact, func(at clock.Instant, node engine.NodeID, _ engine.Incarnation, f engine.Fact) {
		r.Facts = append(r.Facts, FactOf(at, node, f))
	})
	all.OnMetadata = both4(o.OnMetadata, func(clock.Instant, engine.NodeID, engine.Fact, engine.Fact) { r.Facts[len(r.Facts)-1].New = true })
	all.OnHistory = both(o.OnHistory, func(e history.Event) { r.History = append(r.History, e) })
	all.OnWorked = both(o.OnWorked, func(e history.Event) { r.Worked = append(r.Worked, e) })
	all.OnChange = both(o.OnChange, func(e checks.FaultEvent) { r.Changes = append(r.Changes, e) })
	all.OnFault = both(o.OnFault, func(s run.Struck) { r.Faults = append(r.Faults, s) })
	if e := r.Plan.Engine; e != nil && e.Described {
		r.frames.described = engine.NodeID(r.Plan.Brokers)
	}
	all.OnFrame = both(o.OnFrame, r.frames.add)
	all.OnLog = both4(o.OnLog, func(at clock.Instant, node engine.NodeID, level engine.Level, line string) {
		r.Log = append(r.Log, Line{At: at, Node: node, Level: level, Text: line})
	})
	all.OnExit = func(at clock.Instant, node engine.NodeID, err error) {
		if o.OnExit != nil {
			o.OnExit(at, node, err)
		}
		r.Exits = append(r.Exits, Exit{at, node, err})
	}
	return all
}

// both returns a function that calls two others. The first may be nil.
func both[A any](first, second func(A)) func(A) {
	if first == nil {
		return second
	}
	return func(a A) {
		first(a)
		second(a)
	}
}

// both4 is both for four arguments.
func both4[A, B, C, D any](first, second func(A, B, C, D)) func(A, B, C, D) {
	if first == nil {
		return second
	}
	return func(a A, b B, c C, d D) {
		first(a, b, c, d)
		second(a, b, c, d)
	}
}

// Client returns the settings of a client of the plan, or nil if the node is none.
func (r *Recording) Client(node int32) *workload.Config {
	if c := r.client(node); c != nil {
		return &c.Config
	}
	return nil
}
