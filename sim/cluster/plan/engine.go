package plan

import (
	"fmt"
	"slices"
	"strings"

	"trial/checks"
	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// Engine is a broker other than Trial's own, such as a release of Apache Kafka. The text of a plan has only its name.
// Package sim/brokers fills in the rest. An Engine never changes, so plans share it.
type Engine struct {
	Name string // as in: kafka:3.9.0,zookeeper=3
	// Described means that the engine comes from a user's description, or is a GoEngine. It is false for Apache Kafka and ZooKeeper.
	Described bool
	// Durability is what its acknowledgements promise; "" means InISR.
	Durability Durability
	// Offer is what the first run of a described engine has found; nil for other engines.
	Offer *Offer
	// Release is the release of Apache Kafka whose requests and configs it knows, such as {3, 9}.
	Release  [2]int
	Metadata MetadataSource
	// KafkaLogs means that its volumes contain logs in Kafka's format.
	KafkaLogs bool
	// Port is that of its nodes for clients; 0 means 9092.
	Port uint16
	// MaxBrokers is the size of its largest cluster; 0 for no limit.
	MaxBrokers int32
	// ZooKeepers is the number of ZooKeeper servers that a plan gets if it has no node with roles=controller.
	ZooKeepers int32
	// Upgrade is the name of the engine that a node runs after its pod was replaced; "" for the same one.
	Upgrade string
	// FileSystem, if not empty, replaces that of a plan.
	FileSystem FileSystem
	// Accepted are the failures that its author has accepted, from the file of mistakes.
	Accepted []checks.Acceptance
	// Driver is the world.Driver that runs its processes; nil until the engine is loaded.
	Driver any
}

// MetadataSource says where a run learns the leaders and ISRs of an Engine.
type MetadataSource string

// The sources.
const (
	FromKRaft     MetadataSource = "kraft"     // the metadata log, and the fetch requests for it
	FromZooKeeper MetadataSource = "zookeeper" // the requests of the controller, and writes to ZooKeeper
	FromRequests  MetadataSource = "requests"  // responses to Metadata requests of the run
)

// Since reports whether the engine knows what a release of Apache Kafka has added.
func (e *Engine) Since(major, minor int) bool {
	return e.Release[0] > major || e.Release[0] == major && e.Release[1] >= minor
}

// HasTopicIDs reports whether the engine tells clients the ids of topics (KIP-516).
func (e *Engine) HasTopicIDs() bool { return e.Since(2, 8) && e.Lacks(TopicIDs) == "" }

// UsesZooKeeper reports whether the nodes with roles=controller are ZooKeeper servers.
func (p *Plan) UsesZooKeeper() bool {
	return p.Engine != nil && p.Engine.Metadata == FromZooKeeper || p.Engine.IsEnsemble()
}

// SegmentBytes is the config for segments below Kafka's minimum of 1 MiB.
const SegmentBytes = "internal.segment.bytes"

// SetEngine makes the plan run on an engine, or on Trial's own if it is nil. It adds the ZooKeeper servers that the engine
// needs. Validate then refuses what the engine cannot do.
func (p *Plan) SetEngine(e *Engine) {
	p.FileSystem = p.fileSystemOn(e)
	p.Engine = e
	if e != nil {
		p.dropMigrated()
	}
	if p.UsesZooKeeper() && len(p.Voters()) == 0 {
		for range e.ZooKeepers {
			p.Brokers++
			p.Nodes = append(p.Nodes, Node{ID: p.Brokers, Roles: ControllerOnly})
		}
	}
}

// TopicConfigs returns the configs with which the engine of the plan creates a topic. Small segments are a config of
// topics only in Kafka, and had no name of their own before 4.1.
func (p *Plan) TopicConfigs(t *Topic) []Setting {
	size := p.Config(t, SegmentBytes)
	if p.Engine == nil || size == "" || !p.Engine.KafkaLogs {
		return t.Configs
	}
	configs := xslices.Filter(t.Configs, func(c Setting) bool { return c.Key != SegmentBytes })
	if p.Engine.Since(4, 1) {
		return SetConfig(configs, SegmentBytes, size)
	}
	return SetConfig(configs, "segment.bytes", size)
}

// SessionTimeout returns the time after which the cluster gives up on a silent broker.
func (p *Plan) SessionTimeout() clock.Duration {
	if p.Engine.IsEnsemble() { // the defaults are those of sim/brokers/kafka.yaml
		return clock.Ms(p.SettingOr("tickTime", 500) * p.SettingOr("syncLimit", 8))
	}
	return clock.Ms(p.SettingOr(BrokerSession, 9000))
}

// EngineNotes returns how the engine of the plan differs from its lines, although it can run it.
func (p *Plan) EngineNotes() (notes []string) {
	e := p.Engine
	if e == nil {
		return nil
	}
	note := func(applies bool, format string, args ...any) {
		if applies {
			notes = append(notes, fmt.Sprintf(format, args...))
		}
	}
	servers := phrase.List(xslices.Map(p.Voters(), NodeName), "and")
	note(p.UsesZooKeeper() && !e.IsEnsemble(), "ZooKeeper runs on %s, and zookeeper.session.timeout.ms has the value of broker.session.timeout.ms", servers)
	note(p.ELR && !e.hasELR(), "elr true: the engine has no eligible leader replicas, but the rules require their guarantee (KIP-966)")
	note(p.Txn == 2 && !e.hasTxnV2(), "txn 2: the engine has only the older protocol for transactions, but the rules require the guarantee of the new one (KIP-890)")
	note(p.FileSystem != Ext4 && slices.ContainsFunc(p.Faults, func(f faults.Fault) bool { return f.Action == faults.Power }),
		"the file system is unordered, so a power failure may leave what ext4 cannot; the option ,fs=ext4 of --engine excludes that")
	note(p.Buggify, "buggify true: only the clients make rare choices")
	note(slices.ContainsFunc(p.Faults, func(f faults.Fault) bool {
		return f.Before.What == faults.RecoveryEnd || slices.ContainsFunc(f.Steps, func(s faults.Step) bool { return s.Event.What == faults.RecoveryEnd })
	}), "a recovery end counts when the broker gets its first role in the partition, which is later after a restart")
	var unknown []string
	for _, s := range p.Settings {
		if e.ignores(s.Key) {
			unknown = append(unknown, s.Key)
		}
	}
	note(unknown != nil, "the engine ignores %s", phrase.List(unknown, "and"))
	return append(notes, p.offerNotes()...)
}

// newerConfigs are the beginnings of broker configs that Kafka 2.1 lacks, with the release that has added them.
var newerConfigs = []newerConfig{
	{"replica.selector.class", 2, 4, false}, {"fetch.max.bytes", 2, 5, false}, {"log.cleaner.max.compaction.lag.ms", 2, 3, false},
	{"group.max.size", 2, 2, false}, {"producer.id.expiration.", 3, 4, false}, {"transaction.partition.verification.", 3, 6, false},
	{"log.message.timestamp.before.", 3, 6, false}, {"log.message.timestamp.after.", 3, 6, false},
	{"controller.quorum.", 3, 0, true}, {"broker.heartbeat.", 3, 0, true}, {"initial.broker.registration.", 3, 0, true}, {"metadata.", 3, 3, true},
	{"group.consumer.", 4, 0, true}, {"group.coordinator.", 4, 0, true}, {"add.partitions.to.txn.", 4, 0, true}, {"internal.metadata.", 4, 1, true},
	{"group.consumer.assignment.interval.ms", 4, 3, true},
}

type newerConfig struct {
	prefix       string
	major, minor int
	kraft        bool
}

// ignores reports whether a broker config is known to be too new for the engine. Kafka accepts any name.
func (e *Engine) ignores(key string) bool {
	return slices.ContainsFunc(newerConfigs, func(c newerConfig) bool {
		return strings.HasPrefix(key, c.prefix) && (!e.Since(c.major, c.minor) || c.kraft && e.Metadata == FromZooKeeper)
	})
}
