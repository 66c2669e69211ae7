// Package rounds (internal) executes the rounds of package service within one run, for programs and Go tests alike. It
// builds the map of the services, injects faults, decides whether a scenario occurred, and checks that instances
// recover.
//
// # When a scenario counts
//
// A scenario occurred if all its faults happened as planned, and one of them while a record was in flight. An injected
// error counts only if a request received it. A scenario that delays several lines of code needs only one of its
// delays, because some lines run only for the first record. A scenario that didn't occur is retried on another
// instance, and then reported as never reached.
//
// # Sustained outages
//
// If one node is unavailable for at least a minute and no other fault is active, the guarantees must hold after the
// failover, before the fault ends ([Outage]). This is checked only where a correct service can keep working:
//
//   - For a broker, the cluster needs at least three. A network partition must include the clients, as in "cut n1 |
//     rest, clients", because they would otherwise get stale metadata from it.
//   - For an instance, all instances of the service must be in the same groups, with no volume and no callers. With a
//     database, the instance must be killed or shut down, because it would otherwise keep its locks.
//
// A consumer stall is a period in which the oldest waiting record gets no output; working through a backlog is not a
// stall. A stall is expected to end within the clients' longest timeout, plus three minutes for timeouts that Trial
// can't see, or within the limit of the guarantee within. For an instance, a longer stall fails. For a broker, the
// limit is ten minutes longer, because a client may wait for its metadata to expire, and 925 s longer in a network
// partition, for TCP to give up. If the fault ends earlier, a stall that lasts until then fails if it exceeds both the
// expected time and five minutes.
//
// These cases are warnings:
//
//   - a stall that ends by itself, but later than expected
//   - a stall below the limit that ends only with the fault, and outlasts the session and transaction timeouts by three
//     minutes
//   - a topic with one replica, or with no more replicas than min.insync.replicas; no service is blamed
//   - a service that requested metadata only from the unavailable broker, which suggests a single bootstrap address
//
// To save time, a generated fault of 90 minutes or more ends early if new records get their outputs a minute after the
// failover. This misses a service that gives up later.
//
// # Exits under routine faults
//
// A service that exits during routine faults gets a warning. Its client library may well have given up first: by
// default, several libraries return a retriable error after two to five retries. The service is expected to retry or
// carry on.
//
// The routine faults (survivable.go) are the loss of one of at least three brokers, rebalances, restarts, connection
// resets, single retriable errors, bursts, new partitions and topics, transactions and compaction. Pauses, delays and
// series of retriable errors are routine up to 20 s, or two thirds of the clients' shortest timeout.
//
// All other faults are severe, such as the loss of two brokers, fencing, denied permissions, odd input, and faults of
// stores, peers, volumes and clocks. The check covers the last fault before the exit and those in the 90 s before that
// fault ended, or longer with long session or transaction timeouts. One severe fault among them excuses the exit, which
// is then only counted in a note.
//
// # Recovery of instances
//
// If all instances of a service were group members before the faults, each one that still runs must be a member
// afterwards (replicas-work). Otherwise a survivor would hide a dead consumer. Only heartbeats and joins that a
// coordinator accepts count. The check is skipped if some instances weren't members, or if all left, because a service
// may keep a standby or consume on demand.
//
// # Invariants
//
//   - each fault of a round either happened as written, or has a recorded reason why not
//   - nothing here lets time pass: the caller owns the clock
//
// Not here: how services run (sim/linux, sim/bubble), their workload, and their guarantees (sim/service/sequence).
package rounds
