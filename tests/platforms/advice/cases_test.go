package advice

// scenario is a guarantee, and the faults under which a bug breaks it.
type scenario struct{ promise, faults string }

var (
	killAfterCommit  = scenario{"at-least-once", "1s kill app-1 after commit for 1s"}
	killBeforeCommit = scenario{"once", "1s kill app-1 before commit for 1s"}
	newPartitions    = scenario{"at-least-once", "0s add-partitions; 1s kill app-1 for 3s"}
	isolatedLeader   = scenario{"at-least-once", "1s cut leader of invoices-0 | rest for 15s"}
	failedAppend     = scenario{"once", "1s refuse one-produce-answer from app-1 with NOT_ENOUGH_REPLICAS_AFTER_APPEND for 5s"}
	abortedRecord    = scenario{"at-least-once", "1s aborted-record"}
)

// adviceCase puts a bug into a correct service, and then fixes it as the advice says.
type adviceCase struct {
	code, source string
	scenario
	says string // the words of the advice that the fix follows
	// bug and fix are replacements in the correct source; see service.write. Most fixes just restore that source.
	bug, fix []string
}

func edits(pairs ...string) []string { return pairs }

const (
	java, spring                      = "java/Billing.java", "java/Listening.java"
	librdkafka, kafkaPython, aiokafka = "python/with_librdkafka.py", "python/with_kafka_python.py", "python/with_aiokafka.py"
	franz, sarama, kafkaGo            = "go/franz/main.go", "go/sarama/main.go", "go/kafkago/main.go"
	kafkaJS                           = "node/billing.cjs"
)

// The edits that several cases share.
var (
	unawaitedSend = edits(".join();", ";")
	weakPython    = edits(`acks="all"`, "acks=1", "enable_idempotence=True", "enable_idempotence=False")
	plainPython   = edits("enable_idempotence=True", "enable_idempotence=False")
	plainJava     = edits(`"enable.idempotence", true`, `"enable.idempotence", false`)
	plainRdkafka  = edits(`"enable.idempotence": True`, `"enable.idempotence": False`)
	plainKafkaJS  = edits("idempotent: true", "")
	plainFranz    = edits("kgo.AllISRAcks()),", "kgo.AllISRAcks()),\nkgo.DisableIdempotentWrite(),")
	plainSarama   = edits("config.Producer.Idempotent = true", "")
)

// cases has one for each code in sim/service/blame/advice.go; a unit test there checks that.
var cases = []adviceCase{
	{"spring-async-listener", spring, killAfterCommit, "Wait for the work in the listener", unawaitedSend, nil},
	{"spring-async-listener", spring, killAfterCommit, "since Spring Kafka 3.2, return its CompletableFuture", unawaitedSend,
		edits("void bill", "java.util.concurrent.CompletableFuture<Void> bill", "invoices.send", "return invoices.send", ".join();", ".thenRun(() -> {});")},
	{"streams-exactly-once", "java/Streaming.java", killBeforeCommit, "processing.guarantee=exactly_once_v2", edits("exactly_once_v2", "at_least_once"), nil},

	{"java-auto-commit", java, killAfterCommit, "enable.auto.commit=false, and commit after the work",
		edits(`config.put("enable.auto.commit", false);`, "", "for (var result : sent) result.get();", "", "orders.commitSync();", ""), nil},
	{"java-implicit-acknowledgement", "java/Sharing.java", killAfterCommit, "before the next poll", edits("for (var result : sent) result.get();", ""), nil},
	{"java-offset-reset", java, newPartitions, "auto.offset.reset=earliest", edits(`config.put("auto.offset.reset", "earliest");`, ""), nil},
	{"java-acks", java, isolatedLeader, "acks=all", append(edits(`"all"`, `"1"`), plainJava...), plainJava},
	{"java-idempotence", java, failedAppend, "enable.idempotence=true", plainJava, nil},
	{"java-isolation", java, abortedRecord, "isolation.level=read_committed", edits(`config.put("isolation.level", "read_committed");`, ""), nil},

	{"librdkafka-auto-commit", librdkafka, killAfterCommit, "enable.auto.commit=false, and commit after the work",
		edits(`"enable.auto.commit": False,`, "", "invoices.flush()", "invoices.poll(0)", "orders.commit(order)", ""), nil},
	{"librdkafka-offset-reset", librdkafka, newPartitions, "auto.offset.reset=earliest", edits(`"auto.offset.reset": "earliest",`, ""), nil},
	{"librdkafka-acks", librdkafka, isolatedLeader, "acks=all", append(edits(`"all"`, "1"), plainRdkafka...), plainRdkafka},
	{"librdkafka-idempotence", librdkafka, failedAppend, "enable.idempotence=true", plainRdkafka, nil},
	{"librdkafka-isolation", librdkafka, abortedRecord, "isolation.level=read_committed", edits("read_committed", "read_uncommitted"), nil},

	{"kafka-python-auto-commit", kafkaPython, killAfterCommit, "enable_auto_commit=False, and commit after the work",
		edits("enable_auto_commit=False,", "", "result.get()", "pass", "orders.commit()", ""), nil},
	{"kafka-python-offset-reset", kafkaPython, newPartitions, `auto_offset_reset="earliest"`, edits(`auto_offset_reset="earliest",`, ""), nil},
	{"kafka-python-acks", kafkaPython, isolatedLeader, `acks="all"`, weakPython, plainPython},
	{"kafka-python-idempotence", kafkaPython, failedAppend, "enable_idempotence=True", plainPython, nil},
	{"kafka-python-isolation", kafkaPython, abortedRecord, `isolation_level="read_committed"`, edits(`isolation_level="read_committed",`, ""), nil},

	{"aiokafka-auto-commit", aiokafka, scenario{"at-least-once", "11s kill app-1 after commit for 1s"}, "enable_auto_commit=False, and commit after the work",
		edits("enable_auto_commit=False,", "", "await orders.commit()", ""), nil},
	{"aiokafka-offset-reset", aiokafka, newPartitions, `auto_offset_reset="earliest"`, edits(`auto_offset_reset="earliest",`, ""), nil},
	{"aiokafka-acks", aiokafka, isolatedLeader, `acks="all"`, weakPython, plainPython},
	{"aiokafka-idempotence", aiokafka, failedAppend, "enable_idempotence=True", plainPython, nil},
	{"aiokafka-isolation", aiokafka, abortedRecord, `isolation_level="read_committed"`, edits(`isolation_level="read_committed",`, ""), nil},

	{"kafkajs-unawaited-work", kafkaJS, killAfterCommit, "must await", edits("await bill", "bill"), nil},
	{"kafkajs-offset-reset", kafkaJS, newPartitions, "fromBeginning: true", edits(", fromBeginning: true", ""), nil},
	{"kafkajs-acks", kafkaJS, isolatedLeader, "acks: -1", append(edits("acks: -1", "acks: 1"), plainKafkaJS...), plainKafkaJS},
	{"kafkajs-isolation", kafkaJS, abortedRecord, "readUncommitted: false", edits("readUncommitted: false", "readUncommitted: true"), nil},

	{"franz-go-auto-commit", franz, killAfterCommit, "kgo.DisableAutoCommit(), and commit after the work",
		edits("kgo.DisableAutoCommit(),", "", "must(client.Flush(ctx))", "", "must(client.CommitRecords(ctx, orders...))", ""), nil},
	{"franz-go-offset-reset", franz, newPartitions, "with AtStart()", edits("AtStart", "AtEnd"), nil},
	{"franz-go-acks", franz, isolatedLeader, "kgo.AllISRAcks()", edits("kgo.AllISRAcks()),", "kgo.LeaderAck()),\nkgo.DisableIdempotentWrite(),"), plainFranz},
	{"franz-go-idempotence", franz, failedAppend, "remove kgo.DisableIdempotentWrite()", plainFranz, nil},
	{"franz-go-isolation", franz, abortedRecord, "kgo.ReadCommitted()", edits("kgo.FetchIsolationLevel(kgo.ReadCommitted()),", ""), nil},

	{"sarama-offset-reset", sarama, newPartitions, "sarama.OffsetOldest", edits("config.Consumer.Offsets.Initial = sarama.OffsetOldest", ""), nil},
	{"sarama-acks", sarama, isolatedLeader, "sarama.WaitForAll", append(edits("config.Producer.RequiredAcks = sarama.WaitForAll", ""), plainSarama...), plainSarama},
	{"sarama-isolation", sarama, abortedRecord, "sarama.ReadCommitted", edits("config.Consumer.IsolationLevel = sarama.ReadCommitted", ""), nil},

	{"kafka-go-read-message", kafkaGo, killAfterCommit, "Use FetchMessage, and call CommitMessages after the work",
		edits("FetchMessage", "ReadMessage", "must(orders.CommitMessages(ctx, order))", ""), nil},
	{"kafka-go-offset-reset", kafkaGo, newPartitions, "kafka.FirstOffset", edits("FirstOffset", "LastOffset"), nil},
	{"kafka-go-acks", kafkaGo, isolatedLeader, "kafka.RequireAll", edits("RequireAll", "RequireOne"), nil},
}

// unavoidable has the failures that no setting of their library prevents.
var unavoidable = []adviceCase{
	{code: "kafka-go-read-uncommitted", source: kafkaGo, scenario: abortedRecord, says: "kafka-go issue 1332", bug: edits("ReadCommitted", "ReadUncommitted")},
	{code: "kafka-go-read-committed", source: kafkaGo, scenario: abortedRecord, says: "kafka-go issue 1332"},
	{code: "kafka-go-retry", source: kafkaGo, scenario: failedAppend, says: "no idempotent producer", bug: edits("Key: order.Key", "Time: order.Time, Key: order.Key")},
}
