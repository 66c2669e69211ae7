package kfake

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// TopicInfo describes a topic.
type TopicInfo struct {
	Topic       string
	TopicID     [16]byte
	NumReplicas int
	Configs     map[string]*string // those that were set for the topic
}

// PartitionInfo describes a partition.
type PartitionInfo struct {
	Partition        int32
	HighWatermark    int64
	LastStableOffset int64
	LogStartOffset   int64
	Epoch            int32 // leader epoch
	MaxTimestamp     int64 // -1 if the partition is empty
	NumBytes         int64 // size of the log of the leader
	Leader           int32
}

// seed creates the topics of SeedTopics that do not exist yet.
func (c *Cluster) seed(ctx context.Context) error {
	for topic, partitions := range c.cfg.seeded() {
		if _, err := c.admin.CreateTopic(ctx, partitions, -1, nil, topic); err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
			return fmt.Errorf("kfake: topic %s: %w", topic, err)
		}
	}
	return nil
}

// CreateTopic creates a topic. The default number of partitions is used if partitions is not positive.
func (c *Cluster) CreateTopic(topic string, partitions int32, configs map[string]string) error {
	ctx, cancel := c.limit()
	defer cancel()
	values := map[string]*string{}
	for name, v := range configs {
		values[name] = &v
	}
	if partitions < 1 {
		partitions = -1
	}
	_, err := c.admin.CreateTopic(ctx, partitions, -1, values, topic)
	return err
}

// DeleteTopic deletes a topic.
func (c *Cluster) DeleteTopic(topic string) error {
	ctx, cancel := c.limit()
	defer cancel()
	_, err := c.admin.DeleteTopic(ctx, topic)
	return err
}

// DeleteRecords deletes the records before an offset, or all records if it is -1.
func (c *Cluster) DeleteRecords(topic string, partition int32, offset int64) error {
	ctx, cancel := c.limit()
	defer cancel()
	rs, err := c.admin.DeleteRecords(ctx, kadm.Offsets{topic: {partition: {Topic: topic, Partition: partition, At: offset}}})
	return errors.Join(err, rs.Error())
}

// TopicInfo returns the description of a topic, or nil if it does not exist.
func (c *Cluster) TopicInfo(topic string) *TopicInfo {
	return c.topicInfo(func(t kadm.TopicDetail) bool { return t.Topic == topic })
}

// TopicIDInfo is TopicInfo for the id of a topic.
func (c *Cluster) TopicIDInfo(id [16]byte) *TopicInfo {
	return c.topicInfo(func(t kadm.TopicDetail) bool { return t.ID == id })
}

func (c *Cluster) topicInfo(is func(kadm.TopicDetail) bool) *TopicInfo {
	ctx, cancel := c.limit()
	defer cancel()
	m, err := c.admin.Metadata(ctx)
	must("TopicInfo", err)
	for _, t := range m.Topics {
		if !is(t) || t.Err != nil {
			continue
		}
		i := &TopicInfo{Topic: t.Topic, TopicID: t.ID, NumReplicas: t.Partitions.NumReplicas(), Configs: map[string]*string{}}
		rs, err := c.admin.DescribeTopicConfigs(ctx, t.Topic)
		must("TopicInfo", err)
		for _, r := range rs {
			for _, v := range r.Configs {
				if v.Source == kmsg.ConfigSourceDynamicTopicConfig {
					i.Configs[v.Key] = v.Value
				}
			}
		}
		return i
	}
	return nil
}

// PartitionInfo returns the description of a partition, or nil if it does not exist.
func (c *Cluster) PartitionInfo(topic string, partition int32) *PartitionInfo {
	infos := c.PartitionInfos(topic)
	if partition < 0 || int(partition) >= len(infos) {
		return nil
	}
	return infos[partition]
}

// PartitionInfos returns the descriptions of all partitions of a topic, in order.
func (c *Cluster) PartitionInfos(topic string) []*PartitionInfo {
	ctx, cancel := c.limit()
	defer cancel()
	m, err := c.admin.Metadata(ctx, topic)
	must("PartitionInfos", err)
	if len(m.Topics[topic].Partitions) == 0 {
		return nil
	}
	var offsets []kadm.ListedOffsets
	for _, list := range []func(context.Context, ...string) (kadm.ListedOffsets, error){
		c.admin.ListEndOffsets, c.admin.ListCommittedOffsets, c.admin.ListStartOffsets, c.admin.ListMaxTimestampOffsets,
	} {
		os, err := list(ctx, topic)
		must("PartitionInfos", err)
		offsets = append(offsets, os)
	}
	var all kadm.TopicsSet
	all.Add(topic, m.Topics[topic].Partitions.Numbers()...)
	dirs, err := c.admin.DescribeAllLogDirs(ctx, all)
	must("PartitionInfos", err)
	var infos []*PartitionInfo
	for _, p := range m.Topics[topic].Partitions.Sorted() {
		at := func(i int) kadm.ListedOffset { return offsets[i][topic][p.Partition] }
		size, _ := dirs[p.Leader].LookupPartition(topic, p.Partition)
		infos = append(infos, &PartitionInfo{
			Partition: p.Partition, HighWatermark: at(0).Offset, LastStableOffset: at(1).Offset, LogStartOffset: at(2).Offset, MaxTimestamp: at(3).Timestamp,
			Epoch: p.LeaderEpoch, Leader: p.Leader - 1, NumBytes: size.Size,
		})
	}
	return infos
}

// Compact is unsupported: the brokers compact logs on their own schedule.
func (c *Cluster) Compact() {
	panic("kfake: Compact: brokers compact logs by themselves; set configs such as log.cleaner.backoff.ms and segment.ms, and wait, which takes no real time in a synctest bubble")
}

// ApplyRetention is unsupported: the brokers delete old segments on their own schedule.
func (c *Cluster) ApplyRetention() {
	panic("kfake: ApplyRetention: brokers delete old segments every log.retention.check.interval.ms; set it and wait, which takes no real time in a synctest bubble")
}

// BatchRecords returns the records of a batch.
func BatchRecords(b kmsg.RecordBatch) ([]kmsg.Record, error) {
	data, err := kgo.DefaultDecompressor().Decompress(b.Records, kgo.CompressionCodecType(b.Attributes&7))
	if err != nil {
		return nil, err
	}
	var records []kmsg.Record
	for range b.NumRecords {
		r := kmsg.NewRecord()
		if err := r.ReadFrom(data); err != nil {
			return records, fmt.Errorf("kfake: corrupt batch: %w", err)
		}
		records = append(records, r)
		data = data[len(r.AppendTo(nil)):]
	}
	if len(data) > 0 {
		return records, fmt.Errorf("kfake: corrupt batch: %d bytes after the last record", len(data))
	}
	return slices.Clip(records), nil
}
