package simtest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"testing"

	"trial/engine"
	"trial/engine/kafka"
	"trial/internal/data/xslices"
	"trial/sim/brokers/firstrun"
	"trial/sim/brokers/inprocess"
	"trial/sim/cluster/plan"
	"trial/sim/simtest/internal/driver"
)

// GoEngine plugs in a broker written in Go, on any operating system. The broker is an engine.Program that speaks the
// Kafka 4.4 protocol, or the subset that it advertises in ApiVersions. Trial first probes its features in a short run
// that writes and reads one record. This example wraps Trial's own broker:
//
//	cfg.Engine = simtest.GoEngine{KRaft: true, New: func(n simtest.Node) engine.Program { return wrapper{n.TrialBroker()} }}
type GoEngine struct {
	Name string // one word, used in reports and plans; default "go"
	// New creates the program each time a node starts. The program must get its time, random numbers, network and disks
	// from its engine.Host, and must not share state with other nodes.
	New func(Node) engine.Program
	// KRaft declares that the nodes use Kafka's metadata quorum, replication and log format, as Trial's broker does.
	// That enables more faults and invariants. Otherwise Trial learns leaders and replicas only from Metadata requests.
	KRaft bool
	// Durability is what an acknowledgement guarantees: "isr" (the default), "sync", "quorum", "store" or "memory"
	// (docs/reference/engines.md).
	Durability string
	// MaxBrokers is the largest supported cluster size; 0 means no limit.
	MaxBrokers int
}

// Node is the configuration that a [GoEngine] broker receives when it starts.
type Node struct {
	Peer
	ClusterID string
	Rack      string            // "" for none
	Peers     []Peer            // all nodes of the cluster, also this one
	Settings  map[string]string // broker configs by Kafka's names; the others have Kafka's defaults

	own kafka.Config
}

// Peer is a node of the cluster, with addresses for engine.Host.Dial.
type Peer struct {
	ID             int32  // from 1
	Addr           string // listener 0, for clients: n1:9092
	ControllerAddr string // listener 1, for other nodes: n1:9093
}

// TrialBroker returns Trial's own broker for this node, with n.Settings.
func (n Node) TrialBroker() engine.Program {
	n.own.Settings = n.Settings
	return kafka.New(n.own)
}

var engineName = regexp.MustCompile(`^[\w.-]*$`)

// Load implements Engine.
func (g GoEngine) Load() (*plan.Engine, error) {
	switch {
	case g.New == nil:
		return nil, errors.New("a GoEngine needs the function New, which makes the program of a node")
	case g.Durability != "" && !slices.Contains(plan.Durabilities, plan.Durability(g.Durability)):
		return nil, fmt.Errorf("the durability %q is none of isr, sync, quorum, store, memory", g.Durability)
	case g.MaxBrokers < 0 || g.MaxBrokers > plan.MaxBrokers:
		return nil, fmt.Errorf("MaxBrokers is %d; 1 to %d are possible, or 0 for no limit", g.MaxBrokers, plan.MaxBrokers)
	case !engineName.MatchString(g.Name):
		return nil, fmt.Errorf("the name %q must be one word of letters, digits, dots and dashes", g.Name)
	}
	e := &plan.Engine{Name: cmp.Or(g.Name, "go"), Described: true, Release: [2]int{4, 4}, Metadata: plan.FromRequests, Driver: inprocess.Driver(g.program)}
	e.Durability, e.MaxBrokers = plan.Durability(g.Durability), int32(g.MaxBrokers)
	if g.KRaft {
		e.Metadata, e.KafkaLogs = plan.FromKRaft, true
	}
	return firstrun.Ask(e)
}

func (g GoEngine) program(own kafka.Config, all []kafka.Config) engine.Program {
	return g.New(Node{Peer: peerOf(own), ClusterID: own.ClusterID, Rack: own.Rack, Peers: xslices.Map(all, peerOf), Settings: maps.Clone(own.Settings), own: own})
}

func peerOf(c kafka.Config) Peer { return Peer{c.NodeID, c.Listeners.Client, c.Listeners.Controller} }

// Engine replaces Trial's brokers in [Run]. Use a [GoEngine], or Apache Kafka from package
// trial/sim/simtest/realbroker. Live doesn't accept an engine; use "simrun try --engine" instead.
//
// Trial sees only the network traffic and disks of such brokers, so:
//
//   - It checks your guarantees, and the invariants that need nothing more. Failures and -v list the unchecked
//     invariants.
//   - It skips random faults that the engine doesn't support, such as injected request errors and late timers. The test
//     fails if it injects such a fault itself, or configures users, ACLs, quotas or a mutant.
//   - Without log files in Kafka's format (GoEngine.KRaft), it can't tell which losses are allowed when several brokers
//     lose power. With the durability "isr" it then rejects Unbounded, and may report such a loss after faults that you
//     inject.
//
// Replay commands, SIM_PLAN and regression cases run on the engine in the Config; a file never selects an engine.
type Engine interface {
	// Load returns the engine for a plan, or nil for Trial's own. A test need not call it.
	Load() (*plan.Engine, error)
}

// CheckEngine tests a broker implementation. It runs the generated plans of "simrun run", which bring their own topics,
// clients and faults, on cfg.Engine:
//
//	simtest.CheckEngine(t, simtest.Config{Engine: realbroker.Engine("broker.yaml")})
//
// Each invocation uses fresh seeds, three by default. Each seed picks one of the given scenarios, such as "core" (the
// default) or "power". The first failure ends the test. It is shrunk, explained, and saved in testdata/simtest, and
// later invocations run it first. SIM_SEED, SIM_RUNS and SIM_PLAN work as they do for [Run]. The test also fails if the
// broker advertises a feature that doesn't work, except when replaying with SIM_PLAN.
//
// Known failures are read from trial-mistakes.yaml next to the engine description, or next to the test for a
// [GoEngine]. The -v flag prints the broker's differences from Kafka, what was skipped, and a failure's full event
// history. The -artifacts flag keeps the nodes' output and a file for "simrun accept".
//
// CheckEngine reads these Config fields: Engine, Brokers, Set, Faults (Budget or Unbounded), FaultsFor, Seeds,
// SeedsFor, WantCode, WantFailure, ShrinkRuns and Plan.
func CheckEngine(t *testing.T, cfg Config, scenarios ...string) {
	t.Helper()
	driver.CheckEngine(t, cfg.internal(), scenarios)
}
