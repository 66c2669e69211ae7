// Package fencing is the reference model of how Kafka answers a request with a leader epoch, producer epoch, coordinator
// epoch, generation, member epoch or instance id. The table has a row for each such request. The model has two parts:
//
//   - On any engine, a process that has shown an epoch accepts no older one afterwards. This part reads only traffic.
//   - On Trial's own engine, the records of a coordinator and the role of a replica determine the answer, in both
//     directions: a wrong value is refused with Kafka's error (R5, G5), and a right one is not (R4, G11, T9).
//
// Producer epochs and coordinator epochs at a partition, and leader epochs at a controller, have only the first part. That part
// ends when any log is shortened. The model skips requests for several members, groups or transactions.
//
// # Invariants
//
//   - an answer is right if it was right at any instant between the arrival of its request and its departure
//   - an offset commit must also be right at the instant of its write
//   - CONCURRENT_TRANSACTIONS is right only while the transaction changes
//   - errors that say nothing about fencing, such as NOT_COORDINATOR, are not judged
//
// Not here: who is a member (membership), sequence numbers (W16), broker epochs (W8), the state of share groups (S5).
package fencing

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/internal/model/membership"
	"trial/checks/internal/model/traffic"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/kafka/wire"
)

// answers is a set of the codes in answerCodes.
type answers uint16

const (
	accepted answers = 1 << iota
	fencedLeader
	unknownLeader
	unknownMember
	fencedInstance
	unreleasedInstance
	illegalGeneration
	staleMember
	fencedMember
	rebalancing
	fencedProducer
	otherProducer
	invalidTxnState
	unknownGroup
	concurrent

	anything = 1<<iota - 1
)

var answerCodes = []int16{
	0, kerr.FencedLeaderEpoch.Code, kerr.UnknownLeaderEpoch.Code, kerr.UnknownMemberID.Code, kerr.FencedInstanceID.Code,
	kerr.UnreleasedInstanceID.Code, kerr.IllegalGeneration.Code, kerr.StaleMemberEpoch.Code, kerr.FencedMemberEpoch.Code,
	kerr.RebalanceInProgress.Code, kerr.ProducerFenced.Code, kerr.InvalidProducerIDMapping.Code, kerr.InvalidTxnState.Code,
	kerr.GroupIDNotFound.Code, kerr.ConcurrentTransactions.Code,
}

// answerOf returns the empty set for a code that is not judged.
func answerOf(x *traffic.Exchange, code int16) answers {
	switch {
	case code != 0 && x.Forced(code):
		return 0
	case code == kerr.InvalidProducerEpoch.Code: // of versions before KIP-588
		return fencedProducer
	case code == kerr.OffsetOutOfRange.Code: // the leader epoch is checked first (KIP-320)
		return accepted
	}
	if i := slices.Index(answerCodes, code); i >= 0 {
		return 1 << i
	}
	return 0
}

func (a answers) String() string {
	var names []string
	for i, code := range answerCodes {
		if a&(1<<i) != 0 {
			names = append(names, codeName(code))
		}
	}
	if names == nil {
		return "another error"
	}
	return strings.Join(names, " or ")
}

func codeName(code int16) string {
	if code == 0 {
		return "success"
	}
	return wire.ErrorName(code)
}

// Config has what the model needs beside traffic and facts.
type Config struct {
	// Members is nil for an engine other than Trial's own.
	Members *membership.Model
	// Trusted is as for membership.New.
	Trusted func(partition string) bool
	// Complete reports whether no log has lost committed records.
	Complete func() bool
	// ProducersExpire means that partitions can forget producers without a fact.
	ProducersExpire bool
}

// Model checks the responses of all nodes.
type Model struct {
	cfg        Config
	findings   checks.Findings
	nodes      map[int32]*node
	txns       traffic.Coordinators[txn]
	names      map[[16]byte]string // of topics
	deleted    map[string]bool     // topics whose epochs may have begun again
	consumer   map[string]bool     // groups that may not be classic
	oldMarkers map[int64]bool      // producer ids with a marker that keeps the epoch
	met        map[Case]int
}

// node is what is known of a running process.
type node struct {
	replicas map[partition]*replica
	floors   map[subject]*floor
	pending  []*pending
}

// Case is a kind of wrong value in the requests of an API.
type Case struct {
	API    kmsg.Key
	Value  string // such as "leader epoch"
	Future bool   // else it is stale
}

// New returns a model.
func New(cfg Config) *Model {
	m := &Model{
		cfg: cfg, nodes: map[int32]*node{}, names: map[[16]byte]string{}, met: map[Case]int{},
		deleted: map[string]bool{}, consumer: map[string]bool{}, oldMarkers: map[int64]bool{},
	}
	m.findings.Rule("R5")
	if cfg.Members != nil {
		m.txns = traffic.Coordinators[txn]{Topic: checks.TxnTopic, Brokers: cfg.Members.Coordinators.Brokers}
	}
	return m
}

// Findings returns the results so far.
func (m *Model) Findings() *checks.Findings { return &m.findings }

// Met returns how often the model has required a refusal.
func (m *Model) Met() map[Case]int { return m.met }

func (m *Model) node(id int32) *node {
	n := m.nodes[id]
	if n == nil {
		n = &node{replicas: map[partition]*replica{}, floors: map[subject]*floor{}}
		m.nodes[id] = n
	}
	return n
}

// OnFault handles an event of the fault log.
func (m *Model) OnFault(e *checks.FaultEvent) {
	if e.Kind.Crash() || e.Kind == checks.Restart {
		delete(m.nodes, e.Node)
		m.txns.OnEnd(e.Node)
	}
}

// OnFact handles a fact of a node, after Config.Members has.
func (m *Model) OnFact(now clock.Instant, node int32, f engine.Fact) {
	switch f := f.(type) {
	case view.BecameLeader:
		m.onRole(now, node, &f.TP, f.LeaderEpoch)
	case view.BecameFollower:
		m.onRole(now, node, &f.TP, f.LeaderEpoch)
	case view.PartitionRegistered:
		if m.cfg.Members != nil { // a controller has all metadata that its node has applied
			m.floor(node, subject{value: leaderEpoch, partition: partition{f.Topic, f.Partition}, controller: true}, 0).raise(f.LeaderEpoch, now)
		}
	case view.QuorumRole:
		if m.cfg.Members != nil {
			m.floor(node, subject{value: quorumEpoch}, 0).raise(f.Epoch, now)
		}
	case view.LogOpening:
		*m.replicaOf(node, &f.TP) = replica{forgot: now}
	case view.ProducersExpired, view.LogStartMoved, view.ReplicaMoved:
		m.replicaOf(node, new(f.(view.PartitionFact).About())).forgot = now
	case view.CoordinatorLog:
		m.onTxnLog(now, node, &f)
		m.checkOffsets(now, node, &f)
		m.review(node)
	case view.TxnChanged:
		m.onTxnCommitted(node, &f)
	case view.GroupPhaseChanged, view.GroupFormed, view.GroupMemberRemoved, view.GroupFull:
		m.review(node)
	}
}

// OnRequest handles a request before its node does.
func (m *Model) OnRequest(x *traffic.Exchange) {
	m.noteResets(x)
	if m.cfg.Members != nil {
		m.await(x)
	}
}

// OnResponse checks a response.
func (m *Model) OnResponse(x *traffic.Exchange) {
	r := rowOf(kmsg.Key(x.Request.Key()))
	if r.claim != nil {
		m.checkClaim(x)
	}
	if r.epochs != nil {
		r.epochs(m, x)
	}
}

// fail reports a response. about has the subject of the violation.
func (m *Model) fail(rule string, x *traffic.Exchange, about checks.Subject, format string, args ...any) {
	about.Node = x.Node
	m.findings.Rule(rule).Fail(-1, x.Now, &about, "n%d answered %s v%d %s", x.Node, checks.Words(kmsg.NameForKey(x.Request.Key())), x.Request.GetVersion(), checks.Say(format, args...))
}
