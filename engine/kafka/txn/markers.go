package txn

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/kafka/xkerr"
)

// markerQueue contains the markers for the partitions that one broker leads
// (TransactionMarkerChannelManager). It has at most one request in flight. Later markers are sent in the
// next request.
type markerQueue struct {
	broker   int32
	inFlight bool
	queued   []txnMarkers
}

// txnMarkers are the partitions that need a marker of one transaction.
type txnMarkers struct {
	t          *txn
	partitions []partition
}

// startMarkers starts to write the markers of a transaction whose PrepareCommit or PrepareAbort is
// committed. Call sendMarkers afterwards.
func (c *Coordinator) startMarkers(t *txn) {
	t.unmarked = t.partitions
	c.queueMarkers(t, t.unmarked)
}

// queueMarkers adds markers to the queues of the current partition leaders. A deleted partition needs no
// marker. The metadata image is at least as new as the leader epoch of this coordinator, so it has
// every partition that an earlier coordinator could have added.
//
// Kafka treats a partition without a leader like a deleted one and leaves out its marker
// (addTxnMarkersToBrokerQueue). The next marker of the producer in that partition then ends both
// transactions.
func (c *Coordinator) queueMarkers(t *txn, parts []partition) {
	var leaderless []partition
	for _, p := range parts {
		broker, epoch, exists := c.env.Leader(p.topic, p.id)
		switch {
		case !exists:
			c.env.Logf(engine.Info, "transaction %q: %s-%d gets no marker, because the partition was deleted", t.name, p.topic, p.id)
			c.env.Probe("txn.partition.gone")
			t.unmarked = without(t.unmarked, p)
		case broker < 0 && c.env.Settings().AwaitsLeaders:
			leaderless = append(leaderless, p)
		case broker < 0:
			c.skipMarker(t, p, epoch)
		default:
			c.queueFor(broker).add(t, p)
		}
	}
	if len(leaderless) > 0 {
		c.retryLater(func() { c.queueMarkers(t, leaderless) })
	}
	c.completeTransaction(t)
}

// skipMarker completes a transaction without a marker in a partition that has no leader.
func (c *Coordinator) skipMarker(t *txn, p partition, epoch int32) {
	c.env.Logf(engine.Warn, "transaction %q: %s-%d gets no marker, because the partition has no leader", t.name, p.topic, p.id)
	c.env.Probe("txn.marker.left.out")
	if c.env.Observed() {
		c.env.Emit(view.TxnMarkerLeftOut{
			Epoch: c.epoch, ID: t.name, ProducerID: t.id, ProducerEpoch: t.epoch, Topic: p.topic, Partition: p.id, LeaderEpoch: epoch,
		})
	}
	t.unmarked = without(t.unmarked, p)
}

func (c *Coordinator) queueFor(broker int32) *markerQueue {
	for _, q := range c.markerQueues {
		if q.broker == broker {
			return q
		}
	}
	q := &markerQueue{broker: broker}
	c.markerQueues = append(c.markerQueues, q)
	return q
}

func (q *markerQueue) add(t *txn, p partition) {
	if n := len(q.queued); n == 0 || q.queued[n-1].t != t {
		q.queued = append(q.queued, txnMarkers{t: t})
	}
	last := &q.queued[len(q.queued)-1]
	last.partitions = append(last.partitions, p)
}

// sendMarkers sends the queued markers.
func (c *Coordinator) sendMarkers() {
	for _, q := range c.markerQueues {
		if !q.inFlight && len(q.queued) > 0 {
			c.sendQueue(q)
		}
	}
}

func (c *Coordinator) sendQueue(q *markerQueue) {
	list := q.queued
	q.queued, q.inFlight = nil, true
	req := kmsg.NewPtrWriteTxnMarkersRequest()
	for _, m := range list {
		out := kmsg.NewWriteTxnMarkersRequestMarker()
		out.ProducerID, out.ProducerEpoch, out.Committed = m.t.id, m.t.epoch, m.t.state == prepareCommit
		out.CoordinatorEpoch, out.TransactionVersion = c.epoch+m.t.epochShift, int8(m.t.clientVersion)
		for _, p := range m.partitions {
			if n := len(out.Topics); n == 0 || out.Topics[n-1].Topic != p.topic {
				topic := kmsg.NewWriteTxnMarkersRequestMarkerTopic()
				topic.Topic = p.topic
				out.Topics = append(out.Topics, topic)
			}
			topic := &out.Topics[len(out.Topics)-1]
			topic.Partitions = append(topic.Partitions, p.id)
		}
		req.Markers = append(req.Markers, out)
	}
	c.env.SendMarkers(q.broker, req, func(resp *kmsg.WriteTxnMarkersResponse, err error) {
		if c.unloaded {
			return
		}
		q.inFlight = false
		c.onMarkerResponse(list, resp, err)
		c.sendMarkers()
	})
}

// onMarkerResponse handles the response to a WriteTxnMarkers request
// (TransactionMarkerRequestCompletionHandler).
func (c *Coordinator) onMarkerResponse(list []txnMarkers, resp *kmsg.WriteTxnMarkersResponse, err error) {
	codes := map[markerKey]int16{}
	if err == nil {
		codes = markerCodes(resp)
	}
	for _, m := range list {
		var retry []partition
		for _, p := range m.partitions {
			code, answered := codes[markerKey{m.t.id, p}]
			switch {
			case !answered:
				retry = append(retry, p)
			case code == 0,
				code == kerr.UnsupportedForMessageFormat.Code, code == kerr.UnsupportedVersion.Code: // the partition cannot have transactional records
				m.t.unmarked = without(m.t.unmarked, p)
			case m.t.misplaced && (code == kerr.InvalidProducerEpoch.Code || code == kerr.TransactionCoordinatorFenced.Code):
				m.t.unmarked = without(m.t.unmarked, p) // the coordinator of the right partition has already ended the transaction
			case code == kerr.InvalidProducerEpoch.Code, code == kerr.TransactionCoordinatorFenced.Code:
				// A newer coordinator has written to the partition and completes the transaction. This
				// one does nothing more until it loads this partition of __transaction_state again.
				m.t.superseded = true
				c.env.Probe("txn.marker.outdated")
				c.env.Logf(engine.Info, "transaction %q: the leader of %s-%d rejected the marker: %v", m.t.name, p.topic, p.id, xkerr.ErrorForCode(code))
			default: // the broker is not the leader any more, or the partition cannot be written to now
				retry = append(retry, p)
			}
		}
		if len(retry) > 0 {
			c.env.Probe("txn.marker.repeated")
			c.retryLater(func() { c.queueMarkers(m.t, retry) })
		}
		c.completeTransaction(m.t)
	}
}

// markerKey identifies a marker in a response.
type markerKey struct {
	producerID int64
	partition
}

func markerCodes(resp *kmsg.WriteTxnMarkersResponse) map[markerKey]int16 {
	codes := map[markerKey]int16{}
	for i := range resp.Markers {
		m := &resp.Markers[i]
		for j := range m.Topics {
			for _, p := range m.Topics[j].Partitions {
				codes[markerKey{m.ProducerID, partition{m.Topics[j].Topic, p.Partition}}] = p.ErrorCode
			}
		}
	}
	return codes
}

// completeTransaction completes a transaction after all its markers are written.
func (c *Coordinator) completeTransaction(t *txn) {
	if len(t.unmarked) > 0 || t.pendingWrite || !t.prepared() {
		return
	}
	m := t.completed(c.env.WallMs())
	lastProducer := t.lastProducer
	if !c.write(func(int16) {}, change{name: t.name, metadata: m}) {
		c.retryLater(func() { c.completeTransaction(t) })
		return
	}
	t.lastProducer = lastProducer
}
