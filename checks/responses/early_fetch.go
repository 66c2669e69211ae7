package responses

import (
	"maps"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
)

// R6: a fetch without records waits for its max.wait.ms. Otherwise the client asks again at once, and both sides spin.

// mostEarlyFetches is how many responses in a row may be early without a visible reason. Kafka also ends a wait when a segment rolls
// or a replica changes its role, which the response doesn't show.
const mostEarlyFetches = 5

// fetcher is what the fetches of one connection have shown.
type fetcher struct {
	session int32
	fetches int // so far
	parts   map[fetchKey]*fetchedPartition
	early   int // responses in a row
}

type fetchedPartition struct {
	lastFetch int // the number of the latest fetch that named it
	offset    int64
	ends      logEnds
}

type fetchKey struct {
	topic     string
	id        [16]byte
	partition int32
}

type logEnds struct{ start, stable, hw int64 }

func (f *fetcher) part(key fetchKey) *fetchedPartition {
	p := f.parts[key]
	if p == nil {
		p = &fetchedPartition{}
		f.parts[key] = p
	}
	return p
}

// onRequest follows the partitions of a fetch session (KIP-227).
func (f *fetcher) onRequest(req *kmsg.FetchRequest, session int32) {
	f.fetches++
	for i := range req.Topics {
		t := &req.Topics[i]
		for j := range t.Partitions {
			p := f.part(fetchKey{t.Topic, t.TopicID, t.Partitions[j].Partition})
			p.lastFetch, p.offset = f.fetches, t.Partitions[j].FetchOffset
		}
	}
	if isFull := req.SessionEpoch <= 0 || req.SessionID != f.session; isFull {
		maps.DeleteFunc(f.parts, func(_ fetchKey, p *fetchedPartition) bool { return p.lastFetch != f.fetches })
	}
	f.session = session
	for _, t := range req.ForgottenTopics {
		for _, partition := range t.Partitions {
			delete(f.parts, fetchKey{t.Topic, t.TopicID, partition})
		}
	}
}

// hasNews reports whether a response tells the client anything: records, an error, throttling, a redirection or a changed offset.
func (f *fetcher) hasNews(resp *kmsg.FetchResponse) bool {
	news := resp.ErrorCode != 0 || resp.ThrottleMillis > 0
	for i := range resp.Topics {
		t := &resp.Topics[i]
		for j := range t.Partitions {
			got := &t.Partitions[j]
			p, ends := f.part(fetchKey{t.Topic, t.TopicID, got.Partition}), logEnds{got.LogStartOffset, got.LastStableOffset, got.HighWatermark}
			news = news || len(got.RecordBatches) > 0 || got.ErrorCode != 0 || p.ends != ends ||
				got.DivergingEpoch.EndOffset >= 0 || got.SnapshotID.EndOffset >= 0 || got.PreferredReadReplica >= 0
			p.ends = ends
		}
	}
	return news
}

// isAhead reports whether a consumer asks for an offset beyond what it may read. Kafka takes that for a truncation, and doesn't wait.
func (f *fetcher) isAhead(req *kmsg.FetchRequest) bool {
	if fromFollower(req) {
		return false
	}
	for _, p := range f.parts { // unordered: any match gives the same result
		if p.offset > p.ends.hw || req.IsolationLevel == 1 && p.offset > p.ends.stable {
			return true
		}
	}
	return false
}

// checkFetchWaited checks R6, for consumers and replicas.
func (x *exchange) checkFetchWaited(frame *Frame, resp *kmsg.FetchResponse) {
	n := &x.nodes[x.node]
	f, tookTime := n.fetchers[frame.Conn], x.now.Sub(x.arrived)
	req, ok := x.request().(*kmsg.FetchRequest)
	if !ok {
		return
	}
	if f == nil {
		if f = (&fetcher{parts: map[fetchKey]*fetchedPartition{}}); n.fetchers == nil {
			n.fetchers = map[engine.ConnID]*fetcher{}
		}
		n.fetchers[frame.Conn] = f
	}
	f.onRequest(req, resp.SessionID)
	x.r6.Evaluated++
	maxWait, hasNews := clock.Ms(int64(req.MaxWaitMillis)), f.hasNews(resp)
	mayBeEarly := hasNews || req.MinBytes <= 0 || req.MaxBytes <= 0 || len(f.parts) == 0 ||
		x.cfg.State != nil && x.Static(x.node)[configs.AwaitTopicChanges] == "true" && fromFollower(req) // followers poll for a new partition
	if mayBeEarly || tookTime >= maxWait/2 || f.isAhead(req) {
		f.early = 0
	} else if f.early++; f.early == mostEarlyFetches+1 {
		x.fail(x.r6, "no records and no other news after %v, although it may wait for %v. That happened %d times in a row", tookTime, maxWait, f.early)
	}
}
