// Package plan (internal) has the type Plan. A plan contains everything that a run depends on:
// topology, configs, topics, clients, latencies and faults. The package prints, parses and validates
// plans, and derives the configurations of brokers and checkers from them.
//
// # Less common lines of a plan
//
// docs/reference/plans.md introduces the format. Topics are created in about the first second, and clients wait for
// them, so no client auto-creates a declared topic. Actions with equal times run in line order, after all other events
// at that time.
//
//   - Without their lines, a plan has 3 brokers, 30s of faults, mode budget, a network latency of 1ms, and disks that
//     sync in 2ms. It lacks eligible leader replicas ("elr true") and KIP-890 ("txn 2"). Of two lines with one key, the
//     last one wins.
//   - "topic" and "do create" default to num.partitions and default.replication.factor, which are 1 unless set.
//   - "mode lossless": a plan file runs as written, without the extra targeted power failure that a search adds.
//   - "engine": a folder or an engine description also needs --engine.
//   - "minority" takes pause, kill, stop, cut or hold, and starts after the other faults.
//   - "update" applies at run time if Kafka supports that, and otherwise to nodes that start later.
//   - "node ... grace=5s" makes replace and roll kill the pod after 5s instead of 30s.
//   - "user ... mechanism=" is SCRAM-SHA-256 (default), SCRAM-SHA-512, PLAIN, or without a password OAUTHBEARER or TLS.
//     Write a space as %20. Clients log in with user=NAME, or else as the super user "trial". In "acl" and "quota"
//     lines, words with spaces go in double quotes. The actions acl and user need a plan that starts with a user or an
//     ACL.
//   - "name" renames a group (g1), a transactional id (x1), a group.instance.id (i101, by node), or a role's client id.
//     The suffix *300 repeats the last character.
//   - "start" takes leader.epoch, producer.id, producer.epoch, generation and offset. 0 keeps Kafka's usual start, and
//     any other offset must be at least 1073741824.
//   - "set internal.offsets.retention.ms=3000" lets offsets expire within a run. Kafka's own minimum is one minute.
//
// Options of scripted clients:
//
//   - A producer without a rate sends only what "send" actions give it. With a rate and a transactional.id it runs
//     transactions by itself, with transaction.records in each. Its partitioner.class can be RoundRobinPartitioner, or
//     "ReservedPartitioner reserved.key=vip", which reserves the last partition for one key.
//   - A share consumer takes time and commit=after or before. Processing fails for records whose key or value equals
//     fails=TEXT, or for all with fails=all. It acknowledges those with on.failure=release (default) or reject. Its
//     share.acknowledgement.mode defaults to explicit.
//   - "set" changes rate, keys, time, fails or on.failure. After "close", only "start" restarts the client.
//
// Options of generated clients:
//
//   - difficult=keys,values,headers,times,far-times makes a producer send unusual data that Kafka accepts.
//   - A worker's promise can also be a number: 0 at-least-once, 1 at-most-once, 2 exactly-once, 3 auto-commit, 4
//     auto-commit-async (auto-commit with worker threads).
//   - A requester changes only its own topics and groups.
//   - A zombie's group has three members; "members" says how many use KIP-848, and old=1 selects version 1
//     transactions.
//   - release=21, 25, 30, 36 or 39 makes a client use the request versions of that Kafka release.
//
// # Invariants
//
//   - the text of a plan is complete, and reads back as the same plan
//   - Validate rejects every plan that a run cannot execute
//
// Not here: the generation of plans from seeds (sim/cluster/scenario), and their execution
// (sim/cluster/run).
package plan
