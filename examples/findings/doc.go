// Package findings has the pipelines with which docs/findings.md has tried released libraries and frameworks.
// tests/detection/findings repeats each finding of findings.txt.
//
// # The guarantees that the findings violate
//
//   - aiokafka: its example "Transactional Consume-Process-Produce". OffsetFetch also ends at version 3
//     (protocol/commit.py:269), which can't ask for stable offsets. A rebalance during a transaction can be enough. One
//     transactional id per input partition wasn't tried.
//   - Bytewax: the docstring of KafkaSink ("can support at-least-once processing").
//   - Debezium: connection.restart.on.errors. The retry (DefaultRecordWriter.java:253, added by pull request 6754) uses
//     the task's only session (JdbcSinkConnectorTask.java:129). The pipeline uses Kafka Connect 4.4.0, PostgreSQL (not
//     as root in real time), Hibernate 7.4.10 instead of 7.2.6, and a higher flush.max.retries.
//   - FastStream: AckPolicy.NACK_ON_ERROR reprocesses a failed message. The cause is in aiokafka 0.15.0
//     (producer/message_accumulator.py:538). Trial can't revoke a permission on Apache Kafka, so it couldn't confirm
//     the failure there.
//   - faust-streaming: the default processing_guarantee is at_least_once. The error only reaches the future that send
//     returns (topics.py:473); an agent that awaits that future too wasn't tried.
//   - kafka-go: Brokers is "the list of broker addresses used to connect to the kafka cluster" (reader.go:353). The
//     second stall needs a logger that blocks for 30s (reader.go:337); with -e BLOCK=0s the same faults pass.
//   - kafka-python: the sender logs that it is "going to back off and retry".
//   - KafkaJS: send waits for all in-sync replicas by default. Its page "Transactions" promises exactly-once processing
//     with one transactional id per input partition, but TxnOffsetCommit has no generation
//     (src/producer/eosManager/index.js:401).
//   - Kombu: the docstrings of Message.ack ("this message") and publish ("if the connection is lost"). The Kafka
//     transport states no guarantee of its own.
//   - kstreams: the section "Manual commit" of its manual.
//   - librdkafka: INTRODUCTION.md ("will automatically try to recover from all errors") and rdkafka.h ("maximum time
//     allowed"). confluent-kafka 2.16.2 contains librdkafka 2.16.0; line numbers are from 2.15.0.
//   - Pathway: the page "Persistence" of its user guide. The line number is from the source after 0.32.1.
//   - Platformatic: the transactionalId "should be stable across application restarts".
//   - Reactor Kafka: the example "Reactive pipeline with Kafka source and sink" (CommittableBatch.java:61 in 1.4). -e
//     DEFERRED=100 sets maxDeferredCommits.
//   - Spring Kafka: recovery of a failed future "depends on the container error handler". A review of pull request 2996
//     questions the acknowledgement. -e LISTENER=blocking passes.
//   - Streamz: from_kafka_batched commits to "guarantee at-least-once" processing (sources.py:626).
//   - Watermill: it "is built with at-least-once delivery semantics". The line is from watermill-kafka 3.1.2; -e
//     ACKS=all passes.
//
// The commands for Bytewax, faust-streaming, kombu-publish and Spring Kafka lower the send timeout to 10s (from 300s,
// 1,200s, 300s and 120s).
//
// Many passes warn about malformed input, which the pipelines don't handle. Two other warnings show documented
// behaviour: Flink 2.2.1 (connector 5.0.0) loses records if it is down for longer than transaction.timeout.ms, and
// Spring Kafka 4.2.0 stops a listener after an authorization error unless authExceptionRetryInterval is set.
package findings
