// Package catalog (internal) declares each fault once: its syntax, what it hits and harms, how reports classify it, and where it
// can be injected. Other packages read these properties instead of comparing names, and docs/reference/faults.md is generated from
// them.
//
// # Invariants
//
//   - no property has a default: the zero value of each field means "not declared", and a test rejects it
//   - each place that supports a fault applies its example in a test (sim/testkit/faulttest)
//
// Not here: the effects of faults (faults, and the worlds that implement its interfaces), the weights of generated faults (faults,
// sim/service), and workload events, injection points and triggers (sim/cluster/where).
package catalog

// Fault declares one action of package faults.
type Fault struct {
	Name    string
	Example string // a line without a start time, for the reference and for tests
	Effect  string // for the reference; neighbours with the same text share a row

	Syntax Syntax
	Target Target
	Ops    []string // with FileKind in Syntax: the file operations that it affects
	Harm   Harm
	Milder string // the fault that shrinking tries in its place, or None

	Kind    Kind
	Group   Group
	Family  Family
	Clients Survival
	Drawn   Drawn
	Support Support
}

// None is the Milder of a fault that has no milder form.
const None = "none"

// Syntax is a bit set of the clauses that a fault accepts, such as For | By for "slow n1 | n2 by 20ms for 2s".
type Syntax uint

// The parts.
const (
	Instant     Syntax = 1 << iota // it has no duration
	For                            // "for 3s"
	Until                          // "until after commit" may end it
	By                             // "by 20ms"
	OneWay                         // "n1 > n2"
	Class                          // "heartbeat from n1"
	Error                          // "with REQUEST_TIMED_OUT"
	Change                         // "after election of receiver"; it makes By optional
	Permission                     // "write to app-1"
	TimerClass                     // "election of n1"
	FileKind                       // "index of n1" makes it wait for such a file
	NextOp                         // it waits for a file operation even without FileKind
	AtOperation                    // "after rename of quorum-state", or "before election timer"
)

// Has reports whether s includes any of the given flags.
func (s Syntax) Has(parts Syntax) bool { return s&parts != 0 }

// Target is the part of a node or of the network that a fault hits.
type Target int

// The targets.
const (
	Process     Target = iota + 1
	Pod                // the process and its ephemeral volumes
	Rollout            // several pods, one after the other
	Thread             // one thread of a program
	Link               // the traffic between two sides
	Messages           // one class of the messages of a node
	Requests           // the results of one class of requests
	Permissions        // of a client, on all brokers; its program need not run
	Disk               // a target may name one volume
	Clock              // the wall clock
	Timers             // one class of the timers of a node
)

// Harm is a bit set of what a fault can do, such as Downs | Loses for a power failure.
type Harm uint

// The harms.
const (
	Delays  Harm = 1 << iota // it slows messages, disk operations or timers
	Fails                    // operations return errors or short counts
	Drops                    // packets vanish, so connections fail only after a TCP timeout
	Garbles                  // it corrupts records in flight
	Freezes                  // code stops running, and its leases may expire
	Skews                    // the wall clock steps, and leases may expire
	Downs                    // the process may end
	Loses                    // unsynced bytes may be lost
	Damages                  // synced data is corrupted or removed
	Wipes                    // the node restarts with an empty disk
)

// Has reports whether h includes any of the given flags.
func (h Harm) Has(harms Harm) bool { return h&harms != 0 }

// Kind is a word for all faults that tend to show the same bugs of a broker. Baselines store it.
type Kind string

// The kinds.
const (
	CrashKind Kind = "crash"
	PowerKind Kind = "power"
	DiskKind  Kind = "disk"
	ClockKind Kind = "clock"
	DelayKind Kind = "delay"
	ErrorKind Kind = "error"
)

// Kinds returns all kinds.
func Kinds() []Kind { return []Kind{CrashKind, PowerKind, DiskKind, ClockKind, DelayKind, ErrorKind} }

// Group is the value of simrun try --faults that includes a fault when it hits a service.
type Group string

// The groups.
const (
	Deployments Group = "deployments"
	Crashes     Group = "crashes"
	Network     Group = "network"
	OnlyAll     Group = "all"
)

// Family is the family of the fault scenarios that have only this fault. Baselines store it.
type Family string

// The families.
const (
	Ends      Family = "replica-ends" // or PeerFails, if it hits no instance of a service
	PeerFails Family = "peer-fails"
	Refusals  Family = "peer-refuses"
	Time      Family = "time"
)

// Survival says when Kafka's clients normally survive a fault. If a service exits during such a fault, Trial warns.
type Survival int

// The values. sim/service/rounds has the limits of each.
const (
	MayGiveUp    Survival = iota + 1
	AsAbsence             // one broker or another instance is away
	AsOutage              // of the network: it is brief, or other brokers take over
	AsDelay               // only the requests of clients, or their responses, are briefly held
	AsRetryError          // the error is retriable
)

// Drawn says whether the default fault mix has a fault.
type Drawn int

// The values.
const (
	ByDefault Drawn = iota + 1 // tests require that faults.Draw and the generators for rapid produce it
	OnRequest                  // only some scenarios and written plans have it
)

// EndsProcess reports whether all that the fault does is to end a process and restart it in place.
func (f *Fault) EndsProcess() bool { return f.Target == Process && f.Harm.Has(Downs) }

// EndsAtOnce reports whether the fault has no duration, and leaves no damage behind.
func (f *Fault) EndsAtOnce() bool { return f.Syntax.Has(Instant) && !f.Harm.Has(Damages) }

// HitsVolumes reports whether it is a disk fault that the volumes of a service can have.
func (f *Fault) HitsVolumes() bool { return f.Target == Disk && f.Support.Has(VirtualTime) }

// All returns the declarations, in a fixed order. The caller must not change them.
func All() []Fault { return table }

// Of returns the declaration of an action. For any other name, such as that of a workload event, all its fields are zero.
func Of[Name ~string](name Name) *Fault {
	if f := byName[string(name)]; f != nil {
		return f
	}
	return &undeclared
}

var undeclared Fault

var byName = func() map[string]*Fault {
	index := map[string]*Fault{}
	for i := range table {
		index[table[i].Name] = &table[i]
	}
	return index
}()
