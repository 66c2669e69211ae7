package clientscripts

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"trial/client"
	"trial/clock"
	"trial/sim/simtest"
)

// setting reads and writes a field of a simulated client's configuration, in Kafka's notation.
type setting struct {
	get func() string
	set func(string)
}

func number[T int | int32 | clock.Duration](field *T, unit T) setting {
	return setting{
		get: func() string { return fmt.Sprint(int64(*field / unit)) },
		set: func(text string) {
			n, err := strconv.Atoi(text)
			if err != nil {
				panic(err)
			}
			*field = T(n) * unit
		},
	}
}

func millis(field *clock.Duration) setting { return number(field, clock.Millisecond) }

func oneOf[T comparable](field *T, names map[T]string) setting {
	return setting{
		get: func() string { return names[*field] },
		set: func(text string) {
			for value, name := range names {
				if name == text {
					*field = value
					return
				}
			}
			panic("unknown value " + text)
		},
	}
}

func flag(field *bool) setting { return oneOf(field, map[bool]string{false: "false", true: "true"}) }

func commonSettings(c *client.Config, own map[string]setting) map[string]setting {
	maps.Copy(own, map[string]setting{
		"reconnect.backoff.ms":                     millis(&c.ReconnectBackoff),
		"reconnect.backoff.max.ms":                 millis(&c.ReconnectBackoffMax),
		"socket.connection.setup.timeout.ms":       millis(&c.ConnectionSetupTimeout),
		"request.timeout.ms":                       millis(&c.RequestTimeout),
		"retry.backoff.ms":                         millis(&c.RetryBackoff),
		"retry.backoff.max.ms":                     millis(&c.RetryBackoffMax),
		"metadata.max.age.ms":                      millis(&c.MetadataMaxAge),
		"metadata.recovery.rebootstrap.trigger.ms": millis(&c.MetadataRecoveryRebootstrapTrigger),
		"metadata.recovery.strategy": oneOf(&c.MetadataRecoveryStrategy,
			map[client.RecoveryStrategy]string{client.RecoverRebootstrap: "rebootstrap", client.RecoverNone: "none"}),
	})
	return own
}

func consumerSettings(c *simtest.GroupConfig) map[string]setting {
	k := &c.Consumer
	return commonSettings(&k.Config, map[string]setting{
		"group.protocol":            oneOf(&c.Protocol, map[client.Protocol]string{client.ClassicProtocol: "classic", client.ConsumerProtocol: "consumer"}),
		"session.timeout.ms":        millis(&c.SessionTimeout),
		"heartbeat.interval.ms":     millis(&c.HeartbeatInterval),
		"max.poll.interval.ms":      millis(&c.MaxPollInterval),
		"default.api.timeout.ms":    millis(&c.APITimeout),
		"enable.auto.commit":        flag(&c.AutoCommit),
		"auto.commit.interval.ms":   millis(&c.AutoCommitInterval),
		"fetch.min.bytes":           number(&k.FetchMinBytes, 1),
		"fetch.max.bytes":           number(&k.FetchMaxBytes, 1),
		"fetch.max.wait.ms":         millis(&k.FetchMaxWait),
		"max.partition.fetch.bytes": number(&k.MaxPartitionFetchBytes, 1),
		"max.poll.records":          number(&k.MaxPollRecords, 1),
		"check.crcs":                flag(&k.CheckCRCs),
		"allow.auto.create.topics":  flag(&k.AllowAutoTopicCreation),
		"isolation.level":           oneOf(&k.ReadCommitted, map[bool]string{false: "read_uncommitted", true: "read_committed"}),
		"auto.offset.reset": oneOf(&k.AutoOffsetReset,
			map[client.Reset]string{client.ResetEarliest: "earliest", client.ResetLatest: "latest", client.ResetNone: "none"}),
	})
}

func producerSettings(c *client.ProducerConfig) map[string]setting {
	codecs := map[client.Codec]string{}
	for _, name := range client.CodecNames() {
		codec, _ := client.ParseCodec(name)
		codecs[codec] = name
	}
	return commonSettings(&c.Config, map[string]setting{
		"acks":                                  oneOf(&c.Acks, map[client.Acks]string{client.AcksAll: "all", client.AcksLeader: "1", client.AcksNone: "0"}),
		"enable.idempotence":                    flag(&c.EnableIdempotence),
		"batch.size":                            number(&c.BatchSize, 1),
		"linger.ms":                             millis(&c.Linger),
		"max.in.flight.requests.per.connection": number(&c.MaxInFlight, 1),
		"max.request.size":                      number(&c.MaxRequestSize, 1),
		"buffer.memory":                         number(&c.BufferMemory, 1),
		"retries":                               number(&c.Retries, 1),
		"compression.type":                      oneOf(&c.Compression, codecs),
		"delivery.timeout.ms":                   millis(&c.DeliveryTimeout),
		"max.block.ms":                          millis(&c.MaxBlock),
		"transaction.timeout.ms":                millis(&c.TransactionTimeout),
	})
}

func shareSettings(c *client.ShareConfig) map[string]setting {
	return commonSettings(&c.Config, map[string]setting{
		"max.poll.records":           number(&c.MaxPollRecords, 1),
		"max.poll.interval.ms":       millis(&c.MaxPollInterval),
		"fetch.min.bytes":            number(&c.FetchMinBytes, 1),
		"fetch.max.bytes":            number(&c.FetchMaxBytes, 1),
		"fetch.max.wait.ms":          millis(&c.FetchMaxWait),
		"default.api.timeout.ms":     millis(&c.APITimeout),
		"share.acknowledgement.mode": oneOf(&c.Explicit, map[bool]string{false: "implicit", true: "explicit"}),
		"share.acquire.mode":         oneOf(&c.RecordLimit, map[bool]string{false: "batch_optimized", true: "record_limit"}),
	})
}

// Defaults returns the settings with which a test's clients start, such as "producer acks=all".
func Defaults(c *simtest.Cluster) (all []string) {
	note := func(kind string, settings map[string]setting) {
		for name, s := range settings {
			all = append(all, kind+" "+name+"="+s.get())
		}
	}
	c.Producer("producer", func(cfg *client.ProducerConfig) { note("producer", producerSettings(cfg)) })
	c.GroupConsumer("consumer", "g", "orders", func(cfg *simtest.GroupConfig) { note("consumer", consumerSettings(cfg)) })
	c.ShareConsumer("share", "s", "orders", func(cfg *simtest.ShareConfig) { note("share", shareSettings(&cfg.ShareConfig)) })
	slices.Sort(all)
	return all
}

// consumerOptions returns the option for a step that starts a consumer. Settings that the protocol lacks are left out.
func consumerOptions(protocol client.Protocol, step call) func(*simtest.GroupConfig) {
	return func(cfg *simtest.GroupConfig) {
		cfg.Protocol, cfg.AutoCommit = protocol, false
		simtest.Earliest(cfg)
		simtest.ReadCommitted(cfg)
		for _, s := range step.settings {
			switch key, text := s[0], s[1]; {
			case key == "topics":
				cfg.Topics = strings.Split(text, ",")
			case key == "on-assigned" || key == "topic" || key == "partition": // for the player
			case key == "group.instance.id":
				cfg.InstanceID = text
			case key == "assignor":
				oneOf(&cfg.Assignor, assignors).set(text)
			case protocol == client.ConsumerProtocol && (key == "session.timeout.ms" || key == "heartbeat.interval.ms"):
			default:
				consumerSettings(cfg)[key].set(text)
			}
		}
	}
}

var assignors = map[client.Assignor]string{
	client.Range: "Range", client.RoundRobin: "RoundRobin", client.Sticky: "Sticky", client.CooperativeSticky: "CooperativeSticky",
}

func producerOptions(step call) func(*client.ProducerConfig) {
	return func(cfg *client.ProducerConfig) {
		for _, s := range step.settings {
			producerSettings(cfg)[s[0]].set(s[1])
		}
	}
}
