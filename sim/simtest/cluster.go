package simtest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scripted"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/simtest/internal/fakedb"
	"trial/sim/simtest/internal/faultphase"
	"trial/sim/simtest/internal/sharedmem"
	"trial/sim/simtest/internal/testconfig"
	"trial/sim/simtest/internal/testrun"
)

// Cluster is the simulated cluster for one run. In [Run], use it only from the test function and its services, never
// from other goroutines. Time is virtual, and advances only in RunFor, Await and other methods that are documented to
// wait. In [Live], any goroutine can use the cluster, and time also advances while all goroutines are blocked.
//
// Cluster implements the testing.T methods that assertion libraries need, so require.Equal(c, want, got) works. Unlike
// failures reported to the testing.T, these can be added to the baseline.
type Cluster struct {
	mode
	thread *thread               // the service of Run that has its turn, or nil
	scope  atomic.Pointer[scope] // of the test function of Run
	over   atomic.Bool           // see failIfOver

	test       *testrun.Test
	cfg        testconfig.Config // of the test, with the limits of this run
	attempt    testrun.Attempt
	stage      *cluster.Stage
	rng        *rand.Rand
	admin      *scripted.Admin
	producers  []*Producer
	callers    []Caller // guarded by mu
	feeds      []*feed
	fed        workload
	exit       exit
	lateChecks []func() // see checkWritten
	brokers    []string
	topicNames []string // of Config.Topics

	saw       *promise.Witness
	situation *situation       // nil in other runs
	allowed   time.Duration    // the longest deadline that the test has checked
	ordered   bool             // it has checked the order of keys
	calmed    time.Duration    // when Calm has returned last
	found     *promise.Failure // the first broken promise

	mindsLoops atomic.Bool   // the test has called NoEndlessRebalancing
	loopWatch  time.Duration // how long awaitLoops has waited in this run

	injecting int // number of the fault of the function that is being injected now, or 0
	// waiting has the faults of the function with a trigger or an injection point: from their own texts to those of the function.
	waiting map[string]string

	db    fakedb.DB
	probe *sharedmem.Probe // nil unless the run examines shared memory

	noDeadline   bool // see service.Round.LiftsDeadline
	onLinux      bool // service.ShortTCPTimeouts would change the TCP timeouts of this run
	openEnded    bool // since Calm, a fault has had no known end, as that of Kill
	clientFaults faultphase.Clients

	mu   sync.Mutex // guards the fields below
	log  testrun.Journal
	seen testrun.Seen
	sink func(testrun.Note)

	faultLog  rounds.FaultLog
	disturbed time.Duration // see disturb; 0 before
	changed   time.Duration // the latest such call
	services  []hosted
	effects   []*Effects
}

// exit describes how the test function ended.
type exit struct {
	returned bool
	stopped  atomic.Bool // by Fatalf, or because the run has ended
	skipped  bool
	skipText []string
	panicked any
	at       string // position in the test
	trace    []byte // stack of the panic
}

// Seed is the seed of the run.
func (c *Cluster) Seed() uint64 { return c.attempt.Plan.Seed }

// Rand returns a random number generator that depends only on the seed. Use it for the test's own random choices.
func (c *Cluster) Rand() *rand.Rand { return c.rng }

// Now returns the virtual time since the start of the simulation.
func (c *Cluster) Now() time.Duration { return time.Duration(c.now()) }

// RunFor advances the virtual time.
func (c *Cluster) RunFor(d time.Duration) {
	const longest = 366 * 24 * time.Hour // even an idle cluster takes hours for that
	if d > longest {
		c.misuse("RunFor(%v) would not finish: the limit is a year of virtual time", d)
	}
	c.call("RunFor %v", d)
	c.judge(c.runFor(d))
}

// Leader returns the name of the broker that leads a partition, or "" if there is none.
func (c *Cluster) Leader(topic string, partition int) string {
	defer c.own()()
	n, _ := c.stage.Leader(topic, int32(partition))
	return n
}

// ISR returns the names of the in-sync replicas of a partition, as committed by the
// controller.
func (c *Cluster) ISR(topic string, partition int) []string {
	defer c.own()()
	return c.stage.ISR(topic, int32(partition))
}

// Replicas returns the names of the brokers that host a partition, starting with the preferred leader.
func (c *Cluster) Replicas(topic string, partition int) []string {
	defer c.own()()
	return c.stage.Replicas(topic, int32(partition))
}

// Controller returns the name of the active controller, or "" if there is none.
func (c *Cluster) Controller() string {
	defer c.own()()
	n, _ := c.stage.Controller()
	return n
}

// Partitions returns the number of partitions of a topic; 0 if the topic does not
// exist.
func (c *Cluster) Partitions(topic string) int {
	defer c.own()()
	return run.KnownPartitions(c.stage, topic)
}

// HighWatermark returns the high watermark of a partition on its leader; -1 if there is
// no leader.
func (c *Cluster) HighWatermark(topic string, partition int) int64 {
	defer c.own()()
	if n := c.Leader(topic, partition); n != "" {
		if hw, _, ok := c.stage.Ends(n, topic, int32(partition)); ok {
			return hw
		}
	}
	return -1
}

// Stage returns the underlying cluster.Stage, for operations that this package does not
// offer. Operations on it do not appear in the failure report. In a run of Live, use LiveCluster.Do.
func (c *Cluster) Stage() *cluster.Stage { return c.stage }

// CreateTopic creates a topic and waits for the result.
func (c *Cluster) CreateTopic(t Topic) error {
	c.call("CreateTopic %s", t.Name)
	c.noteSettings(testconfig.Settings(t.Set)...)
	return c.ask(func(a *scripted.Admin) *scripted.Asked { return a.CreateTopic(c.cfg.TopicOf(testconfig.Topic(t))) })
}

// DeleteTopic deletes a topic and waits for the result.
func (c *Cluster) DeleteTopic(name string) error {
	c.call("DeleteTopic %s", name)
	return c.ask(func(a *scripted.Admin) *scripted.Asked { return a.DeleteTopic(name) })
}

// CreatePartitions increases the number of partitions of a topic to count and waits for
// the result.
func (c *Cluster) CreatePartitions(topic string, count int) error {
	c.call("CreatePartitions %s %d", topic, count)
	return c.ask(func(a *scripted.Admin) *scripted.Asked { return a.CreatePartitions(topic, testconfig.Clamp32(count)) })
}

// Reassign starts to move a partition to other brokers, the preferred leader first. Their number is its new replication factor. As
// in Kafka, the call returns once the controller has accepted it, and the old replicas stay until the new ones are in sync:
//
//	c.Must(c.Reassign("orders", 0, "n1", "n2", "n3", "n4"))
//	c.Await(simtest.That("four replicas in sync", func() bool { return len(c.ISR("orders", 0)) == 4 }))
func (c *Cluster) Reassign(topic string, partition int, brokers ...string) error {
	c.call("Reassign %s-%d %v", topic, partition, brokers)
	if len(brokers) == 0 || slices.ContainsFunc(brokers, func(name string) bool { return !slices.Contains(c.brokers, name) }) {
		c.misuse("Reassign: got the brokers %q; name some of %q", brokers, c.brokers)
	}
	return c.reassign(topic, partition, brokers)
}

// CancelReassignment returns a partition to the replicas that it had before Reassign. If the move has already completed, the error
// wraps kerr.NoReassignmentInProgress.
func (c *Cluster) CancelReassignment(topic string, partition int) error {
	c.call("CancelReassignment %s-%d", topic, partition)
	return c.reassign(topic, partition, nil)
}

func (c *Cluster) reassign(topic string, partition int, brokers []string) error {
	if partition < 0 {
		c.misuse("partition %d of %s can't exist", partition, topic)
	}
	return c.ask(func(a *scripted.Admin) *scripted.Asked {
		return scripted.Reassign(a, topic, testconfig.Clamp32(partition), brokers)
	})
}

// SetTopicConfig sets a config of a topic and waits for the result. The value "" restores the default. The checkers
// don't account for a changed cleanup.policy or a shortened retention.
func (c *Cluster) SetTopicConfig(topic, key, value string) error {
	c.call("SetTopicConfig %s %s=%s", topic, key, value)
	c.noteSettings(cluster.Setting{Key: key, Value: value})
	return c.ask(func(a *scripted.Admin) *scripted.Asked { return a.SetTopicConfig(topic, key, value) })
}

// SetGroupConfig sets a config of a group, such as share.delivery.count.limit, and waits for the result. The value ""
// restores the default.
func (c *Cluster) SetGroupConfig(group, key, value string) error {
	c.call("SetGroupConfig %s %s=%s", group, key, value)
	c.noteSettings(cluster.Setting{Key: key, Value: value})
	return c.ask(func(a *scripted.Admin) *scripted.Asked {
		return a.SetGroupConfigs(group, cluster.Setting{Key: key, Value: value})
	})
}

// configureGroups sets the configs of Config.Groups. Faults may have begun, so it repeats a request without a result.
func (c *Cluster) configureGroups() {
	const attempts = 5
	for _, g := range c.cfg.Groups {
		c.noteSettings(testconfig.Settings(g.Set)...)
		set := func(a *scripted.Admin) *scripted.Asked {
			return a.SetGroupConfigs(g.Name, testconfig.Settings(g.Set)...)
		}
		err := c.ask(set)
		for n := 1; err != nil && n < attempts; n++ {
			c.judge(c.runFor(10 * time.Second))
			err = c.ask(set)
		}
		c.must(err)
	}
}

// adminName is the name of the client node that sends the admin requests.
const adminName = "admin"

func (c *Cluster) ask(what func(*scripted.Admin) *scripted.Asked) error {
	c.disturb()
	asked := c.start(what)
	c.must(c.until(asked.What, c.cfg.Limit, func() bool { defer c.own()(); return asked.Done() }))
	defer c.own()()
	if !asked.OK() {
		return fmt.Errorf("%s: %w", asked.What, asked.Err)
	}
	return nil
}

// start begins a request of the admin client.
func (c *Cluster) start(what func(*scripted.Admin) *scripted.Asked) *scripted.Asked {
	defer c.own()()
	if c.admin == nil {
		a, err := c.stage.Admin(adminName, c.stage.AsSuperUser)
		c.must(err)
		c.admin = a
	}
	return what(c.admin)
}

// noteSettings records which of the configs that a test sets during its run aren't simulated.
func (c *Cluster) noteSettings(list ...plan.Setting) {
	defer c.own()()
	p := c.stage.Plan()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range list {
		if text := plan.SettingNote(&p, s); text != "" {
			c.seen.SettingNotes = xslices.AppendNew(c.seen.SettingNotes, text)
		}
	}
}
