package blame

import (
	"regexp"
	"slices"

	"trial/sim/service/identity"
)

// advice tells the user how to fix a failure in the terms of one library.
//
// The run must show the behaviour: on the wire (acks, idempotence, the isolation level, an offset reset, transactions), in a stack
// (Spring Kafka), or as a commit that came before the work and from no line of the user. Several things can send such a commit, so
// that advice also needs a sign in the source.
//
// sarama and KafkaJS give a retry a new timestamp, so the wire does not tell their retries from those of the service. They get no
// advice about idempotence.
//
// Each row needs a case in tests/platforms/advice, in which following the advice makes the replay pass.
type advice struct {
	code    string // stable, for JSON
	library string
	setting identity.Setting
	text    string
	// sign must match a file that the service loaded, and against must match no line. Either may be empty.
	sign, against string
}

var allAdvice = []advice{
	{code: "spring-async-listener", library: spring, setting: identity.AutoCommit,
		text: "Spring Kafka commits when the listener returns. Wait for the work in the listener or, since Spring Kafka 3.2, return its CompletableFuture"},
	{code: "streams-exactly-once", library: streams, setting: identity.NoTransactions,
		text: "In Kafka Streams, set processing.guarantee=exactly_once_v2"},

	{code: "java-auto-commit", library: java, setting: identity.AutoCommit, sign: `\bKafkaConsumer(<.*>)?\(`,
		text: "The Java client auto-commits what earlier polls returned. Set enable.auto.commit=false, and commit after the work finishes"},
	{code: "java-implicit-acknowledgement", library: java, setting: identity.ImplicitAcknowledgement, sign: `\bKafkaShareConsumer(<.*>)?\(`,
		text: "By default, each poll of KafkaShareConsumer acknowledges the previous batch. Finish the work before the next poll"},
	{code: "java-offset-reset", library: java, setting: identity.ResetToEnd, text: "In the Java client, set auto.offset.reset=earliest"},
	{code: "java-acks", library: java, setting: identity.WeakAcks, text: "In the Java client, set acks=all"},
	{code: "java-idempotence", library: java, setting: identity.NoIdempotence, text: "In the Java client, set enable.idempotence=true, which needs acks=all"},
	{code: "java-isolation", library: java, setting: identity.ReadUncommitted, text: "In the Java client, set isolation.level=read_committed"},

	{code: "librdkafka-auto-commit", library: librdkafka, setting: identity.AutoCommit, sign: `(?s)(confluent.kafka|rdkafka).*Consumer\(`,
		text: "librdkafka auto-commits records as soon as poll returns them. Set enable.auto.commit=false, and commit after the work finishes"},
	{code: "librdkafka-offset-reset", library: librdkafka, setting: identity.ResetToEnd, text: "In librdkafka, set auto.offset.reset=earliest"},
	{code: "librdkafka-acks", library: librdkafka, setting: identity.WeakAcks, text: "In librdkafka, set acks=all"},
	{code: "librdkafka-idempotence", library: librdkafka, setting: identity.NoIdempotence, text: "In librdkafka, set enable.idempotence=true, which needs acks=all"},
	{code: "librdkafka-isolation", library: librdkafka, setting: identity.ReadUncommitted, text: "In librdkafka, set isolation.level=read_committed"},

	{code: "kafka-python-auto-commit", library: kafkaPython, setting: identity.AutoCommit, sign: `\bKafkaConsumer\(`,
		text: "kafka-python auto-commits what earlier polls returned. Set enable_auto_commit=False, and commit after the work finishes"},
	{code: "kafka-python-offset-reset", library: kafkaPython, setting: identity.ResetToEnd, text: `In kafka-python, set auto_offset_reset="earliest"`},
	{code: "kafka-python-acks", library: kafkaPython, setting: identity.WeakAcks, text: `In kafka-python, set acks="all"`},
	{code: "kafka-python-idempotence", library: kafkaPython, setting: identity.NoIdempotence,
		text: `In kafka-python 2.2 or newer, set enable_idempotence=True, which needs acks="all"`},
	{code: "kafka-python-isolation", library: kafkaPython, setting: identity.ReadUncommitted, text: `In kafka-python 2.2 or newer, set isolation_level="read_committed"`},

	{code: "aiokafka-auto-commit", library: aiokafka, setting: identity.AutoCommit, sign: `\bAIOKafkaConsumer\(`,
		text: "aiokafka auto-commits records as soon as your code receives them. Set enable_auto_commit=False, and commit after the work finishes"},
	{code: "aiokafka-offset-reset", library: aiokafka, setting: identity.ResetToEnd, text: `In aiokafka, set auto_offset_reset="earliest"`},
	{code: "aiokafka-acks", library: aiokafka, setting: identity.WeakAcks, text: `In aiokafka, set acks="all"`},
	{code: "aiokafka-idempotence", library: aiokafka, setting: identity.NoIdempotence, text: `In aiokafka, set enable_idempotence=True, which needs acks="all"`},
	{code: "aiokafka-isolation", library: aiokafka, setting: identity.ReadUncommitted, text: `In aiokafka, set isolation_level="read_committed"`},

	{code: "kafkajs-unawaited-work", library: kafkaJS, setting: identity.AutoCommit, sign: `\beach(Message|Batch)\b`,
		text: "KafkaJS commits when eachMessage or eachBatch returns, so that handler must await all work for its records"},
	{code: "kafkajs-offset-reset", library: kafkaJS, setting: identity.ResetToEnd, text: "In KafkaJS, subscribe with fromBeginning: true"},
	{code: "kafkajs-acks", library: kafkaJS, setting: identity.WeakAcks, text: "In KafkaJS, send with acks: -1"},
	{code: "kafkajs-isolation", library: kafkaJS, setting: identity.ReadUncommitted, text: "In KafkaJS, create the consumer with readUncommitted: false"},

	{code: "franz-go-auto-commit", library: franz, setting: identity.AutoCommit, sign: `\bkgo\.NewClient\(`, against: `DisableAutoCommit|AutoCommitMarks|GreedyAutoCommit`,
		text: "franz-go auto-commits what earlier polls returned. Use kgo.DisableAutoCommit(), and commit after the work finishes"},
	{code: "franz-go-offset-reset", library: franz, setting: identity.ResetToEnd, text: "In franz-go, replace AtEnd() with AtStart()"},
	{code: "franz-go-acks", library: franz, setting: identity.WeakAcks, text: "In franz-go, use kgo.RequiredAcks(kgo.AllISRAcks())"},
	{code: "franz-go-idempotence", library: franz, setting: identity.NoIdempotence, text: "In franz-go, remove kgo.DisableIdempotentWrite(), and use kgo.AllISRAcks()"},
	{code: "franz-go-isolation", library: franz, setting: identity.ReadUncommitted, text: "In franz-go, use kgo.FetchIsolationLevel(kgo.ReadCommitted())"},

	{code: "sarama-offset-reset", library: sarama, setting: identity.ResetToEnd, text: "In sarama, set Consumer.Offsets.Initial = sarama.OffsetOldest"},
	{code: "sarama-acks", library: sarama, setting: identity.WeakAcks, text: "In sarama, set Producer.RequiredAcks = sarama.WaitForAll"},
	{code: "sarama-isolation", library: sarama, setting: identity.ReadUncommitted, text: "In sarama, set Consumer.IsolationLevel = sarama.ReadCommitted"},

	// No setting of kafka-go skips aborted records or makes retries idempotent; see package known.
	{code: "kafka-go-read-message", library: kafkaGo, setting: identity.AutoCommit, sign: `\.ReadMessage\(`, against: `\.(FetchMessage|CommitMessages)\(`,
		text: "kafka-go's ReadMessage commits a record before it returns. Use FetchMessage, and call CommitMessages after the work finishes"},
	{code: "kafka-go-offset-reset", library: kafkaGo, setting: identity.ResetToEnd, text: "In kafka-go, set StartOffset: kafka.FirstOffset"},
	{code: "kafka-go-acks", library: kafkaGo, setting: identity.WeakAcks, text: "In kafka-go, set RequiredAcks: kafka.RequireAll"},
}

// companions are the libraries that may run beside one without casting doubt on its advice. Spring Kafka passes the settings of the
// Java client on, whereas Kafka Streams overrides some.
var companions = map[string]string{spring: java, java: spring, streams: java}

// adviceFor returns the advice for a machine that uses some libraries, or nil. Any other library on the machine may be the one that
// acted, or may hide the setting behind its own.
func adviceFor(used []string, s identity.Setting) *advice {
	for i, a := range allAdvice {
		isOther := func(id string) bool { return id != a.library && id != companions[a.library] }
		if a.setting == s && slices.Contains(used, a.library) && !slices.ContainsFunc(used, isOther) {
			return &allAdvice[i]
		}
	}
	return nil
}

// fits reports whether the source supports the advice, which may be nil.
func (a *advice) fits(p Project) bool {
	if a == nil || a.against != "" && p.hasCode(regexp.MustCompile(a.against)) {
		return false
	}
	return a.sign == "" || p.hasCode(regexp.MustCompile(a.sign))
}

// Shown returns the finding as a report shows it, or false if nothing is left. Without advice, the lines with a setting only
// identify a baseline entry: the run does not show that they are the cause.
func (f Finding) Shown() (Finding, bool) {
	if !f.isAdvised {
		f.Places = slices.DeleteFunc(slices.Clone(f.Places), func(p Place) bool { return p.Role == Setting })
	}
	return f, f.Text != ""
}
