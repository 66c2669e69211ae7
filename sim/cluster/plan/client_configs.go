package plan

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/client"
	"trial/clock"
	"trial/internal/data/xslices"
)

// clientConfig is a config of a client with Kafka's name.
type clientConfig struct {
	name string
	want string // valid values
	set  func(value string) bool
}

// setClientConfigs applies the settings of an action to configs. own are the names of the action's other settings.
func setClientConfigs(settings []Setting, known []clientConfig, own []string) error {
	for _, s := range settings {
		if slices.Contains(own, s.Key) {
			continue
		}
		i := slices.IndexFunc(known, func(c clientConfig) bool { return c.name == s.Key })
		if i < 0 {
			names := slices.Concat(own, configNames(known))
			return fmt.Errorf("unknown setting %s; known are %s", s.Key, strings.Join(names, ", "))
		}
		if c := &known[i]; !c.set(s.Value) {
			return fmt.Errorf("%s=%s: it must be %s", s.Key, s.Value, c.want)
		}
	}
	return nil
}

func configNames(list []clientConfig) []string {
	return xslices.Map(list, func(c clientConfig) string { return c.name })
}

func msConfig(name string, to *clock.Duration) clientConfig {
	return clientConfig{name, "a number of milliseconds", func(v string) bool {
		n, err := strconv.ParseInt(v, 10, 64)
		*to = clock.Ms(n)
		return err == nil && n >= 0
	}}
}

func intConfig[T int | int32](name string, to *T) clientConfig {
	return clientConfig{name, "a whole number", func(v string) bool {
		n, err := strconv.ParseInt(v, 10, 32)
		*to = T(n)
		return err == nil
	}}
}

func boolConfig(name string, to *bool) clientConfig {
	return oneOf(name, to, []string{"true", "false"}, []bool{true, false})
}

func textConfig(name string, to *string) clientConfig {
	return clientConfig{name, "a text", func(v string) bool { *to = v; return v != "" }}
}

// oneOf is a config whose values have names.
func oneOf[T any](name string, to *T, names []string, values []T) clientConfig {
	return clientConfig{name, "one of " + strings.Join(names, ", "), func(v string) bool {
		i := slices.Index(names, v)
		if i >= 0 {
			*to = values[i]
		}
		return i >= 0
	}}
}

// commonConfigs are the configs that all clients have.
func commonConfigs(c *client.Config) []clientConfig {
	return []clientConfig{
		{"bootstrap.servers", "a list such as n1:9092,n2:9092", func(v string) bool {
			c.BootstrapServers = strings.Split(v, ",")
			return !slices.ContainsFunc(c.BootstrapServers, func(a string) bool {
				host, port, ok := strings.Cut(a, ":")
				n, err := strconv.ParseUint(port, 10, 16)
				return !ok || host == "" || err != nil || n == 0
			})
		}},
		textConfig("user", &c.Login.User),
		textConfig("password", &c.Login.Password),
		msConfig("request.timeout.ms", &c.RequestTimeout),
		msConfig("retry.backoff.ms", &c.RetryBackoff),
		msConfig("retry.backoff.max.ms", &c.RetryBackoffMax),
		msConfig("reconnect.backoff.ms", &c.ReconnectBackoff),
		msConfig("reconnect.backoff.max.ms", &c.ReconnectBackoffMax),
		msConfig("socket.connection.setup.timeout.ms", &c.ConnectionSetupTimeout),
		msConfig("metadata.max.age.ms", &c.MetadataMaxAge),
	}
}

// AutoCreate is the config of librdkafka with which a producer creates no topics.
const AutoCreate = "allow.auto.create.topics"

func producerConfigs(c *client.ProducerConfig) []clientConfig {
	return append(commonConfigs(&c.Config),
		oneOf("acks", &c.Acks, []string{"all", "-1", "1", "0"}, []client.Acks{client.AcksAll, client.AcksAll, client.AcksLeader, client.AcksNone}),
		boolConfig("enable.idempotence", &c.EnableIdempotence),
		boolConfig(AutoCreate, &c.AllowAutoTopicCreation),
		msConfig("linger.ms", &c.Linger),
		intConfig("batch.size", &c.BatchSize),
		intConfig("buffer.memory", &c.BufferMemory),
		intConfig("max.request.size", &c.MaxRequestSize),
		intConfig("max.in.flight.requests.per.connection", &c.MaxInFlight),
		intConfig("retries", &c.Retries),
		clientConfig{"compression.type", "one of " + strings.Join(client.CodecNames(), ", "), func(v string) (ok bool) {
			c.Compression, ok = client.ParseCodec(v)
			return ok
		}},
		msConfig("delivery.timeout.ms", &c.DeliveryTimeout),
		msConfig("max.block.ms", &c.MaxBlock),
		textConfig("transactional.id", &c.TransactionalID),
		msConfig("transaction.timeout.ms", &c.TransactionTimeout),
	)
}

func consumerConfigs(c *ConsumerConfig) []clientConfig {
	assignors := []client.Assignor{client.Range, client.RoundRobin, client.CooperativeSticky, client.Sticky}
	names := xslices.Map(assignors, func(a client.Assignor) string { return a.String() })
	k := &c.Consumer
	return append(commonConfigs(&k.Config),
		textConfig("group.id", &c.Group.GroupID),
		textConfig("group.instance.id", &c.Group.InstanceID),
		oneOf("group.protocol", &c.Group.Protocol, []string{"classic", "consumer"}, []client.Protocol{client.ClassicProtocol, client.ConsumerProtocol}),
		oneOf("partition.assignment.strategy", &c.Group.Assignor, names, assignors),
		boolConfig("enable.auto.commit", &c.AutoCommit),
		msConfig("auto.commit.interval.ms", &c.AutoCommitInterval),
		oneOf("auto.offset.reset", &k.AutoOffsetReset, []string{"earliest", "latest", "none"}, []client.Reset{client.ResetEarliest, client.ResetLatest, client.ResetNone}),
		oneOf("isolation.level", &k.ReadCommitted, []string{"read_uncommitted", "read_committed"}, []bool{false, true}),
		msConfig("session.timeout.ms", &c.Group.SessionTimeout),
		msConfig("heartbeat.interval.ms", &c.Group.HeartbeatInterval),
		msConfig("max.poll.interval.ms", &c.Group.MaxPollInterval),
		intConfig("max.poll.records", &k.MaxPollRecords),
		msConfig("default.api.timeout.ms", &c.Group.APITimeout),
		msConfig("fetch.max.wait.ms", &k.FetchMaxWait),
		intConfig("fetch.min.bytes", &k.FetchMinBytes),
		intConfig("fetch.max.bytes", &k.FetchMaxBytes),
		intConfig("max.partition.fetch.bytes", &k.MaxPartitionFetchBytes),
		textConfig("client.rack", &k.Rack),
	)
}
