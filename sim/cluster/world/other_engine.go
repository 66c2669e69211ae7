package world

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim"
	"trial/sim/cluster/plan"
)

// EngineRule ends a run whose engine cannot run here. The run has no verdict on the engine.
const EngineRule = "ENGINE"

// Driver runs the brokers of an engine other than Trial's own; see plan.Engine.
type Driver interface {
	// Attach returns the brokers of a cluster in which no node runs yet.
	Attach(w *Cluster) (Brokers, error)
}

// Brokers are the nodes of another engine in one run. They emit the facts that the network and the disks show.
type Brokers interface {
	// Node returns the program for all incarnations of a node.
	Node(id int32) BrokerProcess
	// Healed is called when all faults have ended.
	Healed()
	// HasOpenTransaction reports whether a log has a transaction without a marker.
	HasOpenTransaction() bool
	// FlushMappings passes the changes in mapped files to the volumes, without a sync.
	FlushMappings()
	// Suspects returns a note for each known bug that the logs of the nodes show. It also works after Close.
	Suspects() []string
	// Close ends all processes.
	Close() EngineReport
}

// FrameReader is implemented by Brokers whose programs use the network directly. They get the frames of all nodes.
type FrameReader interface {
	Sent(sim.Frame)
	Received(sim.Frame)
}

// BrokerProcess is a node of another engine.
type BrokerProcess interface {
	GuestProcess
	BrokerState
	// Crashing is called just before a fault ends the process.
	Crashing()
	// NewPod is called when the pod of the stopped node is replaced.
	NewPod()
}

// EngineReport is what the brokers of another engine add to the result of a run.
type EngineReport struct {
	Hash  uint64   // of their system calls
	Notes []string // what else a reader of the verdict should know
	Logs  []Log    // the output of the machines in plan.LogNames
}

// Log has the lines that the processes of a machine have printed, and notes about the machine.
type Log []LogLine

// LogLine is a line of a Log.
type LogLine struct {
	At   clock.Instant
	Kind LineKind
	Text string
}

// LineKind tells the notes of a Log from what a process has printed.
type LineKind uint8

// The kinds of lines.
const (
	Printed LineKind = iota
	PlainNote
	StartNote   // an incarnation begins
	WarningNote // such as an error of a store, or an overdue stop
)

func (log Log) String() string {
	var b strings.Builder
	for _, l := range log {
		fmt.Fprintf(&b, "%4d.%03ds %s\n", l.At.Ms()/1000, l.At.Ms()%1000, l.Text)
	}
	return b.String()
}

// BrokerState is what the run knows of a running node.
type BrokerState interface {
	View() view.Broker
	Replicas() []view.Replica
	Replica(topic string, partition int32) (view.Replica, bool)
	Image() *image.Image
}

// State returns the state of a running node of any engine, or nil.
func (w *Cluster) State(id int32) BrokerState {
	s, _ := w.Program(engine.NodeID(id)).(BrokerState)
	return s
}

// attach prepares the brokers of the plan's engine. If that fails, the run ends before its first event.
func (w *Cluster) attach() {
	reason := "the engine " + w.Plan.Engine.Name + " is not loaded"
	if d, loaded := w.Plan.Engine.Driver.(Driver); loaded {
		brokers, err := d.Attach(w)
		if err == nil {
			w.Other = brokers
			return
		}
		reason = err.Error()
	}
	w.Fail(sim.Violation{Rule: EngineRule, Node: SetupID, Reason: reason})
}

// showFrames adds the hooks for a FrameReader.
func (w *Cluster) showFrames(opt *sim.Options) {
	if w.Plan.Engine == nil {
		return
	}
	onFrame, onSend := opt.OnFrame, opt.OnSend
	opt.OnFrame = func(f sim.Frame) {
		if onFrame != nil {
			onFrame(f)
		}
		if r, reads := w.Other.(FrameReader); reads {
			r.Received(f)
		}
	}
	opt.OnSend = func(f sim.Frame, arrives clock.Instant) {
		if r, reads := w.Other.(FrameReader); reads {
			r.Sent(f)
		}
		if onSend != nil {
			onSend(f, arrives)
		}
	}
}

// BrokerConfigs returns the configs with which Trial's own brokers would start now, from n1 on.
func (w *Cluster) BrokerConfigs() []kafka.Config {
	return xslices.Map(w.configs, func(cfg kafka.Config) kafka.Config { return w.withFormattedDisk(w.withCurrentSettings(cfg)) })
}

// EmitFor reports a fact about a node of another engine, if that node runs.
func (w *Cluster) EmitFor(id int32, f engine.Fact) {
	if h := w.Host(engine.NodeID(id)); h != nil {
		h.Emit(f)
	}
}

// VoterEmptied reports whether a node with the metadata has lost its volume.
func (w *Cluster) VoterEmptied() bool {
	return slices.ContainsFunc(w.Plan.Voters(), func(id int32) bool { return w.Emptied[id-1] })
}

// MayHaveLostMetadata reports whether the quorum may have replaced metadata that it had committed.
func (w *Cluster) MayHaveLostMetadata() bool {
	e := w.Plan.Engine
	return w.Plan.Mode == plan.Unbounded && w.VoterEmptied() && !(e.OwnDesign() && e.Promise() == plan.InStore)
}

// brokerProcess returns a node of another engine, or nil.
func (w *Cluster) brokerProcess(id engine.NodeID) BrokerProcess {
	if w.Other == nil || id >= FirstClientID {
		return nil
	}
	return w.Other.Node(int32(id))
}

func (w *Cluster) crashing(id engine.NodeID) {
	if b := w.brokerProcess(id); b != nil && w.Running(id) {
		b.Crashing()
	}
}

// ReportLate reports a request that a broker has received, and whose sender has closed the connection before the response.
func (w *Cluster) ReportLate(node, from engine.NodeID, frame []byte) {
	if w.onLate != nil {
		w.onLate(w.Now(), node, from, frame)
	}
}

// UncleanStop is the error of a process that has ended on request, but after an error of its disk. It counts as killed, because its
// files may be incomplete.
type UncleanStop struct{ Err error }

func (e UncleanStop) Error() string { return e.Err.Error() }
