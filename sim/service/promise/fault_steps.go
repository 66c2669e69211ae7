package promise

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/cluster/run"
	"trial/sim/report/recording"
)

// The syntax of a compound fault says what Trial waits for, and not what happened: in "late metadata-answer from rest after
// power of sender", a broker loses power. So reports print such a fault as its steps.

// FollowSteps calls f for each step of a compound fault, past and future. Only its first call has an effect.
func (w *Witness) FollowSteps(f func(FaultStep)) {
	if t := &w.compounds; t.follow == nil {
		t.follow = f
		for _, x := range *t.steps {
			f(x)
		}
	}
}

// compounds finds the steps of compound faults in the faults and the fault log of a run.
type compounds struct {
	brokers []string
	resolve func(target string) ([]string, error)
	follow  func(FaultStep) // may be nil

	steps  *FaultSteps
	active []*compound
	latest run.Struck // the fault that began last
}

// compound is a compound fault that may have further steps.
type compound struct {
	run.Struck
	targets []string // the nodes whose processes it may end
	down    []string // those that have not restarted yet
	over    bool     // it ends no more processes
	pending string   // of a late fault: its change, which is a step unless it proves impossible
}

func (t *compounds) add(c *compound, x FaultStep, format string, args ...any) {
	x.Began, x.Fault, x.Text = c.At, Fault{Spec: c.Fault}.String(), fmt.Sprintf(format, args...)
	*t.steps = append(*t.steps, x)
	if t.follow != nil {
		t.follow(x)
	}
}

// struck is called when a fault begins, is skipped or ends.
func (t *compounds) struck(s run.Struck) {
	switch {
	case s.Skipped != "" || len(s.Nodes) == 0 && !s.Ended:
	case s.Ended:
		t.end(s)
	default:
		t.latest = s
		if c := (&compound{Struck: s, targets: s.Nodes}); t.begin(c) {
			t.active = append(t.active, c)
		}
	}
}

// begin adds the first step, unless the fault log will show it. It returns false if the fault is not compound.
func (t *compounds) begin(c *compound) bool {
	f, node := c.Fault, c.Nodes[0]
	switch {
	case f.Action == faults.Late:
		t.add(c, FaultStep{At: c.At, Node: node}, "%s is held", c.message())
		t.beginChange(c)
	case !slices.Contains(t.brokers, node):
		return false
	case f.Action == faults.Roll:
		t.add(c, FaultStep{At: c.At}, "a rolling restart of %s begins", phrase.List(c.Nodes, "and"))
	case f.Action == faults.Replace, f.Action == faults.Lose:
	case f.Action == faults.Kill, f.Action == faults.Power:
		return f.File.Hit != "" || f.Timer.Class != ""
	case f.Action == faults.LateTimer:
		t.add(c, FaultStep{At: c.At, Node: node}, "%s's %s timers begin to fire up to %v late", node, f.Timer.Class, f.By)
		c.targets = nil
	case f.File.Hit == "":
		return false
	case c.slowsDisk():
		t.add(c, FaultStep{At: c.At, Node: node}, "%s's disk slows down by %v, starting with %s", node, f.By, f.File.Hit)
		c.targets = nil
	case f.Action.Downs():
		t.add(c, FaultStep{At: c.At, Node: node}, "%s gets a disk error during %s", node, f.File.Hit)
	default:
		return false
	}
	return true
}

func (c *compound) slowsDisk() bool {
	return c.Fault.Action == faults.SlowDisk || c.Fault.Action == faults.SlowSync
}

// message names the message that a late fault holds.
func (c *compound) message() string {
	return fmt.Sprintf("%s's %s to %s", c.Nodes[0], recording.MessageName(c.Fault.Class), c.Nodes[1])
}

// beginChange finds the node that a late fault changes, and describes the change if the fault log does not show it.
func (t *compounds) beginChange(c *compound) {
	after, from, to := c.Fault.After, c.Nodes[0], c.Nodes[1]
	node, peer := to, from
	if after.Of.Node == faults.Sender {
		node = from
	} else if after.Of.Node != "" && after.Of.Node != faults.Receiver {
		if found, _ := t.resolve(after.Of.String()); len(found) > 0 {
			node = found[0]
		}
	}
	if node == from {
		peer = to
	}
	c.targets = nil
	switch after.Kind {
	case faults.Killed, faults.PoweredOff, faults.Restarted:
		c.targets = []string{node}
	case faults.Broken:
		c.pending = "the connections between " + node + " and " + peer + " are reset"
	case faults.Retried:
		c.pending = from + " loses its connection to " + to + ", with that request still in flight"
	case faults.Deposed, faults.Reelected:
		c.pending = "an admin client starts to move partition leadership away from " + node
	case faults.Reassigned:
		c.pending = "an admin client starts to reassign replicas away from " + node
	case faults.Resigned:
		c.pending = node + "'s metadata Fetch responses are held, to force a controller election"
	case faults.Fenced:
		c.pending = node + "'s heartbeats are held, to get it fenced"
	case faults.PartitionsAdded:
		c.pending = "an admin client asks for more partitions"
	case faults.TopicCreated:
		c.pending = "an admin client asks for a new topic"
	case faults.ConfigAltered:
		c.pending = "an admin client asks to change a topic config"
	}
}

// end adds the last step of a fault, unless that is a restart.
func (t *compounds) end(s run.Struck) {
	i := slices.IndexFunc(t.active, func(c *compound) bool {
		return !c.over && c.Fault.At == s.Fault.At && c.Fault.String() == s.Fault.String() && (s.Nodes == nil || slices.Equal(c.Nodes, s.Nodes))
	})
	if i < 0 {
		return
	}
	c := t.active[i]
	c.over = true
	switch node := c.Nodes[0]; {
	case c.Fault.Action == faults.Late:
		t.add(c, FaultStep{At: s.At, Node: node, Ends: true}, "%s is released", c.message())
	case c.Fault.Action == faults.LateTimer:
		t.add(c, FaultStep{At: s.At, Node: node, Ends: true}, "%s's %s timers fire on time again", node, c.Fault.Timer.Class)
	case c.slowsDisk():
		t.add(c, FaultStep{At: s.At, Node: node, Ends: true}, "%s's disk is back to normal speed", node)
	}
}

// changed is called for each entry of the fault log. node is the name of its node.
func (t *compounds) changed(e *checks.FaultEvent, node string) {
	t.active = slices.DeleteFunc(t.active, func(c *compound) bool { return c.over && len(c.down) == 0 })
	for _, c := range t.active {
		isDown := slices.Contains(c.down, node)
		switch {
		case e.Kind == checks.HealAll:
			c.targets = nil
		case e.Kind == checks.Slow && c.pending != "" && e.At == c.At && node == c.Nodes[0]: // logged only if the message stays held
			t.add(c, FaultStep{At: e.At}, "%s", c.pending)
			c.pending = ""
		case e.Kind == checks.Restart && isDown:
			t.add(c, FaultStep{At: e.At, Node: node, Ends: true}, "%s restarts", node)
			isNode := func(n string) bool { return n == node }
			c.down, c.targets = slices.DeleteFunc(c.down, isNode), slices.DeleteFunc(slices.Clone(c.targets), isNode)
		case e.Kind == checks.Wipe && isDown:
			t.add(c, FaultStep{At: e.At, Node: node}, "%s's volumes are replaced by empty ones", node)
		case t.causes(c, e, node):
			t.add(c, FaultStep{At: e.At, Node: node, Downs: true}, "%s", joinWords(node, c.ending(e.Kind), e.Hit))
			c.down = xslices.AppendNew(c.down, node)
		}
	}
}

// causes reports whether an entry of the fault log is the end of a process, and belongs to a fault.
func (t *compounds) causes(c *compound, e *checks.FaultEvent, node string) bool {
	if c.over || c.ending(e.Kind) == "" || !slices.Contains(c.targets, node) {
		return false
	}
	isLatest := t.latest.At == c.At && t.latest.Fault.String() == c.Fault.String()
	switch c.Fault.Action {
	case faults.Late, faults.Kill, faults.Power, faults.Lose:
		return isLatest && e.At == c.At
	}
	isOfAnother := !isLatest && t.latest.At == e.At && slices.Contains(t.latest.Nodes, node)
	return !isOfAnother
}

// ending describes how the fault ends a process. It returns "" for a kind that it does not cause.
func (c *compound) ending(kind checks.FaultKind) string {
	f := c.Fault
	replaces := f.Action == faults.Roll || f.Action == faults.Replace
	switch {
	case kind == checks.PowerFail && (f.Action == faults.Power || f.Action == faults.Lose || f.After.Kind == faults.PoweredOff):
		return "loses power"
	case kind == checks.Stop && (replaces || f.After.Kind == faults.Restarted):
		return "begins a clean shutdown"
	case kind == checks.Kill && (f.Action == faults.Kill || f.After.Kind == faults.Killed):
		return "is killed"
	case kind == checks.Kill && (replaces || f.File.Hit != ""): // the log does not tell a kill from an exit with an error
		return "goes down without a clean shutdown"
	}
	return ""
}
