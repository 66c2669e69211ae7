package blame

import (
	"regexp"
	"slices"

	"trial/sim/service/promise"
)

// Behaviour is what a library does by its settings.
type Behaviour struct {
	Text    string
	options []option
	sources *regexp.Regexp // the names of files in the languages of the library
}

// isAutoCommit reports whether a behaviour is the automatic commit of a client, which most frameworks turn off.
func (b *Behaviour) isAutoCommit() bool { return b != nil && slices.Contains(b.options, autoCommit) }

// option is a setting as programs write it. Its fields are regular expressions, in which a dot stands for any separator or none.
type option struct {
	name         string
	wrong, right string // values that cause the behaviour, and that prevent it; without wrong ones, the name alone counts
}

type behaviours map[promise.Setting]Behaviour

func does(text string, options ...option) Behaviour { return Behaviour{Text: text, options: options} }

// The options that several libraries have.
var (
	autoCommit  = option{"enable.auto.commit", "true", "false"}
	offsetReset = option{"auto.offset.reset", "latest|largest|end", "earliest|smallest|beginning"}
	acks        = option{"acks", "0|1|leader|none", "all|-1"}
	idempotence = option{"enable.idempotence", "false", "true"}
	isolation   = option{"isolation.level", "read.uncommitted", "read.committed"}
)

// readMessage is the method of kafka-go that also commits.
var readMessage = option{name: "ReadMessage"}

// standard has the names of Apache Kafka. A library has these behaviours unless its row replaces them.
var standard = behaviours{
	promise.AutoCommit:              does("The client commits by itself what it has handed to your code (enable.auto.commit=true)", autoCommit),
	promise.ImplicitAcknowledgement: does("The next poll accepts all records of the previous one (share.acknowledgement.mode=implicit)", option{"share.acknowledgement.mode", "implicit", "explicit"}),
	promise.ResetToEnd:              does("The client skips to the end of a partition without a committed offset (auto.offset.reset=latest)", offsetReset),
	promise.WeakAcks:                does("The producer does not wait for all in-sync replicas (acks is not all)", acks),
	promise.NoIdempotence:           does("The producer retries without sequence numbers (enable.idempotence=false)", idempotence),
	promise.ReadUncommitted:         does("The client also reads aborted and open transactions (isolation.level=read_uncommitted)", isolation),
	promise.DeliveryTimeout:         does("The producer gives a record up after its retries, and reports that only in the result of the send"),
}

// library is a client or a framework.
type library struct {
	// names matches a name that it sends: its software, a default client id or an assignor. It also matches its classes.
	names   string
	sources string // the extensions of files that use it
	behaviours
}

const jvmSources = "java|kt|scala|groovy"

// libraries has each framework before the client that it uses.
var libraries = []library{
	{`^org\.springframework\.kafka\.`, jvmSources, behaviours{
		promise.AutoCommit: does("The container of Spring Kafka commits when the listener has returned. If that returns a future or a Mono, it commits when this has ended, even with an error", option{"ack.mode", "batch|record|time|count", "manual"}),
		promise.SkipAfterError: does("The error handler of Spring Kafka skips a record after its retries. DefaultErrorHandler makes ten attempts without a pause, unless it gets a BackOff",
			option{`new DefaultErrorHandler`, "", ".*unlimited"}),
	}},
	{`^org\.apache\.kafka\.streams\.|-StreamThread-|^stream$`, jvmSources, behaviours{
		promise.AutoCommit:     does("Kafka Streams commits the records that have passed the topology (commit.interval.ms), and waits for no other work"),
		promise.SkipAfterError: does("Kafka Streams skips a record if its exception handler continues (processing.exception.handler)", option{"(processing|deserialization).exception.handler", ".*continue.*", ".*fail.*"}),
		promise.NoTransactions: does("Kafka Streams writes outputs and offsets separately (processing.guarantee=at_least_once, the default; exactly_once_v2 joins them)",
			option{"processing.guarantee", "at.least.once", "exactly.once.*"}),
	}},
	{`^apache-kafka-java$`, jvmSources, behaviours{
		promise.AutoCommit: does("The Java client commits in poll and close what earlier polls have returned (enable.auto.commit=true, the default)", autoCommit),
		promise.ResetToEnd: does("The Java client skips to the end of a partition without a committed offset (auto.offset.reset=latest, the default)", offsetReset),
		promise.DeliveryTimeout: does("The Java client gives a record up after delivery.timeout.ms, and reports that only to the Future and the Callback of send",
			option{name: "delivery.timeout.ms"}),
	}},
	{`^faust`, "py", behaviours{
		promise.AutoCommit:      does("Faust acknowledges an event when the agent leaves it, and then commits it (unless the agent reads stream.noack())"),
		promise.SkipAfterError:  does("Faust acknowledges the event of an agent that crashes (unless the agent reads stream.noack())"),
		promise.ResetToEnd:      does("Faust skips to the end of a partition without a committed offset (consumer_auto_offset_reset=latest)", offsetReset),
		promise.NoTransactions:  does("Faust writes outputs and offsets separately (processing_guarantee=at_least_once, the default)", option{"processing.guarantee", "at.least.once", "exactly.once"}),
		promise.DeliveryTimeout: does("Faust gives a record up after producer_request_timeout, and reports that only to the future that send returns", option{name: "producer.request.timeout"}),
	}},
	{`^faststream`, "py", behaviours{
		promise.AutoCommit:     does("FastStream commits as the ack_policy of the subscriber says; with ACK_FIRST it does not wait for the handler", option{name: "ack.policy"}),
		promise.SkipAfterError: does("FastStream goes on after an exception, unless the ack_policy of the subscriber is NACK_ON_ERROR", option{"ack.policy", "ack.first|ack|reject.on.error", "nack.on.error"}),
	}},
	{`^aiokafka`, "py", behaviours{
		promise.AutoCommit:      does("aiokafka commits in the background what it has handed to your code (enable_auto_commit=True, the default)", autoCommit),
		promise.ResetToEnd:      does(`aiokafka skips to the end of a partition without a committed offset (auto_offset_reset="latest", the default)`, offsetReset),
		promise.DeliveryTimeout: does("aiokafka gives a record up after request_timeout_ms, and reports that only to the future that send returns", option{name: "request.timeout.ms"}),
	}},
	{`^kafka-python`, "py", behaviours{
		promise.AutoCommit:      does("kafka-python commits in poll and close what it has handed to your code (enable_auto_commit=True, the default)", autoCommit),
		promise.ResetToEnd:      does(`kafka-python skips to the end of a partition without a committed offset (auto_offset_reset="latest", the default)`, offsetReset),
		promise.DeliveryTimeout: does("kafka-python gives a record up after retries or delivery_timeout_ms, and reports that only to the future that send returns", option{name: "delivery.timeout.ms"}),
	}},
	{`^confluent-kafka-javascript`, "[cm]?[jt]s", behaviours{ // it has the interfaces of both KafkaJS and librdkafka
		promise.AutoCommit: does("The client commits by itself (autoCommit or enable.auto.commit); with eachMessage it waits only until that has returned", option{"auto.commit", "true", "false"}, option{name: "eachMessage"}),
	}},
	{`rdkafka|^confluent-kafka`, "py|[cm]?[jt]s|go|cs|rs|rb|php|c|cc|cpp", behaviours{
		promise.AutoCommit: does("librdkafka stores an offset when it hands the record to your code (enable.auto.offset.store=true), and commits it in the background (enable.auto.commit=true)",
			autoCommit, option{"enable.auto.offset.store", "true", "false"}),
		promise.ResetToEnd: does("librdkafka skips to the end of a partition without a committed offset (auto.offset.reset=latest, the default)", offsetReset),
		promise.DeliveryTimeout: does("librdkafka gives a record up after delivery.timeout.ms or message.timeout.ms, and reports that only to the delivery callback",
			option{name: "(delivery|message).timeout.ms"}),
	}},
	{`^kafkajs$|^RoundRobinAssigner$`, "[cm]?[jt]s", behaviours{
		promise.AutoCommit: does("KafkaJS commits when eachMessage or eachBatch has returned (autoCommit: true, the default), and waits for no promise that these do not await",
			option{"autoCommit", "true", "false"}, option{name: "each(Message|Batch)"}),
		promise.ResetToEnd:      does("KafkaJS skips to the end of a partition without a committed offset (fromBeginning: false, the default)", option{"fromBeginning", "false", "true"}),
		promise.NoIdempotence:   does("KafkaJS retries without sequence numbers (idempotent: false, the default)", option{"idempotent", "false", "true"}),
		promise.ReadUncommitted: does("KafkaJS also reads aborted and open transactions (readUncommitted: true)", option{"readUncommitted", "true", "false"}),
		promise.DeliveryTimeout: does("KafkaJS gives a record up after retry.retries, and reports that only to the promise that send returns"),
	}},
	{`^kgo$`, "go", behaviours{
		promise.AutoCommit:              does("franz-go commits in the background what earlier polls have returned (unless it has DisableAutoCommit or AutoCommitMarks)", option{name: "GreedyAutoCommit"}),
		promise.ImplicitAcknowledgement: does("franz-go accepts at the next poll each record that your code has not acknowledged"),
		promise.ResetToEnd:              does("franz-go skips to the end of a partition without a committed offset (ConsumeResetOffset or ConsumeStartOffset with AtEnd)", option{"Consume(Reset|Start)Offset", "AtEnd", "AtStart"}),
		promise.WeakAcks:                does("franz-go does not wait for all in-sync replicas (RequiredAcks is not AllISRAcks)", option{"RequiredAcks", "LeaderAck|NoAck", "AllISRAcks"}),
		promise.NoIdempotence:           does("franz-go retries without sequence numbers (DisableIdempotentWrite)", option{name: "DisableIdempotentWrite"}),
		promise.ReadUncommitted:         does("franz-go also reads aborted and open transactions (FetchIsolationLevel is not ReadCommitted)", option{"FetchIsolationLevel", "ReadUncommitted", "ReadCommitted"}),
		promise.DeliveryTimeout:         does("franz-go gives a record up after RecordDeliveryTimeout or RecordRetries, and reports that only to the promise of Produce", option{name: "Record(DeliveryTimeout|Retries)"}),
	}},
	{`^sarama$`, "go", behaviours{
		promise.AutoCommit:      does("sarama commits in the background the offsets that your code has marked (Consumer.Offsets.AutoCommit.Enable)", option{name: "Mark(Message|Offset)"}),
		promise.ResetToEnd:      does("sarama skips to the end of a partition without a committed offset (Consumer.Offsets.Initial is OffsetNewest, the default)", option{"Offsets.Initial", "OffsetNewest", "OffsetOldest"}),
		promise.WeakAcks:        does("sarama does not wait for all in-sync replicas (Producer.RequiredAcks is not WaitForAll)", option{"RequiredAcks", "WaitForLocal|NoResponse", "WaitForAll"}),
		promise.NoIdempotence:   does("sarama retries without sequence numbers (Producer.Idempotent is false, the default)", option{"Producer.Idempotent", "false", "true"}),
		promise.ReadUncommitted: does("sarama also reads aborted and open transactions (Consumer.IsolationLevel is not ReadCommitted)", isolation),
		promise.DeliveryTimeout: does("sarama gives a record up after Producer.Retry.Max, and reports that only in Errors() or the result of SendMessage", option{name: "Producer.Retry.Max"}),
	}},
	{`kafka-go`, "go", behaviours{
		promise.AutoCommit:      does("ReadMessage of kafka-go commits a record before your code has finished it (FetchMessage and CommitMessages do not)", readMessage),
		promise.ResetToEnd:      does("kafka-go skips to the end of a partition without a committed offset (StartOffset: LastOffset)", option{"StartOffset", "LastOffset", "FirstOffset"}),
		promise.WeakAcks:        does("kafka-go does not wait for all in-sync replicas (RequiredAcks is not RequireAll; a Writer has RequireNone by default)", option{"RequiredAcks", "RequireOne|RequireNone|0|1", "RequireAll|-1"}),
		promise.NoIdempotence:   does("kafka-go retries without sequence numbers (MaxAttempts), and has no idempotent producer"),
		promise.ReadUncommitted: does("kafka-go also reads aborted and open transactions (IsolationLevel is not ReadCommitted)", isolation),
		promise.DeliveryTimeout: does("kafka-go gives a record up after MaxAttempts, and with Async reports that only to Completion", option{"Async", "true", "false"}, option{name: "MaxAttempts"}),
	}},
}

// behaviour returns how the library of a machine has a setting, or nil. class is one of a framework that has acted, or "".
func (r *Run) behaviour(machine string, s promise.Setting, class string) *Behaviour {
	m, isService := r.Machines[machine]
	if !isService {
		return nil
	}
	names, sources := append([]string{class}, m.Clients...), ""
	found, known := standard[s]
	for _, l := range slices.Backward(libraries) {
		if !slices.ContainsFunc(names, regexp.MustCompile(l.names).MatchString) {
			continue
		}
		sources = l.sources
		if own, has := l.behaviours[s]; has {
			found, known = own, true
		}
	}
	if !known {
		return nil
	}
	found.sources = regexp.MustCompile(`\.(` + sources + `)$`)
	return &found
}
