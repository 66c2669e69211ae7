package engine

import "trial/clock"

// NodeID identifies a machine of the cluster or of a client. For brokers it is the Kafka node id.
type NodeID int32

// Incarnation numbers the processes of a node, from 1. An event for one incarnation never reaches a
// later one.
type Incarnation uint64

// ConnID identifies one end of a connection within an incarnation. 0 means no connection. Ids are
// never reused within an incarnation. A call for a closed connection does nothing.
type ConnID uint64

// ListenerID is the index of a listener in the node's configuration.
type ListenerID int32

// Program runs on a node: a broker, a client, or any other engine.
//
// The host calls a program from one goroutine, one event at a time. This includes all handlers,
// timers, operations and jobs of the program. Calls are never re-entrant: a host method never calls
// the program before it returns.
type Program interface {
	// Boot is the first event of an incarnation. It gets no data: for its recovery the program reads
	// its volumes with asynchronous operations.
	Boot(h Host)

	// Accept is called when a peer has connected to a listener of this node. The returned handler
	// gets its frames; nil rejects the connection. Opened is not called for accepted connections.
	Accept(c ConnID, l ListenerID, peer string) ConnHandler

	// Stop requests a clean shutdown (SIGTERM). The program finishes its work and calls Host.Exit.
	// Until then it still gets events.
	Stop()
}

// ConnHandler gets the events of one connection.
type ConnHandler interface {
	// Opened is called when a connection made by Host.Dial is established.
	Opened(c ConnID)
	// Frame is called with one frame, without its length prefix. The program owns the buffer until
	// it calls Host.Release.
	Frame(c ConnID, b *Buf)
	// Closed is the last event of a connection that has ended for any reason except Host.Close:
	// refused, reset, closed by the peer, frame too large.
	Closed(c ConnID, err error)
}

// Host is the interface of a program to its machine. It is implemented by the simulator (package
// sim) and by a real process (package host). Both pass the same test suite.
//
// A program may call these methods only inside one of its events, from the goroutine of that event.
type Host interface {
	Node() NodeID
	Incarnation() Incarnation

	// Now returns the node's monotonic clock. It does not change during an event.
	Now() clock.Instant
	// WallMs returns the node's wall clock in milliseconds since 1970. It may jump. Use it for
	// record timestamps, never for timers.
	WallMs() int64
	// Stream returns the random stream with that name. Each incarnation has its own streams. Two
	// calls with the same name return the same stream, not a new one.
	Stream(name string) *Stream

	// SetTimer makes t fire at the given time, in a later event. If the time has passed, t fires as
	// soon as possible. For an armed timer it changes the time.
	SetTimer(t *Timer, at clock.Instant)
	// StopTimer stops t, which then does not fire. Stopping an idle timer is allowed.
	StopTimer(t *Timer)

	// Listen opens a listener: from now on peers can connect to it.
	Listen(l ListenerID)
	// Dial starts a connection to addr ("host:port"). Opened or Closed is called in a later event.
	Dial(addr string, handler ConnHandler) ConnID
	// Send queues one frame, to which the host adds the length prefix, and takes ownership of b.
	// Frames can be sent before Opened; they are sent in order. On an accepted connection each Send
	// also counts as the response to the oldest frame without one, see SetWindow.
	Send(c ConnID, b *Buf)
	// SendParts queues one frame that consists of buffers and file regions, in order. It takes
	// ownership of the buffers, but not of the slice. See Part for regions that cannot be read.
	SendParts(c ConnID, parts []Part)
	// Queued returns how many bytes of buffers wait in the host because the connection accepts no
	// more: its peer is slow, paused or unreachable. It may include frames sent in this event, but
	// no data in the network. It returns 0 if c is closed. Use it before sending frames that have no
	// response and can be dropped.
	Queued(c ConnID) int64
	// Unmute frees one place in the request window of an accepted connection, for a request without
	// a response, such as a Raft message or Produce with acks=0. Until the program calls Send or Unmute,
	// the next frame of that connection is not delivered; see SetWindow.
	Unmute(c ConnID)
	// SetWindow sets the request window of an accepted connection: how many frames the program gets
	// before it has responded to the first of them. The default is 1, as Kafka mutes a connection
	// while it handles a request. Other frames wait unread.
	SetWindow(c ConnID, n int)
	// Close ends the connection after all queued frames have been sent. No more events of c follow.
	Close(c ConnID)

	// Buf returns an empty buffer (len(B) == 0) with room for at least n bytes.
	Buf(n int) *Buf
	// Release returns a buffer that the program owns. The program must not use it afterwards; in
	// tests its bytes are overwritten.
	Release(b *Buf)

	// Volumes returns the number of disks (log directories) of this node. They are numbered from 0.
	Volumes() int
	// Disk starts an operation on a file or a volume. op.Done is called in a later event, but never
	// for a dead incarnation. Until then op and op.Data belong to the host. See DiskOp for the order
	// of operations.
	Disk(op *DiskOp)
	// Offload runs job.Run outside of the event loop, and then job.Done in a later event. A real
	// host uses a worker goroutine; the simulator runs it inline and adds a simulated processing
	// time.
	Offload(job *Job)

	// Observed reports whether facts are recorded. Programs check it before Emit, so that facts cost
	// nothing otherwise.
	Observed() bool
	// Emit passes a fact (an engine event) to the white-box checkers. Facts never influence the run:
	// the trace hash is the same whether they are recorded or not.
	Emit(f Fact)
	// Site returns the buggify site with that name: a place in the code where a rare but allowed
	// choice can be forced. Call it once, in Boot. Real hosts return a site that never does so.
	Site(name string) *Site
	// Probe counts that the program has reached a rare situation.
	Probe(name string)
	// Logf writes a log line for administrators. The simulator formats it only if the log is read.
	// Log lines are never part of the trace hash.
	Logf(level Level, format string, args ...any)

	// Exit ends this incarnation cleanly: files and connections are closed, and no more events are
	// delivered. A nil error means a clean shutdown.
	Exit(err error)
}

// Secrets is implemented by hosts with random numbers that nobody can predict. A simulated host does not
// implement it: there all random numbers come from streams.
type Secrets interface {
	// Secret fills b with random bytes.
	Secret(b []byte)
}

// Encryption is implemented by hosts that can encrypt connections with TLS. The host does the handshake before the program
// sees the connection. A simulated host does not implement it: there a program uses Dial for all addresses, and no client
// has a certificate.
type Encryption interface {
	// DialEncrypted is Dial for an encrypted listener of another node. The node uses the certificate and the trusted
	// certificates of its own listener l.
	DialEncrypted(addr string, l ListenerID, handler ConnHandler) ConnID
	// Certified returns the name in the certificate of an accepted connection's client. ok is false if the client has
	// no certificate. It may be called from Accept on.
	Certified(c ConnID) (name string, ok bool)
	// CheckTLS finds out whether all listeners could continue with these configs, which replace those of the last UseTLS.
	// It may read files, so done is called in a later event.
	CheckTLS(configs map[string]string, done func(error))
	// UseTLS passes configs that were changed at run time to all listeners. They apply to new connections.
	UseTLS(configs map[string]string)
}

// Parker is implemented by hosts that can park a healthy cluster, so that its idle time costs nothing. All nodes are parked and
// resumed together. In between, their timers with Parks stand still, and the others run. A real host never parks.
type Parker interface {
	// Parked returns for how long the node has been parked in all. A program subtracts it from the age of a peer's last message.
	Parked() clock.Duration
}

// Timer is a one-shot timer owned by the program. Set Fire before the first SetTimer, and do not
// change it while the timer is armed.
type Timer struct {
	// Fire is called in a separate event when the timer is due.
	Fire func()
	// Class is optional. The simulator can delay the timers of one class, as on a machine whose threads
	// get no processor. The program numbers its classes itself.
	Class TimerClass
	// Parks marks a timer that only paces the messages with which nodes show that they are alive, or waits for them. See Parker.
	Parks bool
	// Host is private state of the host. Programs must not use it.
	Host HostTimer
}

// TimerClass is a kind of timers of a program, such as those for heartbeats. 0 means none.
type TimerClass uint8

// HostTimer is the part of a Timer that belongs to the host.
type HostTimer struct {
	At    clock.Instant
	Seq   uint64
	Index int32 // 1 + position in the host's queue, 0 while idle
	Owner any
}

// Armed reports whether the timer is set and has not fired yet.
func (t *Timer) Armed() bool { return t.Host.Index != 0 }

// Job is a pure function on buffers that it owns. It runs outside of the event loop.
type Job struct {
	// Run does the work. It must use only data that the job owns.
	Run func()
	// Done is called in a later event after Run has returned.
	Done func()
	// Bytes is the amount of data that Run processes. The simulator derives the simulated processing
	// time from it.
	Bytes int64
}

// Level is the severity of a log line.
type Level int8

// The levels, least severe first.
const (
	Debug Level = iota
	Info
	Warn
	Error
)

// Fact is an engine event for white-box checkers. Each engine defines its own types, which the
// checkers distinguish by a type switch.
type Fact interface {
	// FactName returns the word for the fact in traces, such as "append" or "isr".
	FactName() string
}

// LentFact is a fact whose memory the program uses again after Emit has returned. Frequent facts are
// lent, so that they need no allocation. A host passes the result of Copy to all receivers that may keep
// a fact.
type LentFact struct {
	Fact             // a pointer to the fact
	Copy func() Fact // returns the fact as a value that stays valid
}

// Site is a buggify site. The zero Site and a nil Site never hit.
type Site struct {
	// Choose is set by the simulator if the site is active in this run.
	Choose func() bool
}

// Hit reports whether the program must make the rare choice this time.
func (s *Site) Hit() bool { return s != nil && s.Choose != nil && s.Choose() }
