// Package service (internal) decides which faults to try against a user's service, for simrun try and for Go tests. It
// lists fault scenarios ([Situation]), generates random faults, tracks what was covered, and shrinks a failure. It runs
// nothing itself.
//
// # From a fault-free run to scenarios
//
// The fault-free run yields a [Map] of each service: its topics, groups, peers, volumes, timeouts and steps. A peer is
// a server that the service talks to. A step is a kind of request to one peer, or a file sync. Whatever appears only
// under faults joins the map later. The files table*.go turn the map into scenarios, and simrun try --list prints their
// names.
//
//   - quick has the first ten required scenarios that each service would get if it used only Kafka. A peer, a database,
//     volumes or a rollout each add the first ten for that dependency alone. Most of these overlap, so a peer adds
//     about four.
//   - likely has at most 150 scenarios plus the combinations, and never drops a quick one. The rest count as not tried.
//     If the workload is a long file, four random rounds follow, because scenarios send only its first lines.
//   - all adds the rest of the list and a run of ten random rounds. Even all is bounded: per service it targets 6 calls
//     per record to each peer, 8 kinds of statements and calls, and 24 lines of code. Anything beyond that still meets
//     the faults that hit its whole peer or instance.
//
// Scenarios are advisory if a correct service need not survive them: the families probes and limits, rollbacks, clock
// jumps and skew, retention, and most odd input. Some scenarios depend on the description. Aborted records and
// compaction need a workload or topic that declares them, and an unclean election needs a topic that allows it.
// Partitions are added only if keys neither repeat nor have an order, and the service writes no changelog.
// Scenarios with bursts, hot keys, single records or another cluster size check the guarantee within without its
// deadline. Those of the wide cluster are then repeated at the usual size, with the deadline.
//
// Some scenarios aim at phases (table_phases.go). Those before the first commit begin with "start-with 0 records", which
// omits the fault-free records that precede other scenarios. Those during a restore need a changelog, a topic that the
// service reads back, a compacted topic beside its input, or a server that it calls only at startup.
//
// Two scenarios give a process a long life (table_long.go): a burst of thousands of records, and minutes after a restart.
//
// If a service produces with acks below all, each leader that it writes to restarts once while its followers lag.
//
// If a scenario never reaches one of the user's error handlers, the search fails the request that the handler guards,
// with each kind of error. If the handler then runs, further scenarios add a kill, a graceful shutdown or a rebalance.
//
// A consumer that requests metadata for all topics, or sends a regular expression, is assumed to subscribe to a
// pattern. One scenario creates topics with similar names and restarts the service. If the service reads one of them,
// another scenario expects it to discover such a topic within five minutes, without a restart.
//
// A cluster, such as etcd, gets scenarios for each of its instances (table_cluster.go), and its own random faults.
//
// # Combinations
//
// Many bugs need two or three ordinary conditions at once. Each scenario of the family dense takes at most one
// condition from each dimension in dimensions.go, and about 20 scenarios cover all possible pairs; --for covers triples
// and adds further conditions. The default leaves out the pairs of odd records with a fault, and of a long downtime with
// the end of the workload. Shrinking finds the conditions that matter. Users can select their own:
//
//	--situations 'together: slow links + refused sends'
//
// Three rules apply:
//
//   - The seed chooses which service, peer and broker a condition hits, so each pair is covered once per test, not once
//     per service.
//   - A long downtime is combined only with earlier history and with the end of the workload. Other faults cause
//     redeliveries, and a correct service need not deduplicate after 11 minutes.
//   - Combinations with odd records are advisory, and use only the odd records that the services survived without other
//     faults. If one fails, it is repeated without the odd records, and a failure of that run counts.
//
// # Cluster sizes
//
// Some bugs need more connections or partitions than the usual cluster has. So about a seventh of the default scenarios
// run in a wide cluster of 8 brokers and 30 partitions per topic. Their faults begin with start-with, so a replay has
// the same size. The choice depends only on the scenario, not on the seed. The usual size stays for the first
// scenarios, for advisory and long ones, for those that name a broker by its role, and for those that need several
// records of one partition in flight. By default, only combinations kill an instance in the wide cluster.
//
//   - Neither number changes with a Compose project, or a kind of fault in --faults.
//   - The broker count stays if trial.yaml sets it, or with another engine.
//   - The partition count stays if the user sets one. It also stays for a service that reads without a group, reads a
//     topic that Trial didn't create, writes a changelog, or has a memory limit.
//
// The family shapes tries one instance with 12 partitions, a single partition, and more instances than partitions. It
// changes no number that the user set, and a failure before its first fault is only a warning. If same-result is the
// only guarantee, the default omits it, because each shape needs its own fault-free runs.
//
// # Slow services
//
// A sink may write or commit only once in several minutes. If the first records suggest that, another fault-free run
// measures the processing delay ([Pace]). Replays, regression cases and shards measure the same value.
//
//   - A generated fault at an injection point, such as after commit, waits for the next write or commit.
//   - A generated fault of an output lasts until that write, and later faults move with it.
//   - Each wait for progress grows by twice the delay.
//   - The user's own faults and --within keep their times.
//
// Faults follow a delay of up to [LongestPace]. A slower service passes with the coverage gap "pace".
//
// # Reactions
//
// A reaction is something that a service does under a fault and didn't do without one: a new kind of request, statement
// or log line, a timeout, an exit, or a new line of code. A long fault lasts until the service gives up, but at most 30
// minutes. The report says so if the service never gave up, because it may have a longer timeout that wasn't tested.
//
// The search doesn't aim faults at reactions, but a written fault can: "until line billing.py:41".
// A corpus (--corpus) keeps the failures and the runs with new reactions.
//
// # Invariants
//
//   - ParseSchedule reads each schedule as it is printed
//   - the rounds of a seed depend only on the Setting, and the scenarios also on the Map
//
// Not here: the order of runs (sim/service/search), the rounds within a run (sim/service/rounds), how services run
// (sim/linux, sim/bubble), what is checked (sim/service/promise), the workload (try/internal/runner, sim/simtest).
package service
