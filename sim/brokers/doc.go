// Package brokers (internal) runs other brokers than Trial's own as the nodes of a simulated cluster: releases of Apache Kafka,
// and any program that has a description. The nodes and their services are machines of sim/linux. Their connections are those of
// net/simnet and their volumes those of disk/simdisk, so faults treat them as they treat Trial's brokers.
//
// # Disks
//
// Both file system models write all data back every 35 s. A write to a mapped page never fails, and volumes don't
// support links. The ext4 model is milder than real ext4 in two ways: it never tears a page, and an fsync commits the
// journal even if the file's metadata is unchanged. Trial's own engine ignores the plan line fs.
//
// # Apache Kafka and ZooKeeper
//
// Kafka runs with its default configs, except for log.index.size.max.bytes=65536 and what kafka.yaml sets.
// internal.segment.bytes applies to the plan's topics. A process that fails during startup is retried, as under a
// service manager. A plan for a ZooKeeper cluster gets servers added if it has no nodes with roles=controller.
// ZooKeeper below Kafka has no clients or rules of its own. When ZooKeeper runs alone, the files from its first start
// become durable after 2 s, and clients move to new znodes every 5 s.
//
// The plan lines "elr true" and "txn 2" demand the guarantees of KIP-966 and KIP-890 even from releases before 4.0,
// which lack them. On those releases, runs allow the KIP-966 loss as case C1, and a hunt reruns the first such run with
// "elr true" so that it fails. In the clusters of even seeds, producers avoid most KIP-890 failures by taking a new
// epoch for each transaction, from Kafka 2.5 on.
//
// # Described engines
//
// With "metadata: requests", Trial polls each node ten times a second, or every 2 s if the node must ask a store.
// Clients then send only what applications send: no transaction markers, odd names or far-off timestamps. Their
// ordinary values never start with a zero byte, which would announce a schema. With any other metadata source,
// ControllerPort must speak Kafka's protocol, and port 2181 ZooKeeper's.
//
// Faults wait for the plan's topics. If a topic is missing when the first fault is due, all faults are postponed, and a
// note says by how much. After three minutes without the topic, the run violates SETUP. A plan file keeps its times if
// it has actions, or a fault in its first 3 s.
//
// If a broker exits, Trial restarts it 2 s later. The run fails with EXIT if that exit comes before any fault, or more than a
// minute after the last one. A panic (exit status 2 or 101, or death by signal) is allowed only within a minute of a fault that could cut
// the broker off from a service. A broker that ignores its shutdown signal for 30 s is killed.
//
// # Services
//
// Without port, ready or healthcheck, a service is ready 3 s after it opens its last port, or when it exits with 0. It
// must be ready within two minutes, plus the time that its health checks take. A service gets SQL errors if its name,
// image or command names a database, such as postgres. Most others get HTTP errors, but etcd none, because it uses gRPC.
//
// Brokers start once all services are ready and have run for 20 s. Services get a head start before the plan's time 0,
// as long as their startup took in the first run. If they need longer, the brokers start later, and no clock jumps. A
// health check runs every 2 s by default. Progress deadlines start when all services are back. In generated plans,
// every second fault scenario targets a service. Brokers and services use only those virtual-time shortcuts that delay
// a thread by at most 20 ms. A node's image needs a shell only if its start command is a script.
//
// # Invariants
//
//   - a run depends only on its plan and on the files of the engine; the caches have what a run would make itself
//   - the processes run in events of the cluster's timeline, so every caller of a run drives them, too
//   - the goroutine that opens a run stays on its thread, and must also end the run
//
// Not here: what a plan needs of an engine (sim/cluster/plan), what the run learns of the brokers (observe).
package brokers
