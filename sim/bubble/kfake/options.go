package kfake

import (
	"crypto/tls"
	"maps"
	"net"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kversion"
)

// Opt is an option of NewCluster.
type Opt interface{ apply(*config) }

type opt func(*config)

func (o opt) apply(c *config) { o(c) }

type config struct {
	brokers    int
	ports      []int
	listen     func(network, address string) (net.Listener, error) // nil: net.Listen
	tls        *tls.Config
	logger     Logger
	clusterID  string
	partitions int
	topics     []seedTopics
	outOfOrder bool
	versions   *kversion.Versions
	settings   map[string]string
	dataDir    string
	refused    []error // options that are not possible
}

type seedTopics struct {
	partitions int32
	names      []string
}

// defaults are the configs that differ from Kafka's defaults, as in the original: groups react quickly, and have no
// lower limits for their intervals. Records may have any time, because the clock of a bubble begins in the year 2000.
// Old records stay unless a retention is set; the hours have the lowest priority of these configs.
var defaults = map[string]string{
	"auto.create.topics.enable": "false", "trial.await.topic.changes": "true", "group.initial.rebalance.delay.ms": "0",
	"group.consumer.heartbeat.interval.ms": "100", "group.consumer.min.heartbeat.interval.ms": "1", "group.consumer.min.session.timeout.ms": "1",
	"group.share.heartbeat.interval.ms": "100", "group.share.min.heartbeat.interval.ms": "1", "group.share.min.session.timeout.ms": "1",
	"group.share.assignment.interval.ms": "0", "group.share.min.record.lock.duration.ms": strconv.Itoa(shortestLock),
	"log.message.timestamp.after.max.ms": "9223372036854775807", "log.retention.hours": "-1",
}

func newConfig(opts []Opt) *config {
	c := &config{brokers: 3, clusterID: "kfake", partitions: 10, logger: noLogger{}, settings: maps.Clone(defaults)}
	for _, o := range opts {
		o.apply(c)
	}
	if len(c.ports) > 0 {
		c.brokers = len(c.ports)
	}
	replicas := strconv.Itoa(min(3, c.brokers))
	for name, value := range map[string]string{
		"num.partitions": strconv.Itoa(c.partitions), "default.replication.factor": replicas,
		"offsets.topic.num.partitions": "3", "offsets.topic.replication.factor": replicas,
		"transaction.state.log.num.partitions": "3", "transaction.state.log.replication.factor": replicas,
		"transaction.state.log.min.isr": strconv.Itoa(min(2, c.brokers)), "share.coordinator.state.topic.min.isr": strconv.Itoa(min(2, c.brokers)),
		"share.coordinator.state.topic.num.partitions": "3", "share.coordinator.state.topic.replication.factor": replicas,
		"trial.shutdown.ends.session": "true",
	} {
		if _, chosen := c.settings[name]; !chosen {
			c.settings[name] = value
		}
	}
	maps.DeleteFunc(c.settings, func(_, value string) bool { return value == "" }) // Kafka's default
	return c
}

func setting(name, value string) Opt { return opt(func(c *config) { c.settings[name] = value }) }

func millis(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }

// NumBrokers sets the number of brokers; the default is 3. Their ids start at 0.
func NumBrokers(n int) Opt { return opt(func(c *config) { c.brokers = n }) }

// Ports sets the ports of the brokers, and thereby their number.
func Ports(ports ...int) Opt { return opt(func(c *config) { c.ports = ports }) }

// ListenFn replaces net.Listen. In a synctest bubble, it must be the method Listen of a VirtualNetwork, or
// another function that does not use sockets.
func ListenFn(fn func(network, address string) (net.Listener, error)) Opt {
	return opt(func(c *config) { c.listen = fn })
}

// TLS makes the listeners use TLS.
func TLS(tc *tls.Config) Opt { return opt(func(c *config) { c.tls = tc }) }

// WithLogger sets the logger. It gets a line for each request (debug) and for each connection that ends with an
// error (info).
func WithLogger(logger Logger) Opt { return opt(func(c *config) { c.logger = logger }) }

// ClusterID sets the id that clients see; the default is kfake.
func ClusterID(id string) Opt { return opt(func(c *config) { c.clusterID = id }) }

// AllowAutoTopicCreation lets metadata requests create topics. It sets auto.create.topics.enable.
func AllowAutoTopicCreation() Opt { return setting("auto.create.topics.enable", "true") }

// DefaultNumPartitions sets the number of partitions of topics that are created without one; the default is 10.
// It sets num.partitions.
func DefaultNumPartitions(n int) Opt { return opt(func(c *config) { c.partitions = n }) }

// GroupMinSessionTimeout sets group.min.session.timeout.ms.
func GroupMinSessionTimeout(d time.Duration) Opt {
	return setting("group.min.session.timeout.ms", millis(d))
}

// GroupMaxSessionTimeout sets group.max.session.timeout.ms.
func GroupMaxSessionTimeout(d time.Duration) Opt {
	return setting("group.max.session.timeout.ms", millis(d))
}

// SeedTopics creates topics with this number of partitions, or with the default number if it is not positive.
// If several options name a topic, the last one counts.
func SeedTopics(partitions int32, topics ...string) Opt {
	return opt(func(c *config) { c.topics = append(c.topics, seedTopics{partitions, topics}) })
}

// SleepOutOfOrder lets a connection handle its next requests while a control function sleeps. The responses
// still have the order of the requests.
func SleepOutOfOrder() Opt { return opt(func(c *config) { c.outOfOrder = true }) }

// MaxVersions limits the versions of requests that brokers advertise and accept, as an older Kafka would do.
func MaxVersions(v *kversion.Versions) Opt { return opt(func(c *config) { c.versions = v }) }

// BrokerConfigs sets configs of all brokers, by Kafka's names. An empty value means Kafka's default.
func BrokerConfigs(configs map[string]string) Opt {
	return opt(func(c *config) { maps.Copy(c.settings, forKafka(configs)) })
}

// DataDir stores the data of the brokers in a directory. The next cluster with this directory continues with it.
// It is not possible in a synctest bubble, where disks are simulated.
func DataDir(dir string) Opt { return opt(func(c *config) { c.dataDir = dir }) }

// SyncWrites makes brokers sync each batch before they acknowledge it. It sets log.flush.interval.messages to 1.
func SyncWrites() Opt { return setting("log.flush.interval.messages", "1") }
