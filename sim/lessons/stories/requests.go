package stories

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/cluster/scripted"
	"trial/sim/report/recording"
)

const (
	second  = clock.Instant(clock.Second)
	forever = clock.Instant(1 << 62) // after every instant of a run
)

// clientAPIs are the requests with which clients write, and take part in groups and transactions.
var clientAPIs = []kmsg.Key{
	kmsg.Produce, kmsg.OffsetCommit, kmsg.JoinGroup, kmsg.SyncGroup, kmsg.Heartbeat, kmsg.ConsumerGroupHeartbeat,
	kmsg.InitProducerID, kmsg.AddPartitionsToTxn, kmsg.EndTxn,
}

// requests returns the requests of a client with one of clientAPIs.
func (r *Run) requests(client string, api kmsg.Key) []recording.Request {
	return xslices.Filter(r.calls, func(q recording.Request) bool { return q.API == api.Name() && r.Recording.Name(q.From) == client })
}

func succeeded(q recording.Request) bool { return q.Answered > 0 && q.Code == 0 }

// got reports whether a produce request of a client was refused with an error code.
func (r *Run) got(producer string, code *kerr.Error) bool {
	return slices.ContainsFunc(r.requests(producer, kmsg.Produce), func(q recording.Request) bool { return q.Code == code.Code })
}

// joined reports whether a consumer has been a member of its group.
func (r *Run) joined(consumer string) bool {
	return slices.ContainsFunc(slices.Concat(r.requests(consumer, kmsg.SyncGroup), r.requests(consumer, kmsg.ConsumerGroupHeartbeat)), succeeded)
}

// leadersOf returns the brokers to which a producer has sent records without an error, by name.
func (r *Run) leadersOf(producer string) (brokers []string) {
	for _, q := range r.requests(producer, kmsg.Produce) {
		if to := r.Recording.Name(q.To); q.Code == 0 && !slices.Contains(brokers, to) {
			brokers = append(brokers, to)
		}
	}
	slices.Sort(brokers)
	return brokers
}

// produceRequests returns the number of produce requests of a client.
func (r *Run) produceRequests(client string) int { return len(r.requests(client, kmsg.Produce)) }

// produceInterval returns the mean time between two produce requests of a client, or 0 if it has fewer.
func (r *Run) produceInterval(client string) clock.Duration {
	list := r.requests(client, kmsg.Produce)
	if len(list) < 2 {
		return 0
	}
	return list[len(list)-1].At.Sub(list[0].At) / clock.Duration(len(list)-1)
}

// readsFrom returns the broker from which each consumer fetched last.
func (r *Run) readsFrom() map[string]string {
	from := map[string]string{}
	for _, q := range r.Recording.Requests(0, r.end().at, kmsg.Fetch) {
		from[r.Recording.Name(q.From)] = r.Recording.Name(q.To)
	}
	return from
}

// hasCommitted reports whether a consumer had committed an offset at an instant.
func (r *Run) hasCommitted(consumer string, at clock.Instant) bool {
	return slices.ContainsFunc(r.requests(consumer, kmsg.OffsetCommit), func(q recording.Request) bool { return succeeded(q) && q.At <= at })
}

// committed returns the sum of the offsets that a consumer has committed for its partitions.
func (r *Run) committed(consumer string) (sum int64) {
	last := map[string]int64{}
	for _, q := range r.requests(consumer, kmsg.OffsetCommit) {
		if succeeded(q) {
			sum += q.Offset - last[q.Partition]
			last[q.Partition] = q.Offset
		}
	}
	return sum
}

// firstAck returns the time of the first acknowledgement of a producer.
func (r *Run) firstAck(producer string) (at clock.Instant, ok bool) {
	at = forever
	for _, s := range r.acknowledged(producer) {
		at = min(at, s.At)
	}
	return at, at < forever
}

// sentAt returns the time of the call of send, or 0 if the client has not accepted the record yet.
func (r *Run) sentAt(s *scripted.Sent) clock.Instant {
	return cmp.Or(r.index.Record(s.Record), &recording.Record{}).Sent
}

// latency returns the median time between send and acknowledgement of records, or 0 without any.
func (r *Run) latency(sent []*scripted.Sent) clock.Duration {
	times := xslices.Map(sent, func(s *scripted.Sent) clock.Duration { return s.At.Sub(r.sentAt(s)) })
	if len(times) == 0 {
		return 0
	}
	slices.Sort(times)
	return times[len(times)/2]
}

// seconds prints a duration with one digit after the point, or in milliseconds if it is short.
func seconds(d clock.Duration) string {
	if d < clock.Second {
		return fmt.Sprintf("%d ms", d.Ms())
	}
	return fmt.Sprintf("%d.%d s", d/clock.Second, d%clock.Second/(100*clock.Millisecond))
}

// list returns "a, b and c".
func list(names []string) string { return phrase.List(names, "and") }
