// Package invariant checks what brokers, controllers and coordinators do, by the facts
// that the engine emits. It evaluates most of the white-box rules W1 to W29, V12 and V13, and for coordinators
// T4, T6, T9, G1, G2, G8, G9, G10 and G11.
//
// # Terms
//
//   - fact: an event that the engine reports to checkers (engine/kafka/view)
//   - reference log: the checker's own copy of the log of one replica, built from facts
//   - committed log: what leaders have committed in a partition. It ends at trueHW, the
//     highest high watermark that a leader had
//   - match: the offset below which a reference log equals the committed log
//   - era: the time of a partition between two allowed losses of committed records. Rules
//     do not compare records of different eras
//
// # Invariants
//
//   - a rule is evaluated on the fact that can violate it, at constant cost, except for
//     recoveries and leader changes
//   - the reference state (who appended which batch, the true high watermark, what is
//     committed, which replicas had a copy, what a crash removed) is built from facts and
//     from the fault events of the simulation, never from the state of an engine
//   - the loss of committed records is decided once, when a leader takes over (Losses)
//   - neither the facts nor the checks change a run
//   - after a violation the reference state follows the engine, so that one bug is
//     reported once
//
// Not here: what clients saw (partlog, linear), the loss of committed metadata (allowedloss), the decisions of
// a leader about its ISR and its high watermark (isr).
package invariant

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/pace"
	"trial/checks/internal/whitebox/eligible"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// Checker is the checker. It gets facts and faults in the order in which they happened.
type Checker struct {
	// MarkedByClient, if not nil, reports whether a client has sent a transaction marker for a producer id.
	MarkedByClient func(producer int64) bool

	cfg      checks.Config
	disk     checks.Disk // the disks without their damage; nil: no access, see ReadFrom
	rawDisk  checks.Disk // the disks as the brokers read them
	gone     Removals    // nil: deletions from the front of a log are not checked, see Follow
	jumps    checks.Jumps
	f        checks.Findings
	r        rules
	nodes    []node
	parts    []*partition
	byName   map[string][]*partition // more than one if the topic was created again
	ready    readyGroup
	index    map[partKey]*partition
	topicIDs map[string]view.TopicID // of the first topic with each name
	last     *partition
	recent   [64]*partition // direct-mapped cache for index
	subject  subject
	meta     quorum
	txns     txnStates
	groups   []groupState
	external bool // see AddExternalClient
	muted    bool // see Mute

	logs         checks.LogStates
	whyUntrusted string
	losses       []checks.Loss
	departures   eligible.Tracker
	firstFault   fault

	unmarked []endedTxn
	unplaced []view.TxnMarkerLeftOut // omitted markers whose partition or transaction is unknown

	assignments  missedAssignments
	weaknesses   []checks.Weakness // see note
	divergent    []checks.EraEnd   // see noteDivergentLeader
	corruptLoads []checks.EraEnd   // see noteCorruptLoad

	followed followedHW

	producerIDs []assignedIDs

	served int64 // fetch responses with records, see checkEvery

	// The committed metadata, as far as any node has applied it.
	metaSeen  int64                // highest record offset seen
	runStart  int64                // first offset of the latest uninterrupted sequence of partition changes, see excludeFromElection
	fencing   bool                 // a broker's state changed since W10 was evaluated
	brokers   map[int64]brokerName // by broker epoch
	images    map[int64]image
	snapshots map[int64]bool // end offsets of the metadata snapshots that any node has stored
	configs   dynamicConfigs
	decided   []decidedImage // images of active controllers that no node has applied yet

	resolved    resolvedConfigs
	configNames []string // of the dynamic configs that were set at least once

	pace           pace.Nodes
	nextScan       clock.Instant // when the deadlines that no fact ends are checked again
	active         activeController
	overdueChanges []overdueChange
	forgetting     []forgetting
	groupTimes     groupTimes
	leftBehind     []leftBehind
	settled        clock.Instant // see OnSettled; 0: not now

	now clock.Instant
}

type partKey struct {
	id        view.TopicID
	partition int32
}

type registration struct {
	known                       bool
	removed                     bool // its topic was deleted; another topic may have the same name
	offset                      int64
	leader                      int32
	leaderEpoch, partitionEpoch int32
	replicas, isr, elr          []int32
	adding, removing            []int32
	dirs                        [][16]byte // log directory of each replica, in the order of replicas
	dirChanged                  bool       // a directory was assigned or registered again, after which Kafka holds no election
	unclean                     bool       // the record is an unclean election, and the checker has seen the one before it
}

type acceptedISR struct {
	partitionEpoch int32
	members        []view.ISRMember
}

type applied struct {
	offset int64
	hash   uint64
	node   int32
}

type rules struct {
	w1, w2, w3, w4, w5, w6, w7, w8, w9, w10, w12, w13, w14, w15, w16, w17, w18, w19, w20, w21, w22, w23, w24, w25, w26, w27, w28, w29, v12, v13 *checks.Rule

	t4, t6, t9, g1, g2, g8, g9, g10, g11 *checks.Rule
}

func newRules(f *checks.Findings) rules {
	return rules{f.Rule("W1"), f.Rule("W2"), f.Rule("W3"), f.Rule("W4"), f.Rule("W5"), f.Rule("W6"), f.Rule("W7"), f.Rule("W8"),
		f.Rule("W9"), f.Rule("W10"), f.Rule("W12"), f.Rule("W13"), f.Rule("W14"), f.Rule("W15"), f.Rule("W16"),
		f.Rule("W17"), f.Rule("W18"), f.Rule("W19"), f.Rule("W20"), f.Rule("W21"), f.Rule("W22"), f.Rule("W23"), f.Rule("W24"), f.Rule("W25"), f.Rule("W26"), f.Rule("W27"), f.Rule("W28"), f.Rule("W29"), f.Rule("V12"), f.Rule("V13"),
		f.Rule("T4"), f.Rule("T6"), f.Rule("T9"), f.Rule("G1"), f.Rule("G2"), f.Rule("G8"), f.Rule("G9"), f.Rule("G10"), f.Rule("G11")}
}

// New returns a checker for a run with this configuration.
func New(cfg checks.Config) *Checker {
	c := &Checker{
		cfg: cfg, index: map[partKey]*partition{}, byName: map[string][]*partition{}, topicIDs: map[string]view.TopicID{}, metaSeen: -1, brokers: map[int64]brokerName{}, images: map[int64]image{}, snapshots: map[int64]bool{}, configs: dynamicConfigs{},
		pace: pace.Nodes{}, active: activeController{epoch: -1},
	}
	c.cfg.Timeouts, c.f.Complete = cfg.Timeouts.WithDefaults(), c.complete
	c.r, c.f.Explain = newRules(&c.f), c.explainByFork
	c.meta = newQuorum()
	c.txns = txnStates{ids: map[string]*txnID{}, byProducer: map[int64]*txnID{}}
	return c
}

// Findings returns the results so far.
func (c *Checker) Findings() *checks.Findings { return &c.f }

// AddExternalClient says that the run has a client that is not Trial's. Its retry of a batch may have other bytes than the first
// attempt: KafkaJS sets new timestamps.
func (c *Checker) AddExternalClient() { c.external = true }

// Mute ends all checks. The checker still follows the logs and the metadata, to decide which losses are allowed. It
// no longer follows coordinators.
func (c *Checker) Mute() {
	c.muted, c.r = true, newRules(new(checks.Findings))
}

// node returns the index of a node. Sets of nodes have 64 bits, so indexes end at 63.
func (c *Checker) node(id int32) int {
	for i := range c.nodes {
		if c.nodes[i].id == id {
			return i
		}
	}
	c.nodes = append(c.nodes, node{id: id, Node: c.pace.Of(id), up: true, epoch: -1, regOffset: -1, dirOf: map[string]*partition{}, contact: contact{readyFor: -1}})
	return min(len(c.nodes)-1, 63)
}

func (c *Checker) part(tp *view.TP) *partition {
	if p := c.last; p != nil && p.key.partition == tp.Partition && p.key.id == tp.ID {
		return p
	}
	key := partKey{tp.ID, tp.Partition}
	recent := &c.recent[(uint(tp.ID[15])*8+uint(tp.Partition))%uint(len(c.recent))]
	if p := *recent; p != nil && p.key == key {
		c.last = p
		return p
	}
	p := c.index[key]
	if p == nil {
		p = &partition{key: key, topic: c.cfg.Topic(tp.Topic), led: -1, lastLeader: -1, generations: map[string]*bytes.GroupRecord{}, consumerGroups: consumerGroups{}}
		p.name, p.cleaned = fmt.Sprintf("%s-%d", tp.Topic, tp.Partition), newCleaned(p.topic)
		p.recreated = c.topicIDs[tp.Topic] != tp.ID && c.topicIDs[tp.Topic] != view.TopicID{}
		if !p.recreated {
			c.topicIDs[tp.Topic] = tp.ID
		}
		c.index[key] = p
		c.parts, c.byName[p.name] = append(c.parts, p), append(c.byName[p.name], p)
	}
	c.last, *recent = p, p
	return p
}

// needed is the number of replicas that must have a record of p before it can be committed.
func (p *partition) needed() int {
	n := max(int(p.topic.MinISR), 1)
	if len(p.reg.replicas) > 0 {
		return min(n, len(p.reg.replicas))
	}
	return int(p.topic.Needed())
}

// member reports whether a broker is certainly in the controller's ISR or ELR. The controller may
// already use an accepted ISR change that no node has applied, so the broker must be in all of these
// changes, too.
func (p *partition) member(id int32) bool {
	if !has(p.reg.isr, id) && !has(p.reg.elr, id) {
		return false
	}
	for i := range p.accepted {
		if !slices.ContainsFunc(p.accepted[i].members, func(m view.ISRMember) bool { return m.Broker == id }) {
			return false
		}
	}
	return true
}

// AddTo adds to the allowances what only facts show: the topics and partitions that brokers have had, and the
// weaknesses of Kafka that the run has reached.
func (c *Checker) AddTo(a *checks.Allowances) {
	a.Jumps = c.jumps
	for _, p := range c.parts {
		key := p.part()
		a.Topics[key.Topic] = checks.KnownTopic{Topic: c.cfg.Topic(p.topic.Name)}
		a.Partitions[key] = checks.KnownPartition{StateExpired: p.expiredReturned, Surplus: p.retained.surplus, Moved: p.partialLed}
	}
	a.Ends, a.Weaknesses = slices.Concat(a.Ends, c.divergent, c.corruptLoads), slices.Concat(c.weaknesses, c.assignments.list())
}

// OnFact checks one fact. Facts of one node arrive in the order in which it emitted them.
func (c *Checker) OnFact(now clock.Instant, id engine.NodeID, inc engine.Incarnation, f engine.Fact) {
	if c.followed.p != nil && (now > c.now || !c.deletes(id, f)) {
		c.endFollowed()
	}
	c.now = now
	if _, isChange := f.(view.GroupMemberChanged); isChange || len(c.assignments.late)+len(c.assignments.missed) > 0 {
		c.assignments.onFact(now, id, f)
	}
	if !c.muted {
		c.checkDeadlines()
	}
	c.subject = subject{node: int32(id), fact: f}
	defer func() { c.subject = subject{} }()
	n := c.node(int32(id))
	if c.nodes[n].incarnation != inc {
		c.nodes[n].incarnation = inc
		c.down(n)
		c.nodes[n].up = true
	}
	switch f := f.(type) {
	case *view.Appended:
		c.onAppended(n, f)
	case *view.FetchServed:
		c.onServed(n, f)
	case *view.FollowerFetched:
		c.onFetched(n, f)
	case *view.FetchApplied:
		c.onApplied(n, f)
	case *view.HWMoved:
		c.onHW(n, f)
	case *view.ProduceAcked:
		c.onAcked(n, f)
	default:
		c.onPartitionFact(n, f)
	}
}

func (c *Checker) onPartitionFact(n int, f engine.Fact) {
	switch f := f.(type) {
	case view.Appended:
		c.onAppended(n, &f)
	case view.AppendDuplicate:
		c.onDuplicate(n, &f)
	case view.Weakness:
		c.onWeakness(n, &f)
	case view.LogOpening:
		c.onOpening(n, &f)
	case view.LogOpened:
		c.onOpened(n, &f)
	case view.ReplicaMoved:
		c.onMoved(n, &f)
	case view.CopyContinues:
		c.onCopyContinues(n, &f)
	case view.RequestWaits:
		c.onRequestWaits(n, &f)
	case view.ReplicaDirs:
		c.onReplicaDirs(n, &f)
	case view.LogCleaned:
		if l := c.part(&f.TP).cleaned; l != nil {
			l.reached = max(l.reached, f.To)
		}
	case view.LogSynced:
		c.onLogSynced(n, &f)
	case view.LogStartMoved:
		c.onStart(n, &f)
	case view.AppendRefused:
		c.onRefused(n, &f)
	case view.ProducerStates:
		c.onProducers(n, &f)
	case view.ProducersExpired:
		c.onExpired(n, &f)
	case view.OffsetFound:
		c.onOffsetFound(n, &f)
	case view.Truncated:
		c.onTruncated(n, &f)
	case view.BecameLeader:
		c.onLeader(n, &f)
	case view.BecameFollower:
		c.onFollower(n, &f)
	case view.HWMoved:
		c.onHW(n, &f)
	case view.ISRProposed:
		c.onProposed(&f)
	case view.ISRChangeFailed:
		c.onChangeFailed(&f)
	case view.FollowerFetched:
		c.onFetched(n, &f)
	case view.ProduceAcked:
		c.onAcked(n, &f)
	case view.FetchServed:
		c.onServed(n, &f)
	case view.FetchApplied:
		c.onApplied(n, &f)
	default:
		if f, ok := f.(view.GroupOffsetsFetched); ok {
			c.noteLaggingOffsets(n, &f)
		}
		c.onCoordinatorFact(n, f)
		c.onQuorumFact(n, f)
	}
}

func (c *Checker) onCoordinatorFact(n int, f engine.Fact) {
	if c.muted {
		if f, left := f.(view.TxnMarkerLeftOut); left {
			c.unplaced = append(c.unplaced, f)
		}
		return
	}
	c.overdue()
	switch f := f.(type) {
	case view.TxnCoordinatorState:
		c.onTxns(n, &f)
	case view.GroupCoordinatorState:
		c.onGroups(n, &f)
	case view.GroupPendingMemberRemoved:
		c.onPendingMemberRemoved(n, &f)
	case view.GroupMemberConfirmed:
		c.onMemberConfirmed(n, &f)
	case view.GroupOffsetsFetched:
		c.onOffsetFetch(n, &f)
	case view.GroupRemovalRefused:
		c.onRemovalRefused(n, &f)
	case view.GroupWriteConfirmed:
		c.onConfirmed(n, &f)
	case view.GroupFull:
		c.groupOn(n, f.Group).refusedMember = true
	case view.GroupJoinReceived:
		c.onJoinAsked(n, &f)
	case view.GroupRebalanceStarted:
		c.onRebalance(n, &f)
	case view.GroupFormed:
		c.onFormed(n, &f)
	case view.GroupMemberRemoved:
		c.onMemberRemoved(n, &f)
	case view.GroupPhaseChanged:
		c.onPhase(n, f.Group, f.Phase)
	case view.GroupMemberSeen:
		c.onMemberSeen(n, &f)
	case view.GroupMemberChanged:
		c.groupOn(n, f.Group).kip848 = true
	case view.GroupAssigned:
		c.onGroupAssigned(n, &f)
	case view.GroupOffsetsRemoved:
		c.onOffsetsRemoved(n, &f)
	case view.LastStableOffsetMoved:
		c.onStable(n, &f)
	case view.TxnChanged:
		c.onTxnChanged(n, &f)
	case view.TxnEndConfirmed:
		c.onTxnProducer(n, &f)
	case view.TxnProtocolsMixed:
		if t := c.txns.ids[f.ID]; t != nil {
			t.mixedMs = f.StartMs
		}
	case view.TxnEndStarted:
		c.onTxnEndStarted(&f)
	case view.TxnTimeoutDeferred:
		c.onTimeoutDeferred(n, &f)
	case view.TxnMarkerLeftOut:
		c.onMarkerLeftOut(n, &f)
	case view.TxnTimedOut:
		c.onTxnTimedOut(n, &f)
	}
}

func (c *Checker) onQuorumFact(n int, f engine.Fact) {
	switch f := f.(type) {
	case view.VoteAnswered:
		c.onVote(n, &f)
	case view.QuorumRole:
		c.onRole(n, &f)
	case view.QuorumAppended:
		c.onQuorumAppended(n, &f)
	case view.QuorumSynced:
		c.onSynced(n, &f)
	case view.QuorumTruncated:
		c.onQuorumTruncated(n, &f)
	case view.QuorumOpened:
		c.onQuorumOpened(n, &f)
	case view.QuorumCleaned:
		c.onQuorumCleaned(n, &f)
	case view.QuorumRestored:
		c.onQuorumRestored(n, &f)
	case view.QuorumHW:
		c.onQuorumHW(n, &f)
	case view.MetadataApplied:
		c.onMetadata(n, &f)
	case view.PartitionRegistered:
		c.onPartition(n, &f)
	case view.BrokerRegistered:
		c.onBroker(n, &f)
	case view.ConfigSet:
		c.onConfigSet(&f)
	case view.ProducerIDAssigned:
		c.onProducerID(n, &f)
	case view.StaticConfigs:
		c.onStaticConfigs(n, &f)
	case view.TopicConfigsUsed:
		c.onConfigsUsed(n, &f)
	case view.ControllerImage:
		c.decided = append(c.decided, decidedImage{f, n})
		c.checkActive(n, "appended records")
		c.noteOverdue(n, &f)
		c.noteFenceable(n, &f)
	case view.BrokerContact:
		c.checkContact(n, &f)
		c.onBrokerContact(n, &f)
	case view.VolumeOffline:
		c.onVolumeOffline(n, &f)
	case view.AlterPartitionAccepted:
		c.onAccepted(n, &f)
	}
}

// down deletes the state that the ended process had in memory.
func (c *Checker) down(n int) {
	c.nodes[n].up, c.nodes[n].points, c.nodes[n].offline = false, nil, nil
	for _, p := range c.parts {
		if n < len(p.reps) {
			p.reps[n].close()
		}
		if n < len(p.roles) {
			p.roles[n] = appliedRole{}
		}
	}
	if n < len(c.meta.reps) {
		c.meta.reps[n].close()
	}
	c.meta.down(n)
}

func (r *replica) close() {
	if r.open {
		r.damage = noDamage // the next incarnation finds only the damage in the files
	}
	r.open, r.leading, r.hwGiven = false, false, false
	r.producers, r.groups, r.txns = nil, nil, nil
}

func (c *Checker) id(n int) int32 { return c.nodes[n].id }

// where returns an offset of the log as the subject of a violation. The metadata log is no partition that a report could show.
func (l *logModel) where(o int64) *checks.Subject {
	if l.name == metadataLog {
		return nil
	}
	return checks.AtOffset(l.name, o)
}

// metadataLog is the name of the controllers' log in sentences.
const metadataLog = "metadata"

func show(b view.Batch) *checks.Sentence {
	return checks.Say("[%d,%d] of leader epoch %d, CRC %08x", b.Base, b.Last, b.LeaderEpoch, b.CRC)
}

func has(list []int32, id int32) bool { return slices.Contains(list, id) }
