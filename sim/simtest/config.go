package simtest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"trial/clock"
	"trial/internal/xslices"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/service"
	"trial/sim/service/rounds"
)

// Config describes the cluster and the run of a test. Only Topics is required. The
// comments name the defaults of the other fields.
type Config struct {
	Brokers int // 3, and 8 in some Situations; each of the first five is also a controller
	Topics  []Topic
	Groups  []Group
	// Set holds configs of brokers, or of all topics, by Kafka's names, and the features eligible.leader.replicas.version and
	// transaction.version. Without RandomConfigs all other configs have Kafka's defaults, except that the topics of the
	// coordinators have 3 partitions instead of 50, that a share group begins at the first record unless it has a
	// share.auto.offset.reset, and that Run sets metadata.max.idle.interval.ms=0 and trial.transaction.markers.awaited=true
	// (docs/reference/go.md).
	Set map[string]string
	// RandomConfigs lets the seed choose timeouts, segment sizes, racks and other settings that Set does not name, but none that
	// weakens a guarantee of Kafka. Some values are far from those of real clusters, and a client library may fail with them.
	// Run always does so with NoFaults, Brokers, Budget and Unbounded.
	RandomConfigs bool

	// Engine runs a test of Run on other brokers than Trial's own: a GoEngine, or realbroker.Engine("kafka:4.4.0").
	Engine Engine

	// Users, ACLs and Quotas exist when the function starts (docs/reference/go.md). With a user or an ACL, clients must
	// authenticate. With an ACL, they may do only what ACLs allow.
	Users  []User
	ACLs   []string // as in "allow alice read,write topic orders"
	Quotas []string // as in "user alice producer_byte_rate=1048576"

	// Faults selects random faults, in addition to those that the function injects. Everywhere hits brokers and your code.
	Faults Faults
	// FaultsFor is the duration of the random faults, from the start of the simulation;
	// 30 s, or a minute in Live, because a group may need 45 s to replace a dead member.
	FaultsFor time.Duration

	// Situations makes Live try the situations of simrun try, each as a subtest: LikelySituations, AllSituations, "quick", or
	// names of families and situations with commas. A kind in Faults limits them. The seeds of Faults follow, unless that is NoFaults.
	Situations string

	// Strict fails the test also on a warning and on INCOMPLETE, which go test ./... does not show. A mistake, a warning or a shortfall
	// that trial-mistakes.yaml in the folder of the package accepts fails no test; go test -artifacts prints the command that adds it.
	Strict bool
	// KeepGoing goes on after a failure, so that one command accepts all present mistakes. It stores no failure in testdata.
	KeepGoing bool

	// Lossless fails the test if the brokers lose an acknowledged record, even if the configuration allows that, as acks=1 and
	// min.insync.replicas=1 do. The broker faults of Everywhere, Brokers and Budget then no longer depend on the configuration:
	// anything may be delayed, paused, partitioned or shut down cleanly, and one broker at a time may crash and lose its unsynced
	// data. A run that passes is repeated with a power failure at the instant when a record has the fewest copies.
	Lossless bool
	// Idle allows a run in which no record was acknowledged or delivered. Without it
	// a test with only such runs fails, because it tests nothing.
	Idle bool

	// RandomSeeds draws fresh seeds in each invocation. Without it the seeds follow from the name of the test.
	RandomSeeds bool
	// Seeds is the number of seeds, unless SIM_RUNS is set: 10, or 20 in Run with Everywhere, Crashes, Deployments or Network.
	Seeds int
	// SeedsFor replaces Seeds: seeds run for so much real time. Three of them run on any computer.
	SeedsFor time.Duration
	// Parallel lets Run use all cores, with the same results. The function must then not change variables outside itself, because
	// several runs call it at the same time. Live always uses all cores.
	Parallel bool
	// WantFailure shows that a test finds a known bug. The test passes at the first failure that contains this text, such as
	// "AtLeastOnce", and fails without one. If random faults have caused it, its plan is stored, and runs first from then on.
	WantFailure string

	// ShrinkRuns and ShrinkTime limit the runs of shrinking, and the sum of their virtual time. Without either, shrinking goes on
	// until no single fault can be removed; on real brokers it makes 5 runs.
	ShrinkRuns int
	ShrinkTime time.Duration
	Limit      time.Duration // 5 min, or 15 min for consumer groups; how long Await waits, in virtual time
	// Patience is how long services may compute, or wait for something outside the simulation, while virtual
	// time stands still; 10 s of real time. On a busy machine those of Live may compute up to six times as long.
	Patience time.Duration
	// Mutant enables a mutant, in a test binary that is built with the tag mutants.
	Mutant string
	// Plan, if set, can change the plan of each seed before it runs.
	Plan func(p *cluster.Plan)

	openBrokers bool     // the test has not set Brokers
	minimizes   bool     // it has set no limit of shrinking; the defaults then limit only the search for milder faults
	services    bool     // set by Live
	scenarios   []string // set by CheckEngine
}

// Topic is a topic that exists when the function starts.
type Topic struct {
	Name       string
	Partitions int               // 1, and 30 in some Situations unless a topic sets it
	Replicas   int               // 3, or the number of brokers if that is less
	Set        map[string]string // topic configs by Kafka's names
}

// Group has configs that the brokers store for a group when the function starts. A group without such configs needs none.
type Group struct {
	Name string
	// Set holds group configs by Kafka's names, such as share.delivery.count.limit. If errors.deadletterqueue.topic.name names
	// one of Config.Topics, that topic accepts dead letters.
	Set map[string]string
}

const defaultLimit = 5 * time.Minute

func (c Config) withDefaults() Config {
	def := func(n *int, v int) {
		if *n == 0 {
			*n = v
		}
	}
	if c.Engine != nil {
		c.Engine = loadedOnce(sync.OnceValues(c.Engine.Load))
	}
	if e, _ := c.engine(); e != nil { // the plan has the error
		def(&c.Brokers, min(int(e.MaxBrokers), cluster.DefaultBrokers))
	}
	def(&c.Brokers, cluster.DefaultBrokers)
	c.minimizes = c.ShrinkRuns == 0 && c.ShrinkTime == 0 && !c.realBrokers()
	seeds, shrinkTime := 10, 4*time.Hour
	if c.hitsSimulatedClients() { // a seed has only a few of their many kinds of faults, and one of these is mostly enough
		seeds, shrinkTime = 20, 2*time.Hour
	}
	if c.realBrokers() {
		seeds = 1
		def(&c.ShrinkRuns, 5)
	}
	if c.SeedsFor == 0 {
		def(&c.Seeds, seeds)
	}
	def(&c.ShrinkRuns, 100)
	if c.FaultsFor == 0 {
		c.FaultsFor = time.Duration(cluster.DefaultFor)
	}
	c.ShrinkTime, c.Patience = cmp.Or(c.ShrinkTime, shrinkTime), cmp.Or(c.Patience, 10*time.Second)
	if debugged() { // a breakpoint stops virtual time
		c.Patience = 1000 * time.Hour
	}
	if c.Limit == 0 {
		c.Limit = defaultLimit // an idempotent producer of Java may need delivery.timeout.ms twice
	}
	return c
}

func (c Config) hitsSimulatedClients() bool { return c.Faults.hitsWorkers() && !c.services }

// check returns an error for a field that is wrong with any seed.
func (c Config) check() error {
	switch {
	case len(c.Topics) == 0 && c.scenarios == nil:
		return errors.New(`the config has no topic; add one, as in: Topics: []simtest.Topic{{Name: "orders", Partitions: 3}}`)
	case c.Situations != "" && !c.services:
		return errors.New("situations need simtest.Live; in Run, write Faults: simtest.Everywhere")
	case !c.Faults.known():
		return fmt.Errorf("faults %q: write simtest.Everywhere, simtest.Budget or simtest.Unbounded, or a kind such as simtest.Crashes", c.Faults)
	case c.Seeds < 0 || min(c.SeedsFor, c.FaultsFor, c.Limit, c.Patience) < 0:
		return errors.New("the fields Seeds, SeedsFor, FaultsFor, Limit and Patience must not be negative; 0 is their default")
	case c.Seeds > 0 && c.SeedsFor > 0:
		return errors.New("set either Seeds or SeedsFor")
	}
	if err := c.selection().Lists().Check(); err != nil {
		return fmt.Errorf("Config.Situations: %w", err)
	}
	return nil
}

// The lists for Config.Situations.
const (
	LikelySituations = service.LikelyList
	AllSituations    = service.WholeList
)

func (c Config) selection() service.Selection {
	if words := service.Selection(strings.Fields(strings.ReplaceAll(c.Situations, ",", " "))); words.Check() == nil {
		return words
	}
	return service.ParseSelection(c.Situations)
}

// checkGuided returns an error for a field that has no effect when a tool chooses the runs, whose number the flag sets.
func (c Config) checkGuided(tool, flag string) error {
	switch {
	case c.WantFailure != "":
		return fmt.Errorf("WantFailure needs simtest.Run or simtest.Live, because %s ends at any failure", tool)
	case c.SeedsFor != 0:
		return fmt.Errorf("SeedsFor needs simtest.Run or simtest.Live; for %s, use %s", tool, flag)
	}
	return nil
}

// plan generates the plan of a seed.
func (c Config) plan(seed uint64) (cluster.Plan, error) {
	if c.scenarios != nil {
		return c.generate(seed)
	}
	return c.planWith(seed, c.drawServiceFaults)
}

func (c Config) drawServiceFaults(p *cluster.Plan) {
	switch {
	case !c.services: // they come last, so that SIM_SHRUNK can count the others as it does in a test without services
		p.Faults = append(p.Faults, c.choices(p).Draw()...)
	case c.Faults.sparesBrokers():
		service.DrawInto(p, c.Faults.kind())
	}
}

// planWith generates the cluster of a seed with the faults of its scenario, which setFaults completes or replaces.
func (c Config) planWith(seed uint64, setFaults func(*cluster.Plan)) (cluster.Plan, error) {
	p, _, err := c.build(seed, setFaults)
	return p, err
}

func (c Config) build(seed uint64, setFaults func(*cluster.Plan)) (cluster.Plan, rounds.Differences, error) {
	e, err := c.engine()
	err = cmp.Or(c.check(), err)
	if err != nil {
		return cluster.Plan{}, nil, err
	}
	brokers := c.cluster()
	if c.realBrokers() {
		brokers.Engine = e // for fewer faults
	}
	brokers.Complete = func(p *cluster.Plan) error {
		if c.Mutant == "" { // the plan has the release that a mutant needs
			p.ServeShareGroups()
		}
		p.Users, p.ACLs, p.Quotas = slices.Clone(c.Users), slices.Clone(c.ACLs), slices.Clone(c.Quotas)
		for _, g := range c.Groups {
			p.AllowDeadLetters(g.Set[plan.DeadLetterTopic])
		}
		p.Inspect = e == nil
		setFaults(p)
		c.fit(p, e)
		if c.Plan != nil {
			c.Plan(p)
		}
		for _, g := range c.Groups {
			if err := p.CheckGroupConfigs(settings(g.Set)); err != nil {
				return fmt.Errorf("group %s: %w", g.Name, err)
			}
		}
		return p.Validate()
	}
	return brokers.Build(seed)
}

// markersAwaited turns off a weakness of Kafka that no service can handle: a partition without a leader gets no marker, and its
// transaction stays open (loss case T).
const markersAwaited = "trial.transaction.markers.awaited"

func (c Config) cluster() rounds.Cluster {
	x := rounds.Cluster{Random: c.RandomConfigs || !c.services && !c.Faults.hitsWorkers(), Defaults: map[string]string{}}
	x.Options = cluster.Options{
		Brokers: int32(c.Brokers), For: clock.Duration(c.FaultsFor), Mutant: c.Mutant, Set: settings(c.Set),
		Services: c.services && c.Faults.kind() == service.AllFaults,
		Topics:   xslices.Map(c.Topics, func(t Topic) cluster.Topic { return t.topic(c.Brokers) }),
	}
	if c.Faults == NoFaults || c.Faults.sparesBrokers() {
		x.Scenario = "calm"
	} else if c.Faults == Unbounded {
		x.Mode = cluster.Unbounded
	} else if c.Lossless {
		x.Mode = cluster.Lossless
	}
	if c.hitsSimulatedClients() && !c.RandomConfigs {
		x.Defaults["metadata.max.idle.interval.ms"] = "0" // no client sees these records, and most of such a run is a wait for a session
	}
	if c.hitsSimulatedClients() && !c.realBrokers() {
		x.Defaults[markersAwaited] = "true"
	}
	return x
}

func (t Topic) topic(brokers int) cluster.Topic {
	if t.Partitions == 0 {
		t.Partitions = 1
	}
	if t.Replicas == 0 {
		t.Replicas = min(3, brokers)
	}
	return cluster.Topic{Name: t.Name, Partitions: int32(t.Partitions), Replicas: int32(t.Replicas), Configs: settings(t.Set)}
}

func settings(m map[string]string) []cluster.Setting {
	var out []cluster.Setting
	for _, k := range slices.Sorted(maps.Keys(m)) {
		out = append(out, cluster.Setting{Key: k, Value: m[k]})
	}
	return out
}
