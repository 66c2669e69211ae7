package bubble

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"trial/internal/data/reuse"
	"trial/internal/text/escape"
	"trial/sim/cluster"
	"trial/sim/cluster/run"
	"trial/sim/cluster/world"
	"trial/sim/internal/tlsend"
)

// Config configures Run.
type Config struct {
	// Plan is the cluster with its fault schedule. See Draw. If the plan has clients of
	// its own, they run at the same time as yours, and only they use the plan's topics.
	Plan cluster.Plan
	// Machines are the names of the nodes on which your clients run. The default is one
	// node, "app".
	Machines []string
	// Options select the output of the run.
	Options cluster.RunOptions
	// Limit is the maximum virtual time that the function may take; one hour if zero.
	Limit time.Duration
	// Patience is a limit in real time. If virtual time does not advance for so long,
	// the process ends and prints all stacks. A process that computes gets up to six
	// times as long on a busy machine. One minute if zero.
	Patience time.Duration
	// InOrder makes simrun test run goroutines in the order in which they became ready. Without it,
	// the seed also determines their order.
	InOrder bool
	// Clock, if it is not nil, is kept set to the virtual time since the start, in nanoseconds.
	Clock *atomic.Int64
	// Observe sees the frames between your clients and the brokers, if it is not nil.
	Observe Observer
	// OnRealDial, if it is not nil, is called when net.Dialer leaves the simulation. It needs the deterministic runtime.
	OnRealDial func(address string)
	// OnOverdue, if it is not nil, is called when a Service's graceful shutdown outlasts its grace period. If it
	// returns true, the process is not killed. It must not wait.
	OnOverdue func(service, machine string) (spare bool)
	// OnEnd, if it is not nil, is called when the deterministic runtime terminates a Service's process. called is
	// Cluster.LastCall for that process alone. It must not wait.
	OnEnd func(machine string, called time.Duration)
	// OwnProcess says that the process exists only for this run, and exits before the function returns, as in simtest.Live.
	// With plain go test, time then also passes while goroutines wait for a mutex. In return, Go's runtime may end the process
	// with a fatal error if a timer alone makes the owner unlock that mutex.
	OwnProcess bool

	every bool // wake for every event of the world; tests use it as a reference
}

// Cluster is a simulated cluster inside a synctest bubble. Its methods may be called
// from any goroutine of the bubble.
type Cluster struct {
	d            *driver
	box          *box
	plan         cluster.Plan
	nodes        []*node  // guarded by mu, since services add some
	programHosts []string // guarded by mu
	mu           sync.RWMutex
	ctx          context.Context
	cancel       context.CancelCauseFunc
	dialled      atomic.Int64
	callers      sync.Map // from the id of a process to its *incarnation

	authority atomic.Pointer[tlsend.Authority] // nil before TLSConfig

	endWatch func() // ends the watchdog of Join
}

// Run starts the cluster inside a synctest bubble, waits until the plan's topics exist,
// and calls f. When f returns, the fault phase ends: Run ends all faults, waits until
// the cluster is idle, and runs the checkers. A violated rule fails the test. f must
// close its clients before it returns. It must not call synctest.Wait, because only the
// driver may call it.
func Run(t *testing.T, cfg Config, f func(t *testing.T, c *Cluster)) Result {
	t.Helper()
	var res Result
	Open(t, cfg, func(t *testing.T, c *Cluster, err error) {
		t.Helper()
		if err != nil {
			t.Fatal("bubble: " + err.Error())
		}
		if err := c.awaitTopics(); err != nil {
			t.Fatal("bubble: " + err.Error())
		}
		f(t, c)
		c.endServices(true)
		res = c.finish()
		if why := res.Stats.warning(); why != "" {
			t.Log(escape.Text("bubble: " + why))
		}
		if n := res.Open; n > 0 {
			t.Errorf("bubble: %d connections are open at the end: close your clients before the function returns", n)
		}
		if res.Failed() {
			t.Errorf("%s\nThe plan of this run (%s, see docs/reference/go.md):\n%s", escape.Text(res.Sentence()), replay(), escape.Text(res.Plan.String()))
		}
	})
	return res
}

// Result is the result of a run.
type Result struct {
	cluster.Result
	Stats Stats
	Open  int // connections that clients had not closed when the function returned
}

func start(ctx context.Context, cfg Config, w *watchdog) (*Cluster, error) {
	if len(cfg.Machines) == 0 {
		cfg.Machines = []string{"app"}
	}
	if cfg.Limit == 0 {
		cfg.Limit = time.Hour
	}
	reuse.UseBubbles()
	c := &Cluster{plan: cfg.Plan, box: newBox()}
	c.ctx, c.cancel = context.WithCancelCause(ctx)
	c.d = &driver{box: c.box, limit: cfg.Limit, every: cfg.every, observe: cfg.Observe, watch: w, ended: make(chan struct{}), start: time.Now()}
	c.d.onBroken, c.d.onOverdue, c.d.onEnd = c.cancel, cfg.OnOverdue, cfg.OnEnd
	var guests []world.Guest
	for i, name := range cfg.Machines {
		n := &node{c: c, d: c.d, name: name, index: i, taken: map[string]*listener{}}
		c.addNode(n)
		guests = append(guests, world.Guest{Name: name, Program: n})
	}
	live, err := run.OpenLive(cfg.Plan, cfg.Options, c.d.start.UnixMilli(), guests...)
	if err != nil {
		return nil, err
	}
	c.d.live, c.d.tap = live, run.TapOf(live.Stage())
	c.d.idle = newIdleWait(w.locks)
	if w.locks != nil {
		c.d.standIns = w.locks.standIns
	}
	go c.d.loop()
	return c, nil
}

// topicsTake is the maximum time for creating the plan's topics.
const topicsTake = 2 * time.Minute

func (c *Cluster) awaitTopics() error {
	for since := time.Now(); time.Since(since) < topicsTake; time.Sleep(10 * time.Millisecond) {
		ready := false
		c.do(func() { ready = c.d.live.Ready() })
		if ready {
			return nil
		}
	}
	return fmt.Errorf("the topics of the plan do not exist after %v", topicsTake)
}

// finish makes the driver end the run.
func (c *Cluster) finish() (res Result) {
	c.do(func() {
		for _, n := range c.nodes {
			for _, conn := range n.conns {
				if !conn.closed() && conn.p == nil {
					res.Open++
				}
			}
		}
		c.d.watch.rest()
		for _, s := range c.d.services {
			s.over = true // Finish starts the nodes that are down, and a new process would find no cluster
		}
		res.Result = c.d.live.Finish()
		res.Stats = c.d.stats
		c.d.quit = true
	})
	return res
}

// end stops the driver, if it is still running.
func (c *Cluster) end() {
	c.endServices(false)
	c.do(func() { c.d.quit = true })
	<-c.d.ended
	c.cancel(errClosed)
}

// errClosed is the reason why the context ends at the end of the run.
var errClosed = errors.New("bubble: the cluster has ended")

func (c *Cluster) do(f func()) bool { return c.box.do(f) }

// read runs f while the driver does nothing, also after Enter, and after the end of the run.
func (c *Cluster) read(f func()) {
	if c.d.entered.Load() {
		f()
	} else if !c.do(f) {
		<-c.d.ended
		f()
	}
}

func (c *Cluster) dials() int { return int(c.dialled.Add(1)) }

// Addrs returns the advertised addresses of the brokers.
func (c *Cluster) Addrs() []string { return c.d.live.Addrs() }

// Plan returns a copy of the plan that the cluster runs.
func (c *Cluster) Plan() cluster.Plan { return c.plan.Clone() }

// Context returns a context that ends with the run. A violated rule ends the run early;
// after that no broker responds.
func (c *Cluster) Context() context.Context { return c.ctx }

// Now returns the virtual time since the start, as in plans and traces.
func (c *Cluster) Now() time.Duration { return c.d.since() }

// Machine returns the named client node: one from Config.Machines, or one of a service's machines.
func (c *Cluster) Machine(name string) *Machine {
	c.mu.RLock()
	defer c.mu.RUnlock()
	for _, n := range c.nodes {
		if n.name == name {
			return &Machine{n: n}
		}
	}
	panic(fmt.Sprintf("bubble: there is no client node %q; Config.Machines lists them", name))
}

func (c *Cluster) addNode(n *node) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodes = append(c.nodes, n)
	c.d.nodes = append(c.d.nodes, n)
}

// first returns the first client node.
func (c *Cluster) first() *Machine { return &Machine{n: c.nodes[0]} }

// DialContext connects from the first client node; see Machine.DialContext.
func (c *Cluster) DialContext(ctx context.Context, network, to string) (net.Conn, error) {
	return c.first().DialContext(ctx, network, to)
}

// Dial connects from the first client node; see Machine.Dial.
func (c *Cluster) Dial(network, to string) (net.Conn, error) { return c.first().Dial(network, to) }

// Kill kills a broker and returns its name. The broker is given by name or by role ("n2", "leader of t-0",
// "controller"). It stays down until Start or Heal. Kill returns an error if the broker is already down, or if no node
// currently holds the role.
func (c *Cluster) Kill(who string) (node string, err error) {
	c.act(&err, func() {
		node, err = c.d.live.Kill(who)
	})
	return node, err
}

// Start starts a node that is down, with the same disks and address.
func (c *Cluster) Start(node string) (err error) {
	c.act(&err, func() { err = c.d.live.Start(node) })
	return err
}

// Strike injects a fault now. The text is a line of a fault schedule without the time:
// "pause leader of t-0 for 5s", "cut app | n1 for 3s". The fault budget does not apply.
func (c *Cluster) Strike(fault string) (err error) {
	c.act(&err, func() { err = c.d.live.Fault(fault) })
	return err
}

// Resolve returns the node that a name or a role stands for at the moment.
func (c *Cluster) Resolve(who string) (node string, err error) {
	c.act(&err, func() { node, err = c.d.live.Resolve(who) })
	return node, err
}

// Heal ends every fault now and cancels the remaining faults of the plan. Recovery can take as long as the cluster's
// timeouts.
func (c *Cluster) Heal() (err error) {
	c.act(&err, func() { err = c.d.live.Calm() })
	return err
}

// Hash returns the trace hash of the cluster so far. It includes every byte that the
// cluster received. Two runs of the same test may have different hashes, unless the test
// runs with simrun test: Go's own runtime chooses the order of goroutines at random.
func (c *Cluster) Hash() (hash uint64) {
	c.do(func() { hash = c.d.live.Hash() })
	return hash
}

// act lets the driver change the world, unless the run has ended.
func (c *Cluster) act(err *error, f func()) {
	if !c.do(func() {
		if c.d.broken != nil {
			*err = c.d.broken
			return
		}
		f()
	}) {
		*err = errEnded
	}
}

// Draw generates a plan like cluster.Draw, but without clients and without the faults
// that name them. So only your clients use its topics. The seed chooses many broker
// configs; set Plan.Settings to nil for Kafka's defaults.
func Draw(seed uint64, o cluster.Options) (cluster.Plan, error) {
	p, err := cluster.Draw(seed, o)
	if err != nil {
		return p, err
	}
	return run.WithoutClients(p), nil
}
