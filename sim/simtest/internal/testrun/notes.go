package testrun

import (
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
	"trial/sim/internal/process"
	"trial/sim/service/goprogram"
	"trial/sim/service/promise"
)

// Note is one entry of what happens in a run: a call, a fault, a line, a failure. A run in a process of
// its own writes its notes to a file at once, so that they survive a crash.
type Note struct {
	Kind      noteKind
	At        clock.Instant      `json:",omitempty"`
	Text      string             `json:",omitempty"`
	Failure   *Failure           `json:",omitempty"`
	Own       int                `json:",omitempty"` // as in promise.Fault
	Spec      *faults.Fault      `json:",omitempty"`
	Nodes     []string           `json:",omitempty"`
	Fault     FaultKind          `json:",omitzero"`
	Step      *promise.FaultStep `json:",omitempty"`
	Size      int                `json:",omitempty"`
	Variables []string           `json:",omitempty"` // that a probe has restored
	Faults    []string           `json:",omitempty"` // of a fault phase
	Halt      process.Halt       `json:",omitzero"`
	End       *Summary           `json:",omitempty"`
	Build     *goprogram.Request `json:",omitempty"`
}

type noteKind string

const (
	NoteCall     noteKind = "call"     // of a method
	NoteLine     noteKind = "line"     // of Logf
	NoteFail     noteKind = "fail"     // a failure
	NoteOwn      noteKind = "own"      // the function injects its next fault, unless shrinking leaves it out
	NoteFault    noteKind = "fault"    // a fault starts or ends
	NoteStep     noteKind = "step"     // of a compound fault
	NotePhase    noteKind = "phase"    // the random faults repeat
	NoteSuspect  noteKind = "suspect"  // a fault that the next failure names
	NoteInstance noteKind = "instance" // that "service K" has meant
	NoteSize     noteKind = "size"     // the function chooses a size that shrinking may reduce
	NoteOutside  noteKind = "outside"  // a connection to a real server
	NoteStart    noteKind = "start"    // of a process of a Service
	NoteRestore  noteKind = "restore"  // of package variables, by a probe
	NoteBuild    noteKind = "build"    // the run ends, because it needs a Go package that is not built
	NoteCleanup  noteKind = "cleanup"  // the test has failed after the run, when its output had this size
	NoteHalt     noteKind = "halt"     // the run cannot continue, and ends its process with a panic
	NoteEnd      noteKind = "end"      // the run is complete, and its output has this size
)

// Apply adds a note.
func (j *Journal) Apply(n Note) {
	switch n.Kind {
	case NoteCall:
		j.Script.Calls = append(j.Script.Calls, methodCall{n.At, n.Text})
	case NoteLine:
		j.Lines = append(j.Lines, n.Text)
	case NoteFail:
		j.Fails = slices.Insert(j.Fails, j.PlaceOf(n.Failure.Key), *n.Failure)
	case NoteOutside:
		j.Outside = xslices.AppendNew(j.Outside, n.Text)
	case NoteStart:
		j.Starts, j.Restored = j.Starts+1, xslices.Union(j.Restored, n.Variables)
	case NoteRestore:
		j.Restored = xslices.Union(j.Restored, n.Variables)
	case NoteBuild:
		j.Script.Unbuilt = n.Build
	case NoteOwn:
		j.Script.Count++
	case NoteFault:
		known := len(j.Script.Story)
		j.Script.Story.Add(n.At, n.Own, *n.Spec, n.Nodes)
		if n.Own >= 0 && len(j.Script.Story) > known {
			j.Script.Tally = append(j.Script.Tally, n.Fault)
		}
	case NoteStep:
		j.Script.Steps = append(j.Script.Steps, *n.Step)
	case NotePhase:
		j.Script.Repeated = append(j.Script.Repeated, n.Faults...)
	case NoteSuspect:
		if !j.HasOwnFailure() {
			j.Script.Suspects = append(j.Script.Suspects, promise.Fault{At: n.At, Spec: *n.Spec})
		}
	case NoteInstance:
		if j.Script.Instances == nil {
			j.Script.Instances = map[string][]string{}
		}
		j.Script.Instances[n.Text] = xslices.AppendNew(j.Script.Instances[n.Text], n.Nodes[0])
	case NoteSize:
		j.Script.Sizes = append(j.Script.Sizes, Size{n.Text, n.Size})
	}
}

// Journal is what the notes of a run add up to.
type Journal struct {
	Script   script
	Fails    []Failure // the first one determines the verdict
	Lines    []string  // written by Logf
	Outside  []string  // the addresses of real servers
	Starts   int       // of the processes of services
	Restored []string  // the package variables that a probe has restored
}

// Summary is the part of an outcome that the notes before it do not have.
type Summary struct {
	Seen                             Seen
	Fails                            []Failure
	Hash                             uint64
	Events, Acked, Delivered, Faults int64
	Virtual                          clock.Duration
	Restricted                       []run.Restriction
}

// PlaceOf returns the index at which a new failure belongs. Those of Kafka come last, so that they hide no other one.
func (j *Journal) PlaceOf(key string) int {
	if i := slices.IndexFunc(j.Fails, isKafkas); i >= 0 && !isKafkas(Failure{Key: key}) {
		return i
	}
	return len(j.Fails)
}

// HasOwnFailure reports whether the run has a failure for which Kafka is not to blame.
func (j *Journal) HasOwnFailure() bool { return j.PlaceOf("") > 0 }

// Summary returns that of a complete run.
func (o *Outcome) Summary() *Summary {
	res := &o.Result
	return &Summary{Seen: o.Seen, Fails: o.Fails, Hash: res.Hash, Events: res.Events, Acked: res.Acked, Delivered: res.Delivered, Faults: res.Faults,
		Virtual: res.Virtual, Restricted: res.Restricted}
}

// Finish adds the summary to an outcome.
func (o *Outcome) Finish(s *Summary) {
	o.Seen, o.Fails = s.Seen, s.Fails
	o.Result = run.Result{Hash: s.Hash, Events: s.Events, Acked: s.Acked, Delivered: s.Delivered, Faults: s.Faults, Virtual: s.Virtual, Restricted: s.Restricted}
}
