package blame

import (
	"maps"
	"regexp"
	"slices"

	"trial/sim/service/identity"
)

// Behaviour is what a library does by its settings.
type Behaviour struct {
	options []Option
	advice  *advice        // nil if none fits the run
	sources *regexp.Regexp // the names of files in the languages of the library
}

// isAutoCommit reports whether a behaviour is the automatic commit of a client, which most frameworks turn off.
func (b *Behaviour) isAutoCommit() bool { return b != nil && slices.Contains(b.options, autoCommit) }

// Option is a setting as programs write it. Its fields are regular expressions, in which a dot stands for any separator or none.
type Option struct {
	Name         string
	Wrong, Right string // values that cause the behaviour, and that prevent it; without wrong ones, the name alone counts
}

// behaviours has the options that control each behaviour. A behaviour may have none.
type behaviours map[identity.Setting][]Option

// The options that several libraries have.
var (
	autoCommit  = Option{"enable.auto.commit", "true", "false"}
	offsetReset = Option{"auto.offset.reset", "latest|largest|end", "earliest|smallest|beginning"}
	acks        = Option{"acks", "0|1|leader|none", "all|-1"}
	idempotence = Option{"enable.idempotence", "false", "true"}
	isolation   = Option{"isolation.level", "read.uncommitted", "read.committed"}
)

// readMessage is the method of kafka-go that also commits.
var readMessage = Option{Name: "ReadMessage"}

// standard has the names of Apache Kafka. A library has these behaviours unless its row replaces them.
var standard = behaviours{
	identity.AutoCommit:              {autoCommit},
	identity.ImplicitAcknowledgement: {{"share.acknowledgement.mode", "implicit", "explicit"}},
	identity.ResetToEnd:              {offsetReset},
	identity.WeakAcks:                {acks},
	identity.NoIdempotence:           {idempotence},
	identity.ReadUncommitted:         {isolation},
	identity.DeliveryTimeout:         {},
}

// library is a client or a framework.
type library struct {
	id string
	// names matches a name that it sends: its software, a default client id or an assignor. It also matches its classes.
	names   string
	sources string // the extensions of files that use it
	behaviours
}

const jvmSources = "java|kt|scala|groovy"

// The libraries that have advice.
const (
	spring, streams, java             = "Spring Kafka", "Kafka Streams", "the Java client"
	aiokafka, kafkaPython, librdkafka = "aiokafka", "kafka-python", "librdkafka"
	franz, sarama, kafkaGo, kafkaJS   = "franz-go", "sarama", "kafka-go", "KafkaJS"
)

// libraries has each framework before the client that it uses. Baseline entries store the lines that these options match, so a
// change here can invalidate released baselines. That includes the rows without advice, whose lines no report shows.
var libraries = []library{
	{spring, `^org\.springframework\.kafka\.`, jvmSources, behaviours{
		identity.AutoCommit:     {{"ack.mode", "batch|record|time|count", "manual"}},
		identity.SkipAfterError: {{`new DefaultErrorHandler`, "", ".*unlimited"}},
	}},
	{streams, `^org\.apache\.kafka\.streams\.|-StreamThread-|^stream$`, jvmSources, behaviours{
		identity.AutoCommit:     {},
		identity.SkipAfterError: {{"(processing|deserialization).exception.handler", ".*continue.*", ".*fail.*"}},
		identity.NoTransactions: {{"processing.guarantee", "at.least.once", "exactly.once.*"}},
	}},
	{java, `^apache-kafka-java$`, jvmSources, behaviours{
		identity.AutoCommit:      {autoCommit},
		identity.ResetToEnd:      {offsetReset},
		identity.DeliveryTimeout: {{Name: "delivery.timeout.ms"}},
	}},
	{"Faust", `^faust`, "py", behaviours{
		identity.AutoCommit:      {},
		identity.SkipAfterError:  {},
		identity.ResetToEnd:      {offsetReset},
		identity.NoTransactions:  {{"processing.guarantee", "at.least.once", "exactly.once"}},
		identity.DeliveryTimeout: {{Name: "producer.request.timeout"}},
	}},
	{"FastStream", `^faststream`, "py", behaviours{
		identity.AutoCommit:     {{Name: "ack.policy"}},
		identity.SkipAfterError: {{"ack.policy", "ack.first|ack|reject.on.error", "nack.on.error"}},
	}},
	{aiokafka, `^aiokafka`, "py", behaviours{
		identity.AutoCommit:      {autoCommit},
		identity.ResetToEnd:      {offsetReset},
		identity.DeliveryTimeout: {{Name: "request.timeout.ms"}},
	}},
	{kafkaPython, `^kafka-python`, "py", behaviours{
		identity.AutoCommit:      {autoCommit},
		identity.ResetToEnd:      {offsetReset},
		identity.DeliveryTimeout: {{Name: "delivery.timeout.ms"}},
	}},
	{"confluent-kafka-javascript", `^confluent-kafka-javascript`, "[cm]?[jt]s", behaviours{ // it has the interfaces of both KafkaJS and librdkafka
		identity.AutoCommit: {{"auto.commit", "true", "false"}, {Name: "eachMessage"}},
	}},
	{librdkafka, `rdkafka|^confluent-kafka`, "py|[cm]?[jt]s|go|cs|rs|rb|php|c|cc|cpp", behaviours{
		identity.AutoCommit:      {autoCommit, {"enable.auto.offset.store", "true", "false"}},
		identity.ResetToEnd:      {offsetReset},
		identity.DeliveryTimeout: {{Name: "(delivery|message).timeout.ms"}},
	}},
	{kafkaJS, `^kafkajs$|^RoundRobinAssigner$`, "[cm]?[jt]s", behaviours{
		identity.AutoCommit:      {{"autoCommit", "true", "false"}, {Name: "each(Message|Batch)"}},
		identity.ResetToEnd:      {{"fromBeginning", "false", "true"}},
		identity.NoIdempotence:   {{"idempotent", "false", "true"}},
		identity.ReadUncommitted: {{"readUncommitted", "true", "false"}},
		identity.DeliveryTimeout: {},
	}},
	{franz, `^kgo$`, "go", behaviours{
		identity.AutoCommit:              {{Name: "GreedyAutoCommit"}},
		identity.ImplicitAcknowledgement: {},
		identity.ResetToEnd:              {{"Consume(Reset|Start)Offset", "AtEnd", "AtStart"}},
		identity.WeakAcks:                {{"RequiredAcks", "LeaderAck|NoAck", "AllISRAcks"}},
		identity.NoIdempotence:           {{Name: "DisableIdempotentWrite"}},
		identity.ReadUncommitted:         {{"FetchIsolationLevel", "ReadUncommitted", "ReadCommitted"}},
		identity.DeliveryTimeout:         {{Name: "Record(DeliveryTimeout|Retries)"}},
	}},
	{sarama, `^sarama$`, "go", behaviours{
		identity.AutoCommit:      {{Name: "Mark(Message|Offset)"}},
		identity.ResetToEnd:      {{"Offsets.Initial", "OffsetNewest", "OffsetOldest"}},
		identity.WeakAcks:        {{"RequiredAcks", "WaitForLocal|NoResponse", "WaitForAll"}},
		identity.NoIdempotence:   {{"Producer.Idempotent", "false", "true"}},
		identity.ReadUncommitted: {isolation},
		identity.DeliveryTimeout: {{Name: "Producer.Retry.Max"}},
	}},
	{kafkaGo, `kafka-go`, "go", behaviours{
		identity.AutoCommit:      {readMessage},
		identity.ResetToEnd:      {{"StartOffset", "LastOffset", "FirstOffset"}},
		identity.WeakAcks:        {{"RequiredAcks", "RequireOne|RequireNone|0|1", "RequireAll|-1"}},
		identity.NoIdempotence:   {},
		identity.ReadUncommitted: {isolation},
		identity.DeliveryTimeout: {{"Async", "true", "false"}, {Name: "MaxAttempts"}},
	}},
}

// Options returns all that Trial looks for in sources. Some appear several times.
func Options() (all []Option) {
	for _, l := range append(slices.Clip(libraries), library{behaviours: standard}) {
		for _, setting := range slices.Sorted(maps.Keys(l.behaviours)) {
			all = append(all, l.behaviours[setting]...)
		}
	}
	return all
}

// behaviour returns how the library of a machine has a setting, or nil. class is one of a framework that has acted, or "".
func (r *Run) behaviour(machine string, s identity.Setting, class string) *Behaviour {
	m, isService := r.Machines[machine]
	if !isService {
		return nil
	}
	names, sources := append([]string{class}, m.Clients...), ""
	options, known := standard[s]
	var used []string
	for _, l := range slices.Backward(libraries) {
		if !slices.ContainsFunc(names, regexp.MustCompile(l.names).MatchString) {
			continue
		}
		used, sources = append(used, l.id), l.sources
		if own, has := l.behaviours[s]; has {
			options, known = own, true
		}
	}
	if !known {
		return nil
	}
	return &Behaviour{options: options, advice: adviceFor(used, s), sources: regexp.MustCompile(`\.(` + sources + `)$`)}
}
