package plan

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"trial/client"
	"trial/clock"
	"trial/sim/climate"
)

// Load is what a producer sends by itself.
type Load struct {
	Topic   string
	Every   clock.Duration // time between two records; 0: it sends nothing
	Keys    []string       // in turn; without keys the records have none
	Records int            // after this number it stops; 0: never
	PerTxn  int            // records of one transaction
	Wait    bool           // it sends a record after the previous one has a result, as with send().get() in Java
}

// loadSettings are the settings of a producer that Kafka's producer does not have.
var loadSettings = []string{"topic", "rate", "keys", "records", "transaction.records", "wait", "partitioner.class", "reserved.key"}

// SetLoad reads the settings of a load.
func (a *Action) SetLoad(l *Load) error {
	l.Topic = a.Value("topic", l.Topic)
	if v := a.Value("keys", ""); v != "" {
		l.Keys = strings.Split(v, ",")
	}
	if v := a.Value("rate", ""); v != "" {
		n, err := clock.Parse(v + "s") // a decimal number, without floating point
		if err != nil || n < 0 || n > 100_000*clock.Second || n > 0 && n < clock.Millisecond {
			return fmt.Errorf("rate=%s: it must be a number of records a second from 0.001 to 100000, or 0", v)
		}
		if l.Every = 0; n > 0 {
			l.Every = clock.Duration(int64(clock.Second) * int64(clock.Second) / int64(n))
		}
	}
	if v := a.Value("wait", ""); v != "" {
		if err := climate.Set(&l.Wait, v); err != nil {
			return fmt.Errorf("wait: %w", err)
		}
	}
	for _, s := range []struct {
		key string
		to  *int
	}{{"records", &l.Records}, {"transaction.records", &l.PerTxn}} {
		if v := a.Value(s.key, ""); v != "" {
			if err := climate.Set(s.to, v); err != nil || *s.to < 1 {
				return fmt.Errorf("%s=%s: it must be a number from 1", s.key, v)
			}
		}
	}
	return nil
}

// Producer applies the settings of a "producer" action to a configuration with Kafka's defaults.
func (a *Action) Producer(c *client.ProducerConfig) (l Load, err error) {
	if err := setClientConfigs(a.With, producerConfigs(c), loadSettings); err != nil {
		return l, err
	}
	if a.Value("enable.idempotence", "") == "" { // as in Kafka, it is enabled unless another config excludes it
		c.EnableIdempotence = c.Acks == client.AcksAll && c.Retries > 0 && c.MaxInFlight <= 5
	}
	if a.Value("delivery.timeout.ms", "") == "" {
		c.DeliveryTimeout = max(c.DeliveryTimeout, c.Linger+c.RequestTimeout)
	}
	reserved := a.Value("reserved.key", "")
	switch class := a.Value("partitioner.class", ""); {
	case class == "" && reserved == "":
	case class == "RoundRobinPartitioner" && reserved == "":
		c.Partitioner = client.RoundRobinPartitioner()
	case class == "ReservedPartitioner" && reserved != "":
		c.Partitioner = reservedPartitioner(reserved)
	default:
		return l, fmt.Errorf("partitioner.class must be RoundRobinPartitioner, or ReservedPartitioner together with reserved.key")
	}
	if err := a.SetLoad(&l); err != nil {
		return l, err
	}
	if l.Every > 0 && l.Topic == "" {
		return l, fmt.Errorf("rate needs a topic, as in: producer shop topic=orders rate=10")
	}
	if l.PerTxn > 0 && c.TransactionalID == "" {
		return l, fmt.Errorf("transaction.records needs a transactional.id")
	}
	if l.Every > 0 && c.TransactionalID != "" && l.PerTxn == 0 {
		l.PerTxn = 10
	}
	return l, c.Validate()
}

// reservedPartitioner is an example of a partitioner that an application has written: the last partition is only for
// records with one key.
func reservedPartitioner(reserved string) client.Partitioner {
	turn := int32(0)
	return client.PartitionerFunc(func(_ string, key, _ []byte, n int32) int32 {
		switch {
		case string(key) == reserved || n == 1:
			return n - 1
		case key != nil:
			return client.KeyPartition(key, n-1)
		}
		turn = (turn + 1) % (n - 1)
		return turn
	})
}

// ConsumerConfig is the configuration of a consumer that a "consumer" action starts.
type ConsumerConfig struct {
	Group              client.GroupConfig
	Consumer           client.ConsumerConfig
	AutoCommit         bool           // enable.auto.commit
	AutoCommitInterval clock.Duration // auto.commit.interval.ms
	Work               Work
}

// DefaultConsumerConfig returns the defaults of Kafka's consumer.
func DefaultConsumerConfig(bootstrap ...string) ConsumerConfig {
	c := ConsumerConfig{
		Group: client.DefaultGroupConfig(""), Consumer: client.DefaultConsumerConfig(bootstrap...),
		AutoCommit: true, AutoCommitInterval: 5 * clock.Second,
	}
	c.Consumer.AutoOffsetReset, c.Group.Assignor = client.ResetLatest, client.DefaultAssignor
	return c
}

// Work is what a consumer does with the records of a poll.
type Work struct {
	Time   clock.Duration // for each record
	Commit string         // without enable.auto.commit: one of CommitModes
}

// CommitModes are the values of the setting commit: when a consumer without enable.auto.commit commits its offsets.
var CommitModes = []string{"after", "before", "never"}

var workSettings = []string{"topics", "time", "commit"}

// SetWork reads the settings of the work.
func (a *Action) SetWork(w *Work) (err error) {
	if v := a.Value("time", ""); v != "" {
		if w.Time, err = clock.Parse(v); err != nil || w.Time < 0 {
			return fmt.Errorf("time=%s: it must be the time for one record, such as 20ms", v)
		}
	}
	if w.Commit = a.Value("commit", w.Commit); !slices.Contains(CommitModes, w.Commit) {
		return fmt.Errorf("commit=%s: it must be one of %s the records of a poll are processed", w.Commit, strings.Join(CommitModes, ", "))
	}
	return nil
}

// onlyClassic are the configs that Kafka's consumer rejects with group.protocol=consumer
// (ConsumerConfig.CONSUMER_PROTOCOL_UNSUPPORTED_CONFIGS).
var onlyClassic = []string{"partition.assignment.strategy", "heartbeat.interval.ms", "session.timeout.ms"}

// Consumer applies the settings of a "consumer" action to a configuration with Kafka's defaults.
func (a *Action) Consumer(c *ConsumerConfig) error {
	c.Group.Topics = strings.Split(a.Value("topics", ""), ",")
	if err := setClientConfigs(a.With, consumerConfigs(c), workSettings); err != nil {
		return err
	}
	if c.Group.Protocol == client.ConsumerProtocol {
		for _, k := range onlyClassic {
			if a.Value(k, "") != "" {
				return fmt.Errorf("%s cannot be set together with group.protocol=consumer: the brokers decide it", k)
			}
		}
		c.Group.Assignor = client.CooperativeSticky // the default of the brokers: uniform
	}
	c.Work = Work{Commit: CommitModes[0]}
	if err := a.SetWork(&c.Work); err != nil {
		return err
	}
	if c.AutoCommit && a.Value("commit", "") != "" {
		return fmt.Errorf("commit needs enable.auto.commit=false")
	}
	return c.validate()
}

// validate checks the parts of the configuration. The callbacks are those of the run.
func (c ConsumerConfig) validate() error {
	c.Group.OnAssigned = func([]client.TopicPartition) {}
	c.Group.OnRevoked = func([]client.TopicPartition, func()) {}
	c.Group.OnLost, c.Consumer.OnRecord = c.Group.OnRevoked, func(*client.Record) {}
	if c.AutoCommit && c.AutoCommitInterval <= 0 {
		return errors.New("auto.commit.interval.ms must be positive")
	}
	return errors.Join(c.Group.Validate(), c.Consumer.Validate())
}
