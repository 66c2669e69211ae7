package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/internal/replica"
	"trial/engine/timers"
)

// handleWriteTxnMarkers answers WriteTxnMarkers 1-2, with which a transaction
// coordinator ends transactions in partitions that this broker leads
// (KafkaApis.handleWriteTxnMarkersRequest).
func handleWriteTxnMarkers(r *request) {
	req := r.body.(*kmsg.WriteTxnMarkersRequest)
	if m, ok := movedIn(req); ok {
		r.takeMoved(m)
		return
	}
	w := &markerWrites{r: r, resp: kmsg.NewPtrWriteTxnMarkersResponse(), left: 1}
	appended, last := false, false
	for i := range req.Markers {
		last = w.add(&req.Markers[i])
		appended = appended || last
		if w.failed {
			r.Respond(failedMarkers(req))
			return
		}
	}
	if last || w.waits || !appended {
		w.done()
	} else {
		r.b.handling.remove(r) // no response, see markerWrites
	}
}

// markerWrites writes the markers of one request.
//
// Kafka skips a marker if this broker has none of its partitions. If the last marker is skipped, and
// all appends before it were complete at once, Kafka sends no response: only the end of an append
// sends it. The coordinator then repeats the request after a timeout.
type markerWrites struct {
	r     *request
	resp  *kmsg.WriteTxnMarkersResponse
	left  int
	waits bool // in Kafka, an append would still wait after the last marker was read

	failed bool // Kafka cannot build a marker without a producer id or epoch, and the whole request fails
}

// failedMarkers responds with UNKNOWN_SERVER_ERROR for all partitions of a request.
func failedMarkers(req *kmsg.WriteTxnMarkersRequest) *kmsg.WriteTxnMarkersResponse {
	resp := kmsg.NewPtrWriteTxnMarkersResponse()
	for i := range req.Markers {
		m := emptyMarker(&req.Markers[i])
		for j := range m.Topics {
			for k := range m.Topics[j].Partitions {
				m.Topics[j].Partitions[k].ErrorCode = kerr.UnknownServerError.Code
			}
		}
		resp.Markers = append(resp.Markers, m)
	}
	return resp
}

// emptyMarker returns the part of a response that belongs to a marker, with code 0 for its partitions.
func emptyMarker(in *kmsg.WriteTxnMarkersRequestMarker) kmsg.WriteTxnMarkersResponseMarker {
	out := kmsg.NewWriteTxnMarkersResponseMarker()
	out.ProducerID, out.Topics = in.ProducerID, make([]kmsg.WriteTxnMarkersResponseMarkerTopic, len(in.Topics))
	for i := range in.Topics {
		t := kmsg.NewWriteTxnMarkersResponseMarkerTopic()
		t.Topic, t.Partitions = in.Topics[i].Topic, make([]kmsg.WriteTxnMarkersResponseMarkerTopicPartition, len(in.Topics[i].Partitions))
		for j, partition := range in.Topics[i].Partitions {
			t.Partitions[j].Partition = partition
		}
		out.Topics[i] = t
	}
	return out
}

func (w *markerWrites) done() {
	if w.left--; w.left == 0 {
		w.r.Respond(w.resp)
	}
}

// add writes a marker to its partitions. It returns false if this broker has none of them.
func (w *markerWrites) add(in *kmsg.WriteTxnMarkersRequestMarker) (appended bool) {
	m := replica.Marker{
		ProducerID: in.ProducerID, ProducerEpoch: in.ProducerEpoch, CoordinatorEpoch: in.CoordinatorEpoch, Commit: in.Committed,
		TransactionVersion: int16(in.TransactionVersion),
	}
	if len(in.Topics) == 0 {
		return false
	}
	out := emptyMarker(in)
	w.resp.Markers = append(w.resp.Markers, out)
	for i := range out.Topics {
		t := &out.Topics[i]
		for j := range t.Partitions {
			p := &t.Partitions[j]
			at := w.r.b.markedPartition(t.Topic, p.Partition)
			if at == nil {
				p.ErrorCode = kerr.UnknownTopicOrPartition.Code
				continue
			}
			if t.Topic != groupTopic && (in.ProducerID == -1 || in.ProducerEpoch == -1) {
				w.failed = true
				return appended
			}
			appended = true
			pending := true
			w.left++
			w.r.b.writeMarker(at, m, func(code int16) { pending, p.ErrorCode = false, code; w.done() })
			w.waits = w.waits || t.Topic == groupTopic || pending && len(at.part.ISR()) > 1
		}
	}
	return appended
}

// markedPartition returns a partition that this broker has, or nil (ReplicaManager.onlinePartition).
func (b *Broker) markedPartition(topic string, partition int32) *hosted {
	t := b.image.Topic(topic)
	if t.Partition(partition) == nil {
		return nil
	}
	if p := b.parts.get(t.ID, partition); p != nil && p.phase != failed {
		return p
	}
	return nil
}

// markerAppend is a marker that is being written to a partition.
type markerAppend struct {
	part  *replica.Partition
	w     replica.ProduceWaiter
	timer engine.Timer
	done  func(code int16)
}

func (b *Broker) writeMarker(p *hosted, m replica.Marker, done func(code int16)) {
	switch {
	case p.phase == opening, p.tp.Topic == groupTopic && p.shard == nil:
		done(kerr.NotLeaderForPartition.Code)
	case p.tp.Topic == groupTopic:
		p.shard.EndTransaction(m, func(code int16) {
			switch code {
			case kerr.CoordinatorNotAvailable.Code, kerr.CoordinatorLoadInProgress.Code, kerr.NotCoordinator.Code:
				code = kerr.NotLeaderForPartition.Code // the transaction coordinator does not expect these codes
			}
			done(code)
		})
	default:
		w := &markerAppend{part: p.part, done: done}
		w.w.Done = func(*replica.ProduceWaiter) {
			b.h.StopTimer(&w.timer)
			w.done(w.w.Code)
		}
		w.timer.Class, w.timer.Fire = timers.ProducePurgatory, func() { w.part.Expire(&w.w) }
		b.h.SetTimer(&w.timer, b.h.Now().Add(max(b.settings.ms("request.timeout.ms"), clock.Millisecond)))
		p.part.WriteMarker(&w.w, m)
	}
}
