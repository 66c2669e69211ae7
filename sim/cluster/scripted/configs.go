package scripted

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
)

// The checks of this file refuse values that are valid for package client, but would have no effect on a Stage, or would
// mislead its checkers. They are for the clients of the caller. Package plan checks those of actions.

// metadataWithIDs is the first version of Metadata that has topic ids (KIP-516).
const metadataWithIDs = 10

func (s *Clients) checkClient(c client.Config) error {
	hasIDs := !s.w.Workload.IDsFromNames
	if c.IDsFromNames && hasIDs {
		return errors.New("IDsFromNames must stay false: these brokers have topic ids, and the checkers need them")
	}
	for _, v := range c.MaxVersions {
		switch {
		case kmsg.RequestForKey(v.Key) == nil || v.Max < 0:
			return fmt.Errorf("MaxVersions has %+v: write an API key of Kafka and a version, such as {Key: 0, Max: 9} for Produce", v)
		case v.Key == int16(kmsg.Metadata) && v.Max < metadataWithIDs && hasIDs:
			return fmt.Errorf("MaxVersions must allow version %d of Metadata: the checkers need its topic ids", metadataWithIDs)
		}
	}
	if c.Login != (client.Login{}) && !s.w.Plan.Secured() {
		return errors.New("a Login needs a cluster with Users")
	}
	return nil
}

// compressionLevels are the ranges of Kafka's compression.*.level.
var compressionLevels = map[string]struct{ min, max int }{"gzip": {1, 9}, "lz4": {1, 17}, "zstd": {-1 << 17, 22}}

func checkCompression(c client.Codec, level int) error {
	levels, hasLevels := compressionLevels[c.String()]
	switch {
	case level == 0, c.String() == "gzip" && level == -1: // the default, and Kafka's number for that of gzip
	case !hasLevels:
		return errors.New("CompressionLevel needs the Compression gzip, lz4 or zstd")
	case level < levels.min || level > levels.max:
		return fmt.Errorf("CompressionLevel of %v must lie between %d and %d", c, levels.min, levels.max)
	}
	return nil
}

func (s *Clients) checkProducer(c client.ProducerConfig) error {
	usual := client.DefaultProducerConfig()
	switch {
	case c.TransactionalID == "" && (c.TransactionTimeout != usual.TransactionTimeout || c.Renewal != usual.Renewal):
		return errors.New("TransactionTimeout and Renewal are for a TransactionalProducer")
	case c.Renewal < client.RenewAfterFailure || c.Renewal > client.RenewAlways:
		return errors.New("the Renewal must be RenewAfterFailure, RenewAfterSilence or RenewAlways")
	case !c.EnableIdempotence && (c.FirstBatchAlone || c.FirstSequence != 0):
		return errors.New("FirstBatchAlone and FirstSequence need EnableIdempotence")
	}
	return cmp.Or(s.checkClient(c.Config), checkCompression(c.Compression, c.CompressionLevel))
}

func (s *Clients) checkConsumer(c client.ConsumerConfig) error {
	if !c.CheckCRCs {
		return errors.New("CheckCRCs must stay true: the checkers rely on consumers to detect corrupt batches")
	}
	return s.checkClient(c.Config)
}

func (s *Clients) checkMember(c GroupConsumerConfig) error {
	classic := c.Protocol == client.ClassicProtocol
	switch {
	case !classic && c.OnAssigning != nil:
		return errors.New("OnAssigning needs group.protocol=classic: with group.protocol=consumer the brokers assign the partitions")
	case classic && c.Pattern:
		return errors.New("a Pattern needs group.protocol=consumer: a classic member always sends the names of its Topics")
	case c.OffsetRetention < 0:
		return errors.New("OffsetRetention must not be negative")
	case c.OffsetRetention > 0 && (!classic || c.InstanceID != ""):
		return errors.New("OffsetRetention needs group.protocol=classic and no InstanceID, as before Kafka 2.1: set the broker config offsets.retention.minutes")
	}
	return s.checkConsumer(c.Consumer)
}

func (s *Clients) checkShareConsumer(c ShareConsumerConfig) error {
	switch {
	case c.WorkTime < 0:
		return errors.New("WorkTime must not be negative")
	case c.ManualPoll && (c.Handle != nil || c.WorkTime != 0):
		return errors.New("WorkTime and Handle are for a consumer that polls by itself: remove them or ManualPoll")
	}
	return s.checkClient(c.Config)
}
