package serve

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"trial/engine/kafka"
	"trial/engine/kafka/control/configs"
)

// normalizeOwn reads the identity of the node. The configs for the engine remain in Settings.
func (c *Config) normalizeOwn() (err error) {
	if c.Brokers != 0 || len(c.Peers) > 0 || len(c.Racks) > 0 {
		return errors.New("a server.properties file configures one node: do not set brokers, peers or racks")
	}
	all := maps.Clone(c.Own)
	maps.Copy(all, c.Settings)
	if err := checkValues(all); err != nil {
		return err
	}
	p, err := newIdentity(all)
	if err != nil {
		return err
	}
	c.identity, c.Node = p, p.id
	if !p.broker && len(c.Topics) > 0 {
		return errors.New("process.roles is controller: declare the topics for a node with the role broker")
	}
	plan, err := readListeners(all)
	if err != nil {
		return err
	}
	if err := cmp.Or(plan.override(c.Listen, c.Advertise), p.checkRoles(plan), p.checkQuorum()); err != nil {
		return err
	}
	nodes := endpoint{bind: freeLoopback}
	if p.broker && (c.Secret != "" || !p.onlyVoter()) {
		at := cmp.Or(plan.interBroker(), &plan.clients[0])
		nodes = nodesAt(hostOf(at.bind), hostOf(at.told()), portOf(at.bind))
	} else if host := p.quorumHost(); p.broker && (len(c.Users) > 0 || c.TLS != "") && host != "" && !isLoopback(host) && !isUnspecified(host) {
		// Brokers that join reach this host. The port is a free one, so that a single node needs no further fixed port.
		nodes = nodesAt(hostOf(plan.controller.bind), host, 0)
	}
	if err := c.secure(plan, nodes); err != nil {
		return err
	}
	if err := p.use(plan, c.Logger); err != nil {
		return err
	}
	c.Settings = engineSettings(plan.set, all, !c.asksForSecurity() && !slices.ContainsFunc(plan.all(), func(l *endpoint) bool { return l.private }))
	c.Data = cmp.Or(c.Data, logDirsOf(all), configs.Broker("log.dir").Default)
	c.Settings["log.dirs"] = c.Data
	return kafka.Validate(c.Settings)
}

// logDirsOf returns the configured log directories, or "".
func logDirsOf(set map[string]string) string {
	return cmp.Or(strings.TrimSpace(set["log.dirs"]), strings.TrimSpace(set["log.dir"]))
}

// checkValues checks a node's configs before any is used. Otherwise a mistyped value, such as process.roles=brokers,
// would be reported as a missing or conflicting config. readListeners checks the listeners.
func checkValues(set map[string]string) error {
	if set["zookeeper.connect"] != "" && configsOf(set)("process.roles") == "" {
		return errors.New("zookeeper.connect: Kafka 4 has no ZooKeeper; set process.roles=broker,controller, node.id and controller.quorum.bootstrap.servers instead")
	}
	known := engineSettings(set, set, false)
	delete(known, "log.dirs") // Config.Data may replace it
	return kafka.Validate(known)
}

// node returns the node with its log directories. As in Kafka, they have no folder for each node.
func (p *identity) node(dirs []string, meta string) node {
	n := node{id: p.id, dirs: dirs, parts: len(dirs), meta: meta}
	if meta != "" && !slices.Contains(dirs, meta) {
		n.dirs = append(slices.Clone(dirs), meta)
	}
	return n
}

// clusterID returns the id for new data. It is derived from the addresses of the controllers, so
// that all nodes get the same one.
func (p *identity) clusterID() string {
	addrs := slices.Clone(p.bootstrap)
	for _, v := range p.voters {
		addrs = append(addrs, v.Addr)
	}
	slices.Sort(addrs)
	return clusterIDFrom(strings.ToLower(strings.Join(slices.Compact(addrs), ",")))
}

// quorumVoters returns the voters at the start of the node. A controller without
// controller.quorum.voters reads its voters from the metadata log. If it has none, it is the first
// voter of a dynamic quorum, as after kafka-storage format --standalone.
func (c *Cluster) quorumVoters() ([]kafka.Voter, error) {
	p, n := c.cfg.identity, c.data.nodes[0]
	if len(p.voters) > 0 || !p.controller {
		return p.voters, nil
	}
	dir := n.meta
	if dir == "" {
		dir = n.dirs[0]
	}
	props, err := readProperties(filepath.Join(dir, metaProperties))
	if err != nil {
		return nil, err
	}
	if len(p.bootstrap) > 1 {
		if props == nil {
			return nil, errors.New("controller.quorum.bootstrap.servers has several controllers, and the data directory is new: list the members of the quorum in controller.quorum.voters")
		}
		return nil, nil
	}
	v := kafka.Voter{ID: p.id, Addr: p.quorum.advertised}
	if props == nil {
		_, _ = rand.Read(v.DirectoryID[:]) // never fails, as its documentation says
		v.DirectoryID[6], v.DirectoryID[8] = v.DirectoryID[6]&0x0f|0x40, v.DirectoryID[8]&0x3f|0x80
	} else if id, err := base64.RawURLEncoding.DecodeString(props["directory.id"]); err == nil && len(id) == 16 {
		v.DirectoryID = [16]byte(id)
	} else {
		return nil, fmt.Errorf("%s: directory.id=%q in %s is not a valid id", dir, props["directory.id"], metaProperties)
	}
	return []kafka.Voter{v}, nil
}

// startOwn starts the node of a server.properties. A broker waits for its controllers.
func (c *Cluster) startOwn(ctx context.Context) error {
	p := c.cfg.identity
	bound, err := c.bind()
	if err != nil {
		return err
	}
	voters, err := c.quorumVoters()
	if err != nil {
		closeAll(bound)
		return err
	}
	if err := c.boot(ctx, bound, voters); err != nil || !p.broker {
		return err
	}
	if len(voters) == 0 {
		for _, addr := range p.bootstrap {
			voters = append(voters, kafka.Voter{ID: -1, Addr: addr})
		}
	}
	return c.awaitOthers(ctx, voters)
}
