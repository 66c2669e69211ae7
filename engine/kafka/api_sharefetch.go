package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/internal/frame"
	"trial/engine/kafka/internal/share"
	"trial/engine/timers"
	"trial/internal/kafka/xkerr"
)

// shareFetch is a ShareFetch request. It stores its acknowledgements first, and then waits for records. Kafka
// does both at once, and responds when both have ended.
type shareFetch struct {
	*shareRequest
	req   *kmsg.ShareFetchRequest
	fetch *share.Fetch // nil: the request fetches nothing
	timer engine.Timer
}

// The values of ShareAcquireMode (KIP-1206).
const (
	batchOptimized = 0
	recordLimit    = 1
)

// handleShareFetch answers ShareFetch 1-2.
func handleShareFetch(r *request) {
	req := r.body.(*kmsg.ShareFetchRequest)
	f := &shareFetch{shareRequest: newShareRequest(r, req.GroupID, req.MemberID), req: req}
	if f.shareRequest == nil {
		return
	}
	f.timer.Class, f.timer.Fire = timers.FetchPurgatory, f.respond
	add, forget := f.readPartitions()
	switch opens := req.ShareSessionEpoch == share.OpeningEpoch; {
	case req.IsRenewAck && req.MaxBytes|req.MinBytes|req.MaxRecords|req.MaxWaitMillis != 0,
		req.ShareAcquireMode != batchOptimized && req.ShareAcquireMode != recordLimit,
		opens && len(f.parts) > 0:
		r.refuse(kerr.InvalidRequest)
		return
	case opens:
		if f.session = r.b.shares().Open(&r.conn.shares, *req.GroupID, *req.MemberID); f.session == nil {
			f.startTimer() // the error comes late, so that the client does not retry at once
			return
		}
		f.session.Update(add, nil)
	case !f.continueSession(*req.GroupID, *req.MemberID, req.ShareSessionEpoch):
		return
	case req.ShareSessionEpoch != share.ClosingEpoch:
		f.session.Update(add, forget)
	}
	if r.b.disturbances != nil && !f.disturbShares(*req.GroupID, f.session.Partitions()) {
		return
	}
	f.acknowledge(req.ShareSessionEpoch, req.IsRenewAck, f.wait)
}

// readPartitions returns the changes of the session. If there is an acknowledgement, each partition of the request
// becomes a part.
func (f *shareFetch) readPartitions() (add, forget []share.TP) {
	for _, t := range f.req.Topics {
		for _, in := range t.Partitions {
			add = append(add, share.TP{Topic: t.TopicID, Partition: in.Partition})
			for _, a := range in.AcknowledgementBatches {
				p := f.part(t.TopicID, in.Partition)
				p.acks = append(p.acks, share.Ack{First: a.FirstOffset, Last: a.LastOffset, Types: a.AcknowledgeTypes})
			}
		}
	}
	if len(f.parts) > 0 {
		for _, tp := range add {
			f.part(tp.Topic, tp.Partition)
		}
	}
	for _, t := range f.req.ForgottenTopicsData {
		for _, p := range t.Partitions {
			forget = append(forget, share.TP{Topic: t.TopicID, Partition: p})
		}
	}
	return add, forget
}

func (f *shareFetch) wait() {
	req := f.req
	if req.IsRenewAck {
		f.respond()
		return
	}
	maxBytes := min(int(req.MaxBytes), int(f.b.settings.long("fetch.max.bytes")))
	if f.b.quotas.on {
		maxBytes = min(maxBytes, f.b.quotas.fetch.Most(f.quotaClient()))
	}
	f.fetch = f.session.Fetch(share.FetchArgs{
		Limits: share.Limits{MaxRecords: int64(req.MaxRecords), BatchSize: int64(req.BatchSize), Strict: req.ShareAcquireMode == recordLimit},
		Epoch:  req.ShareSessionEpoch, MinBytes: min(int(req.MinBytes), maxBytes), MaxBytes: maxBytes, Allowed: f.mayRead,
		Refused: f.fetchErrorOnDemand,
	})
	f.startTimer()
	f.fetch.Wait(f.respond)
}

func (f *shareFetch) startTimer() {
	f.conn.cancel = f.stopWaiting
	f.b.h.SetTimer(&f.timer, max(f.arrived.Add(clock.Ms(int64(f.req.MaxWaitMillis))), f.b.h.Now()))
}

func (f *shareFetch) stopWaiting() {
	f.conn.cancel = nil
	f.b.h.StopTimer(&f.timer)
	f.b.ruleChanges.endDelay(&f.timer)
	if f.fetch != nil {
		f.fetch.StopWaiting()
	}
}

func (f *shareFetch) respond() {
	f.stopWaiting()
	if f.session == nil {
		f.refuse(xkerr.ShareSessionLimitReached)
		return
	}
	if f.delayed() { // before records are acquired, because regions of files cannot wait
		f.conn.cancel = f.stopWaiting
		f.startDelay(&f.timer)
		return
	}
	var fetched []share.Fetched
	resp := kmsg.NewPtrShareFetchResponse()
	if f.fetch != nil {
		fetched, resp.ErrorCode = f.fetch.Acquire()
	}
	if ms := f.useQuotas(fetched); ms > 0 { // as in Kafka, the records stay acquired until their locks expire
		fetched, f.throttleMs = nil, max(f.throttleMs, ms)
	}
	for _, x := range fetched {
		p := f.part(x.Topic, x.Partition)
		if p.Fetched, p.reported = x, true; x.Records.Len > 0 {
			f.b.parts.get(x.Topic, x.Partition).traffic.BytesOut += int64(x.Records.Len)
		}
	}
	if regions := f.fillResponse(resp); f.finish() {
		f.conn.mute(f.throttleMs)
		f.b.h.SendParts(f.conn.id, frame.EncodeShareFetch(f.b.h, f.hdr.CorrelationID, resp, regions))
	}
}

// useQuotas counts the request and its records, and returns the throttle time in ms. The records of a throttled
// request are not sent, and do not count.
func (f *shareFetch) useQuotas(fetched []share.Fetched) int32 {
	if !f.b.quotas.on {
		return 0
	}
	bytes, now := 0, f.b.h.Now().Ms()
	for _, x := range fetched {
		bytes += x.Records.Len
	}
	ms := max(f.useThreads(), f.b.quotas.fetch.Use(f.quotaClient(), bytes, now))
	if ms > 0 {
		f.b.quotas.fetch.Return(f.quotaClient(), bytes, now)
	}
	return ms
}

// fillResponse returns the records of each partition of the response.
func (f *shareFetch) fillResponse(resp *kmsg.ShareFetchResponse) (regions []frame.Region) {
	resp.Version, resp.ThrottleMillis, resp.AcquisitionLockTimeoutMillis = f.req.Version, f.throttleMs, int32(f.session.LockDuration().Ms())
	for _, parts := range f.reportedByTopic() {
		t := kmsg.ShareFetchResponseTopic{TopicID: parts[0].Topic}
		for _, p := range parts {
			out := kmsg.ShareFetchResponseTopicPartition{
				Partition: p.Partition, ErrorCode: p.Code, AcknowledgeErrorCode: p.acked.Code, AcknowledgeErrorMessage: p.acked.NullableMessage(),
			}
			out.CurrentLeader.LeaderID, out.CurrentLeader.LeaderEpoch = f.currentLeader(p, p.Code, &resp.NodeEndpoints)
			for _, b := range p.Acquired {
				out.AcquiredRecords = append(out.AcquiredRecords, kmsg.ShareFetchResponseTopicPartitionAcquiredRecord{FirstOffset: b.First, LastOffset: b.Last, DeliveryCount: b.Deliveries})
			}
			t.Partitions, regions = append(t.Partitions, out), append(regions, p.Records)
		}
		resp.Topics = append(resp.Topics, t)
	}
	return regions
}
