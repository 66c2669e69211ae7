package firstrun

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/client/ask"
	"trial/clock"
	"trial/internal/kafka/record"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// askRecords writes and reads records, which every plan needs.
func (s *session) askRecords() error {
	err := s.insist(2*worksWithin, func() error { return cmp.Or(s.findLeader(), s.produce(s.batch(record.None))) })
	if err != nil {
		return fmt.Errorf("no record with acks=all is acknowledged: %s", s.reason(err))
	}
	begun := s.w.Now()
	s.Start += clock.Duration(begun)
	_ = s.produce(s.batch(record.None)) // only its time counts
	s.Ack = s.w.Now().Sub(begun)
	err = s.insist(worksWithin, s.findRecords)
	if err != nil {
		return fmt.Errorf("an acknowledged record cannot be read: %s", s.reason(err))
	}
	p, _ := s.fetch(0)
	if b, _, err := record.Next(p.RecordBatches); err == nil && b.MaxTimestamp() != s.timestamp() {
		s.lack(plan.CreateTimes, "the broker replaces them")
	}
	s.askFetchWait(p.HighWatermark)
	return nil
}

// askFetchWait measures fetches that find no records. end is that of the first partition, and the others are empty.
func (s *session) askFetchWait(end int64) {
	begun := s.w.Now()
	p, err := s.fetch(end)
	if err == nil && len(p.RecordBatches) == 0 && s.w.Now().Sub(begun) < fetchWait/4 {
		s.NoWait = true
		s.note("the broker ignores the wait of a fetch, so consumers would spin; the network delays a repeated fetch by %v", world.FetchPause)
		return
	}
	// If the waits add up, a fetch of some partitions outlasts the short timeouts of plans, but not those of applications.
	req := s.fetchRequest(end)
	t := &req.Topics[0]
	for _, other := range s.topic.Partitions[1:] {
		if part := t.Partitions[0]; other.Leader == s.partition().Leader && len(t.Partitions) < 2 {
			part.Partition, part.FetchOffset = other.Partition, 0
			t.Partitions = append(t.Partitions, part)
		}
	}
	begun = s.w.Now()
	_, err = s.send(s.partition().Leader, req)
	if err == nil && len(t.Partitions) == 2 && s.w.Now().Sub(begun) >= 2*fetchWait {
		s.NoWait = true
		s.note("left out: fetches that wait: the broker waits for one partition after the other; the network delays a repeated fetch by %v instead", world.FetchPause)
	}
}

// timestamp returns that of all records. It is before the start of the broker.
func (s *session) timestamp() int64 { return s.w.EpochMs - 1 }

const recordValue = "a record of the first run"

func (s *session) batch(codec record.Codec) []byte {
	var b record.Builder
	b.Reset(nil)
	b.Add(s.timestamp(), []byte("key"), []byte(recordValue))
	if codec != record.None {
		b.Compress(codec, 0)
	}
	return b.Batch()
}

func (s *session) produceRequest(batch []byte) *kmsg.ProduceRequest {
	return &kmsg.ProduceRequest{Version: s.Versions[kmsg.Produce], Acks: -1, TimeoutMillis: ask.AdminTimeoutMs, Topics: []kmsg.ProduceRequestTopic{
		{Topic: topicName, TopicID: s.topic.TopicID, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batch}}},
	}}
}

func (s *session) produce(batch []byte) error {
	resp, err := ask.Call[*kmsg.ProduceResponse](s.send, s.partition().Leader, s.produceRequest(batch))
	if err != nil || len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return cmp.Or(err, ask.ErrEmpty)
	}
	p := resp.Topics[0].Partitions[0]
	return ask.Refusal(p.ErrorCode, p.ErrorMessage)
}

const fetchWait = 500 * clock.Millisecond

func (s *session) fetchRequest(offset int64) *kmsg.FetchRequest {
	req, part := kmsg.NewPtrFetchRequest(), kmsg.NewFetchRequestTopicPartition()
	req.ReplicaID, req.MaxWaitMillis, req.MinBytes, req.MaxBytes = -1, int32(fetchWait.Ms()), 1, 1<<20
	part.FetchOffset, part.PartitionMaxBytes = offset, 1<<20
	req.Topics = []kmsg.FetchRequestTopic{{Topic: topicName, TopicID: s.topic.TopicID, Partitions: []kmsg.FetchRequestTopicPartition{part}}}
	return req
}

func (s *session) fetch(offset int64) (p kmsg.FetchResponseTopicPartition, err error) {
	resp, err := ask.Call[*kmsg.FetchResponse](s.send, s.partition().Leader, s.fetchRequest(offset))
	if err != nil {
		return p, err
	} else if len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return p, cmp.Or(ask.Refusal(resp.ErrorCode, nil), ask.ErrEmpty)
	}
	p = resp.Topics[0].Partitions[0]
	return p, ask.Refusal(p.ErrorCode, nil)
}

// findRecords does what a new consumer does.
func (s *session) findRecords() error {
	err := s.findLeader()
	if err != nil {
		return err
	}
	req, part := kmsg.NewPtrListOffsetsRequest(), kmsg.NewListOffsetsRequestTopicPartition()
	req.ReplicaID, part.Timestamp = -1, client.OffsetEarliest
	req.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: topicName, Partitions: []kmsg.ListOffsetsRequestTopicPartition{part}}}
	resp, err := ask.Call[*kmsg.ListOffsetsResponse](s.send, s.partition().Leader, req)
	if err != nil || len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return cmp.Or(err, ask.ErrEmpty)
	} else if code := resp.Topics[0].Partitions[0].ErrorCode; code != 0 {
		return ask.Refusal(code, nil)
	}
	p, err := s.fetch(0)
	if err == nil && len(p.RecordBatches) == 0 {
		return errors.New("the response has no records")
	}
	return err
}

// askBatches sends the unusual batches of plans. It comes last, because the partition may be unreadable afterwards.
func (s *session) askBatches() error {
	for _, name := range client.CodecNames() {
		if codec, _ := client.ParseCodec(name); codec != record.None {
			err := s.retry(clock.Second, func() error { return s.produce(s.batch(codec)) })
			s.lack(name, s.reason(err))
		}
	}
	req := s.produceRequest(s.batch(record.None))
	req.Acks = 0
	_, err := s.byID[s.partition().Leader].exchange(req, 2*s.Ack+100*clock.Millisecond)
	if err != errSilent {
		s.lack(plan.AcksZero, "the broker responds to such a request, or closes its connection")
	}
	if s.lacks(plan.Checksums) || s.ended() != nil {
		return nil
	}
	s.corrupts = true
	corrupt := s.batch(record.None)
	corrupt[len(corrupt)-len(recordValue)/2]++
	err = s.produce(corrupt)
	if err == nil {
		s.lack(plan.Checksums, "the broker accepts a batch with a wrong checksum")
	}
	if err == errClosed { // its process may be ending
		s.w.RunUntil(s.w.Now().Add(clock.Second))
	}
	return nil
}
