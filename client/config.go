package client

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
)

// Config is the part of the configuration that all clients share. The fields have Kafka's names;
// DefaultConfig returns Kafka's defaults.
type Config struct {
	// BootstrapServers are "host:port" addresses. Not all of them must be reachable.
	BootstrapServers []string
	ClientID         string
	// Stream is the prefix of this client's random streams. Two clients of one program need
	// different prefixes, so that their random numbers are independent.
	Stream string
	// Login is the credential for listeners with SASL.
	Login Login

	ReconnectBackoff       clock.Duration // reconnect.backoff.ms
	ReconnectBackoffMax    clock.Duration // reconnect.backoff.max.ms
	ConnectionSetupTimeout clock.Duration // socket.connection.setup.timeout.ms
	RequestTimeout         clock.Duration // request.timeout.ms
	RetryBackoff           clock.Duration // retry.backoff.ms
	RetryBackoffMax        clock.Duration // retry.backoff.max.ms
	MetadataMaxAge         clock.Duration // metadata.max.age.ms
	// MetadataRecoveryStrategy is metadata.recovery.strategy.
	MetadataRecoveryStrategy RecoveryStrategy
	// MetadataRecoveryRebootstrapTrigger is metadata.recovery.rebootstrap.trigger.ms.
	MetadataRecoveryRebootstrapTrigger clock.Duration

	AllowAutoTopicCreation bool // allow.auto.create.topics
	ClientSoftwareName     string
	ClientSoftwareVersion  string
	MaxVersions            []VersionCap // limits for the negotiated versions
	// IDsFromNames is for brokers without topic ids (KIP-516): the id of a topic is IDFromName, and requests name topics.
	// The client then does not notice that a topic was created again.
	IDsFromNames bool
}

// VersionCap limits the version of one API key to Max.
type VersionCap struct{ Key, Max int16 }

// DefaultConfig returns Kafka's defaults.
func DefaultConfig(bootstrap ...string) Config {
	return Config{
		BootstrapServers:       bootstrap,
		ClientID:               "trial",
		Stream:                 "client",
		ReconnectBackoff:       50 * clock.Millisecond,
		ReconnectBackoffMax:    1000 * clock.Millisecond,
		ConnectionSetupTimeout: 10 * clock.Second,
		RequestTimeout:         30 * clock.Second,
		RetryBackoff:           100 * clock.Millisecond,
		RetryBackoffMax:        1000 * clock.Millisecond,
		MetadataMaxAge:         5 * clock.Minute,
		AllowAutoTopicCreation: true,

		MetadataRecoveryStrategy:           RecoverRebootstrap,
		MetadataRecoveryRebootstrapTrigger: 5 * clock.Minute,

		ClientSoftwareName:    "trial",
		ClientSoftwareVersion: "1.0",
	}
}

// Validate reports the first invalid setting.
func (c Config) Validate() error {
	switch {
	case len(c.BootstrapServers) == 0:
		return errors.New("bootstrap.servers is empty")
	case c.RequestTimeout <= 0:
		return errors.New("request.timeout.ms must be positive")
	case c.ConnectionSetupTimeout <= 0:
		return errors.New("socket.connection.setup.timeout.ms must be positive")
	case c.ReconnectBackoff < 0 || c.ReconnectBackoffMax < c.ReconnectBackoff:
		return errors.New("reconnect.backoff.ms must lie between 0 and reconnect.backoff.max.ms")
	case c.RetryBackoff < 0 || c.RetryBackoffMax < c.RetryBackoff:
		return errors.New("retry.backoff.ms must lie between 0 and retry.backoff.max.ms")
	case c.MetadataMaxAge <= 0:
		return errors.New("metadata.max.age.ms must be positive")
	case c.MetadataRecoveryStrategy != RecoverRebootstrap && c.MetadataRecoveryStrategy != RecoverNone:
		return errors.New("metadata.recovery.strategy must be rebootstrap or none")
	case c.MetadataRecoveryRebootstrapTrigger < 0:
		return errors.New("metadata.recovery.rebootstrap.trigger.ms must not be negative")
	}
	return c.Login.validate()
}

// cap returns the highest version of key that the configuration allows, at most max.
func (c *Config) cap(key, max int16) int16 {
	if c.IDsFromNames && key == int16(kmsg.Fetch) {
		max = min(max, fetchTopicIDs-1)
	} else if c.IDsFromNames && key == int16(kmsg.Produce) {
		max = min(max, produceTopicIDs-1)
	}
	for _, v := range c.MaxVersions {
		if v.Key == key && v.Max < max {
			max = v.Max
		}
	}
	return max
}
