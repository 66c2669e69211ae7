package simtest

import (
	"slices"

	"trial/clock"
	"trial/internal/service/goprogram"
	"trial/internal/service/promise"
	"trial/internal/xslices"
)

// note is one entry of what happens in a run: a call, a fault, a line, a failure. A run in a process of
// its own writes its notes to a file at once, so that they survive a crash.
type note struct {
	Kind      noteKind
	At        clock.Instant      `json:",omitempty"`
	Text      string             `json:",omitempty"`
	Key       string             `json:",omitempty"` // of a failure
	Own       int                `json:",omitempty"` // as in promise.Fault
	Nodes     []string           `json:",omitempty"`
	Fault     faultKind          `json:",omitzero"`
	Step      *promise.FaultStep `json:",omitempty"`
	Size      int                `json:",omitempty"`
	Variables []string           `json:",omitempty"` // that a probe has restored
	Faults    []string           `json:",omitempty"` // of a fault phase
	End       *summary           `json:",omitempty"`
	Build     *goprogram.Request `json:",omitempty"`
}

type noteKind string

const (
	noteCall     noteKind = "call"     // of a method
	noteLine     noteKind = "line"     // of Logf
	noteFail     noteKind = "fail"     // a failure
	noteOwn      noteKind = "own"      // the function injects its next fault, unless shrinking leaves it out
	noteFault    noteKind = "fault"    // a fault starts or ends
	noteStep     noteKind = "step"     // of a compound fault
	notePhase    noteKind = "phase"    // the random faults repeat
	noteSuspect  noteKind = "suspect"  // a fault that the next failure names
	noteInstance noteKind = "instance" // that "service K" has meant
	noteSize     noteKind = "size"     // the function chooses a size that shrinking may reduce
	noteOutside  noteKind = "outside"  // a connection to a real server
	noteStart    noteKind = "start"    // of a process of a Service, with its machine and the id of its goroutine
	noteRestore  noteKind = "restore"  // of package variables, by a probe
	noteBuild    noteKind = "build"    // the run ends, because it needs a Go package that is not built
	noteCleanup  noteKind = "cleanup"  // the test has failed after the run, when its output had this size
	noteEnd      noteKind = "end"      // the run is complete
)

// note adds an entry. It returns the number of faults that the function has injected so far.
func (c *Cluster) note(n note) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.apply(n)
	if c.sink != nil {
		c.sink(n)
	}
	return c.script.count
}

func (c *Cluster) apply(n note) {
	switch n.Kind {
	case noteCall:
		c.script.calls = append(c.script.calls, methodCall{n.At, n.Text})
	case noteLine:
		c.lines = append(c.lines, n.Text)
	case noteFail:
		c.fails = slices.Insert(c.fails, c.placeOf(n.Key), failure{n.Key, n.At, n.Text})
	case noteOutside:
		c.outside = xslices.AppendNew(c.outside, n.Text)
	case noteStart:
		c.starts, c.restored = c.starts+1, xslices.Union(c.restored, n.Variables)
		if c.live != nil {
			c.live.mains[n.Nodes[0]] = n.Text
		}
	case noteRestore:
		c.restored = xslices.Union(c.restored, n.Variables)
	case noteBuild:
		c.script.unbuilt = n.Build
	case noteOwn:
		c.script.count++
	case noteFault:
		known := len(c.script.story)
		c.script.story.Add(n.At, n.Own, n.Text, n.Nodes)
		if n.Own >= 0 && len(c.script.story) > known {
			c.script.tally = append(c.script.tally, n.Fault)
		}
	case noteStep:
		c.script.steps = append(c.script.steps, *n.Step)
	case notePhase:
		c.script.repeated = append(c.script.repeated, n.Faults...)
	case noteSuspect:
		if !c.hasOwnFailure() {
			c.script.suspects = append(c.script.suspects, promise.Fault{At: n.At, Text: n.Text})
		}
	case noteInstance:
		if c.script.instances == nil {
			c.script.instances = map[string][]string{}
		}
		c.script.instances[n.Text] = xslices.AppendNew(c.script.instances[n.Text], n.Nodes[0])
	case noteSize:
		c.script.sizes = append(c.script.sizes, size{n.Text, n.Size})
	}
}
