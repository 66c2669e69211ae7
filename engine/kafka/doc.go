// Package kafka (internal) is the broker: one node that is a voter or an observer of the
// metadata quorum, stores partition replicas on its volumes and answers Kafka requests on
// two listeners.
//
// A Broker is an engine.Program. It boots by reading its volumes, registers with the
// active controller and follows the committed metadata image. It is unfenced after the
// logs of its partitions are recovered. Each API key has its own file, api_*.go. A
// request that has to wait (a produce for replicas, a fetch for bytes) is a small struct
// with a timer.
//
// # Differences from Apache Kafka
//
// docs/reference/kafka.md lists the differences that users are likely to meet. These are the remaining ones, and the
// details.
//
// Failure handling. These cases need an earlier loss, several crashes or a full cleaner map:
//
//   - After a truncation and two crashes, Kafka's stale high watermark checkpoint may expose uncommitted records.
//     Trial corrects the checkpoint.
//   - If a follower's log doesn't line up with the leader's after data loss, Kafka's follower lacks records or stays
//     out of the ISR. Trial's copies the whole log again.
//   - If a crash restores deleted records, Kafka's followers keep divergent records at those offsets. Trial's truncate
//     them.
//   - A cleaner that resumes mid-segment may treat committed transactions as aborted in Kafka, but not in Trial.
//   - A follower that gets an older leader epoch after an unregistered-leader appends it in Kafka. Trial's stays out
//     of the ISR.
//
// Damaged files:
//
//	file                              Kafka                                         Trial
//	leader-epoch-checkpoint           trusts it, so followers may truncate wrongly  rebuilds it
//	log-start-offset-checkpoint       trusts it, and may delete records             verifies it
//	recovery-point-offset-checkpoint  rereads all segments                          rereads those with no later producer snapshot
//	.index, .timeindex                checks only the last entry                    rebuilds them
//	a foreign .txnindex or .snapshot  uses them                                     rebuilds them
//	.log                              serves the damaged batch                      a follower refetches it; a leader serves it or
//	                                                                                returns CORRUPT_MESSAGE
//
// Controllers, groups and topics:
//
//   - A controller that resumes after a long pause fences the silent broker with the lowest id, and queued heartbeats
//     save the others. Kafka picks that broker by a hash.
//   - An OffsetCommit with oversized metadata creates an empty group on disk. Kafka keeps that group only in memory.
//   - In a group with both classic and KIP-848 members, a removed classic member gets an error if it returns and
//     claims its old partitions. Kafka accepts it.
//   - If one member requests range and another uniform, the group uses uniform. Kafka 4.4 keeps switching.
//   - A reassignment can be cancelled even if it replaced another one. With unclean.leader.election.enable=true, a new
//     replica of a leaderless partition is elected at once. Kafka waits until a broker is unfenced, or up to five
//     minutes.
//   - A broker sends transaction markers and AddPartitionsToTxn on one connection, so one can delay the other. Kafka
//     uses two.
//   - DeleteTopics returns results in request order. Kafka shuffles them.
//
// Share groups:
//
//   - ShareFetch stores acknowledgements before it fetches, so it can return records that the same request released.
//   - ShareFetch waits if the group's start offset is beyond the log end. Kafka returns an empty response at once.
//   - Closing a connection immediately closes all its share sessions.
//   - Only record bytes count toward consumer_byte_rate, and share groups have no metrics.
//
// File contents:
//
//   - bootstrap.checkpoint is read but never written. meta.properties has no timestamp comment. Checkpoint files list
//     partitions by name.
//   - The metadata log isn't deleted below a snapshot if it contains Kafka records that Trial only stores.
//   - A producer snapshot carries extra data after the part that Kafka reads: the last five batches of each producer
//     (Kafka: one), and transactions with uncommitted markers. After a restart Trial also keeps producers whose records
//     were all deleted.
//   - Compaction keeps an idempotent producer's last five batches without their records, and the first batch of each
//     leader epoch, so a broker that copies the log can detect retries and epoch starts.
//   - After an interrupted compaction the indexes are rebuilt. Kafka uses their .swap files.
//   - After a failed sync, the files .sync-failed and .rewrite make the next start rewrite all unsynced data, because
//     the page cache may show data that isn't on disk. Kafka ignores both files.
//   - kafka-dump-log.sh prints the same complaints as for Kafka's own files, such as "non-consecutive" for a later
//     segment.
//
// Metadata quorum:
//
//   - appliedOffset in quorum-state (always 0 in Kafka) is the end of the committed, durable metadata. A controller
//     with less after corruption can't be elected until it catches up, and a single controller doesn't start.
//   - With dynamic voters (KIP-853), quorum-state also lists them in lastVoters. Addresses in controller.quorum.voters
//     override those in the log, but aren't written there, because the data may be a copy.
//   - A voter that is being removed can be elected until the removal commits. In Kafka it can't, so removing one of two
//     voters can leave the quorum leaderless for good.
//   - A feature upgrade waits until every voter has registered, also with dynamic voters. UnregisterController needs
//     metadata.version 4.4-IV2.
//   - Without an authorizer, quotas and authentication, brokers forward requests without an Envelope.
//   - A broker reports cordoned.log.dirs only if the list is or was non-empty.
//
// Recovery:
//
//   - With trial.weaknesses.repaired, a leader with a corrupt batch leaves the ISR and copies the segment from another
//     replica, if one can lead.
//   - A follower also copies the whole log again if its compacted log is truncated.
//   - A log start offset from the checkpoint is used only if leader-epoch-checkpoint starts there, too. A damaged
//     auxiliary file never removes or hides records: the broker logs a warning and rewrites it.
//   - As in Kafka, a damaged quorum-state, meta.properties or partition.metadata stops the start, consumers skip a
//     missing segment, and a missing .kafka_cleanshutdown means an unclean shutdown. A partition with one replica may
//     then stay offline until an unclean election.
//   - The start fails if a voter's directory is missing or in use, if metadata.version is outside 4.0 to 4.4, or if the
//     log contains records from a newer Kafka. Quotas in existing data always apply.
//
// Configs:
//
//   - controller.quorum.append.linger.ms is ignored, and timeouts of 0 or less become 1 ms.
//     max.decompressed.message.bytes applies only to produced batches.
//   - Kafka writes a record for an unchanged broker config so that brokers reload files; Trial doesn't. A broker with a
//     JWKS endpoint starts without an expected audience and issuer, and ignores
//     sasl.oauthbearer.allow.unverified.audience and .issuer. listener.security.protocol.map is static, and the only
//     logger is root.
//   - With trial.await.topic.changes, an unresponsive broker adds half a second to a topic change, up to five seconds
//     in total. Metadata requests that create a topic return its partitions, the first FindCoordinator returns the
//     coordinator, followers fetch new partitions at once, and a login waits up to 100 ms for a new SCRAM user or
//     delegation token. The setting is off in simulations.
//   - trial.produce.pipelining doesn't apply with acks=0, client quotas or faults on demand. Neither it nor
//     trial.log.creation.batched changes when a record is acknowledged or synced.
//   - With trial.share.from.earliest, DescribeConfigs still shows latest.
//
// As in Kafka, a streams group can't change its topology or subscribe by pattern, only an empty group can change its
// protocol, and a member that loses the response with its new tasks gets them only with their next change.
//
// Resources and platforms:
//
//   - Records above 4 MiB uncompressed are validated as a stream, so a small batch can't use much memory. Brokers in
//     one process share the descriptor limit.
//   - On Windows a log directory goes offline if another process blocks a rename for 10s, and topics named like devices
//     (aux.log) stay offline. A replica move into a directory that collides by case is cancelled. "go test -tags
//     portable ./disk/osdisk" runs the disk suite on Linux with these platforms' restrictions.
//
// # Invariants
//
//   - a connection has one request in progress; responses leave in order
//   - a request's frame is released exactly once, when the response was sent and no log
//     still reads from the frame
//   - a partition directory belongs to one topic id forever; a directory with another id
//     is renamed as stray, never reused
//   - a partition is served only after its log is recovered and the committed image has
//     assigned a role to this broker
//   - a failed volume stays offline for the rest of the incarnation
//   - no bytes from a socket or a disk cause a panic
//
// Not here: the files of logs (plog), the rules for leaders and followers (replica), the
// quorum, the controller and the metadata image (control), consumer groups (group),
// transactions (txn), sockets and files (the host).
package kafka
