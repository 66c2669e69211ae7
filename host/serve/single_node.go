package serve

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"syscall"
	"time"

	"trial/engine/kafka"
)

// nodePoll is the interval at which a node checks whether it serves, which may take long.
const nodePoll = 5 * time.Millisecond

// normalizeNode checks the configuration of a node that is a separate process.
func (c *Config) normalizeNode() error {
	ids := peerIDs(c.Peers)
	switch {
	case !slices.Contains(ids, c.Node):
		return fmt.Errorf("node %d is not one of the peers %v", c.Node, ids)
	case c.Listen != "":
		if _, port, err := splitAddr(c.Listen); err != nil || port == 0 {
			return fmt.Errorf("listen %q: write host:port, as in 0.0.0.0:9092", c.Listen)
		}
	}
	switch {
	case c.Brokers != 0:
		return errors.New("do not set brokers together with peers: each peer is one broker")
	case c.Advertise != "":
		return errors.New("do not set advertise together with peers: clients use the addresses of the peers")
	case c.Data == "":
		return errors.New("set the data directory: the node needs its data after a restart")
	case len(c.Racks) != 0 && len(c.Racks) != len(c.Peers):
		return fmt.Errorf("%d racks for %d peers: set one rack for each peer, or none", len(c.Racks), len(c.Peers))
	}
	return nil
}

// listenHost returns the address on which a node listens: its own address among the peers. If that
// is a host name which resolves to this machine, the node listens on all addresses. On many
// machines the own name resolves to a loopback address that other machines cannot reach.
func (c *Config) listenHost(ctx context.Context) (host string, port int, err error) {
	self := c.self()
	if c.Listen != "" {
		return splitAddr(c.Listen) // was checked before
	}
	if self.Host == "localhost" || net.ParseIP(self.Host) != nil {
		return self.Host, self.Port, nil
	}
	const hint = "if other nodes use a name that this machine cannot resolve, set the address to listen on, as in 0.0.0.0:9092"
	found, err := net.DefaultResolver.LookupIPAddr(ctx, self.Host)
	if err != nil {
		return "", 0, fmt.Errorf("node %d is at %s: %w; %s", self.ID, self.Host, err, hint)
	}
	own, err := net.InterfaceAddrs()
	if err != nil {
		return "", 0, err
	}
	for _, a := range found {
		if a.IP.IsLoopback() || slices.ContainsFunc(own, func(o net.Addr) bool { n, ok := o.(*net.IPNet); return ok && n.IP.Equal(a.IP) }) {
			return "", self.Port, nil
		}
	}
	return "", 0, fmt.Errorf("node %d is at %s, but %v is not an address of this machine. Is the node number wrong? %s", self.ID, self.Host, found[0].IP, hint)
}

// join starts the node of this process and waits until it serves.
func (c *Cluster) join(ctx context.Context) error {
	p, err := c.cfg.asPeer(ctx)
	if err != nil {
		return err
	}
	c.nodes = []*identity{p}
	known, err := c.queryPeers(ctx)
	if err != nil {
		return err
	}
	if len(c.data.voters) > 0 {
		known = c.data.voters
	}
	voters, err := c.cfg.voters(known)
	if err != nil {
		return err
	}
	bound, err := c.bind()
	if err == nil {
		err = c.boot(ctx, bound, voters)
	}
	if err != nil {
		return addLikelyCause(err)
	}
	return c.awaitOthers(ctx, voters)
}

// voters returns the voters of the metadata quorum. known are the voters from the node's data or
// from running peers. If there are none, the cluster is new, and the first peers are its voters.
func (c *Config) voters(known []int32) (list []kafka.Voter, err error) {
	if len(known) == 0 {
		known = peerIDs(c.Peers[:min(len(c.Peers), firstVoters)])
	}
	for _, id := range known {
		k := slices.IndexFunc(c.Peers, func(p Peer) bool { return p.ID == id })
		if k < 0 {
			return nil, fmt.Errorf("nodes %v are the voters of this cluster's metadata quorum, but node %d is not one of the peers", known, id)
		}
		list = append(list, kafka.Voter{ID: id, Addr: c.Peers[k].Controller()})
	}
	return list, nil
}

// addLikelyCause adds a likely cause to an error of a single node.
func addLikelyCause(err error) error {
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return fmt.Errorf("%w: does this node, or another program on this port, run already?", err)
	case errors.Is(err, syscall.EADDRNOTAVAIL):
		return fmt.Errorf("%w: it is not an address of this machine. Is the node number wrong? If a NAT translates the address, set the address to listen on, as in 0.0.0.0:9092", err)
	}
	return err
}

// awaitOthers waits until the node of this process serves. This needs a majority of the voters.
// Without one the broker ends after initial.broker.registration.timeout.ms.
func (c *Cluster) awaitOthers(ctx context.Context, voters []kafka.Voter) error {
	poll, ask := time.NewTicker(nodePoll), time.NewTicker(queryLimit)
	defer poll.Stop()
	defer ask.Stop()
	for asked := 1; ; {
		missing, err := c.notReady()
		if err != nil || len(missing) == 0 {
			return err
		}
		select {
		case <-poll.C:
		case <-ask.C:
			known, err := c.queryPeers(ctx)
			if err != nil {
				return err
			}
			if asked&(asked-1) == 0 { // after 1, 2, 4, 8 seconds and so on
				c.logMissingVoters(voters, len(known) > 0)
			}
			asked++
		case <-ctx.Done():
			return fmt.Errorf("start was canceled: %w", ctx.Err())
		}
	}
}

// logMissingVoters logs which voters a node waits for when there is no active controller.
// elected says that other nodes have one.
func (c *Cluster) logMissingVoters(voters []kafka.Voter, elected bool) {
	alone := false
	_ = c.Do(c.cfg.Node, func(b *kafka.Broker) { alone = b.View().ControllerID < 0 }) // if the node has ended, notReady reports it
	if !alone || c.cfg.Logger == nil {
		return
	}
	if elected {
		c.cfg.Logger.Warn("the other nodes have a controller, but it does not answer this node: check that its port can be reached, and that all nodes have the same secret", "node", c.cfg.Node)
		return
	}
	var list []string
	for _, v := range voters {
		if v.ID < 0 { // only the address is known
			list = append(list, v.Addr)
			continue
		}
		list = append(list, fmt.Sprintf("%d@%s", v.ID, v.Addr))
	}
	c.cfg.Logger.Info("no controller is elected yet: a majority of "+strings.Join(list, ", ")+" must run", "node", c.cfg.Node)
}
