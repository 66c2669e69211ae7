// Package firstrun (internal) asks a described engine what it offers, in a short run before all others. Plans then use only that.
//
// The result isn't cached, because any file that the broker reads may have changed.
//
// # What it probes
//
//   - Whether the nodes form one cluster. If only one node works, plans with more are rejected. With services,
//     generated plans create their topics after the time that the nodes took to find each other.
//   - Which advertised API versions work. Clients fall back to a lower version if one fails.
//   - Whether idempotence, groups, static members, KIP-848 groups and transactions work. A group member joins,
//     heartbeats, commits and reads its offset; LeaveGroup isn't tried. A transaction commits or aborts with a
//     partition, and for exactly-once commits with an offset. Each is retried for 60 s of virtual time, with a 30 s
//     request timeout.
//   - Which admin APIs are advertised. They aren't called, so one that always fails isn't reported as broken.
//   - Which partition counts, replica counts and topic configs the broker accepts.
//   - Whether any request auto-creates the topics that it names. Clients then wait until the plan's topics exist.
//   - Which codecs work, whether acks=0 works, and the shortest accepted session timeout among 6, 10, 30 and 45 s.
//     UNKNOWN_SERVER_ERROR counts as a rejection only after several attempts.
//   - When a silent KIP-848 member expires. The client that tests expiry stays silent for that long, and its plan is
//     longer. Above 60 s, a note says that no member expires.
//   - Whether the broker rejects a wrong checksum. If it accepts the batch or exits, no fault corrupts a batch.
//   - Whether a fetch waits for records. If it doesn't, or waits for each partition in turn, consumers ask for no wait,
//     and the network delays a repeated fetch by 400 ms.
//   - How long startup, an acknowledgement and a failover take, so that plans allow for them. To time the failover, the
//     run ends by pausing one leader.
//
// # Disabled features
//
// Kafka itself advertises some disabled features, so these errors mean "disabled", not "broken":
//
//	idempotence                 UNSUPPORTED_FOR_MESSAGE_FORMAT
//	groups                      INVALID_SESSION_TIMEOUT for every session timeout that Trial tries
//	static-members              UNSUPPORTED_VERSION
//	consumer-protocol           UNSUPPORTED_VERSION, UNSUPPORTED_ASSIGNOR
//	transactions, exactly-once  INVALID_TRANSACTION_TIMEOUT for a 10 s timeout
//	topic-creation              POLICY_VIOLATION
//
// An API version is broken if it twice gets no readable response while an older one works.
//
// # Invariants
//
//   - the run has a fixed seed, so one engine always gives the same plan.Offer, and a seed the same plan
//   - it checks no guarantee: it fails only if no plan could work
//   - a feature that is announced and fails is in Offer.Broken, unless Kafka can refuse it in the same way when it is turned off
//
// Not here: what a plan does without a feature (sim/cluster/plan), the requests that simrun check sends, too (client/ask).
package firstrun
