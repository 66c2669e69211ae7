package simtest

import (
	"fmt"
	"slices"

	"trial/checks/wiretap"
	"trial/client"
	"trial/sim/cluster/scripted"
	"trial/sim/service/ledger"
)

// TopicPartition names a partition, with the fields Topic (a string) and Partition (an int32). It prints as orders-0.
type TopicPartition = client.TopicPartition

// StandaloneConsumer is a service's consumer without a group; see [Process.Consumer].
type StandaloneConsumer struct{ consumer }

// Assign replaces the partitions that the consumer reads. As in Java, a new one starts at the end of its log, unless you
// seek or use the option [Earliest].
func (k *StandaloneConsumer) Assign(parts ...TopicPartition) {
	defer k.use("assigns %v", parts)()
	for _, p := range parts {
		if p.Partition < 0 || int32(k.c.Partitions(p.Topic)) <= p.Partition {
			k.c.misuse("Assign of %s: there is no partition %v", k.g.Name(), p)
		}
	}
	scripted.Assign(k.g, parts)
}

// PartitionsFor returns all partitions of a topic, or none if it doesn't exist.
func (k *consumer) PartitionsFor(topic string) (parts []TopicPartition) {
	for p := range k.c.Partitions(topic) {
		parts = append(parts, TopicPartition{Topic: topic, Partition: int32(p)})
	}
	return parts
}

// AssignedPartitions returns the partitions that the consumer reads, like Java's assignment.
func (k *consumer) AssignedPartitions() []TopicPartition {
	defer k.c.own()()
	return scripted.Assigned(k.g)
}

// Seek makes the next Poll continue at an offset, and the next commit has that offset. If it is outside the log,
// auto.offset.reset applies. The error is client.ErrNotAssigned if the consumer doesn't have the partition, as before its
// first Poll; so seek in GroupConfig.OnAssigned.
func (k *consumer) Seek(p TopicPartition, offset int64) error {
	defer k.use("seeks %v@%d", p, offset)()
	if offset < 0 {
		return fmt.Errorf("%v@%d: %w", p, offset, scripted.ErrNegativeOffset)
	}
	return k.seek(p, offset)
}

// seek takes an offset, scripted.FromStart or scripted.FromEnd.
func (k *consumer) seek(p TopicPartition, to int64) error {
	err := scripted.Seek(k.g, p, to)
	if err == nil {
		k.c.saw.Sought(k.identity(), wiretap.Partition{Topic: p.Topic, Number: int(p.Partition)}, to == scripted.FromEnd, wiretap.Time(k.c.stage.Now()))
	}
	return err
}

func (k *consumer) identity() ledger.Consumer {
	return ledger.Consumer{Machine: k.g.Name(), Groupless: scripted.IsStandalone(k.g)}
}

// SeekToBeginning seeks to the first offsets of the partitions, or of all assigned ones if you name none. As in Java, the
// next Poll or Position looks them up.
func (k *consumer) SeekToBeginning(parts ...TopicPartition) error {
	return k.seekTo(scripted.FromStart, parts)
}

// SeekToEnd is SeekToBeginning for the offsets that EndOffsets returns.
func (k *consumer) SeekToEnd(parts ...TopicPartition) error { return k.seekTo(scripted.FromEnd, parts) }

func (k *consumer) seekTo(which int64, parts []TopicPartition) error {
	defer k.use("seeks %v@%d", parts, which)()
	if len(parts) == 0 {
		parts = scripted.Assigned(k.g)
	}
	return forEach(parts, func(p TopicPartition) error { return k.seek(p, which) })
}

// Pause stops Poll from returning records of the partitions until Resume. Keep polling meanwhile, or the consumer leaves
// its group. As in Java, a partition that is revoked and assigned again is no longer paused; an eager assignor, such as the
// default one, does that to all partitions in each rebalance. Pause stops at the first partition that isn't assigned, with
// client.ErrNotAssigned.
func (k *consumer) Pause(parts ...TopicPartition) error {
	defer k.use("pauses %v", parts)()
	return forEach(parts, func(p TopicPartition) error { return scripted.SetPaused(k.g, p, true) })
}

// Resume ends the Pause of the partitions. It has the same error.
func (k *consumer) Resume(parts ...TopicPartition) error {
	defer k.use("resumes %v", parts)()
	return forEach(parts, func(p TopicPartition) error { return scripted.SetPaused(k.g, p, false) })
}

func forEach(parts []TopicPartition, do func(TopicPartition) error) error {
	for _, p := range parts {
		if err := do(p); err != nil {
			return err
		}
	}
	return nil
}

// Paused returns the partitions that are paused.
func (k *consumer) Paused() []TopicPartition {
	defer k.c.own()()
	return scripted.Paused(k.g)
}

// Position returns the offset at which the next Poll continues in an assigned partition. It is past the transaction markers
// and compacted records that Poll has skipped, so compare it with EndOffsets, and not the last record's offset. If the
// position must be looked up, Position blocks for at most default.api.timeout.ms, and then returns client.ErrTimeout.
func (k *consumer) Position(p TopicPartition) (int64, error) {
	leave := k.use("asks for the position of %v", p)
	a := scripted.Position(k.g, p)
	leave()
	k.c.result(a)
	return a.Offset, a.Err
}

// EndOffsets returns the offset after the last record or marker of each partition, which need not be assigned. That is the
// high watermark, or with [ReadCommitted] the last stable offset, which stays before the first open transaction. It blocks
// for at most default.api.timeout.ms, and then returns client.ErrTimeout.
func (k *consumer) EndOffsets(parts ...TopicPartition) (map[TopicPartition]int64, error) {
	return k.listOffsets(scripted.FromEnd, parts)
}

// BeginningOffsets is EndOffsets for the log start offsets.
func (k *consumer) BeginningOffsets(parts ...TopicPartition) (map[TopicPartition]int64, error) {
	return k.listOffsets(scripted.FromStart, parts)
}

func (k *consumer) listOffsets(which int64, parts []TopicPartition) (found map[TopicPartition]int64, _ error) {
	leave := k.use("asks for the offsets %d of %v", which, parts)
	a := scripted.ListOffsets(k.g, slices.Clone(parts), which, &found)
	leave()
	k.c.result(a)
	return found, a.Err
}
