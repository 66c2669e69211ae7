package simtest

import (
	"cmp"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/cluster"
	"trial/sim/service"
	"trial/sim/simtest/internal/testconfig"
)

// Config describes a test's cluster, faults and seeds. Only Topics is required.
type Config struct {
	Brokers int // default 3 (8 in some fault scenarios); the first five are also controllers
	Topics  []Topic
	Groups  []Group
	// Racks sets broker.rack. The brokers take the names in turn: with {"a", "b"}, n1 and n3 are in rack a, and n2 is in
	// rack b. Replicas are spread over the racks as in Kafka, and each rack is a fault target, as in c.Kill("zone a").
	Racks []string
	// Set holds broker configs and topic defaults under Kafka's names. It also accepts the features
	// eligible.leader.replicas.version and transaction.version. Everything else uses Kafka's defaults, except for
	// RandomConfigs and a few settings that docs/reference/go.md lists, such as 3 partitions instead of 50 for the
	// internal topics. A topic config such as retention.ms applies to Topics and to Cluster.CreateTopic; for topics that
	// clients create, use its broker name (log.retention.ms). The test prints a note for each setting that isn't
	// simulated, such as num.io.threads. Strict ignores that note.
	Set map[string]string
	// RandomConfigs lets the seed choose timeouts, segment sizes, racks and other settings that aren't in Set. It never
	// weakens a Kafka guarantee or rejects a record that Kafka's defaults accept, but some values are unrealistic and may
	// break a client library. Run always randomizes configs with Brokers, Budget and Unbounded.
	RandomConfigs bool

	// Engine replaces Trial's brokers in Run, with a GoEngine or realbroker.Engine("kafka:4.4.0").
	Engine Engine

	// Users, ACLs and Quotas are created before the test function starts (docs/reference/go.md). If there is any user
	// or ACL, clients must authenticate. If there is any ACL, clients may do only what the ACLs allow.
	Users  []User
	ACLs   []string // as in "allow alice read,write topic orders"
	Quotas []string // as in "user alice producer_byte_rate=1048576"

	// Faults selects random faults, in addition to those that the test function injects. Everywhere hits both the
	// brokers and your code.
	Faults Faults
	// FaultsFor limits random faults to this time from the start of the simulation. By default they follow the work
	// until Calm: they last 30s, or a minute in Live, and repeat for records that are sent or consumed later.
	FaultsFor time.Duration

	// Situations makes Live run the fault scenarios of "simrun try", each as a subtest. Set it to LikelySituations,
	// AllSituations, "quick", or a comma-separated list of scenario and family names. If Faults names one kind of
	// fault, only scenarios of that kind run. Seeds with random faults follow the required scenarios, unless Faults is
	// NoFaults. See LiveCluster for how scenarios affect a test.
	Situations string

	// Strict also fails the test on warnings and on an INCOMPLETE pass, both of which go test ./... hides. Failures,
	// warnings and coverage gaps that are in the baseline (trial-mistakes.yaml in the package directory) never fail a
	// test. go test -artifacts prints the command that adds them to it.
	Strict bool
	// KeepGoing continues after a failure, so that one command can add all current failures to the baseline. No
	// regression cases are saved in testdata.
	KeepGoing bool

	// Lossless fails the test if the brokers lose an acknowledged record, even if the configuration allows the loss, as
	// acks=1 and min.insync.replicas=1 do. A lost offset commit counts, and so does a committed record that
	// read_committed consumers never get.
	//
	// Everywhere, Brokers and Budget then inject the same broker faults for every configuration: anything may be delayed,
	// paused, partitioned or shut down gracefully, and one broker at a time may crash and lose its unsynced data. Passing
	// runs are repeated with a power failure at the instant when a record has the fewest copies.
	Lossless bool
	// Idle allows runs in which no record is acknowledged or delivered. By default a test fails if all its runs are
	// like that, because it tested nothing.
	Idle bool
	// AllowCrashLoops lets the services of Live keep crashing, fencing each other, rebalancing or having their commits
	// rejected before any fault, like no-crash-loop: false in trial.yaml. In Run too, it allows redelivery loops, as
	// during an outage of a fake that Trial can't see. NoCrashLoop and NoEndlessRebalancing still check.
	AllowCrashLoops bool

	// RandomSeeds uses fresh seeds in each invocation. By default the seeds are derived from the test name.
	RandomSeeds bool
	// Seeds is the number of seeds; SIM_RUNS overrides it. The default is 10, or 20 in Run with Everywhere, Crashes,
	// Deployments or Network.
	Seeds int
	// SeedsFor runs seeds for this much real time instead of a fixed number. At least three seeds run.
	SeedsFor time.Duration
	// Parallel lets Run use all cores, with the same results. The test function is then called concurrently, so it must
	// not modify outside variables. Live always uses all cores.
	Parallel bool
	// WantCode marks a test that is expected to find a known bug. The test passes at the first failure with this code,
	// and fails if there is none. A report lists its codes after "codes:". They name the symptom ("lost", "repeated",
	// "reordered", "still-waiting"), the cause ("commit-before-work", "acks-1") or the violated rule ("L3"), and never
	// change. If random faults caused the failure, its plan is saved and runs first from then on.
	WantCode string
	// WantFailure is like WantCode, but expects a part of a run's first failure as the report prints it. Use it for your
	// own messages, as from Errorf, because Trial's wording may change. If both fields are set, one failure must match both.
	WantFailure string

	// ShrinkRuns and ShrinkTime limit the number of runs spent on shrinking, and their total virtual time. By default,
	// shrinking continues until no single fault can be removed; on real brokers it stops after 5 runs, and with more than
	// 200 partitions after 20 to 100.
	ShrinkRuns int
	ShrinkTime time.Duration
	// Limit is how long Await waits, in virtual time; default 5m, or 15m for consumer groups. If it is set, it is also
	// how long a check waits for a missing effect.
	Limit time.Duration
	// Patience is how long, in real time, a service may compute or block outside the simulation while virtual time is
	// stopped. The default is 10s. On a busy machine, Live allows a computation up to six times as long.
	Patience time.Duration
	// Mutant enables one of the deliberate bugs in Trial's broker. REP-01 requires the build tag mutants. The others
	// require the overlay of tools/mutants, and the error without it gives the command.
	Mutant string
	// Plan, if set, can change the plan of each seed before it runs. The test prints a note if a fault that it adds
	// never fires.
	Plan func(p *cluster.Plan)
}

// Topic is a topic that is created before the test function starts.
type Topic struct {
	Name       string
	Partitions int               // default num.partitions if Config.Set has it, else 1 (30 in some fault scenarios, unless any topic sets it)
	Replicas   int               // default default.replication.factor if Config.Set has it, else 3; at most the number of brokers
	Set        map[string]string // topic configs by Kafka's names
}

// Group sets group configs on the brokers before the test function starts. Groups that use the defaults need no entry.
type Group struct {
	Name string
	// Set holds group configs by Kafka's names, such as share.delivery.count.limit. If errors.deadletterqueue.topic.name names
	// one of Config.Topics, that topic accepts dead letters.
	Set map[string]string
}

// Values for Config.Situations: the fault scenarios most likely to find a bug, or all of them.
const (
	LikelySituations = service.LikelyList
	AllSituations    = service.WholeList
)

// internal returns the config as the internal packages have it, without its defaults.
func (c Config) internal() testconfig.Config {
	return testconfig.Config{
		Brokers: c.Brokers, Racks: c.Racks, Set: c.Set, RandomConfigs: c.RandomConfigs, Engine: c.Engine, Mutant: c.Mutant, Plan: c.Plan,
		Topics: xslices.Map(c.Topics, func(t Topic) testconfig.Topic { return testconfig.Topic(t) }),
		Groups: xslices.Map(c.Groups, func(g Group) testconfig.Group { return testconfig.Group(g) }),
		Users:  c.Users, ACLs: c.ACLs, Quotas: c.Quotas, Faults: testconfig.Faults(c.Faults), FaultsFor: c.FaultsFor, Situations: c.Situations,
		Strict: c.Strict, KeepGoing: c.KeepGoing, Lossless: c.Lossless, Idle: c.Idle, AllowCrashLoops: c.AllowCrashLoops,
		RandomSeeds: c.RandomSeeds, Seeds: c.Seeds, SeedsFor: c.SeedsFor, Parallel: c.Parallel, WantCode: c.WantCode, WantFailure: c.WantFailure,
		ShrinkRuns: c.ShrinkRuns, ShrinkTime: c.ShrinkTime, Limit: c.Limit, Patience: c.Patience,
	}
}

// guided returns the config for rapid and the fuzzer. Their faults replace the situations.
func (c Config) guided() Config {
	c.Parallel = false // they choose one run at a time
	if c.Situations != "" {
		c.Faults, c.Situations = cmp.Or(c.Faults, Everywhere), ""
	}
	return c
}
