package serve

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"trial/engine"
	"trial/engine/kafka"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/host"
	"trial/net/tcpnet"
)

// Cluster is a running cluster. Its methods may be called from any goroutine.
type Cluster struct {
	cfg       Config
	data      *data
	nodes     []*identity // in the order of data.nodes
	group     *host.Group
	programs  []atomic.Pointer[kafka.Broker] // of the latest incarnations
	addrs     []string                       // addresses of the client listeners, as advertised
	links     [][]string                     // addresses that other nodes use, by node
	opened    chan struct{}                  // closed when clients may connect; nil: as soon as their broker serves
	control   control
	providers providers
}

// Start starts a cluster. It returns once all brokers are serving, know each other, and have the topics, users, ACLs
// and quotas from cfg. On error nothing is left running, and the error names the unavailable port or directory, or the
// broker that failed to start. ctx limits only the startup; cancelling it later doesn't stop the cluster.
func Start(ctx context.Context, cfg Config) (_ *Cluster, err error) {
	if err := cfg.resolve(); err != nil {
		return nil, err
	}
	if err := cfg.declare(); err != nil {
		return nil, err
	}
	if err := cfg.normalize(); err != nil {
		return nil, err
	}
	cfg.logNoEffect()
	d, err := openData(&cfg)
	if err != nil {
		return nil, err
	}
	if len(cfg.Peers) == 0 && cfg.identity == nil {
		cfg.Brokers = len(d.nodes)
		if err := cfg.normalize(); err != nil { // the number of brokers is known now
			d.close()
			return nil, err
		}
	}
	c := &Cluster{cfg: cfg, data: d, group: host.NewGroup(), programs: make([]atomic.Pointer[kafka.Broker], len(d.nodes))}
	// The first request of a client must find the complete cluster. Brokers that only recover their
	// data do not wait for each other.
	if !cfg.declared.empty() || cfg.From != "" || cfg.Prepare != nil || cfg.allInProcess() && !d.nodes[0].used {
		c.opened, c.cfg.catchesUp = make(chan struct{}), cfg.allInProcess() && d.nodes[0].used
	}
	switch {
	case cfg.identity != nil:
		c.nodes = []*identity{cfg.identity}
		err = c.startOwn(ctx)
	case len(cfg.Peers) > 0:
		err = c.join(ctx)
	default:
		err = c.start(ctx)
	}
	if err == nil && c.nodes[0].broker {
		err = c.provide(ctx)
	}
	if err == nil {
		err = c.recordProtection()
	}
	if err == nil && cfg.Prepare != nil {
		err = cfg.Prepare(c)
	}
	if err != nil {
		c.abandon(ctx)
		if refusal, ok := errors.AsType[*unprotectedError](err); ok { // the Config is wrong, so this is no ErrEnded
			return nil, refusal
		}
		return nil, err
	}
	c.warnOfUnprotectedBrokers()
	c.warnOfUnknownUsers()
	c.warnIfBrokersLackCredential()
	c.open(ctx)
	return c, nil
}

// abandon ends a cluster whose start has failed. If its brokers serve, as after a conflict with the
// data, they shut down cleanly, so that the next start needs no recovery.
func (c *Cluster) abandon(ctx context.Context) {
	if len(c.group.Nodes()) == len(c.data.nodes) && c.data.temporary == "" {
		if missing, err := c.notReady(); err == nil && len(missing) == 0 {
			ctx, cancel := context.WithTimeout(ctx, abandonLimit)
			defer cancel()
			_ = c.group.Stop(ctx) // kills them if it takes too long
		}
	}
	c.KillAll()
}

// abandonLimit is the time limit for that shutdown.
const abandonLimit = 5 * time.Second

// start starts all brokers and waits for them.
func (c *Cluster) start(ctx context.Context) (err error) {
	if c.nodes, err = c.cfg.inProcess(c.data.nodes); err != nil {
		return err
	}
	bound, err := c.bind()
	if err != nil {
		return err
	}
	var voters []kafka.Voter
	for k, p := range c.nodes {
		if len(c.data.voters) == 0 && k < maxVoters || slices.Contains(c.data.voters, p.id) {
			voters = append(voters, kafka.Voter{ID: p.id, Addr: p.quorum.advertised})
		}
	}
	if err := c.boot(ctx, bound, voters); err != nil {
		return err
	}
	if c.data.nodes[0].used {
		if err := c.poll(ctx, c.endOldSessions); err != nil {
			return err
		}
	}
	return c.poll(ctx, c.notReady)
}

// boot starts the nodes of this process.
func (c *Cluster) boot(ctx context.Context, bound [][]host.Listener, voters []kafka.Voter) (err error) {
	marks := make([][]image.FeatureRange, len(c.nodes))
	for k := range marks {
		if marks[k], err = c.marks(&c.data.nodes[k]); err != nil {
			closeAll(bound)
			return err
		}
	}
	for k, p := range c.nodes {
		n := &c.data.nodes[k]
		var links []string
		for _, l := range p.listeners() {
			links = append(links, l.advertised)
		}
		c.addrs, c.links = append(c.addrs, links[0]), append(c.links, links)
		kc := kafka.Config{
			NodeID: n.id, ClusterID: c.data.clusterID, Voters: voters, Settings: c.settings(n), LogDirs: n.dirs[:n.parts],
			FirstRelease: n.used, Setup: c.cfg.declared.Setup, Marks: marks[k], Admit: admit,
		}
		if p.broker {
			kc.Setup.Quotas = nil // provide sets them after the topics, which must not count for controller_mutation_rate
		}
		p.apply(&kc)
		if err := c.providers.start(ctx, &kc, c.cfg.Logger); err != nil {
			closeAll(bound[k:])
			return err
		}
		if err := kc.Validate(); err != nil {
			closeAll(bound[k:])
			return fmt.Errorf("broker %d: %w", n.id, err)
		}
		spec := host.Spec{
			ID: engine.NodeID(n.id), Factory: func() engine.Program {
				b := kafka.New(kc)
				c.programs[k].Store(b)
				return b
			},
			Listeners: bound[k],
			Volumes:   n.dirs, AllowBroken: true, Volatile: c.data.temporary != "", Logger: c.cfg.Logger, Facts: c.cfg.Facts,
			Limits: host.Limits{
				Options:     tcpnet.Options{FrameLimit: kafka.RequestMaxBytes(kc.Settings)},
				Descriptors: host.DescriptorsEach(len(bound)),
			},
		}
		if _, err := c.group.Start(spec); err != nil {
			closeAll(bound[k:])
			return err
		}
	}
	return nil
}

// settings returns the configs of a node. Each node has its own directory for the metadata log.
// Unless the user has set them, the topics of the coordinators have as many replicas as Kafka's
// default or as there are brokers. Clients do not wait for an idle cluster.
func (c *Cluster) settings(n *node) map[string]string {
	own := maps.Clone(c.cfg.Settings)
	if own == nil {
		own = map[string]string{}
	}
	if n.meta != "" {
		own[metadataDir] = n.meta
	}
	for _, name := range []string{configs.AwaitTopicChanges, configs.ProducePipelining, configs.BatchedLogCreation, configs.ShutdownEndsSession, configs.WeaknessesRepaired} {
		if _, chosen := own[name]; !chosen {
			own[name] = "true"
		}
	}
	if c.cfg.identity != nil {
		return own // with Kafka's defaults
	}
	// A new group does not wait for more members, because tests often start with a new group.
	for _, delay := range []string{"group.initial.rebalance.delay.ms", "group.streams.initial.rebalance.delay.ms"} {
		if _, chosen := own[delay]; !chosen {
			own[delay] = "0"
		}
	}
	brokers := max(len(c.data.nodes), len(c.cfg.Peers))
	for name, most := range map[string]int{
		"offsets.topic.replication.factor": 3, "transaction.state.log.replication.factor": 3, "transaction.state.log.min.isr": 2,
		"share.coordinator.state.topic.replication.factor": 3, "share.coordinator.state.topic.min.isr": 2,
	} {
		if _, chosen := own[name]; !chosen {
			own[name] = strconv.Itoa(min(most, brokers))
		}
	}
	return own
}

// Addrs returns the advertised addresses of the brokers.
func (c *Cluster) Addrs() []string { return append([]string(nil), c.addrs...) }

// ClusterID returns the id that is stored in the data directory.
func (c *Cluster) ClusterID() string { return c.data.clusterID }

// Dirs returns the log directories of a broker. If the metadata log has a separate directory, that
// one is the last.
func (c *Cluster) Dirs(id int32) []string {
	if k := c.indexOf(id); k >= 0 {
		return slices.Clone(c.data.nodes[k].dirs)
	}
	return nil
}

// IDs returns the ids of the brokers, ascending, in the order of Addrs.
func (c *Cluster) IDs() (ids []int32) {
	for _, n := range c.data.nodes {
		ids = append(ids, n.id)
	}
	return ids
}

// indexOf returns the index of a broker, -1 if there is none with this id.
func (c *Cluster) indexOf(id int32) int {
	return slices.IndexFunc(c.data.nodes, func(n node) bool { return n.id == id })
}

// node returns the node of a broker. The error lists the existing ids.
func (c *Cluster) node(id int32) (*host.Node, error) {
	if n := c.group.Node(engine.NodeID(id)); n != nil {
		return n, nil
	}
	return nil, fmt.Errorf("no broker %d; there are %v", id, c.IDs())
}

// Kill terminates a broker as SIGKILL would.
func (c *Cluster) Kill(id int32) error {
	n, err := c.node(id)
	if err == nil {
		n.Kill()
	}
	return err
}

// StopNode shuts a broker down gracefully (controlled shutdown, then its logs are closed) and waits for it. If ctx ends
// first, the broker is killed.
func (c *Cluster) StopNode(ctx context.Context, id int32) error {
	n, err := c.node(id)
	if err != nil {
		return err
	}
	return n.Stop(ctx)
}

// StartNode restarts a stopped or killed broker, with the same address and data. Use AwaitFaults to wait until it is
// serving.
func (c *Cluster) StartNode(id int32) error {
	if _, err := c.node(id); err != nil {
		return err
	}
	c.control.mu.Lock()
	defer c.control.mu.Unlock()
	if c.control.closed {
		return errClosed
	}
	if _, err := c.group.Restart(engine.NodeID(id)); err != nil {
		return err
	}
	if len(c.control.rules) > 0 || len(c.control.faults) > 0 {
		c.sync()
	}
	c.watchStartsSoon(time.Now().Add(startLimit))
	return nil
}

// Running reports whether a broker is running.
func (c *Cluster) Running(id int32) bool {
	n, err := c.node(id)
	if err != nil {
		return false
	}
	select {
	case <-n.Done():
		return false
	default:
		return true
	}
}

// Wait waits until a broker exits and returns the reason, or nil after a graceful shutdown.
func (c *Cluster) Wait(id int32) error {
	n, err := c.node(id)
	if err != nil {
		return err
	}
	return n.Wait()
}

// Do runs f on the broker's event loop.
func (c *Cluster) Do(id int32, f func(*kafka.Broker)) error {
	n, err := c.node(id)
	if err != nil {
		return err
	}
	return n.Do(func() { f(c.programs[c.indexOf(id)].Load()) })
}

// Stop shuts every broker down gracefully, and releases ports and directories. If ctx ends first, Stop kills the
// remaining brokers and returns an error.
func (c *Cluster) Stop(ctx context.Context) error {
	c.control.close()
	err := c.group.Stop(ctx)
	c.providers.close()
	c.data.close()
	return err
}

// KillAll terminates every broker as SIGKILL would, and releases the ports and directories.
func (c *Cluster) KillAll() {
	c.control.close()
	c.group.Kill()
	c.providers.close()
	c.data.close()
}
