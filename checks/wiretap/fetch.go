package wiretap

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/internal/kafka/record"
)

// session contains the fetch offsets of one fetch session (KIP-227), or of one request without a session.
type session map[Partition]int64

// sessionKey identifies a session: the ids are unique for each broker.
type sessionKey struct {
	broker string
	id     int32
}

// readerKey identifies the consumers of a partition on one machine.
type readerKey struct {
	client  int32
	session int32 // 0 or GrouplessSession
	p       Partition
}

// GrouplessSession is the Session in the events of a connection that MarkGroupless has marked. All other events have 0.
const GrouplessSession = 1 << 20

// MarkGroupless notes that an open connection belongs to a consumer without a group. A fetch doesn't show that, so the tap otherwise
// takes all consumers of a partition on one machine for one.
func (t *Tap) MarkGroupless(id int) { t.conns[id].session = GrouplessSession }

// isIdleFetch reports whether a request is an incremental fetch that changes nothing in its session.
func isIdleFetch(request kmsg.Request) bool {
	req, ok := request.(*kmsg.FetchRequest)
	return ok && req.SessionEpoch > 0 && len(req.Topics)+len(req.ForgottenTopics) == 0
}

func (t *Tap) fetch(c *conn, at time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.FetchRequest)
	if req.ReplicaID != -1 || req.ReplicaState.ID != -1 {
		return nil // it is no consumer, and may read above the high watermark
	}
	s := t.sessions[sessionKey{c.broker, req.SessionID}]
	if s == nil || req.SessionEpoch <= 0 { // a full request
		delete(t.sessions, sessionKey{c.broker, req.SessionID})
		s = session{}
	}
	for _, rt := range req.ForgottenTopics {
		for _, n := range rt.Partitions {
			delete(s, t.partition(rt.Topic, rt.TopicID, n))
		}
	}
	for _, rt := range req.Topics {
		for _, rp := range rt.Partitions {
			p := t.partition(rt.Topic, rt.TopicID, rp.Partition)
			s[p], t.read[p] = rp.FetchOffset, true
			k := readerKey{c.client, c.session, p}
			if before, reads := t.readers[k]; !reads || before != rp.FetchOffset {
				t.readers[k] = rp.FetchOffset
				t.add(at, c.client, p, history.Event{Kind: history.Positioned, Session: c.session, Offset: rp.FetchOffset})
			}
		}
	}
	c.fetching, c.fetched = s, at
	return func(at time.Duration, response kmsg.Response) {
		resp := response.(*kmsg.FetchResponse)
		if resp.ErrorCode == 0 && resp.SessionID != 0 {
			t.sessions[sessionKey{c.broker, resp.SessionID}] = s
		}
		for _, rt := range resp.Topics {
			for i, rp := range rt.Partitions {
				p := t.partition(rt.Topic, rt.TopicID, rp.Partition)
				if next, asked := s[p]; asked && rp.ErrorCode == 0 {
					t.fetched(at, readerKey{c.client, c.session, p}, next, req.IsolationLevel == 1, &rt.Partitions[i])
				}
			}
		}
	}
}

// LeavesOut reports whether a machine has sent fetches since a time, and the latest one of each connection lacks a partition.
// Connections marked as groupless don't count.
func (t *Tap) LeavesOut(machine string, p Partition, since time.Duration) (fetches bool) {
	for _, c := range t.conns { // unordered: the result is the same
		if t.machines[c.client] != machine || c.session == GrouplessSession || c.fetched < since {
			continue
		}
		if _, has := c.fetching[p]; has {
			return false
		}
		fetches = fetches || len(c.fetching) > 0
	}
	return fetches
}

// FetchesAt reports whether the latest fetch on a connection of an event's consumer came after that event, and asked for its offset.
func (t *Tap) FetchesAt(e *history.Event) bool {
	for _, c := range t.conns { // unordered: any
		if next, has := c.fetching[t.Partition(e)]; has && next == e.Offset && t.machines[c.client] == t.Machine(e) && c.session == e.Session && c.fetched >= Time(e.At) {
			return true
		}
	}
	return false
}

// fetched adds the records that a consumer passes to its user. Records below the offset next, control records and records
// of aborted transactions are not among them. A consumer stops at a corrupt batch.
func (t *Tap) fetched(at time.Duration, k readerKey, next int64, committed bool, rp *kmsg.FetchResponseTopicPartition) {
	var r reading
	if committed {
		// Brokers list the transactions in the order of their markers.
		r.aborted = slices.SortedFunc(slices.Values(rp.AbortedTransactions), func(a, b abortedTxn) int { return cmp.Compare(a.FirstOffset, b.FirstOffset) })
		if stable := rp.LastStableOffset; 0 <= stable && stable < rp.HighWatermark && t.held[k] != stable+1 {
			t.held[k] = stable + 1
			t.add(at, k.client, k.p, history.Event{Kind: history.FetchDone, Session: k.session, Outcome: history.OK, Offset: stable, Committed: true})
		}
	}
	for batch, rest, err := record.Next(rp.RecordBatches); err == nil && batch.Check() == nil; batch, rest, err = record.Next(rest) {
		if next >= batch.NextOffset() {
			continue
		}
		if batch.Control() {
			t.Markers = append(t.Markers, Marker{at, t.Machine(&history.Event{Client: k.client}), k.p, batch.LastOffset()})
		}
		if !r.skips(batch) {
			_ = batch.Each(func(x record.Record) error { // compaction leaves gaps in a batch
				if x.Offset >= next {
					t.lastMove = at
					t.add(at, k.client, k.p, history.Event{
						Kind: history.Delivered, Session: k.session, Offset: x.Offset, Label: history.ContentLabel(x.Key, t.ValueOf(x.Value)),
						LeaderEpoch: batch.LeaderEpoch(), Committed: committed,
					})
					if t.OnDelivery != nil {
						t.OnDelivery(x.Key, t.ValueOf(x.Value))
					}
				}
				return nil
			})
		}
		next = batch.NextOffset()
		t.readers[k] = next
	}
}

// Marker is a transaction marker in a fetch response. A consumer must not pass it to its user.
type Marker struct {
	At      time.Duration
	Machine string
	Partition
	Offset int64
}

// reading follows a consumer through the transactions in fetched batches.
type reading struct {
	aborted []abortedTxn // by first offset
	skipped []int64      // producer ids with an aborted transaction at this position
}

type abortedTxn = kmsg.FetchResponseTopicPartitionAbortedTransaction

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
	queries := map[Partition]int64{}
	for _, rt := range request.(*kmsg.ListOffsetsRequest).Topics {
		for _, rp := range rt.Partitions {
			queries[Partition{rt.Topic, int(rp.Partition)}] = rp.Timestamp
		}
	}
	return func(at time.Duration, resp kmsg.Response) {
		for _, rt := range resp.(*kmsg.ListOffsetsResponse).Topics {
			for _, rp := range rt.Partitions {
				p := Partition{rt.Topic, int(rp.Partition)}
				if q := queries[p]; (q == -1 || q == -2) && rp.ErrorCode == 0 {
					t.add(at, c.client, p, history.Event{Kind: history.ListDone, Session: c.session, Outcome: history.OK, Query: q, Offset: rp.Offset})
				}
			}
		}
	}
}
