package ledger

import (
	"slices"
	"time"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/faults"
	"trial/internal/data/xslices"
)

// Ledger is a run at the time of a failure, as one check sees it.
type Ledger struct {
	*History
	Sources
	Now      time.Duration
	Faults   Faults
	Allowed  []checks.Loss // the losses that Kafka allows
	Running  func(machine string) bool
	Replicas func(topic string, partition int32) []string // nil without a cluster
	Inputs   Records                                      // of the check
	Sends    Records                                      // every attempt to send a record, of all topics
	Effects  []Effect                                     // see Attribute
	// Partial says that the lost record has some of its outputs. IsEarlier, which may be nil, recognizes the attempts at those.
	Partial   bool
	IsEarlier func(id, content string) bool

	scope   *scope             // nil unless the ledger traces a loss
	outputs map[string]Records // see Outputs
}

// Sources tells a ledger what only the front end knows. Each function may be nil.
type Sources struct {
	Name    string                // of the effects
	Output  string                // the topic whose records are the effects, if they are records
	IDs     func(Record) []string // of a record in Output
	Untimed bool                  // the effects have the time at which they were found
	// Machines are those of all services. Stores are those that keep the effects and can lose them, such as a database.
	Machines, Stores []string
	// LastSeen has, by id, when an effect was last in a store.
	LastSeen map[string]time.Duration
	// Transactions are the committed ones of a database that the tap does not see. Their reads are statements of their own.
	Transactions []*wiretap.Statement
	// RolledBack are its transactions whose connection broke before their commit.
	RolledBack []Rollback
	// Crashes are the ends of programs that no fault has caused.
	Crashes []Crash
	// Dependencies returns the machines that a machine needs for its work, and KeepsIn its databases and volumes.
	Dependencies, KeepsIn func(machine string) []string
	// Printed returns the output of a machine, and Wrote its writes to its volumes, each with the path of its file.
	Printed, Wrote func(machine string) []Printed
	// ThreadExit returns when the thread exited whose last output was at a time, or 0.
	ThreadExit func(machine string, printed time.Duration) time.Duration
	// Calls returns the calls for a record.
	Calls func(id string) []Call
	// AllEffects returns the effects of all checks.
	AllEffects func() []Effect
	// Hide removes secrets from a line.
	Hide func(string) string
}

// Crash is the end of a process that no fault has caused.
type Crash struct {
	At      time.Duration
	Machine string
	Why     string
}

// Printed is a line of a machine's output.
type Printed struct {
	At   time.Duration
	Text string
}

// Call is a request of a service to Trial's endpoint.
type Call struct {
	At      time.Duration
	Machine string
	Status  int    // 0 if it got no response
	Key     string // its Idempotency-Key
	Effect  bool
	Content string // see Effect.Content
}

// Work is the time in which a machine had a record. The machine is "" if none is known.
type Work struct {
	Machine  string
	From, To time.Duration
}

const (
	// Recently is how far apart a fault or an error and its consequence may be.
	Recently = 10 * time.Second
	// Lingering is how long a dependency may be unusable after its fault: a graceful shutdown takes until the end of its grace
	// period, a database recovers, and a client notices a broken connection only when it uses it.
	Lingering = time.Minute
	// LongIdle is more than a working machine needs for a record, a reconnection or a rebalance.
	LongIdle = 30 * time.Second
	// LongestAttempt is more than the default timeouts of the usual clients, such as delivery.timeout.ms of librdkafka.
	LongestAttempt = 6 * time.Minute
	// Heartbeats is a time in which each member sends at least one heartbeat, with the defaults of all clients.
	Heartbeats = 8 * time.Second
)

// FirstEnd returns when a fault or a crash first ended the process of a machine since a time, or Forever.
func (l *Ledger) FirstEnd(machine string, from time.Duration) time.Duration {
	first := Forever
	for _, f := range l.Faults {
		if f.Time() >= from && f.Ends(machine) {
			first = min(first, f.Time())
		}
	}
	for _, c := range l.CrashesOf(machine, from, first) {
		first = min(first, c.At)
	}
	return first
}

// CrashesOf returns those of a machine between two times.
func (s *Sources) CrashesOf(machine string, from, to time.Duration) []Crash {
	return xslices.Filter(s.Crashes, func(c Crash) bool { return c.Machine == machine && from <= c.At && c.At <= to })
}

// isStop reports whether a graceful shutdown began at a time.
func (l *Ledger) isStop(at time.Duration) bool {
	return slices.ContainsFunc(l.Faults, func(f Fault) bool { return f.Time() == at && f.Action() == faults.Stop })
}

// MissingToTheEnd reports whether the last input in the partition of a record has no effect.
func (l *Ledger) MissingToTheEnd(r Record) bool {
	i := xslices.LastIndex(l.Inputs, func(x Record) bool { return x.In() == r.In() })
	if i < 0 {
		return false
	}
	id := l.Inputs[i].ID()
	return !slices.ContainsFunc(l.Effects, func(x Effect) bool { return x.ID == id })
}

// LastEffect returns the time of the last effect that is known to be of a machine, or 0.
func (l *Ledger) LastEffect(machine string) (last time.Duration) {
	for _, x := range l.Effects {
		if x.Machine == machine {
			last = max(last, x.At)
		}
	}
	return last
}

// LastSend returns the last attempt of a machine to send any record, or nil.
func (l *Ledger) LastSend(machine string) (last *Record) {
	for i, x := range l.Sends {
		if x.sent.Producer == machine && (last == nil || x.sent.At >= last.sent.At) {
			last = &l.Sends[i]
		}
	}
	return last
}

// LastProgress returns when a machine last sent a record, committed a new offset or had an effect; 0 if it never did.
func (l *Ledger) LastProgress(machine string) time.Duration {
	last, offsets := l.LastEffect(machine), map[wiretap.Partition]int64{}
	if r := l.LastSend(machine); r != nil {
		last = max(last, r.sent.At)
	}
	for _, e := range l.EventsOf(history.CommitInvoked) {
		if e.Done > 0 && e.Machine == machine && e.Offset != offsets[e.In] {
			last, offsets[e.In] = max(last, e.At), e.Offset
		}
	}
	return last
}

// UsesStores reports whether a machine keeps anything outside Kafka, which a Kafka transaction would not cover.
func (l *Ledger) UsesStores(machine string) bool {
	return l.KeepsIn != nil && len(l.KeepsIn(machine)) > 0 ||
		slices.ContainsFunc(l.Tap.Stores.Statements, func(x *wiretap.Statement) bool { return x.Machine == machine })
}

// UnreadStores returns the volumes and databases in which a machine may have kept an input unseen.
func (l *Ledger) UnreadStores(machine string, input Record) []string {
	if l.KeepsIn == nil {
		return nil
	}
	return xslices.Filter(l.KeepsIn(machine), func(store string) bool {
		isFor := func(x *wiretap.Statement) bool { return ServiceOf(x.Server) == ServiceOf(store) }
		return !slices.ContainsFunc(l.neighbours(input), func(x Record) bool {
			id, _ := ForeignID(x, input)
			return slices.ContainsFunc(l.StatementsWith(id), isFor)
		})
	})
}
