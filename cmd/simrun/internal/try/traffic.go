package try

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"trial/client"
	"trial/sim/cluster"
	"trial/sim/promise"
)

// traffic has what the load has sent, and what has been acknowledged to any client.
type traffic struct {
	producer *cluster.Producer
	counts   []int // by load
	sent     int
	records  []sentRecord
	open     []sentRecord // without a result
	requests int          // without a result
	refusal  string       // the latest result that was no success
	// tried and acked have the records by topic, and the requests as Requests.
	tried, acked map[string]promise.Records
	batches      [2]int // of the tap that are in tried and in acked
}

type sentRecord struct {
	*cluster.Sent
	at time.Duration
}

func (s sentRecord) record() promise.Record {
	return promise.OfProducer(loadNode, -1, s.at, s.Sent, nil)
}

// burst is the number of records that are sent at once, in each group of twice as many. Services make other mistakes with
// batches than with single records.
const burst = 5

// sendLoad sends all loads from now until a time. A finite load sends at most its share.
func (r *run) sendLoad(until time.Duration, share func(*Load) int) {
	from := r.now()
	for k, l := range r.spec.Loads {
		gap := time.Duration(float64(time.Second) / l.Rate)
		if l.finite {
			gap = max(gap, (until-from)/time.Duration(max(share(l), 1)))
		}
		for i := 0; time.Duration(i)*gap < until-from && i < share(l); i++ {
			step := i
			if i%(2*burst) < burst {
				step -= i % burst
			}
			r.world.At(from+time.Duration(step)*gap, func() { r.sendOne(k) })
		}
	}
}

// sendOne sends the next record of the k-th load.
func (r *run) sendOne(k int) {
	t, l := &r.traffic, r.spec.Loads[k]
	i, now := t.counts[k], r.now()
	if i >= l.size() {
		return
	}
	t.counts[k]++
	t.sent++
	x := l.record(i, t.sent, r.epoch.Add(now))
	if l.Request != "" {
		r.sendRequest(l, i, x)
		return
	}
	var headers []client.Header
	for _, name := range slices.Sorted(maps.Keys(x.headers)) {
		headers = append(headers, client.Header{Key: name, Value: []byte(x.headers[name])})
	}
	var key []byte
	if x.key != "" {
		key = []byte(x.key)
	}
	s := sentRecord{t.producer.SendWithHeaders(l.Topic, -1, key, []byte(x.value), headers), now}
	t.records, t.open, t.tried[l.Topic] = append(t.records, s), append(t.open, s), append(t.tried[l.Topic], s.record())
}

func (r *run) sendRequest(l *Load, i int, x template) {
	t, to := &r.traffic, r.services[l.Service].Pick(i)
	q := promise.Request{Number: t.sent, From: clientNode, To: to.Name(), Key: x.key, Body: x.value, Headers: x.headers, Sent: r.now()}
	if l.Value == "" && l.File == "" && strings.HasPrefix(l.Request, "GET ") {
		x.value = ""
	}
	t.requests, t.tried[Requests] = t.requests+1, append(t.tried[Requests], q.Record())
	r.request(to, fill(l.Request, l.values(i, t.sent, r.epoch.Add(q.Sent))), x, func(status int, err error) {
		t.requests--
		if q.Answered, q.Status = r.now(), status; status/100 == 2 {
			t.acked[Requests] = append(t.acked[Requests], q.Record())
		} else {
			t.refusal = fmt.Sprint(cmp.Or(err, fmt.Errorf("status %d", status)))
		}
	})
}

// collect adds the results that have arrived.
func (r *run) collect() {
	t, tap := &r.traffic, r.witness.Tap
	t.open = slices.DeleteFunc(t.open, func(s sentRecord) bool {
		if s.OK() {
			t.acked[s.Topic] = append(t.acked[s.Topic], s.record())
		} else if s.Done() {
			t.refusal = fmt.Sprint(s.Err)
		}
		return s.Done()
	})
	for i, to := range []map[string]promise.Records{t.tried, t.acked} {
		all := tap.SentBatches()
		if i == 1 {
			all = tap.AckedBatches()
		}
		for _, b := range all[t.batches[i]:] {
			if slices.ContainsFunc(r.spec.Promises, func(p *Promise) bool { return p.From == b.Topic }) {
				to[b.Topic] = append(to[b.Topic], promise.OfBatch(b)...)
			}
		}
		t.batches[i] = len(all)
	}
}

// everySent returns all attempts to send a record.
func (r *run) everySent() promise.Records {
	all := r.witness.Sent()
	for _, s := range r.traffic.records {
		all = append(all, s.record())
	}
	return all
}
