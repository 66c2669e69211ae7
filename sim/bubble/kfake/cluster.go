package kfake

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/bubble"
)

// Cluster is a cluster of Trial's brokers with the methods of the original kfake.
type Cluster struct {
	cfg       *config
	brokers   brokers
	listeners []net.Listener // of the brokers, by id
	client    *kgo.Client    // for the methods that read and change the cluster; no control function sees its requests
	admin     *kadm.Client
	controls  controls
	faults    faults
	layout    layout
	closing   sync.Once
	closed    chan struct{}
}

// MustCluster is like NewCluster, but panics on errors.
func MustCluster(opts ...Opt) *Cluster {
	c, err := NewCluster(opts...)
	if err != nil {
		panic(err)
	}
	return c
}

// patience limits the start of a cluster, and each request of its methods.
const patience = time.Minute

// NewCluster starts a cluster and waits until the seeded topics exist. It must be closed.
func NewCluster(opts ...Opt) (_ *Cluster, err error) {
	cfg := newConfig(opts)
	if len(cfg.refused) > 0 {
		return nil, errors.Join(cfg.refused...)
	}
	c := &Cluster{cfg: cfg, closed: make(chan struct{})}
	c.layout.removed, c.layout.factors = map[int32]voter{}, map[partitionID]factor{}
	c.controls.init(c.closed)
	defer func() {
		if err != nil {
			c.Close()
		}
	}()
	if err := c.bind(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	if err := c.start(ctx); err != nil {
		return nil, err
	}
	for id, l := range c.listeners {
		go c.accept(int32(id), l)
	}
	return c, nil
}

// bind opens the listeners.
func (c *Cluster) bind() error {
	listen := c.cfg.listen
	if listen == nil {
		if inBubble() {
			return errors.New("kfake: real sockets stop the clock of a synctest bubble; add the option kfake.ListenFn(network.Listen) with a kfake.VirtualNetwork, and its DialContext to the clients")
		}
		listen = net.Listen
	}
	for id := range c.cfg.brokers {
		port := 0
		if len(c.cfg.ports) > 0 {
			port = c.cfg.ports[id]
		}
		l, err := listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if err != nil {
			return err
		}
		if c.cfg.tls != nil {
			l = tls.NewListener(l, c.cfg.tls)
		}
		c.listeners = append(c.listeners, l)
	}
	return nil
}

// start starts the brokers and creates the seeded topics.
func (c *Cluster) start(ctx context.Context) error {
	var unwanted string
	if inBubble() {
		s, err := simulate(c.cfg)
		if err != nil {
			return err
		}
		c.brokers = s
		if len(c.cfg.seeded()) == 0 {
			unwanted = placeholder
		}
	} else {
		s, err := startServed(ctx, c.cfg)
		if err != nil {
			return err
		}
		c.brokers = s
	}
	var err error
	c.client, err = kgo.NewClient(kgo.SeedBrokers(c.brokers.Addrs()...), kgo.Dialer(c.brokers.DialContext), kgo.MetadataMinAge(10*time.Millisecond))
	if err != nil {
		return err
	}
	c.admin = kadm.NewClient(c.client)
	if err := c.startCoordinators(ctx); err != nil {
		return err
	}
	if unwanted != "" {
		return c.DeleteTopic(unwanted)
	}
	return c.seed(ctx)
}

// startCoordinators creates the internal topics, so that the first request of a group or a transaction finds its
// coordinator.
func (c *Cluster) startCoordinators(ctx context.Context) error {
	return c.until(ctx, func() (bool, error) {
		const any = "kfake"
		g, t := c.admin.FindGroupCoordinators(ctx, any)[any], c.admin.FindTxnCoordinators(ctx, any)[any]
		s := c.findShareCoordinator(ctx)
		return g.Err == nil && t.Err == nil && s == nil, ctx.Err()
	})
}

// ListenAddrs returns the addresses of the brokers that are not removed, in the order of their ids.
func (c *Cluster) ListenAddrs() []string {
	var addrs []string
	for id, l := range c.listeners {
		if !c.layout.isRemoved(int32(id) + 1) {
			addrs = append(addrs, l.Addr().String())
		}
	}
	return addrs
}

// Simulation returns the simulated cluster, which can kill brokers and cut links. Its nodes n1, n2 and so on are
// the brokers 0, 1 and so on; the clients are on the node app. Outside of a synctest bubble it is nil.
func (c *Cluster) Simulation() *bubble.Cluster {
	if s, ok := c.brokers.(*simulated); ok {
		return s.Cluster
	}
	return nil
}

// Close shuts down the cluster and closes all connections. It panics if a broker has panicked.
func (c *Cluster) Close() {
	c.closing.Do(func() {
		close(c.closed)
		for _, l := range c.listeners {
			_ = l.Close()
		}
		if c.client != nil {
			c.client.Close()
		}
		if c.brokers == nil {
			return
		}
		if err := c.brokers.close(); err != nil {
			panic(fmt.Sprintf("kfake: %v", err))
		}
	})
}
