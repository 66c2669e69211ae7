package testconfig

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/service"
)

// Config is a simtest.Config, whose fields it documents, together with what follows from the call that got it.
type Config struct {
	Brokers, Seeds, ShrinkRuns                         int
	Topics                                             []Topic
	Groups                                             []Group
	Racks, ACLs, Quotas                                []string
	Users                                              []cluster.User
	Set                                                map[string]string
	Engine                                             interface{ Load() (*plan.Engine, error) }
	Faults                                             Faults
	FaultsFor, SeedsFor, ShrinkTime, Limit, Patience   time.Duration
	Situations, WantCode, WantFailure, Mutant          string
	RandomConfigs, RandomSeeds, Parallel               bool
	Strict, KeepGoing, Lossless, Idle, AllowCrashLoops bool
	Plan                                               func(*cluster.Plan)

	Live        bool     // the test function uses real clients
	FixedPhase  bool     // the test has set FaultsFor
	OpenBrokers bool     // it has not set Brokers
	Minimizes   bool     // it has set no limit of shrinking; the defaults then limit only the search for milder faults
	Scenarios   []string // set by CheckEngine
}

// Topic is a simtest.Topic.
type Topic struct {
	Name                 string
	Partitions, Replicas int
	Set                  map[string]string
}

// Group is a simtest.Group.
type Group struct {
	Name string
	Set  map[string]string
}

const DefaultLimit = 5 * time.Minute

// WithDefaults completes the config of Run, or of Live.
func (c Config) WithDefaults(live bool) Config {
	c.Live, c.FixedPhase, c.OpenBrokers = live, c.FaultsFor != 0, c.Brokers == 0 && c.Engine == nil && len(c.Racks) == 0
	if live {
		c.FaultsFor = cmp.Or(c.FaultsFor, time.Minute)
	}
	if c.Engine != nil {
		c.Engine = LoadedOnce(sync.OnceValues(c.Engine.Load))
	}
	if e, _ := c.LoadEngine(); e != nil { // the plan has the error
		c.Brokers = cmp.Or(c.Brokers, min(int(e.MaxBrokers), plan.DefaultBrokers))
	}
	c.Brokers = cmp.Or(c.Brokers, plan.DefaultBrokers)
	if n := c.partitions(); n > manyPartitions && c.ShrinkTime == 0 && !c.RealBrokers() {
		c.ShrinkRuns = cmp.Or(c.ShrinkRuns, max(20, 100*manyPartitions/n))
	}
	c.Minimizes = c.ShrinkRuns == 0 && c.ShrinkTime == 0 && !c.RealBrokers()
	seeds, shrinkTime := 10, 4*time.Hour
	if c.hitsSimulatedClients() { // a seed has only a few of their many kinds of faults, and one of these is mostly enough
		seeds, shrinkTime = 20, 2*time.Hour
	}
	if c.RealBrokers() {
		seeds = 1
		c.ShrinkRuns = cmp.Or(c.ShrinkRuns, 5)
	}
	if c.SeedsFor == 0 {
		c.Seeds = cmp.Or(c.Seeds, seeds)
	}
	c.ShrinkRuns = cmp.Or(c.ShrinkRuns, 100)
	c.FaultsFor = cmp.Or(c.FaultsFor, time.Duration(plan.DefaultFor))
	c.ShrinkTime, c.Patience = cmp.Or(c.ShrinkTime, shrinkTime), cmp.Or(c.Patience, 10*time.Second)
	c.Limit = cmp.Or(c.Limit, DefaultLimit) // an idempotent producer of Java may need delivery.timeout.ms twice
	return c
}

// manyPartitions is the size above which a run takes seconds, so that unlimited shrinking could exceed go test's -timeout.
const manyPartitions = 200

func (c Config) partitions() (sum int) {
	for _, t := range c.Topics {
		sum += t.Partitions
	}
	return sum
}

// Check returns an error for a field that is wrong with any seed.
func (c Config) Check() error {
	switch {
	case len(c.Topics) == 0 && c.Scenarios == nil:
		return errors.New(`the config has no topic; add one, as in: Topics: []simtest.Topic{{Name: "orders", Partitions: 3}}`)
	case c.Situations != "" && !c.Live:
		return errors.New("Config.Situations (fault scenarios) needs simtest.Live; in Run, set Faults: simtest.Everywhere")
	case !c.Faults.known():
		return fmt.Errorf("faults %q: use simtest.Everywhere, simtest.Budget or simtest.Unbounded, or a kind such as simtest.Crashes", c.Faults)
	case c.Seeds < 0 || min(c.SeedsFor, c.FaultsFor, c.Limit, c.Patience) < 0:
		return errors.New("the fields Seeds, SeedsFor, FaultsFor, Limit and Patience must not be negative; 0 is their default")
	case len(c.Racks) > c.Brokers:
		return fmt.Errorf("Config.Racks names %d racks, but there are only %d brokers; set Config.Brokers", len(c.Racks), c.Brokers)
	case c.Seeds > 0 && c.SeedsFor > 0:
		return errors.New("set either Seeds or SeedsFor")
	}
	if err := c.Selection().Lists().Check(); err != nil {
		return fmt.Errorf("Config.Situations: %w", err)
	}
	return nil
}

// CheckGuided returns an error for a field that has no effect when a tool chooses the runs, whose number the flag sets.
func (c Config) CheckGuided(tool, flag string) error {
	switch {
	case c.ExpectsFailure():
		field, _ := c.Expectation()
		return fmt.Errorf("%s needs simtest.Run or simtest.Live, because %s stops at the first failure", field, tool)
	case c.SeedsFor != 0:
		return fmt.Errorf("SeedsFor needs simtest.Run or simtest.Live; for %s, use %s", tool, flag)
	}
	return nil
}

// Selection returns the fault scenarios that Situations names.
func (c Config) Selection() service.Selection {
	if words := service.Selection(strings.Fields(strings.ReplaceAll(c.Situations, ",", " "))); words.Check() == nil {
		return words
	}
	return service.ParseSelection(c.Situations)
}

// IsParallel reports whether several runs of Run may happen in this process at the same time.
func (c Config) IsParallel() bool { return c.Parallel && !c.Live && !c.RealBrokers() }

// TestsBrokers reports whether the brokers themselves are under test. Then no run is screened or parked.
func (c Config) TestsBrokers() bool { return c.Engine != nil || c.Mutant != "" || c.Scenarios != nil }
