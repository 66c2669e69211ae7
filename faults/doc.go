// Package faults describes what to break in a simulation, and when. A [Schedule] lists faults, each injected at a given
// time or when a trigger fires. The package parses ([Parse]) and prints schedules, generates random ones ([Draw], by
// swarm testing), applies them within a fault budget ([Apply]), and shrinks them. docs/reference/faults.md and
// service-faults.md list all faults.
//
// Tests need only [Action], [Actions], roles such as [Leader], [Fault], [Schedule] and [Parse]. The other names serve
// Trial's simulators, and may change.
//
// A schedule is written with one fault per line:
//
//	2.1s  kill leader of t-0 for 3s
//	2.3s  cut n1 | rest for 1.5s
//	4s    hold heartbeat from n2 for 12s
//	5s    late end-txn from clients after election of receiver for 6s
//
// Every fault includes its duration ("for 3s"), so any subset of a schedule is a valid schedule, and shrinking may
// remove any fault.
//
// Disk faults affect all disks of a node, or the volume in their target. Volumes have the same numbers as in traces and
// in the brokers' configuration, from 0:
//
//	5s    rot leader of t-0
//	6.2s  losedisk volume 1 of n2 for 4s
//
// A fault that targets a service may start or end at an injection point in that service, such as a commit or a line of
// code ([RequestFault]):
//
//	7s    kill service 1 after commit for 1s
//	9s    cut app-1 | db until line billing.py:41 within 5m
//
// # Triggers
//
// A fault may have a trigger instead of a time. A trigger stays valid when an engine change shifts the timing of
// events:
//
//	after 3 acks of t-0: kill leader of t-0 for 2s
//	after 5s, when n2 leads t-1: cut n2 | rest for 3s
//	when the ISR of t-0 is {n1, n2}, 0.002s later: power n1 for 1s
//	after 3 acks=1 acks of t-0, before the next high watermark move of t-0: kill leader of t-0 for 2s
//
// A trigger is a list of conditions. They must be met in order:
//
//	trigger   = [ "after" TIME "," ] condition { "," condition } [ "," "before the next" event ] ":"
//	condition = "after" COUNT event | "when" state | DURATION "later"
//	event     = NAME [ "of" PARTITION or NODE ] [ "on" BROKER ]
//	state     = BROKER "leads" PARTITION | BROKER "is controller" | PARTITION "has no leader"
//	          | "the ISR of" PARTITION "is {" BROKER "," ... "}"
//	          | "the high watermark of" PARTITION "reaches" OFFSET
//
// The names of events are the constants of type Happening, in the singular or the plural. Events are counted from the
// time at which their condition becomes active: from the start of the schedule, from TIME, or from the moment at which
// the previous condition was met. A state that already holds then meets its condition immediately. The first condition
// cannot be a duration.
//
// Parse also accepts "not before 5s" for "after 5s", "on ack 3 of t-0" for "after 3 acks of t-0", "before its high
// watermark moves", and {1, 2} for {n1, n2}. String prints none of these.
//
// The fault is injected directly after the simulation event that met the last condition, at the same time and before
// any other event. A simulation event is always processed completely. So when a leader has decided to send an
// acknowledgement, the response has not left the broker yet. To let the response pass, add a short duration to the
// trigger.
//
// "before the next E" ignores simulation events in which E happened, too. (With acks=all, the event that acknowledges
// also moves the high watermark.) If durations follow the last event of the trigger and E happens during them, the
// fault is skipped. A fault whose trigger does not occur is skipped, too.
//
// # Edge cases
//
// The manual shows each fault with an example. These are the details that it leaves out.
//
// Targets and classes. The number in "service 2" wraps around. An unknown message class is an error. "peer-answer"
// comes from the side that accepted the connection. A file with a temporary name, or one that awaits deletion, belongs
// to the same kind as the file itself. Text with spaces or a slash needs double quotes.
//
// Broker disks. rot and misdirect choose only places where a reader can detect the corruption. A broker that stops
// because of a disk fault restarts when the fault ends. A fault on a file kind or a timer class starts with the next
// such operation or timer, and its duration counts from there. It is skipped if there is none before all faults end.
//
// Dirty pages reach the disk every five minutes on Trial's own brokers, but every 35s on brokers run with --engine. So a
// power failure can lose older data on Trial's brokers.
//
// Clock skew. On a broker, a later clock fault replaces an earlier one. The checkers tolerate the largest skew in the
// plan, so a larger one that a test injects during the run is skipped. In simrun try, skew applies only to services,
// needs virtual time, is at most 24 hours, and survives a restart. A wait for an absolute time follows the step, as on
// Linux. A step can delay a client like a pause, so clock faults belong to the kind "crashes".
//
// Rolling restarts. roll stops the next node when the previous one is ready. For a broker it also waits until no
// partition would reject acks=all, ignoring partitions with no more replicas than min.insync.replicas. For a controller
// it waits until a majority of the others has caught up. The active controller goes last.
//
// Errors at a broker ("refuse ... at"). The request has no effect, except that produce gets REQUEST_TIMED_OUT and
// NOT_ENOUGH_REPLICAS_AFTER_APPEND after the append. The classes api-versions, describe-log-dirs and replication can't
// be refused. The class fetch covers consumers and followers, and only followers get OFFSET_OUT_OF_RANGE. The fault
// ends with the broker's process.
//
// Errors for a service ("refuse ... from"). The fault survives a restart of the service, but not of the broker. A
// request gets only errors that its fields allow: replication errors need acks=all, and NOT_COORDINATOR needs a
// transactional id. UNKNOWN_TOPIC_ID hits every partition of the topic. "refuse fetch of TOPIC" can also name brokers,
// which then lag in that topic. A "one-" fault longer than 20s only waits that long for its request, and the round ends
// soon after the request. The wait restarts if another such fault fires in its second half, so a service that exits on
// each error still gets them all. No fault scenario adds a throttle time. deny survives broker restarts; Go tests with
// users, ACLs or quotas use RemoveACL and RemoveUser instead.
//
// A service must survive UNKNOWN_TOPIC_OR_PARTITION for ListOffsets and OffsetForLeaderEpoch, and some denials of the
// permission to produce. Unknown topics in other requests only cause a warning.
//
// Database and HTTP errors. They spare the workload, probes, dependencies, and programs that never restart. A statement
// fails only if it could really get that error: deadlock hits writes, locking reads and COMMIT; read-only hits writes
// and locking reads; disk-full hits writes; conflict also hits COMMIT, and in Redis only EXEC after WATCH; the other
// errors hit reads and writes. "any" picks a common error. BEGIN, ROLLBACK, DDL and pings never fail. A Lua script gets
// the errors of the first write that it passes to redis.call, and counts as a read if Trial never saw its source. An
// HTTP error closes the connection, as a proxy would. Clients get five minutes to notice no-response. Fault scenarios
// only warn for conflict, and for 429 or 500 from your own service.
//
// Service volumes. A fault survives a restart, and is reported at the first operation that it affects; without one, it
// wasn't injected. During fulldisk, a write that partly fits is short, preallocated space stays writable, and deleting
// frees nothing. After failsync the data stays readable, but a power failure loses every page that wasn't written
// again. Memory-mapped files lose nothing.
//
// Injection points. Simulated plan clients have none. "after timeout" needs a wait of at least 0.2s. "after give-up"
// also fires after 3,000 calls, connections and log lines, to keep the run fast; the output of simtest.Live functions
// doesn't count. "before line" matches the end of a path, and stall then freezes exactly that thread, which in Node is
// the event loop. "until" works with kill, power, stop, pause, cut, clog, slow, refuse, deny, and a hold of a program's
// requests; "for" then sets a minimum duration. Such a hold ends with a connection reset, so the held requests never
// arrive.
//
// Late messages. The message arrives once the change is in the committed metadata, plus the delay after "by", and at
// the latest when the fault ends. Later messages on its connection wait, too. Without "after" it is only delayed. As
// with TCP, it still arrives if its sender exited, and is lost if its receiver exited. A restarted node is down for
// 0.1s, and registers only when its old session has expired. create-partitions adds a partition to each
// topic (up to four), create-topics adds a topic (up to two), and alter-configs changes index.interval.bytes.
//
// Backing services. A store-write is a statement that changes data or commits, an HTTP PUT, POST, PATCH or DELETE, or a
// gRPC call whose name doesn't look like a read (Get, Range). Trial can't see writes in TLS, in other protocols, or
// inside a gRPC stream. "conditional PUT" matches If-Match and If-None-Match. A store keeps all its files, even after
// power. Brokers accept stall and the injection points call, request, statement, output and timeout. Generated plans
// restart only stores with volumes, and spare those with "faults: false" (sim/cluster/situation/services.go).
//
// Workload events. With a single workload, distinct keys and no same-result guarantee, half of a burst goes to
// partition 0. Without a continuous topic workload, a burst adds 100 requests a second to each request workload without
// keys. After add-partitions, records go to all partitions in turn. The topics from add-topics get every second record,
// unless keys repeat or a guarantee concerns order, a deadline or a whole result; in Go tests they stay empty.
// oversized-record fills max.message.bytes, up to 16 MiB, and is 1.04 MB in Go tests. varied-record takes a path
// (items.0.price), a placeholder ({{ms}}) or (timestamp), and "in" selects a workload by topic or by quoted request. If
// the first round starts with roll-forward, services run their previous release until then. After a brief round Trial
// checks the guarantees, sends a last batch to see whether the services still work, and checks again.
//
// Time jumps. The first jump waits until the services are idle; then all clocks and {{time}} jump every eight seconds.
// Fault times, reports and --at don't count the jumps. Members stay in their groups, brokers close no idle connection
// or SASL session, and rdtsc doesn't jump. A database request in flight may time out. While a thread catches up on
// periodic work, as Java's scheduleAtFixedRate does, missing output gives no verdict. A record that retention or
// compaction removes before a commit passed it doesn't count as lost. same-result ignores what a jump or skew changes
// by itself, such as a date, so only other guarantees catch a bug that needs nothing but a jump. Go tests can't jump,
// because testing/synctest can't skip a timer.
//
// TCP timeouts. A tcp.timeout from Config.Plan applies to all runs. Keepalive closes a connection only while no data is
// unacknowledged. Go test functions have neither keepalive nor socket options. If a regression case or replay with a
// network partition or power failure passes, Trial reruns it with short-tcp-timeouts, so failures that need those still
// reproduce.
//
// Trigger timing. Committed metadata counts when the first broker applies it, and "leads" when the leader itself takes
// over. Without "of", a message may come from any node but a client. simrun shrink replaces a time by a trigger if the
// failure is then at least as frequent in three runs with other latencies, and lengthens the fault phase by 50 %.
//
// # Invariants
//
//   - Parse(s.String()) equals s
//   - applying a schedule makes no random choice: all were made when it was generated
//   - a fault is skipped and reported, never replaced, if the budget does not allow it, if no node has its role at that
//     time, or if its trigger does not occur
//
// Not here: finding the node of a role and killing nodes (World), corrupting disks (Disks), detecting trigger events
// (Watcher), which losses are allowed (checks/internal/whitebox/invariant).
package faults
