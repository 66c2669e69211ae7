package wiretap

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/record"
)

// session contains the fetch offsets of one fetch session (KIP-227), or of one request without a session.
type session struct {
	next map[*Partition]int64
}

// sessionKey identifies a session: the ids are unique for each broker.
type sessionKey struct {
	broker string
	id     int32
}

// readerKey identifies the consumers of a partition on one machine.
type readerKey struct {
	machine string
	p       *Partition
}

func (t *Tap) fetch(c *conn, at time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.FetchRequest)
	s := t.sessions[sessionKey{c.broker, req.SessionID}]
	if s == nil || req.SessionEpoch <= 0 { // a full request
		delete(t.sessions, sessionKey{c.broker, req.SessionID})
		s = &session{next: map[*Partition]int64{}}
	}
	for _, rt := range req.ForgottenTopics {
		topic := t.topics.get(rt.Topic, rt.TopicID)
		for _, n := range rt.Partitions {
			delete(s.next, topic.partition(n))
		}
	}
	for _, rt := range req.Topics {
		topic := t.topics.get(rt.Topic, rt.TopicID)
		for _, rp := range rt.Partitions {
			p := topic.partition(rp.Partition)
			s.next[p] = rp.FetchOffset
			k := readerKey{c.machine, p}
			if before, reads := t.readers[k]; !reads || before != rp.FetchOffset {
				t.readers[k] = rp.FetchOffset
				t.event(Event{Kind: Began, At: at, Machine: c.machine, Partition: p, Offset: rp.FetchOffset})
			}
		}
	}
	committed := req.IsolationLevel == 1
	return func(at time.Duration, resp kmsg.Response) {
		t.fetched(c, at, s, committed, resp.(*kmsg.FetchResponse))
	}
}

func (t *Tap) fetched(c *conn, at time.Duration, s *session, committed bool, resp *kmsg.FetchResponse) {
	if resp.ErrorCode == 0 && resp.SessionID != 0 {
		t.sessions[sessionKey{c.broker, resp.SessionID}] = s
	}
	for i := range resp.Topics {
		rt := &resp.Topics[i]
		topic := t.topics.get(rt.Topic, rt.TopicID)
		for j := range rt.Partitions {
			rp := &rt.Partitions[j]
			p := topic.partition(rp.Partition)
			next, asked := s.next[p]
			if k := (readerKey{c.machine, p}); committed && 0 <= rp.LastStableOffset && rp.LastStableOffset < rp.HighWatermark && t.held[k] != rp.LastStableOffset+1 {
				t.held[k] = rp.LastStableOffset + 1
				t.event(Event{Kind: Held, At: at, Machine: c.machine, Partition: p, Offset: rp.LastStableOffset})
			}
			if !asked || len(rp.RecordBatches) == 0 {
				continue
			}
			r := reading{next: next}
			if committed {
				// Brokers list the transactions in the order of their markers.
				r.aborted = slices.SortedFunc(slices.Values(rp.AbortedTransactions), func(a, b abortedTxn) int { return cmp.Compare(a.FirstOffset, b.FirstOffset) })
			}
			for _, part := range r.deliver(rp.RecordBatches) {
				t.event(Event{Kind: Received, At: at, Machine: c.machine, Partition: p, Offset: part.from, End: part.end(), Sums: part.sums, Stable: committed})
				t.lastMove = at
			}
			t.readers[readerKey{c.machine, p}] = r.next
		}
	}
}

// reading follows a consumer through fetched batches.
type reading struct {
	next    int64        // offset of the next record that the consumer needs
	aborted []abortedTxn // by first offset
	skipped []int64      // producer ids with an aborted transaction at this position
}

// span is a range of offsets without gaps in what a consumer received.
type span struct {
	from int64
	sums []uint32
}

func (s span) end() int64 { return s.from + int64(len(s.sums)) }

type abortedTxn = kmsg.FetchResponseTopicPartitionAbortedTransaction

// deliver returns the offsets that a consumer passes to its user. Records below the requested offset,
// control records and records of aborted transactions are not among them. It stops at a corrupt batch.
func (r *reading) deliver(b []byte) []span {
	var spans []span
	for {
		batch, rest, err := record.Next(b)
		if err != nil || batch.Check() != nil {
			return spans
		}
		b = rest
		from := max(batch.BaseOffset(), r.next)
		if from >= batch.NextOffset() {
			continue
		}
		r.next = batch.NextOffset()
		if r.skips(batch) {
			continue
		}
		_ = batch.Each(func(x record.Record) error { // compaction leaves gaps in a batch
			if x.Offset < from {
				return nil
			}
			if n := len(spans); n == 0 || spans[n-1].end() != x.Offset {
				spans = append(spans, span{from: x.Offset})
			}
			last := &spans[len(spans)-1]
			last.sums = append(last.sums, Sum(x.Key, x.Value, x.Headers()))
			return nil
		})
	}
}

// skips reports whether a consumer does not deliver a batch (Fetcher in Kafka's client).
func (r *reading) skips(batch record.Batch) bool {
	for len(r.aborted) > 0 && r.aborted[0].FirstOffset <= batch.LastOffset() {
		r.skipped = append(r.skipped, r.aborted[0].ProducerID)
		r.aborted = r.aborted[1:]
	}
	id := batch.ProducerID()
	if !batch.Control() {
		return batch.Transactional() && slices.Contains(r.skipped, id)
	}
	if end, ok := batch.EndTxn(); ok && !end.Commit {
		r.skipped = slices.DeleteFunc(r.skipped, func(x int64) bool { return x == id })
	}
	return true
}

// listOffsets notes the first and the end offset of partitions.
func (t *Tap) listOffsets(c *conn, _ time.Duration, request kmsg.Request) answer {
	kinds := map[*Partition]Kind{}
	for _, rt := range request.(*kmsg.ListOffsetsRequest).Topics {
		for _, rp := range rt.Partitions {
			switch p := t.topics.get(rt.Topic, [16]byte{}).partition(rp.Partition); rp.Timestamp {
			case -1:
				kinds[p] = Latest
			case -2:
				kinds[p] = Earliest
			}
		}
	}
	if len(kinds) == 0 {
		return nil
	}
	return func(at time.Duration, resp kmsg.Response) {
		for _, rt := range resp.(*kmsg.ListOffsetsResponse).Topics {
			for _, rp := range rt.Partitions {
				p := t.topics.get(rt.Topic, [16]byte{}).partition(rp.Partition)
				if kind, asked := kinds[p]; asked && rp.ErrorCode == 0 {
					t.event(Event{Kind: kind, At: at, Machine: c.machine, Partition: p, Offset: rp.Offset})
				}
			}
		}
	}
}
