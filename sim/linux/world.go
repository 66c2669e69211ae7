package linux

import (
	"slices"
	"syscall"
	"time"

	"trial/checks/wiretap"
	"trial/clock"
	"trial/engine/kafka/sasl"
	"trial/internal/text/secret"
	"trial/sim/cluster/run"
	"trial/sim/cluster/world"
	"trial/sim/internal/tlsend"
	"trial/sim/linux/exits"
	"trial/sim/linux/supervisor"
)

// Config is the configuration of a World.
type Config struct {
	Epoch    time.Time // the wall clock at the start of the cluster
	RealTime bool
	Users    []User // of the brokers
	// Inherited, unless it is nil, replaces the result of the function Inherited.
	Inherited []string
	// Patience, Hidden, Paths, Trace and Branch are those of the supervisor.
	Patience time.Duration
	Hidden   []string
	Paths    *supervisor.FixedPaths
	Trace    func(supervisor.Event)
	Branch   *supervisor.Branch
	// Shortcuts says how much the run saves while programs wait.
	Shortcuts Shortcuts
	// Within, unless it is zero, is the shortest time in which the caller expects work to be done.
	Within time.Duration
	// StopsAtFirstLoad, unless it is nil, reports whether a client does not recover if it asks a coordinator that is still loading.
	StopsAtFirstLoad func(wiretap.Use) bool
	// Debugger, unless it is nil, attends the run in virtual time.
	Debugger Debugger
	// Go runs a function in a goroutine that has real time. The default is the go statement.
	Go func(func())
}

// World has the machines that run programs.
type World struct {
	// OnLine, if it is not nil, gets each line that a program prints.
	OnLine func(m *Machine, l Line)
	// OnAct, if it is not nil, gets what programs do. It may be called during a system call, so it must change nothing.
	OnAct func(m *Machine, a Act)
	// OnCode, if it is not nil, gets each line of the user's code when a process reaches it for the first time. It is
	// called during a system call of the program, so it must change nothing.
	OnCode func(m *Machine, l CodeLine)
	// OnGuarded, if it is not nil, gets each request within the lines of a handler. It must change nothing.
	OnGuarded func(m *Machine, g Guarded)
	// OnOverdue, if it is not nil, is called before a program is killed that has not ended within its grace period. It reports
	// whether the program runs on instead.
	OnOverdue func(m *Machine, grace time.Duration) bool
	// OnRefused, if it is not nil, gets the first statement or call of each client that a fault makes fail.
	OnRefused func(Refused)
	// AtLocalhost, if it is not nil, returns the node that localhost reaches at a port without a route, or "".
	AtLocalhost func(port uint16) string
	// OnSurge, if it is not nil, gets each machine that a rollout adds.
	OnSurge func(m *Machine)
	// Secrets are hidden in Output and Endings.
	Secrets secret.Redaction
	// Changes has what rollouts and probes have done, in order.
	Changes []Change
	// Endings has the exits of the services on trial, with their causes.
	Endings []exits.Exit
	// Output has the latest lines of all machines, and what has happened to the machines, in order.
	Output []Line
	// Fixed has the addresses of brokers that programs have used without being told.
	Fixed FixedAddresses
	// SpareFailed says that a program has ended by itself just after its spare has continued; see Machine.AddSpare.
	SpareFailed bool

	live      *run.Live
	cluster   *world.Cluster
	host      *host // nil unless the cluster runs the programs
	tap       *wiretap.Tap
	firstLoad firstLoad
	authority *tlsend.Authority
	brokers   []string
	users     []User
	inherited []string
	paths     *supervisor.FixedPaths
	scram     map[scramKey]sasl.ScramCredential
	computers computers
	debugger  Debugger
	nodes     []*Node
	services  []*Service
	routes    map[Endpoint]Endpoint
	refusals  []*refusal
	aliases   []alias
	domains   []string
	queue     []func()
	sending   []*link // whose peers wait for Drained
	links     int
	calls     int           // of actions
	stirredAt time.Duration // see Stir
	jumpedAt  time.Duration // see Jump
	rollouts  []*rollout
	rolledAt  time.Duration // the latest step of a rollout
	output    outputState
	idle      idle
	notes     []Note
	events    []CodeEvent
	followed  followedCode
	frozen    bool // see Freeze
	jumping   bool // see Jump
	err       error
}

// computers execute the programs, in virtual or in real time.
type computers interface {
	add(m *Machine) (computer, error)
	// run lets time pass. It calls World.sync whenever the cluster has something to do.
	run(until time.Duration) error
	now() time.Duration
	// report returns the hash of the programs, the files of the host that they have read, and what they did not get.
	report() (hash uint64, files, refused []string)
	close()
}

// computer executes the programs of one machine.
type computer interface {
	start(c supervisor.Command) (signal func(syscall.Signal), err error)
	// kill ends all processes. It returns the files that are lost with them.
	kill() []string
	// powerFail returns the files in volumes that have lost changes.
	powerFail() []supervisor.FileLoss
	// assumeSynced makes all changes in volumes durable, or takes that back.
	assumeSynced(on bool)
	// install gives a machine without processes the files of its release. The volumes stay.
	install()
	// dir returns the working directory as the programs see it.
	dir() string
	pause(on bool)
	stall(calls int, d time.Duration, began func(thread string))
	// address returns the address at which the programs reach host:port.
	address(to string) string
	// port returns the port at which the programs must listen to serve the port of their service.
	port() int
	listens() bool
	// file returns the path at which the programs find a file of Service.Files.
	file(name string) string
	readFile(path string) []byte
	waiting() []string
	// tell passes news to the programs.
	tell(news)
}

// Open adds programs to a run. In virtual time it locks the goroutine to its thread for good. The caller ends with Close.
func Open(live *run.Live, cfg Config) (w *World, err error) {
	w = newWorld(live)
	w.users, w.debugger, w.inherited, w.paths = cfg.Users, cfg.Debugger, cfg.Inherited, cfg.Paths
	w.watchCoordinators(cfg.StopsAtFirstLoad)
	if cfg.Go == nil {
		cfg.Go = func(f func()) { go f() }
	}
	if cfg.RealTime {
		w.computers, err = newRealTime(w)
	} else {
		w.computers, err = newVirtual(w, live.Stage().Plan().Seed, cfg)
	}
	return w, err
}

func newWorld(live *run.Live) *World {
	p := live.Stage().Plan()
	w := &World{live: live, cluster: run.ClusterOf(live.Stage()), tap: run.TapOf(live.Stage()), brokers: p.BrokerNames(),
		routes: map[Endpoint]Endpoint{}, scram: map[scramKey]sasl.ScramCredential{}}
	if w.tap == nil { // a hosted world is older than the tap of its run
		w.tap = wiretap.New()
	}
	w.tap.Stores.OnStatement = w.statementSent
	w.authority = tlsend.NewAuthority(p.Seed, slices.Concat(w.brokers, brokerAliases, []string{"localhost", "127.0.0.1"}))
	return w
}

// Close kills all programs.
func (w *World) Close() {
	if w.host != nil {
		w.host.closed = true
	}
	for _, n := range w.nodes {
		n.disconnect()
	}
	w.computers.close()
}

// Now returns the time since the start of the cluster.
func (w *World) Now() time.Duration { return w.computers.now() }

// Run runs the programs and the cluster up to a time. The error is a violation of a rule, a *supervisor.StuckError, or the reason
// why a program cannot start. After it the run cannot continue.
func (w *World) Run(until time.Duration) error {
	if w.err == nil {
		w.fail(w.computers.run(until))
	}
	return w.err
}

// At calls f at a given time, when neither a program nor a node of the cluster runs.
func (w *World) At(at time.Duration, f func()) {
	if w.host != nil {
		w.host.at(at, f)
		return
	}
	w.live.Stage().At(clock.Instant(at), func() {
		if !w.frozen {
			w.later(f)
		}
	})
}

// Hash returns a hash of all that the cluster and the programs have done.
func (w *World) Hash() uint64 { return w.ProgramsHash() ^ w.live.Hash() }

// HostFiles returns the files of the host that programs have read. They are not known in real time.
func (w *World) HostFiles() []string {
	_, files, _ := w.computers.report()
	return files
}

func (w *World) fail(err error) {
	if w.err == nil {
		w.err = err
	}
}

// later calls f in the next sync.
func (w *World) later(f func()) {
	w.queue = append(w.queue, f)
	if w.host != nil {
		w.host.queued()
	}
}

func (w *World) doQueued() {
	for i := 0; i < len(w.queue) && w.err == nil; i++ {
		w.queue[i]()
	}
	w.queue = w.queue[:0]
}

func (w *World) tellDrained() { w.sending = slices.DeleteFunc(w.sending, (*link).drained) }

// sync advances the cluster, and does the queued work.
func (w *World) sync(now time.Duration) error {
	for again := true; again && w.err == nil; {
		w.fail(w.live.Advance(max(clock.Instant(now), w.live.Stage().Now())))
		w.followNews()
		again = len(w.queue) > 0
		w.doQueued()
	}
	w.followMoments()
	w.tellDrained()
	return w.err
}

// due reports whether sync has something to do.
func (w *World) due(now time.Duration) bool {
	return len(w.queue) > 0 || w.live.NextAt() <= clock.Instant(now)
}
