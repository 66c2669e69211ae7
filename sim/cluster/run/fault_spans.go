package run

import (
	"slices"

	"trial/checks"
	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
)

// FaultSpan is the time during which a fault is in effect.
type FaultSpan struct {
	Text     string // as in a plan
	Action   faults.Action
	Nodes    []string
	From, To clock.Instant // To may be in the future, and is clock.Never while it is unknown
	Skipped  string        // why the fault was skipped, or ""

	fault faults.Fault // of an injector
	links [][2]string  // of Stage.Cut
	over  bool         // To is final
}

// FaultSpans lists when the faults of a run begin and end, both those of the plan and those of a Stage. A nil *FaultSpans ignores them.
type FaultSpans struct {
	Faults []FaultSpan
	Healed clock.Instant // when the run last ended all faults, or 0
}

// add begins a span.
func (s *FaultSpans) add(x FaultSpan) {
	if s != nil {
		s.Faults = append(s.Faults, x)
	}
}

// end ends the matching spans now.
func (s *FaultSpans) end(now clock.Instant, matches func(*FaultSpan) bool) {
	if s == nil {
		return
	}
	for i := range s.Faults {
		if x := &s.Faults[i]; !x.over && matches(x) {
			x.To, x.over = now, true
		}
	}
}

// endsWithRestart reports whether a fault outlasts its duration if the shutdown of its node takes longer.
func endsWithRestart(a faults.Action) bool { return a == faults.Stop || a == faults.Replace }

// Text returns the fault as in a plan, but without how long it would have waited for its injection point. A Go test lets it wait forever.
func (s Struck) Text() string {
	s.Fault.Request.Within = 0
	return s.Fault.String()
}

// struck follows an injector. That doesn't report the end of every fault, so a span gets its planned end at once.
func (s *FaultSpans) struck(e Struck) {
	if s == nil {
		return
	}
	f := e.Fault
	if e.Ended {
		s.end(e.At, func(x *FaultSpan) bool {
			// A fault on the volumes of a machine begins with its first hit, which is later than planned.
			same := x.fault.At == f.At && x.fault.Class == f.Class && (x.fault.For == f.For || f.Until.When != "") || x.fault.File.Hit != "" && f.File.Hit == ""
			return same && x.fault.Action == f.Action && !endsWithRestart(f.Action) && (e.Nodes == nil || slices.Equal(x.Nodes, e.Nodes))
		})
		return
	}
	x := FaultSpan{Text: e.Text(), Action: f.Action, Nodes: e.Nodes, From: e.At, To: e.At.Add(f.For), Skipped: e.Skipped, fault: f}
	if f.File.Hit != "" {
		x.Text += ": " + f.File.Hit
	}
	switch {
	case e.Skipped != "":
		x.To, x.over = e.At, true
	case f.Until.When != "" || f.Action == faults.Roll || endsWithRestart(f.Action):
		x.To = clock.Never
	}
	s.add(x)
}

// changed ends the faults of a process that runs again.
func (s *FaultSpans) changed(e *checks.FaultEvent, node string) {
	s.end(e.At, func(x *FaultSpan) bool {
		if x.To < e.At || !slices.Equal(x.Nodes, []string{node}) {
			return false
		}
		if x.Action == faults.Pause {
			return e.Kind == checks.Resume || e.Kind == checks.Kill || e.Kind == checks.PowerFail
		}
		return e.Kind == checks.Restart && x.Action.Downs() && catalog.Of(x.Action).Target != catalog.Disk
	})
}

// heal ends all faults. A node that is shutting down restarts only afterwards.
func (s *FaultSpans) heal(now clock.Instant) {
	if s != nil && slices.ContainsFunc(s.Faults, func(x FaultSpan) bool { return x.Skipped == "" && x.From >= s.Healed }) {
		s.Healed = now
	}
	s.end(now, func(x *FaultSpan) bool { return x.To >= now && !endsWithRestart(x.Action) })
}
