package responses

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/internal/xslices"
)

// R6: a fetch without records waits for its max.wait.ms. Otherwise the client asks again at once, and both sides spin.

// mostEarlyFetches is how many responses in a row may be early without a visible reason. Kafka also ends a wait when a segment rolls
// or a replica changes its role, which the response doesn't show.
const mostEarlyFetches = 5

// fetcher is what the fetches of one connection have shown.
type fetcher struct {
	session int32
	parts   []fetchedPartition
	early   int // responses in a row
}

type fetchedPartition struct {
	fetchKey
	offset int64
	ends   logEnds
}

type fetchKey struct {
	topic     string
	id        [16]byte
	partition int32
}

type logEnds struct{ start, stable, hw int64 }

func (f *fetcher) part(key fetchKey) *fetchedPartition {
	return xslices.FindOrAdd(&f.parts, fetchedPartition{fetchKey: key}, func(p *fetchedPartition) bool { return p.fetchKey == key })
}

// onRequest follows the partitions of a fetch session (KIP-227).
func (f *fetcher) onRequest(req *kmsg.FetchRequest, session int32) {
	if req.SessionEpoch <= 0 || req.SessionID != f.session {
		f.parts = slices.DeleteFunc(f.parts, func(p fetchedPartition) bool { return !requests(req, p.fetchKey) })
	}
	f.session = session
	for i := range req.Topics {
		t := &req.Topics[i]
		for j := range t.Partitions {
			f.part(fetchKey{t.Topic, t.TopicID, t.Partitions[j].Partition}).offset = t.Partitions[j].FetchOffset
		}
	}
	for _, t := range req.ForgottenTopics {
		f.parts = slices.DeleteFunc(f.parts, func(p fetchedPartition) bool {
			return p.topic == t.Topic && p.id == t.TopicID && slices.Contains(t.Partitions, p.partition)
		})
	}
}

func requests(req *kmsg.FetchRequest, key fetchKey) bool {
	return slices.ContainsFunc(req.Topics, func(t kmsg.FetchRequestTopic) bool {
		return t.Topic == key.topic && t.TopicID == key.id &&
			slices.ContainsFunc(t.Partitions, func(p kmsg.FetchRequestTopicPartition) bool { return p.Partition == key.partition })
	})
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
	return !fromNode(req) && slices.ContainsFunc(f.parts, func(p fetchedPartition) bool {
		return p.offset > p.ends.hw || req.IsolationLevel == 1 && p.offset > p.ends.stable
	})
}

// checkFetchWaited checks R6, for consumers and replicas.
func (x *exchange) checkFetchWaited(conn engine.ConnID, resp *kmsg.FetchResponse) {
	n := &x.nodes[x.node]
	f, tookTime := n.fetchers[conn], x.now.Sub(x.arrived)
	req, ok := x.request().(*kmsg.FetchRequest)
	if !ok {
		return
	}
	if f == nil {
		if f = (&fetcher{}); n.fetchers == nil {
			n.fetchers = map[engine.ConnID]*fetcher{}
		}
		n.fetchers[conn] = f
	}
	f.onRequest(req, resp.SessionID)
	x.r6.Evaluated++
	mayBeEarly := f.hasNews(resp) || req.MinBytes <= 0 || req.MaxBytes <= 0 || len(f.parts) == 0 || f.isAhead(req) ||
		x.cfg.State != nil && x.Static(x.node)[configs.AwaitTopicChanges] == "true" && fromNode(req) // followers poll for a new partition
	if maxWait := clock.Ms(int64(req.MaxWaitMillis)); mayBeEarly || tookTime >= maxWait/2 {
		f.early = 0
	} else if f.early++; f.early == mostEarlyFetches+1 {
		x.fail(x.r6, "no records and no other news after %v, although it may wait for %v. That happened %d times in a row", tookTime, maxWait, f.early)
	}
}
