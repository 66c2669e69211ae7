// Package responses (internal) checks what brokers answer to clients: a refusal needs a cause, and a description agrees
// with the state. It reads frames, so it works for any client. R1, R2 and R6 need nothing else, and hold for any engine. R3
// compares with the metadata, configs and logs of Trial's own engine. G12, the rule for the tasks of streams groups, also
// holds for any engine. The causes of retriable errors (R4), the roles that requests need (R5), the deadlines of requests (V16)
// and the target assignments of groups (G13) need Trial's own engine. R7 checks the errors after which a client of a generated
// plan gives up.
//
// # Invariants
//
//   - a response is right if it was right at any instant between the arrival of its request and its departure
//   - what the checker cannot know counts as a cause
//   - no request is a violation, however wrong it is
//
// # Limits
//
//   - The checker tracks a member or producer once its coordinator has accepted it. Tracking ends at its timeout, at a
//     request that can replace it, or when the coordinator changes. Members of a group with both protocols are not tracked.
//   - A log is compared only with a response that leaves at once.
//   - R4 skips transactional batches and brokers with errors on demand. It does not compare the replicas of a broker that
//     has had a disk error, or was slow or changed a role in the last second.
//   - On another engine UNKNOWN_SERVER_ERROR, UNSUPPORTED_VERSION, denials and the errors of older releases are accepted.
//     Members and producers are followed until the first fault.
//   - The codec of fetched batches and the refusal of a transactional batch are checked until the first fault.
//   - Refusals of logins, of most changes of tokens, voters and features, and of configs other than a topic's need only be
//     errors of their API. The contents of ApiVersions, DescribeQuorum and DescribeDelegationToken are not compared.
//   - Telemetry is not checked.
//
// A violation does not end the run, and is listed after those of other rules.
//
// Not here: permissions (checks/access), the contents of responses between nodes.
package responses

import (
	"slices"

	"trial/checks"
	"trial/checks/internal/model/traffic"
	"trial/checks/internal/pace"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/view"
)

// Config describes the cluster.
type Config struct {
	Nodes      int32               // the brokers and controllers have the ids from 1 to Nodes
	Settings   []map[string]string // all sets of static configs with which a node may start
	ClusterID  string              // of Trial's own engine
	Logins     bool                // a listener uses SASL
	Authorizer bool
	Prepared   bool  // groups and transactional ids exist before the first request
	Buggify    bool  // nodes may repeat their requests without a fault
	EpochMs    int64 // wall clock at the start
	ClientName func(id int32) string
	// Denied reports whether a fault has withdrawn a permission of a client; nil: none has.
	Denied func(client int32) bool
	// Refused reports whether a fault has given a client an error for an API; nil: none has.
	Refused func(client int32, key, code int16) bool
	// LostGroups reports whether the logs of group coordinators may have lost committed records; nil: they have not.
	LostGroups func() bool
	State      State // nil for an engine other than Trial's own
	// Models, if not nil, get the requests of clients and nodes with their responses.
	Models traffic.Observer
}

// Checker checks the responses of one run.
type Checker struct {
	cfg            Config
	findings       checks.Findings
	r1, r2, r3, r4 *checks.Rule
	r5, r6, r7     *checks.Rule
	g12, g13, v16  *checks.Rule

	frames
	metadata
	nodes   []node // by id
	pace    pace.Nodes
	layouts layouts
	groups  map[string]*group
	txns    map[string]*txn
	codecs  codecs
	shards  map[replicaKey]*shard
	limits  map[replicaKey]recordLimits // by topic and node

	rebalanceMs map[string]int64 // by group, see noteDeadlines
	lastLeave   map[string]clock.Instant
	unsure      map[int32]bool // clients that cannot know the outcome of some request to a coordinator

	faulted, skewed bool
	corrupted       bool          // a fault has changed stored bytes
	streams         bool          // a member of a streams group has sent a heartbeat
	moved           clock.Instant // the latest change of a coordinator
	marked          []int64       // the producer ids for which clients have sent markers
	largest         int           // size of the largest request to a coordinator
}

type node struct {
	damaged     bool          // an operation on its disks has failed
	applied     tick          // when it last applied metadata
	changedRole clock.Instant // in any partition
	leadsQuorum bool
	quorumRole  tick // when that last changed

	incarnation engine.Incarnation
	waiting     []waiting // in the order of arrival
	fetchers    map[engine.ConnID]*fetcher
	static      map[string]string
	dirs        []string // the log directories that it has described
	led         tick     // when it last became a leader
	moved       tick     // when it started, or last changed its role in an internal topic
}

// New returns a checker.
func New(cfg Config) *Checker {
	c := &Checker{cfg: cfg, nodes: make([]node, cfg.Nodes+1), pace: pace.Nodes{}, layouts: layouts{}, groups: map[string]*group{}, txns: map[string]*txn{}}
	c.r1, c.r2, c.r3 = c.findings.Rule("R1"), c.findings.Rule("R2"), c.findings.Rule("R3")
	c.g12, c.g13 = c.findings.Rule("G12"), c.findings.Rule("G13")
	c.r4, c.r6, c.v16 = c.findings.Rule("R4"), c.findings.Rule("R6"), c.findings.Rule("V16")
	c.r5, c.shards, c.limits = c.findings.Rule("R5"), map[replicaKey]*shard{}, map[replicaKey]recordLimits{}
	c.r7, c.unsure = c.findings.Rule("R7"), map[int32]bool{}
	c.rebalanceMs, c.lastLeave = map[string]int64{}, map[string]clock.Instant{}
	c.codecs = codecs{topics: map[string]*topicCodec{}, names: map[[16]byte]string{}, appended: map[replicaKey]appended{}}
	return c
}

// Findings returns the evaluations and violations so far.
func (c *Checker) Findings() *checks.Findings { return &c.findings }

// MarkedByClient reports whether a client has sent a transaction marker for a producer id, as an administrator does (KIP-664).
func (c *Checker) MarkedByClient(producer int64) bool { return slices.Contains(c.marked, producer) }

// Static returns the static configs of a node. It is the first set of Config.Settings, unless the node has reported its own.
func (c *Checker) Static(node int32) map[string]string {
	if own := c.nodes[node].static; own != nil {
		return own
	}
	return c.cfg.Settings[0]
}

// OnFault handles an event of the fault log.
func (c *Checker) OnFault(e *checks.FaultEvent) {
	c.faulted = c.faulted || e.Disturbs()
	c.skewed = c.skewed || e.Kind == checks.Skew
	c.corrupted = c.corrupted || e.Kind == checks.Corrupt
	c.pace.OnFault(e)
	if e.Kind == checks.DiskFail && int(e.Node) < len(c.nodes) {
		c.nodes[e.Node].damaged = true
	}
}

// OnFact handles a fact of a node.
func (c *Checker) OnFact(at clock.Instant, node int32, f engine.Fact) {
	switch f := f.(type) {
	case view.StaticConfigs:
		static := make(map[string]string, len(f.Configs))
		for _, s := range f.Configs {
			static[s.Name] = s.Value
			c.codecs.onConfig(s.Name, s.Value)
		}
		c.nodes[node].static, c.cfg.Settings = static, append(c.cfg.Settings, static)
		clear(c.limits)
	case view.CoordinatorLog:
		c.onCoordinatorLog(node, &f)
	case view.QuorumRole:
		c.nodes[node].leadsQuorum, c.nodes[node].quorumRole = f.Role == "leader", c.next()
	case view.ConfigSet:
		c.codecs.onConfig(f.Name, f.Value)
	case view.MetadataApplied: // the node still has the image before this one
		c.imageOffset(node)
		c.nodes[node].applied = c.next()
	case view.RequestWaited:
		c.checkWait(at, node, &f)
	case view.GroupTargetAssigned:
		c.checkAssignment(at, node, &f)
	case view.ControllerImage:
		c.decided = append(recent(c.decided), f.Offset)
	case view.BecameLeader:
		c.codecs.names[f.ID], c.nodes[node].led = f.Topic, c.next()
		c.onRole(at, node, f.Topic)
	case view.PartitionRegistered:
		if !slices.Contains(f.Replicas, node) { // a reassignment may have removed its replica
			c.onRole(at, node, f.Topic)
		}
	case view.VolumeOffline:
		c.onRole(at, node, checks.GroupTopic)
	case view.BecameFollower:
		c.onRole(at, node, f.Topic)
	}
}

func (c *Checker) onRole(at clock.Instant, node int32, topic string) {
	c.nodes[node].changedRole = at
	if topic == checks.GroupTopic || topic == checks.TxnTopic {
		c.nodes[node].moved, c.moved = c.next(), at
	}
}

// least returns the smallest value that a node may have for a static config.
func (c *Checker) least(name string) (least int64) {
	for i, set := range c.cfg.Settings {
		v, ok := set[name]
		if !ok {
			v = configs.Broker(name).Default
		}
		if n := configs.Whole(v); i == 0 || n < least {
			least = n
		}
	}
	return least
}

// fail reports a violation by the response of x.
func (x *exchange) fail(r *checks.Rule, format string, args ...any) {
	what := checks.Say(format, args...)
	kind := x.key.Name() // the name of the client must not make another kind
	if checks.ClassOf(r.Name) == checks.Difference {
		kind += " with " + checks.KindOf(what.Format())
	}
	r.As(kind).Fail(-1, x.now, &checks.Subject{Node: x.node, Client: x.client}, "n%d answered %s v%d of %s with %s",
		x.node, checks.Words(x.key.Name()), x.version, x.cfg.ClientName(x.client), what)
}

// require evaluates a rule.
func (x *exchange) require(r *checks.Rule, holds bool, format string, args ...any) {
	if r.Evaluated++; !holds {
		x.fail(r, format, args...)
	}
}
