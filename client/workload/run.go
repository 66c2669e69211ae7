package workload

import (
	"slices"
	"strconv"

	"trial/checks/history"
	"trial/client"
	"trial/client/zookeeper"
	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// Run is the common state of all clients in one run. Only one goroutine at a time may run its
// programs, as in a simulation.
type Run struct {
	History   *history.History
	Bootstrap []string
	// Controller returns the address of the controller listener of a node. Only an operator needs
	// it.
	Controller func(node int32) (host string, port uint16)
	// MaxVersions limits the versions that the clients negotiate.
	MaxVersions []client.VersionCap
	// IDsFromNames must be set if a broker of the run has no topic ids, as before Kafka 2.8. The history then has
	// client.IDFromName of each topic.
	IDsFromNames bool
	// Ordinary is for brokers of another design than Kafka: clients send only the kinds of requests that applications send.
	Ordinary bool
	// PastLatest makes the final read go on while fetches return records, for brokers whose latest offset may be too low.
	PastLatest bool
	// NoIdempotence is for brokers without producer ids: members of groups and admins write without idempotence.
	NoIdempotence bool
	// NoFetchWait makes the fetches of consumers ask for no wait. The network must then keep them from spinning.
	NoFetchWait bool
	// Names replace the names that clients use by default: the groups g1, g2 ..., the transactional ids x1,
	// x2 ..., the group instance ids i101, i102 ... (by node), and the client ids, which are the roles.
	Names map[string]string
	// Topics are the topics that the clients use; nil: those of their Config.
	Topics []Topic
	// Spec returns the settings with which a topic was created. An operator uses them to create it again; nil:
	// it uses Kafka's defaults.
	Spec func(topic string) client.TopicSpec
	// Serves reports whether every running broker has a topic with this name and id. It is needed only if topics
	// are deleted and created again with the same names; nil: they are not.
	Serves func(topic string, id client.TopicID) bool
	// LogIn completes the configuration of a client on a node with its credential; nil: the cluster has no users.
	LogIn func(node engine.NodeID, cfg *client.Config)
	// Users are the users of the cluster. An access admin and a prober need them.
	Users []User
	// TopicConfigs are the configs that a requester may give to its own topics.
	TopicConfigs []LegalConfig
	// Protects, if not nil, reports whether operators must leave a config alone.
	Protects func(config string) bool
	// NeedsKeys, if not nil, reports whether a topic is compacted from the start, and so rejects records without a key.
	NeedsKeys func(topic string) bool
	// Retries, if not nil, is the task of a requester that starts now.
	Retries *Retries
	// OnFatal, if not nil, is called when a client gives up its consumer or producer because of an error. overdue means that its
	// latest transaction began at least transaction.timeout.ms ago.
	OnFatal func(node engine.NodeID, err error, overdue bool)
	// ZooKeeper has the servers and the history of the role ZNodes.
	ZooKeeper *zookeeper.Ensemble

	groups    []group                       // with clients in this run
	deletions map[string][]*pendingDeletion // with Serves, by topic
	ids       map[string][]client.TopicID   // with Serves: the ids that each name has had, in this order
	instances uint32
	alive     []int32 // nodes with a running client, in the order of their starts
}

// Program is a client as a program that reports when it has finished.
type Program interface {
	engine.Program
	// Finished reports whether the program has completed its task and waits for nothing. Programs
	// without an end return true when they are idle.
	Finished() bool
}

// New makes the program for one incarnation of a client. It panics if the Config has no role.
func New(run *Run, cfg Config) Program {
	p := &program{run: run, kind: cfg.Role, common: settings[CommonSettings](&cfg), topicList: run.Topics}
	p.common.Topics, p.common.Partitions = max(p.common.Topics, 1), max(p.common.Partitions, 1)
	p.indexTopics()
	if p.common.Every <= 0 {
		p.common.Every = 500 * clock.Millisecond
	}
	admin := adminBase{program: p}
	switch cfg.Role {
	case Setup:
		p.role = &topicSetup{adminBase: admin, cfg: settings[SetupSettings](&cfg)}
	case Producer:
		p.role = &producer{program: p, cfg: settings[ProducerSettings](&cfg)}
	case Consumer:
		p.role = &consumer{program: p, cfg: settings[ConsumerSettings](&cfg)}
	case Lister:
		p.role = &lister{adminBase: admin, cfg: settings[ListerSettings](&cfg)}
	case Admin:
		p.role = &topicAdmin{adminBase: admin, cfg: settings[AdminSettings](&cfg)}
	case Deleter:
		p.role = &deleter{adminBase: admin, cfg: settings[DeleterSettings](&cfg)}
	case Mover:
		p.role = &mover{admin}
	case Compacter:
		p.role = &compacter{adminBase: admin}
	case Operator:
		p.role = &operator{adminBase: admin, cfg: settings[OperatorSettings](&cfg)}
	case Worker:
		run.hasGroup(cfg.Group)
		p.role = &worker{program: p, cfg: settings[WorkerSettings](&cfg)}
	case Keeper:
		run.hasGroup(cfg.Group)
		p.role = &offsetAdmin{adminBase: admin, cfg: settings[KeeperSettings](&cfg)}
	case Transactor:
		p.role = &transactor{program: p, cfg: settings[TransactorSettings](&cfg)}
	case Dumper:
		p.role = &dumper{program: p, cfg: settings[DumperSettings](&cfg)}
	case AccessAdmin:
		p.role = &accessAdmin{adminBase: admin, cfg: settings[AccessAdminSettings](&cfg)}
	case Prober:
		p.role = &prober{program: p}
	case Requester:
		p.role = &requester{adminBase: admin, cfg: settings[RequesterSettings](&cfg)}
	case Sharer:
		p.role = &sharer{program: p, cfg: settings[SharerSettings](&cfg)}
	case ShareAdmin:
		p.role = &shareAdmin{adminBase: admin, cfg: settings[ShareAdminSettings](&cfg)}
	case Zombie:
		p.role = &zombie{program: p, cfg: settings[zombieSettings](&cfg)}
	case ZNodes:
		p.role = &znodeClient{program: p, cfg: settings[znodeSettings](&cfg)}
	default:
		panic("workload: a Config without a role")
	}
	return p
}

// group is a consumer group, with its number in the history.
type group struct {
	number int
	id     string // group.id
}

// name returns the name that clients use in place of s.
func (r *Run) name(s string) string {
	if other, ok := r.Names[s]; ok {
		return other
	}
	return s
}

func (r *Run) protects(config string) bool { return r.Protects != nil && r.Protects(config) }

// keyFor returns the key of a record that must outlast compaction: a unique one in a compacted topic, and otherwise the usual one.
func (r *Run) keyFor(topic string, unique uint64, usual []byte) []byte {
	if r.NeedsKeys == nil || !r.NeedsKeys(topic) {
		return usual
	}
	return strconv.AppendUint([]byte("r"), unique, 36)
}

func (r *Run) hasGroup(number int) {
	if !slices.ContainsFunc(r.groups, func(g group) bool { return g.number == number }) {
		r.groups = append(r.groups, group{number, r.name("g" + strconv.Itoa(number))})
	}
}

// FirstNamedGroup is the number of the first group that has a name of its own. Groups of a Config have
// lower numbers.
const FirstNamedGroup = 1001

// Group returns the number of a group in the history. The final read includes its committed offsets.
func (r *Run) Group(id string) int32 {
	next := FirstNamedGroup
	for _, g := range r.groups {
		if g.id == id {
			return int32(g.number)
		}
		next = max(next, g.number+1)
	}
	r.groups = append(r.groups, group{next, id})
	return int32(next)
}

// GroupID returns the group.id of a number in the history, or "" if it is unknown.
func (r *Run) GroupID(number int32) string {
	for _, g := range r.groups {
		if g.number == int(number) {
			return g.id
		}
	}
	return ""
}

// Crashed records that the client of a node has ended without a clean shutdown. Code that kills a
// node may call it; otherwise the next incarnation of the client does.
func (r *Run) Crashed(node engine.NodeID, at clock.Instant) {
	for i, n := range r.alive {
		if n == int32(node) {
			r.alive = append(r.alive[:i], r.alive[i+1:]...)
			r.History.Add(history.Event{At: at, Kind: history.ClientCrashed, Client: int32(node)})
			return
		}
	}
}

// Started records that the client of a node has started.
func (r *Run) Started(h engine.Host) {
	r.Crashed(h.Node(), h.Now())
	r.alive = append(r.alive, int32(h.Node()))
	r.History.Add(history.Event{At: h.Now(), Kind: history.ClientStarted, Client: int32(h.Node())})
}

// Instance returns a new producer instance, for history.MakeID.
func (r *Run) Instance() uint32 {
	r.instances++
	return r.instances
}

// role is the part in which the programs differ.
type role interface {
	boot() error
	begin()
	finished() bool
	close(then func())
}

// program is the part that all roles share.
type program struct {
	Recorder
	run    *Run
	kind   Role
	common CommonSettings
	h      engine.Host
	rng    *engine.Stream
	role   role
	timer  engine.Timer // first for begin, then for the role
	ended  bool
	txnDue clock.Instant // when its latest transaction times out; 0 before the first one

	topicList []Topic        // Run.Topics when this incarnation started
	starts    []int          // of each topic, the index of its first partition; then the number of all partitions
	startOf   map[string]int // the same by name
}

// Boot starts the client.
func (p *program) Boot(h engine.Host) {
	p.h, p.rng, p.Recorder = h, h.Stream("workload"), Recorder{h, p.run.History}
	p.run.Started(h)
	if err := p.role.boot(); err != nil {
		h.Logf(engine.Error, "%s: %v", p.kind, err)
		p.end(err)
		return
	}
	p.after(clock.Instant(p.common.Start).Sub(h.Now()), p.role.begin)
}

// after runs f after a duration. It replaces a function that was set before.
func (p *program) after(d clock.Duration, f func()) {
	p.h.StopTimer(&p.timer)
	p.timer.Class, p.timer.Fire = timers.Application, f
	p.h.SetTimer(&p.timer, p.h.Now().Add(max(d, 0)))
}

// Accept rejects connections: clients have no listeners.
func (p *program) Accept(engine.ConnID, engine.ListenerID, string) engine.ConnHandler { return nil }

// Stop shuts the client down cleanly.
func (p *program) Stop() { p.role.close(func() { p.end(nil) }) }

// Finished implements Program.
func (p *program) Finished() bool { return p.ended || p.role.finished() }

func (p *program) end(err error) {
	if !p.ended {
		p.ended = true
		p.run.Crashed(p.h.Node(), p.h.Now())
		p.h.Exit(err)
	}
}

// beginTxn opens a transaction, and returns its number in the history.
func (p *program) beginTxn(by *RecordedProducer) (txn int64, err error) {
	if txn, err = by.BeginTransaction(); err == nil {
		p.txnDue = p.h.Now().Add(by.cfg.TransactionTimeout)
	}
	return txn, err
}

// reportFatal calls Run.OnFatal.
func (p *program) reportFatal(err error) {
	if p.run.OnFatal != nil {
		p.run.OnFatal(p.h.Node(), err, p.txnDue != 0 && p.txnDue <= p.h.Now())
	}
}

// over reports whether the client must not start anything new.
func (p *program) over() bool {
	return p.common.Until > 0 && !p.h.Now().Before(clock.Instant(p.common.Until))
}

// jittered returns a random duration around d, so that the clients do not run in step.
func (p *program) jittered(d clock.Duration) clock.Duration {
	if d < 2 {
		return 1
	}
	return clock.Duration(p.rng.Between(int64(d)/2, int64(d)*3/2))
}

// InValue returns the id of a record as its value has it; see history.Marked.
func (r *Run) InValue(id history.RecordID) history.RecordID {
	if r.Ordinary {
		return history.Marked(id)
	}
	return id
}
