package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/view"
)

// handling lists the requests in progress, oldest first. A request stays in the list after its connection is closed.
// It is only for the checkers. It leaves out fetches, JoinGroup and SyncGroup, which may wait for other clients.
type handling struct {
	list     []*request
	reported bool // the last fact has named a request
}

func (h *handling) add(r *request) {
	if key := kmsg.Key(r.hdr.Key); key != kmsg.Fetch && key != kmsg.ShareFetch && key != kmsg.JoinGroup && key != kmsg.SyncGroup && r.b.h.Observed() {
		h.list = append(h.list, r)
	}
}

func (h *handling) remove(r *request) {
	if i := slices.Index(h.list, r); i >= 0 {
		h.list = slices.Delete(h.list, i, i+1)
	}
}

// waitsSince returns when a request arrived. For one that needs a share coordinator, the time begins again after
// Kafka's pauses between attempts, which are up to 20 seconds long.
func (r *request) waitsSince() clock.Instant {
	switch kmsg.Key(r.hdr.Key) {
	case kmsg.ShareAcknowledge, kmsg.DescribeShareGroupOffsets, kmsg.AlterShareGroupOffsets, kmsg.DeleteShareGroupOffsets, kmsg.DeleteGroups:
		return max(r.arrived, r.b.shareState().LastPause())
	}
	return r.arrived
}

// emit reports the oldest request, if it is older than a second, and once when there is no such request any more. It reports none
// while a move between log directories pauses writes, which takes seconds with many segments.
func (h *handling) emit(b *Broker) {
	was, host := h.reported, b.h
	paused := func(p *hosted) bool { return p.part != nil && p.part.WritesPaused() }
	if h.reported = len(h.list) > 0 && host.Now().Sub(h.list[0].waitsSince()) > clock.Second && !slices.ContainsFunc(b.parts.list, paused); h.reported {
		host.Emit(view.RequestWaits{API: kmsg.NameForKey(h.list[0].hdr.Key), Since: int64(h.list[0].waitsSince())})
	} else if was {
		host.Emit(view.RequestWaits{})
	}
}

// emitWait reports a request that ends after a long wait.
func (r *request) emitWait() {
	waited := r.b.h.Now().Sub(r.arrived)
	if kmsg.Key(r.hdr.Key) == kmsg.Fetch {
		waited -= r.b.parked() - r.parked
	}
	if waited <= clock.Second {
		return
	}
	f := view.RequestWaited{Key: r.hdr.Key, Client: r.client().ID, LimitMs: -1, WaitedMs: waited.Ms()}
	limit := func(applies bool, ms int32) {
		if applies {
			f.LimitMs = int64(max(ms, 0))
		}
	}
	switch req := r.body.(type) {
	case *kmsg.FetchRequest: // if it still loads batch headers at its limit, it waits for them
		f.ReadsDisk = r.conn.fetch == nil
		limit(f.ReadsDisk || !r.conn.fetch.expired, req.MaxWaitMillis)
	case *kmsg.ShareFetchRequest: // it also waits for the share coordinator
		limit(!slices.ContainsFunc(req.Topics, hasAcknowledgements), req.MaxWaitMillis)
	case *kmsg.ProduceRequest: // it also waits for the transaction coordinator
		limit(req.Acks == -1 && req.TransactionID == nil, req.TimeoutMillis)
	case *kmsg.DeleteRecordsRequest:
		limit(true, req.TimeoutMillis)
	case *kmsg.JoinGroupRequest:
		f.Group = req.Group
	case *kmsg.SyncGroupRequest:
		f.Group = req.Group
	}
	r.b.h.Emit(f)
}

func hasAcknowledgements(t kmsg.ShareFetchRequestTopic) bool {
	return slices.ContainsFunc(t.Partitions, func(p kmsg.ShareFetchRequestTopicPartition) bool { return len(p.AcknowledgementBatches) > 0 })
}
