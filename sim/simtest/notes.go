package simtest

import (
	"slices"

	"trial/clock"
	"trial/internal/service/goprogram"
	"trial/internal/service/promise"
	"trial/internal/xslices"
	"trial/sim/cluster/run"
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
	noteStart    noteKind = "start"    // of a process of a Service
	noteRestore  noteKind = "restore"  // of package variables, by a probe
	noteBuild    noteKind = "build"    // the run ends, because it needs a Go package that is not built
	noteCleanup  noteKind = "cleanup"  // the test has failed after the run, when its output had this size
	noteEnd      noteKind = "end"      // the run is complete, and its output has this size
)

// apply adds a note.
func (j *journal) apply(n note) {
	switch n.Kind {
	case noteCall:
		j.script.calls = append(j.script.calls, methodCall{n.At, n.Text})
	case noteLine:
		j.lines = append(j.lines, n.Text)
	case noteFail:
		j.fails = slices.Insert(j.fails, j.placeOf(n.Key), failure{n.Key, n.At, n.Text})
	case noteOutside:
		j.outside = xslices.AppendNew(j.outside, n.Text)
	case noteStart:
		j.starts, j.restored = j.starts+1, xslices.Union(j.restored, n.Variables)
	case noteRestore:
		j.restored = xslices.Union(j.restored, n.Variables)
	case noteBuild:
		j.script.unbuilt = n.Build
	case noteOwn:
		j.script.count++
	case noteFault:
		known := len(j.script.story)
		j.script.story.Add(n.At, n.Own, n.Text, n.Nodes)
		if n.Own >= 0 && len(j.script.story) > known {
			j.script.tally = append(j.script.tally, n.Fault)
		}
	case noteStep:
		j.script.steps = append(j.script.steps, *n.Step)
	case notePhase:
		j.script.repeated = append(j.script.repeated, n.Faults...)
	case noteSuspect:
		if !j.hasOwnFailure() {
			j.script.suspects = append(j.script.suspects, promise.Fault{At: n.At, Text: n.Text})
		}
	case noteInstance:
		if j.script.instances == nil {
			j.script.instances = map[string][]string{}
		}
		j.script.instances[n.Text] = xslices.AppendNew(j.script.instances[n.Text], n.Nodes[0])
	case noteSize:
		j.script.sizes = append(j.script.sizes, size{n.Text, n.Size})
	}
}

// journal is what the notes of a run add up to.
type journal struct {
	script   script
	fails    []failure // the first one determines the verdict
	lines    []string  // written by Logf
	outside  []string  // the addresses of real servers
	starts   int       // of the processes of services
	restored []string  // the package variables that a probe has restored
}

// summary is the part of an outcome that the notes before it do not have.
type summary struct {
	Seen                             seen
	Fails                            []failure
	Hash                             uint64
	Events, Acked, Delivered, Faults int64
	Virtual                          clock.Duration
	Restricted                       []run.Restriction
}

// placeOf returns the index at which a new failure belongs. Those of Kafka come last, so that they hide no other one.
func (j *journal) placeOf(key string) int {
	if i := slices.IndexFunc(j.fails, isKafkas); i >= 0 && !isKafkas(failure{Key: key}) {
		return i
	}
	return len(j.fails)
}

// hasOwnFailure reports whether the run has a failure for which Kafka is not to blame.
func (j *journal) hasOwnFailure() bool { return j.placeOf("") > 0 }

// summary returns that of a complete run.
func (o *outcome) summary() *summary {
	res := &o.result
	return &summary{Seen: o.seen, Fails: o.fails, Hash: res.Hash, Events: res.Events, Acked: res.Acked, Delivered: res.Delivered, Faults: res.Faults,
		Virtual: res.Virtual, Restricted: res.Restricted}
}

// finish adds the summary to an outcome.
func (o *outcome) finish(s *summary) {
	o.seen, o.fails = s.Seen, s.Fails
	o.result = run.Result{Hash: s.Hash, Events: s.Events, Acked: s.Acked, Delivered: s.Delivered, Faults: s.Faults, Virtual: s.Virtual, Restricted: s.Restricted}
}
