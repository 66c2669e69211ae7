package txn

import (
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/coord"
	"trial/sim"
	"trial/sim/testhost"
)

// world is a host with the services of a broker: the log of one partition of __transaction_state, and
// partitions that accept markers.
type world struct {
	engine.Host
	sim *testhost.World

	settings   Settings
	version    int16 // transaction.version
	nextID     int64
	highEpochs bool // producer epochs start near the maximum
	facts      []engine.Fact

	log   fakeLog
	c     *Coordinator
	epoch int32

	parts          map[partition]*fakePartition
	loseResponse   func(broker int32, req *kmsg.WriteTxnMarkersRequest) (lost bool) // may lose the response to a request for markers; nil: no fault
	sent           []kmsg.WriteTxnMarkersRequestMarker
	requests       int    // number of WriteTxnMarkers requests
	rightPartition *world // coordinator of the right partition for all ids except "own"; nil: this one
}

func newWorld(t testhost.T) *world {
	w := &world{version: 2, nextID: 1000, parts: map[partition]*fakePartition{}}
	w.sim = testhost.New(t, sim.Options{Nodes: []sim.NodeSpec{{ID: 1}}})
	w.sim.OnFact = func(_ engine.NodeID, f engine.Fact) { w.facts = append(w.facts, f) }
	w.Host = w.sim.Boot(1)
	w.sim.Run(clock.Second)
	w.settings = Settings{MaxTimeoutMs: 900000, ExpirationMs: 604800000, AbortEvery: 10 * clock.Second, RemoveEvery: 3600 * clock.Second}
	for _, p := range []partition{{"a", 0}, {"a", 1}, {"b", 0}, {"__consumer_offsets", 7}} {
		w.parts[p] = &fakePartition{producers: map[int64]*fakeProducer{}, leader: 1 + p.id%2}
	}
	w.failover(0)
	return w
}

// Site is the site where producer epochs start near the maximum.
func (w *world) Site(string) *engine.Site {
	return &engine.Site{Choose: func() bool { return w.highEpochs }}
}

func (w *world) Settings() Settings        { return w.settings }
func (w *world) TransactionVersion() int16 { return w.version }

func (w *world) Misplaced(id string) bool { return w.rightPartition != nil && id != "own" }

func (w *world) HandOver(m Moved, done func(producerID int64, code int16)) {
	w.sim.After(clock.Millisecond, func() {
		answer := func(id int64, code int16) { w.sim.After(clock.Millisecond, func() { done(id, code) }) }
		w.rightPartition.c.Adopt(m, answer)
	})
}

func (w *world) TakeProducerID(done func(id int64, code int16)) {
	w.nextID++
	id := w.nextID
	if id%2 == 0 { // call done immediately for every second id
		done(id, 0)
		return
	}
	w.sim.After(clock.Millisecond, func() { done(id, 0) })
}

func (w *world) Leader(topic string, id int32) (broker, epoch int32, exists bool) {
	p := w.parts[partition{topic, id}]
	if p == nil {
		return -1, -1, false
	}
	return p.leader, 7, true
}

var errLost = errors.New("connection lost")

func (w *world) SendMarkers(broker int32, req *kmsg.WriteTxnMarkersRequest, done func(*kmsg.WriteTxnMarkersResponse, error)) {
	w.requests++
	w.sent = append(w.sent, req.Markers...)
	w.sim.After(clock.Millisecond, func() {
		resp := w.mark(broker, req)
		if w.loseResponse != nil && w.loseResponse(broker, req) {
			done(nil, errLost)
			return
		}
		done(resp, nil)
	})
}

// mark writes markers like the leaders of partitions.
func (w *world) mark(broker int32, req *kmsg.WriteTxnMarkersRequest) *kmsg.WriteTxnMarkersResponse {
	resp := kmsg.NewPtrWriteTxnMarkersResponse()
	for _, m := range req.Markers {
		out := kmsg.NewWriteTxnMarkersResponseMarker()
		out.ProducerID = m.ProducerID
		for _, t := range m.Topics {
			topic := kmsg.NewWriteTxnMarkersResponseMarkerTopic()
			topic.Topic = t.Topic
			for _, id := range t.Partitions {
				p := kmsg.NewWriteTxnMarkersResponseMarkerTopicPartition()
				p.Partition, p.ErrorCode = id, kerr.UnknownTopicOrPartition.Code
				if part := w.parts[partition{t.Topic, id}]; part != nil {
					p.ErrorCode = kerr.NotLeaderForPartition.Code
					if part.leader == broker {
						p.ErrorCode = part.mark(&m)
					}
				}
				topic.Partitions = append(topic.Partitions, p)
			}
			out.Topics = append(out.Topics, topic)
		}
		resp.Markers = append(resp.Markers, out)
	}
	return resp
}

// fakePartition is a partition in a transaction, reduced to the rules of ProducerAppendInfo.
type fakePartition struct {
	leader      int32
	unavailable bool // below min.insync.replicas
	producers   map[int64]*fakeProducer
	ended       []endedTransaction
}

type fakeProducer struct {
	epoch            int16
	coordinatorEpoch int32
	open             []string // records of the open transaction
}

// endedTransaction is a marker with the records of its transaction.
type endedTransaction struct {
	records []string
	commit  bool
}

func (p *fakePartition) of(id int64) *fakeProducer {
	if p.producers[id] == nil {
		p.producers[id] = &fakeProducer{epoch: -1}
	}
	return p.producers[id]
}

func (p *fakePartition) write(sender producer, record string) bool {
	s := p.of(sender.id)
	if sender.epoch < s.epoch {
		return false
	}
	s.epoch = sender.epoch
	s.open = append(s.open, record)
	return true
}

func (p *fakePartition) mark(m *kmsg.WriteTxnMarkersRequestMarker) int16 {
	s := p.of(m.ProducerID)
	switch {
	case p.unavailable:
		return kerr.NotEnoughReplicas.Code
	case m.ProducerEpoch < s.epoch, m.TransactionVersion >= 2 && m.ProducerEpoch == s.epoch && len(s.open) > 0:
		return kerr.InvalidProducerEpoch.Code
	case m.CoordinatorEpoch < s.coordinatorEpoch:
		return kerr.TransactionCoordinatorFenced.Code
	}
	s.epoch, s.coordinatorEpoch = m.ProducerEpoch, m.CoordinatorEpoch
	if len(s.open) > 0 {
		p.ended = append(p.ended, endedTransaction{s.open, m.Committed})
		s.open = nil
	}
	return 0
}

// fakeLog is a replicated log. It commits records a moment after they were written. If it is stuck,
// waiting writers get an error after a timeout.
type fakeLog struct {
	w          *world
	writeError int16 // error code of every write; 0 none
	blocked    bool
	entries    []coord.Entry
	committed  int
	waiting    []waiter
	waits      int
	generation int // callbacks of earlier leaders are not called
}

type waiter struct {
	id   int
	end  int
	done func(code int16)
}

const writeTimeout = 5 * clock.Second

func (l *fakeLog) Write(b coord.Batch, done func(code int16)) int16 {
	if l.writeError != 0 {
		return l.writeError
	}
	for _, r := range b.Records {
		e := coord.Entry{Record: r, Offset: int64(len(l.entries)), ProducerID: -1, ProducerEpoch: -1}
		l.entries = append(l.entries, e)
		l.w.c.Apply(&e)
	}
	l.wait(done)
	return 0
}

func (l *fakeLog) Committed() int64 { return int64(l.committed) }

func (l *fakeLog) Partition() int32 { return 0 }

func (l *fakeLog) WhenCommitted(done func(code int16)) {
	if l.committed == len(l.entries) {
		done(0)
		return
	}
	l.wait(done)
}

func (l *fakeLog) wait(done func(code int16)) {
	end, term := len(l.entries), l.generation
	l.waits++
	id := l.waits
	l.waiting = append(l.waiting, waiter{id, end, done})
	l.w.sim.After(clock.Millisecond, func() {
		if !l.blocked && l.generation == term {
			l.commit(end)
		}
	})
	l.w.sim.After(writeTimeout, func() {
		if l.generation != term {
			return
		}
		if i := slices.IndexFunc(l.waiting, func(w waiter) bool { return w.id == id }); i >= 0 {
			late := l.waiting[i]
			l.waiting = slices.Delete(l.waiting, i, i+1)
			late.done(kerr.CoordinatorNotAvailable.Code)
		}
	})
}

func (l *fakeLog) commit(end int) {
	l.committed = max(l.committed, end)
	for i := 0; i < len(l.waiting); {
		if l.waiting[i].end > l.committed {
			i++
			continue
		}
		ready := l.waiting[i]
		l.waiting = slices.Delete(l.waiting, i, i+1)
		ready.done(0)
	}
}

func (l *fakeLog) unblock() {
	l.blocked = false
	l.commit(len(l.entries))
}

// failover replaces the coordinator by a new one, whose log has the given number of uncommitted entries.
func (w *world) failover(uncommitted int) {
	if w.c != nil {
		w.c.Unload()
	}
	l := &w.log
	l.w = w
	l.generation++
	l.waiting = nil
	l.entries = l.entries[:min(l.committed+uncommitted, len(l.entries))]
	w.epoch++
	w.c = New(w, l)
	for i := range l.entries {
		w.c.Apply(&l.entries[i])
	}
	w.c.Loaded(w.epoch)
}

// testingT is a *testing.T or a *rapid.T.
type testingT interface {
	Helper()
	Errorf(format string, args ...any)
	Fatal(args ...any)
}

// Requests of clients. Each function returns the response.

func (w *world) await(t testingT, answered func() bool) {
	t.Helper()
	w.sim.Until("a response", 2*writeTimeout, answered)
}

func (w *world) init(t testingT, name string, expected producer) result {
	t.Helper()
	var r *result
	w.c.InitProducerID(initRequest(name, expected), func(resp *kmsg.InitProducerIDResponse) {
		r = &result{resp.ErrorCode, producer{resp.ProducerID, resp.ProducerEpoch}}
	})
	w.await(t, func() bool { return r != nil })
	return *r
}

func initRequest(name string, expected producer) *kmsg.InitProducerIDRequest {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.Version, req.TransactionalID, req.TransactionTimeoutMillis = 5, kmsg.StringPtr(name), 60000
	req.ProducerID, req.ProducerEpoch = expected.id, expected.epoch
	return req
}

func addRequest(name string, sender producer, verify bool, parts ...partition) *kmsg.AddPartitionsToTxnRequestTransaction {
	req := kmsg.NewAddPartitionsToTxnRequestTransaction()
	req.TransactionalID, req.ProducerID, req.ProducerEpoch, req.VerifyOnly = name, sender.id, sender.epoch, verify
	for _, p := range parts {
		topic := kmsg.NewAddPartitionsToTxnRequestTransactionTopic()
		topic.Topic, topic.Partitions = p.topic, []int32{p.id}
		req.Topics = append(req.Topics, topic)
	}
	return &req
}

// add returns one code for each partition.
func (w *world) add(t testingT, version int16, name string, sender producer, verify bool, parts ...partition) []int16 {
	t.Helper()
	var codes []int16
	w.c.AddPartitions(version, addRequest(name, sender, verify, parts...), func(r kmsg.AddPartitionsToTxnResponseTransaction) {
		for _, topic := range r.Topics {
			codes = append(codes, topic.Partitions[0].ErrorCode)
		}
	})
	w.await(t, func() bool { return codes != nil })
	return codes
}

func (w *world) end(t testingT, version int16, name string, sender producer, commit bool) result {
	t.Helper()
	var r *result
	w.c.EndTxn(endRequest(version, name, sender, commit), func(resp *kmsg.EndTxnResponse) {
		r = &result{resp.ErrorCode, producer{resp.ProducerID, resp.ProducerEpoch}}
	})
	w.await(t, func() bool { return r != nil })
	return *r
}

func endRequest(version int16, name string, sender producer, commit bool) *kmsg.EndTxnRequest {
	req := kmsg.NewPtrEndTxnRequest()
	req.Version, req.TransactionalID, req.ProducerID, req.ProducerEpoch, req.Commit = version, name, sender.id, sender.epoch, commit
	return req
}

func (w *world) state(name string) string {
	if t := w.c.txns[name]; t != nil {
		return t.committed.state.String()
	}
	return "unknown"
}
