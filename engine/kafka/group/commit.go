package group

import (
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/coord"
)

// partitionCommit is one offset in a commit request. code points to its error code in the
// response.
type partitionCommit struct {
	topic     Topic
	partition int32
	offset    offset
	code      *int16
}

// OffsetCommit commits offsets (OffsetMetadataManager.commitOffset). The response is sent after
// the records are committed in the log.
func (c *Coordinator) OffsetCommit(req *kmsg.OffsetCommitRequest, done func(*kmsg.OffsetCommitResponse)) {
	by := committer{member: req.MemberID, instance: req.InstanceID, generation: req.Generation, version: req.Version}
	if req.Version == 0 {
		by.generation = -1
	}
	c.commit(req, by, done)
}

func (c *Coordinator) commit(req *kmsg.OffsetCommitRequest, by committer, done func(*kmsg.OffsetCommitResponse)) {
	resp := kmsg.NewPtrOffsetCommitResponse()
	resp.Version = req.Version
	var commits []partitionCommit
	expireMs := int64(-1)
	if req.RetentionTimeMillis >= 0 {
		expireMs = c.env.WallMs() + req.RetentionTimeMillis
	}
	for i := range req.Topics {
		t := &req.Topics[i]
		topic, code := c.findTopic(t.Topic, t.TopicID, req.Version >= 10)
		to := kmsg.NewOffsetCommitResponseTopic()
		to.Topic, to.TopicID = t.Topic, t.TopicID
		to.Partitions = make([]kmsg.OffsetCommitResponseTopicPartition, len(t.Partitions))
		for j := range t.Partitions {
			p, a := &t.Partitions[j], &to.Partitions[j]
			a.Partition, a.ErrorCode = p.Partition, partitionError(topic, p.Partition, code)
			if a.ErrorCode == 0 {
				o := c.newOffset(p.Offset, p.LeaderEpoch, p.Metadata)
				o.expireMs, o.topicID = expireMs, topic.ID
				if req.Version < 6 {
					o.leaderEpoch = -1
				}
				commits = append(commits, partitionCommit{topic, p.Partition, o, &a.ErrorCode})
			}
		}
		resp.Topics = append(resp.Topics, to)
	}
	c.writeOffsets(req.Group, by, commits, coord.Batch{ProducerID: -1}, func() { done(resp) })
}

// TxnOffsetCommit commits offsets in a transaction (KIP-447). They count after the commit
// marker of the transaction. The log checks that the producer epoch is current.
func (c *Coordinator) TxnOffsetCommit(req *kmsg.TxnOffsetCommitRequest, done func(*kmsg.TxnOffsetCommitResponse)) {
	resp := kmsg.NewPtrTxnOffsetCommitResponse()
	resp.Version = req.Version
	var commits []partitionCommit
	for i := range req.Topics {
		t := &req.Topics[i]
		topic, code := c.findTopic(t.Topic, t.TopicID, req.Version >= 6)
		if req.Group == "" {
			code = invalidGroup
		}
		to := kmsg.NewTxnOffsetCommitResponseTopic()
		to.Topic, to.TopicID = t.Topic, t.TopicID
		to.Partitions = make([]kmsg.TxnOffsetCommitResponseTopicPartition, len(t.Partitions))
		for j := range t.Partitions {
			p, a := &t.Partitions[j], &to.Partitions[j]
			a.Partition, a.ErrorCode = p.Partition, partitionError(topic, p.Partition, code)
			if a.ErrorCode == 0 {
				o := c.newOffset(p.Offset, p.LeaderEpoch, p.Metadata)
				if req.Version >= 6 {
					o.topicID = topic.ID
				}
				if req.Version < 2 {
					o.leaderEpoch = -1
				}
				commits = append(commits, partitionCommit{topic, p.Partition, o, &a.ErrorCode})
			}
		}
		resp.Topics = append(resp.Topics, to)
	}
	by := committer{member: req.MemberID, instance: req.InstanceID, generation: req.Generation, transactional: true, version: req.Version}
	if req.Version < 3 {
		by.generation, by.member, by.instance = -1, "", nil
	}
	b := coord.Batch{Transactional: true, ProducerID: req.ProducerID, ProducerEpoch: req.ProducerEpoch}
	c.writeOffsets(req.Group, by, commits, b, func() { done(resp) })
}

// findTopic finds the topic in a request, by name or by id.
func (c *Coordinator) findTopic(name string, id [16]byte, byID bool) (Topic, int16) {
	if byID {
		if t, ok := c.env.TopicByID(id); ok {
			return t, 0
		}
		return Topic{}, unknownTopicID
	}
	if t, ok := c.env.Topic(name); ok {
		return t, 0
	}
	return Topic{}, unknownTopic
}

// partitionError returns code, or else an error if the topic does not have the partition.
func partitionError(t Topic, partition int32, code int16) int16 {
	if code == 0 && (partition < 0 || partition >= t.Partitions) {
		return unknownTopic
	}
	return code
}

func (c *Coordinator) newOffset(position int64, leaderEpoch int32, metadata *string) offset {
	o := offset{position: position, leaderEpoch: leaderEpoch, commitMs: c.env.WallMs(), expireMs: -1}
	if metadata != nil {
		o.metadata = *metadata
	}
	return o
}

// writeOffsets writes the offsets that the request may commit. An error for the group or from
// the log becomes the error of each partition.
func (c *Coordinator) writeOffsets(id string, by committer, commits []partitionCommit, b coord.Batch, done func()) {
	if len(commits) == 0 {
		done()
		return
	}
	respondError := func(code int16) {
		for _, pc := range commits {
			*pc.code = code
		}
		done()
	}
	checkPartition, code := c.validateOffsetCommit(id, by)
	if code != 0 {
		respondError(code)
		return
	}
	limit := c.env.Settings().OffsetMetadataMaxBytes
	var accepted []partitionCommit
	for _, pc := range commits {
		if !by.misplaced && longerUTF16(pc.offset.metadata, limit) {
			*pc.code = kerr.OffsetMetadataTooLarge.Code
			continue
		}
		if checkPartition != nil {
			if code := checkPartition(pc.topic, pc.partition); code != 0 {
				respondError(code)
				return
			}
		}
		b.Records = append(b.Records, offsetRecord(id, topicPartition{pc.topic.Name, pc.partition}, &pc.offset))
		accepted = append(accepted, pc)
	}
	if len(accepted) == 0 && c.groups[id] == nil && !b.Transactional {
		// Kafka creates the group before it checks the offsets. It has it only in memory; here every group has a record.
		b.Records = append(b.Records, emptyGroupRecord(id, c.env.WallMs()))
	}
	end := c.end
	respond := func(code int16) {
		if code != 0 {
			respondError(code)
			return
		}
		c.emitWriteConfirmed(id, "offsets", end)
		done()
	}
	if code := c.write(b, respond); code != 0 {
		respondError(code)
		return
	}
	end = c.end
	c.emitOffsetsCommitted(id, by, accepted)
}

// validateOffsetCommit checks whether the sender of a request may commit offsets. For a member
// of a classic group, a commit also restarts the session timeout.
func (c *Coordinator) validateOffsetCommit(id string, by committer) (checkPartition func(Topic, int32) int16, code int16) {
	g := c.groups[id]
	if by.misplaced {
		return nil, 0
	}
	if !by.transactional {
		c.emitSeen(id, by.member)
	}
	if g == nil {
		switch {
		case by.generation < 0:
			return nil, 0 // the first offset commit creates a simple group
		case by.version >= 9 || by.transactional && by.version >= 6:
			return nil, groupNotFound
		}
		return nil, illegalGeneration
	}
	checkPartition, code = g.validateOffsetCommit(c, by)
	if classic, ok := g.(*classicGroup); ok && code == 0 && !by.transactional {
		if m := classic.byID[by.member]; m != nil && (classic.phase == stable || classic.phase == preparing) {
			c.restartSession(classic, m)
		}
	}
	return checkPartition, code
}

// longerUTF16 reports whether a string has more than n UTF-16 code units. Kafka limits this
// length.
func longerUTF16(s string, n int) bool {
	if len(s) <= n {
		return false
	}
	units := utf8.RuneCountInString(s)
	for _, r := range s {
		if r > 0xffff {
			units++
		}
	}
	return units > n
}

// scheduleExpiry starts the timer for the next check for expired offsets.
func (c *Coordinator) scheduleExpiry() {
	every := max(c.env.Settings().RetentionCheckInterval, clock.Millisecond)
	c.env.SetTimer(&c.expiry, c.env.Now().Add(every))
}
