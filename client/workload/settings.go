package workload

import (
	"reflect"
	"strconv"

	"trial/client"
	"trial/clock"
)

// CommonSettings are the settings of all roles. In these and all other settings of clients, zero
// means Kafka's default where there is one.
type CommonSettings struct {
	Topics     int // the topics TopicName(0) .. TopicName(Topics-1)
	Partitions int // of each

	Start clock.Duration // start time, since the start of the simulation
	Until clock.Duration // after this time nothing new is started; 0: no limit
	Every clock.Duration // mean time between two operations; not for setup, producer, consumer and dumper

	Request     clock.Duration // request.timeout.ms
	Retry       clock.Duration // retry.backoff.ms
	Reconnect   clock.Duration // reconnect.backoff.max.ms
	MetadataAge clock.Duration // metadata.max.age.ms
	Release     int            // it uses the request versions of one of Releases; 0: the current ones
}

// FetchSettings are the settings of all roles with a consumer.
type FetchSettings struct {
	FetchWait      clock.Duration // fetch.max.wait.ms
	FetchMinBytes  int            // fetch.min.bytes
	FetchBytes     int            // fetch.max.bytes
	PartitionBytes int            // max.partition.fetch.bytes
	MaxPoll        int            // max.poll.records
	Rack           int            // client.rack is RackName(Rack); 0: none
}

// SendSettings are the settings of all roles with a producer.
type SendSettings struct {
	BatchBytes    int            // batch.size
	Delivery      clock.Duration // delivery.timeout.ms
	Careful       bool           // see client.ProducerConfig.Careful and FirstBatchAlone; Java's client has neither
	FirstTogether bool           // a careful producer sends its first batch together with others
	DataSettings
}

func (s *SendSettings) firstAlone() bool { return s.Careful && !s.FirstTogether }

// TxnSettings are the settings of all roles with transactions.
type TxnSettings struct {
	TxnID      int            // transactional.id is x1, x2, ...
	TxnTimeout clock.Duration // transaction.timeout.ms
	Renewal    client.Renewal // of the producer epoch, with transactions of version 1
}

// settings returns the settings of a role, for example settings[ProducerSettings]. Each field gets
// the integer of the same name. A duration such as Linger gets LingerMs.
func settings[S any](c *Config) (s S) {
	c.copyTo(&s)
	return s
}

func (c *Config) copyTo(settings any) {
	from, to := reflect.ValueOf(c).Elem(), reflect.ValueOf(settings).Elem()
	for i := range to.NumField() {
		field, name := to.Field(i), to.Type().Field(i).Name
		switch value := field.Addr().Interface().(type) {
		case *FetchSettings, *SendSettings, *TxnSettings, *DataSettings:
			c.copyTo(value)
		case *clock.Duration:
			*value = clock.Ms(from.FieldByName(name + "Ms").Int())
		case *bool:
			*value = from.FieldByName(name).Int() != 0
		default:
			field.Set(from.FieldByName(name).Convert(field.Type()))
		}
	}
}

// override replaces a default, unless the value is zero.
func override[T int | int32 | clock.Duration](standard *T, value T) {
	if value > 0 {
		*standard = value
	}
}

// clientConfig sets the options of all Kafka clients.
func (p *program) clientConfig(cfg *client.Config) {
	cfg.ClientID = p.run.name(p.kind.String())
	cfg.AllowAutoTopicCreation = false // Setup creates the topics, with the settings of the plan
	override(&cfg.RequestTimeout, p.common.Request)
	override(&cfg.RetryBackoff, p.common.Retry)
	cfg.RetryBackoffMax = max(cfg.RetryBackoffMax, cfg.RetryBackoff)
	override(&cfg.ReconnectBackoffMax, p.common.Reconnect)
	cfg.ReconnectBackoff = min(cfg.ReconnectBackoff, cfg.ReconnectBackoffMax)
	override(&cfg.MetadataMaxAge, p.common.MetadataAge)
	cfg.ConnectionSetupTimeout = min(cfg.ConnectionSetupTimeout, cfg.RequestTimeout)
	cfg.MaxVersions = withRelease(p.run.MaxVersions, p.common.Release)
	cfg.IDsFromNames = p.run.IDsFromNames
	if p.run.LogIn != nil {
		p.run.LogIn(p.h.Node(), cfg)
	}
}

// consumerConfig returns the configuration of a consumer.
func (p *program) consumerConfig(s *FetchSettings) client.ConsumerConfig {
	cfg := client.DefaultConsumerConfig(p.run.Bootstrap...)
	p.clientConfig(&cfg.Config)
	override(&cfg.FetchMaxWait, s.FetchWait)
	if cfg.FetchMaxWait >= cfg.RequestTimeout {
		cfg.FetchMaxWait = cfg.RequestTimeout / 2
	}
	if p.run.NoFetchWait {
		cfg.FetchMaxWait = 0
	}
	override(&cfg.FetchMinBytes, int32(s.FetchMinBytes))
	override(&cfg.FetchMaxBytes, int32(s.FetchBytes))
	override(&cfg.MaxPartitionFetchBytes, int32(s.PartitionBytes))
	override(&cfg.MaxPollRecords, s.MaxPoll)
	cfg.Rack = RackName(s.Rack)
	cfg.AutoOffsetReset = client.ResetEarliest
	return cfg
}

// txnConfig returns the configuration of a transactional producer.
func (p *program) txnConfig(s *SendSettings, t *TxnSettings) client.ProducerConfig {
	cfg := p.producerConfig(s)
	cfg.DeliveryTimeout = max(cfg.DeliveryTimeout, cfg.Linger+cfg.RequestTimeout)
	cfg.Stream += strconv.FormatInt(int64(p.run.instances), 10)
	cfg.TransactionalID = p.run.name("x" + strconv.Itoa(t.TxnID))
	override(&cfg.TransactionTimeout, t.TxnTimeout)
	cfg.Renewal = t.Renewal
	return cfg
}

// producerConfig returns the configuration of a producer.
func (p *program) producerConfig(s *SendSettings) client.ProducerConfig {
	cfg := client.DefaultProducerConfig(p.run.Bootstrap...)
	p.clientConfig(&cfg.Config)
	override(&cfg.BatchSize, s.BatchBytes)
	override(&cfg.DeliveryTimeout, s.Delivery)
	cfg.Careful, cfg.FirstBatchAlone = s.Careful, s.firstAlone()
	cfg.EnableIdempotence = !p.run.NoIdempotence
	return cfg
}
