package sim

import (
	"io"

	"trial/clock"
	"trial/disk/simdisk"
	"trial/engine"
	"trial/net/simnet"
)

// Options describe a world. The comments name the defaults for zero values.
type Options struct {
	Seed  uint64
	Nodes []NodeSpec

	Net     simnet.Climate  // simnet.DefaultClimate
	Limits  simnet.Limits   // simnet.DefaultLimits
	Disk    simdisk.Climate // simdisk.DefaultClimate
	Service Service         // DefaultService
	Buggify Buggify         // no site is active

	// EpochMs is the wall clock at the start of the timeline; 2026-01-01 by default.
	EpochMs int64
	// Poison overwrites buffers that a program has released.
	Poison bool

	// MaxEvents ends the run with rule LIMIT; 0 for no limit.
	MaxEvents uint64
	// MaxSteps is the limit of steps at one instant; more end the run with rule STUCK. It
	// also limits how often in a row a timer may be set to the present. The default is
	// 100,000.
	MaxSteps int

	// Trace receives one line per event and fact.
	Trace io.Writer
	// OnFact is called with each fact that a program emits.
	OnFact func(at clock.Instant, node engine.NodeID, inc engine.Incarnation, f engine.Fact)
	// OnLentFact, if not nil, gets the lent facts in place of OnFact, which would get copies of them.
	OnLentFact func(at clock.Instant, node engine.NodeID, inc engine.Incarnation, f *engine.LentFact)
	// OnProbe is called each time a program reaches a probe.
	OnProbe func(at clock.Instant, node engine.NodeID, name string)
	// OnLog is called with each log line of a program, formatted.
	OnLog func(at clock.Instant, node engine.NodeID, level engine.Level, line string)
	// OnLate is called before a node receives a frame whose sender has already closed the
	// connection. It may read the frame during the call.
	OnLate func(at clock.Instant, node, from engine.NodeID, frame []byte)
	// OnFrame is called before a node receives a frame. It may read the frame during the call.
	OnFrame func(Frame)
	// OnSend is called when a frame has left a node, with the time at which it will arrive; 0 if a fault holds
	// it up. It may read the frame during the call.
	OnSend func(f Frame, arrives clock.Instant)
	// OnClose is called when a running program closes a connection that it has accepted, or learns of its end.
	OnClose func(node, peer engine.NodeID, accepted engine.ConnID)
	// OnExit is called when a program has ended by Host.Exit. It may inject faults.
	OnExit func(node engine.NodeID, inc engine.Incarnation, err error)
}

// Frame is a request or a response that a node receives.
type Frame struct {
	At       clock.Instant
	From, To engine.NodeID
	// Conn is the id of the connection at the node that has opened it. Together with this node it identifies
	// the connection.
	Conn     engine.ConnID
	Response bool // To has opened the connection, so it gets responses
	Data     []byte
	// Accepted is the id of the connection at the node that has accepted it; 0 before that. One process does not use an id twice.
	Accepted engine.ConnID
}

// NodeSpec describes one node.
type NodeSpec struct {
	ID engine.NodeID
	// Factory makes the program of one incarnation.
	Factory func() engine.Program
	// Listeners are the addresses of listeners 0, 1, ...
	Listeners []string
	Volumes   int
	// VolumeBytes is the capacity of each volume; 0 for no limit.
	VolumeBytes int64
	// MaxFrame is the largest frame of an accepted connection, in bytes; 0 means 100 MiB,
	// the default of Kafka's socket.request.max.bytes.
	MaxFrame int
	Budget   simnet.Budget
}

// Service is the simulated processing time of an event.
type Service struct {
	Base   clock.Duration // per event
	PerKiB clock.Duration // per KiB of a frame, of a disk operation or of a job
}

// DefaultService is the speed of a modest server.
func DefaultService() Service { return Service{Base: 2 * clock.Microsecond, PerKiB: 80} }

// Buggify sets how often buggify sites take their rare choice. A site is active in Active %
// of the runs. An active site takes its rare choice in 1 of N cases; N is chosen once per
// run, between 2 and Rarest.
type Buggify struct {
	Active int64
	Rarest int64
}

// DefaultEpochMs is the wall clock of all nodes at the start of the timeline.
const DefaultEpochMs = 1_767_225_600_000 // 2026-01-01T00:00:00Z

func (o *Options) setDefaults() {
	if o.Net == (simnet.Climate{}) {
		o.Net = simnet.DefaultClimate()
	}
	if o.Limits == (simnet.Limits{}) {
		o.Limits = simnet.DefaultLimits()
	}
	if o.Disk == (simdisk.Climate{}) {
		o.Disk = simdisk.DefaultClimate()
	}
	if o.Service == (Service{}) {
		o.Service = DefaultService()
	}
	if o.Buggify.Rarest == 0 {
		o.Buggify.Rarest = 100
	}
	if o.EpochMs == 0 {
		o.EpochMs = DefaultEpochMs
	}
	if o.MaxSteps == 0 {
		o.MaxSteps = 100_000
	}
}
