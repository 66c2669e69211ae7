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

// Apply adds a note.
func (j *journal) Apply(n note) {
	switch n.Kind {
	case noteCall:
		j.Script.Calls = append(j.Script.Calls, methodCall{n.At, n.Text})
	case noteLine:
		j.Lines = append(j.Lines, n.Text)
	case noteFail:
		j.Fails = slices.Insert(j.Fails, j.PlaceOf(n.Key), failure{n.Key, n.At, n.Text})
	case noteOutside:
		j.Outside = xslices.AppendNew(j.Outside, n.Text)
	case noteStart:
		j.Starts, j.Restored = j.Starts+1, xslices.Union(j.Restored, n.Variables)
	case noteRestore:
		j.Restored = xslices.Union(j.Restored, n.Variables)
	case noteBuild:
		j.Script.Unbuilt = n.Build
	case noteOwn:
		j.Script.Count++
	case noteFault:
		known := len(j.Script.Story)
		j.Script.Story.Add(n.At, n.Own, n.Text, n.Nodes)
		if n.Own >= 0 && len(j.Script.Story) > known {
			j.Script.Tally = append(j.Script.Tally, n.Fault)
		}
	case noteStep:
		j.Script.Steps = append(j.Script.Steps, *n.Step)
	case notePhase:
		j.Script.Repeated = append(j.Script.Repeated, n.Faults...)
	case noteSuspect:
		if !j.HasOwnFailure() {
			j.Script.Suspects = append(j.Script.Suspects, promise.Fault{At: n.At, Text: n.Text})
		}
	case noteInstance:
		if j.Script.Instances == nil {
			j.Script.Instances = map[string][]string{}
		}
		j.Script.Instances[n.Text] = xslices.AppendNew(j.Script.Instances[n.Text], n.Nodes[0])
	case noteSize:
		j.Script.Sizes = append(j.Script.Sizes, size{n.Text, n.Size})
	}
}

// journal is what the notes of a run add up to.
type journal struct {
	Script   script
	Fails    []failure // the first one determines the verdict
	Lines    []string  // written by Logf
	Outside  []string  // the addresses of real servers
	Starts   int       // of the processes of services
	Restored []string  // the package variables that a probe has restored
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

// PlaceOf returns the index at which a new failure belongs. Those of Kafka come last, so that they hide no other one.
func (j *journal) PlaceOf(key string) int {
	if i := slices.IndexFunc(j.Fails, isKafkas); i >= 0 && !isKafkas(failure{Key: key}) {
		return i
	}
	return len(j.Fails)
}

// HasOwnFailure reports whether the run has a failure for which Kafka is not to blame.
func (j *journal) HasOwnFailure() bool { return j.PlaceOf("") > 0 }

// Summary returns that of a complete run.
func (o *outcome) Summary() *summary {
	res := &o.Result
	return &summary{Seen: o.seen, Fails: o.Fails, Hash: res.Hash, Events: res.Events, Acked: res.Acked, Delivered: res.Delivered, Faults: res.Faults,
		Virtual: res.Virtual, Restricted: res.Restricted}
}

// Finish adds the summary to an outcome.
func (o *outcome) Finish(s *summary) {
	o.seen, o.Fails = s.Seen, s.Fails
	o.Result = run.Result{Hash: s.Hash, Events: s.Events, Acked: s.Acked, Delivered: s.Delivered, Faults: s.Faults, Virtual: s.Virtual, Restricted: s.Restricted}
}
