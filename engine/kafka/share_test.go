package kafka

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/internal/share"
	"trial/engine/kafka/internal/share/state"
	"trial/engine/kafka/ondemand"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
	"trial/internal/kafka/wire"
	"trial/sim/testkit/sweep"
)

// queue is the partition t-0 as the share group g sees it. Its consumers send no heartbeats, because leaders
// do not need them.
type queue struct {
	*cluster
	key state.Key
}

var oneShareReplica = []string{
	"share.coordinator.state.topic.num.partitions", "1", "share.coordinator.state.topic.replication.factor", "1", "share.coordinator.state.topic.min.isr", "1",
}

// newQueue starts one broker. Each value is a batch.
func newQueue(t *testing.T, values string, settings ...string) queue {
	c := single(t, append(settings, oneShareReplica...)...)
	q := queueOf(c, c.createTopic("t", 1, 1))
	for _, v := range strings.Fields(values) {
		q.produceAll(q.key.Topic, v)
	}
	return q
}

func queueOf(c *cluster, topic [16]byte) queue {
	q := queue{c, state.Key{Group: "g", Topic: topic}}
	q.reset(1, 0)
	return q
}

func (q queue) reset(epoch int32, offset int64) {
	ok := false
	q.broker(1).shareState().Initialize(q.key, epoch, offset, func(r state.Result) { ok = r.Code == 0 })
	q.Until("the state is initialized", clock.Minute, func() bool { return ok })
}

func (q queue) lag() int64 {
	lag := int64(-2)
	q.broker(1).shareState().Summary(q.key, func(r state.Result) { q.broker(1).shareLag(q.key, r, func(n int64, _ int16) { lag = n }) })
	q.Until("the lag is known", clock.Minute, func() bool { return lag != -2 })
	return lag
}

func (q queue) set(name, value string) {
	q.alter(kmsg.ConfigResourceTypeGroupConfig, "g", name, value)
	q.Run(clock.Second)
}

// taker is a share consumer with one connection.
type taker struct {
	q     queue
	conn  *rawConn
	name  string
	epoch int32
}

type shareAck = kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch

func acks(first int64, types ...int8) shareAck {
	return shareAck{FirstOffset: first, LastOffset: first + int64(len(types)) - 1, AcknowledgeTypes: types}
}

func (q queue) taker(name string) *taker {
	return &taker{q: q, conn: q.conn(int(q.leader())), name: name}
}

func (m *taker) request(records int32, acks ...shareAck) *kmsg.ShareFetchRequest {
	m.epoch++
	return &kmsg.ShareFetchRequest{
		Version: 2, GroupID: new("g"), MemberID: &m.name, ShareSessionEpoch: m.epoch - 1, MaxWaitMillis: 100, MinBytes: 1, MaxBytes: 1 << 20, MaxRecords: records, BatchSize: records,
		Topics: []kmsg.ShareFetchRequestTopic{{TopicID: m.q.key.Topic, Partitions: []kmsg.ShareFetchRequestTopicPartition{{AcknowledgementBatches: acks}}}},
	}
}

func sharePartitionOf(resp *kmsg.ShareFetchResponse) (p kmsg.ShareFetchResponseTopicPartition) {
	if len(resp.Topics) > 0 {
		return resp.Topics[0].Partitions[0]
	}
	return p
}

// eachAcquired calls f for the acquired records, without markers.
func eachAcquired(p kmsg.ShareFetchResponseTopicPartition, f func(r record.Record, count int16)) {
	for _, b := range batches(p.Records) {
		_ = b.Each(func(r record.Record) error {
			for _, a := range p.AcquiredRecords {
				if a.FirstOffset <= r.Offset && r.Offset <= a.LastOffset && !b.Control() {
					f(r, a.DeliveryCount)
				}
			}
			return nil
		})
	}
}

// receives compares a response with want: its errors, and the values with their delivery counts.
func (m *taker) receives(req kmsg.Request, want string) {
	m.q.t.Helper()
	resp := m.conn.receive(req, clock.Minute).(*kmsg.ShareFetchResponse)
	p, words := sharePartitionOf(resp), []string{}
	for _, code := range []int16{resp.ErrorCode, p.AcknowledgeErrorCode, p.ErrorCode} {
		if code != 0 {
			words = append(words, kerr.TypedErrorForCode(code).Message)
		}
	}
	if resp.ThrottleMillis > 0 {
		words = append(words, "throttled")
	}
	eachAcquired(p, func(r record.Record, count int16) { words = append(words, fmt.Sprintf("%.5s%d", r.Value, count)) })
	if got := strings.Join(words, " "); got != want {
		m.q.t.Fatalf("%s gets %q, want %q", m.name, got, want)
	}
}

func (m *taker) gets(records int32, want string, acks ...shareAck) {
	m.q.t.Helper()
	req := m.request(records, acks...)
	m.conn.send(req)
	m.receives(req, want)
}

// acknowledges sends ShareAcknowledge.
func (m *taker) acknowledges(a shareAck, want error) {
	m.q.t.Helper()
	p := kmsg.ShareAcknowledgeRequestTopicPartition{}
	p.AcknowledgementBatches = append(p.AcknowledgementBatches, kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch(a))
	resp := m.conn.call(&kmsg.ShareAcknowledgeRequest{
		GroupID: new("g"), MemberID: &m.name, ShareSessionEpoch: m.epoch, IsRenewAck: slices.Contains(a.AcknowledgeTypes, share.Renew),
		Topics: []kmsg.ShareAcknowledgeRequestTopic{{TopicID: m.q.key.Topic, Partitions: []kmsg.ShareAcknowledgeRequestTopicPartition{p}}},
	}, 2).(*kmsg.ShareAcknowledgeResponse)
	if m.epoch++; resp.ErrorCode != 0 || kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode) != want {
		m.q.t.Fatalf("%s acknowledges %v: %+v, want %v", m.name, a, resp, want)
	}
}

func (m *taker) disconnect() {
	m.q.client.h.Close(m.conn.id)
	m.q.Run(10 * clock.Millisecond)
}

func (q queue) restart() {
	q.Kill(1)
	q.Start(1)
	q.up()
	q.Run(clock.Second)
}

func TestTheFirstResponseOfASessionLeavesNothingToReport(t *testing.T) {
	x := newQueue(t, "").taker("x")
	first := x.request(1)
	first.MaxWaitMillis = 0 // it ends before the partition is loaded
	for i, req := range []*kmsg.ShareFetchRequest{first, x.request(1)} {
		if resp := x.conn.call(req, 2).(*kmsg.ShareFetchResponse); resp.ErrorCode != 0 || len(resp.Topics) > 0 {
			t.Errorf("response %d: %+v, want no error and no partition", i, resp)
		}
	}
}

func TestShareConsumersDivideAPartition(t *testing.T) {
	q := newQueue(t, "a b c d e f")
	x, y := q.taker("x"), q.taker("y")
	x.gets(4, "a1 b1 c1 d1")
	y.gets(4, "e1 f1")
	y.acknowledges(acks(3, share.Accept, share.Accept), kerr.InvalidRecordState) // all or nothing
	x.acknowledges(acks(0, share.Accept, share.Release, share.Reject), nil)
	y.gets(4, "b2", acks(4, share.Accept))
	if lag := q.lag(); lag != 3 {
		t.Errorf("lag %d with b, d and f in flight", lag)
	}
	q.restart()
	q.taker("z").gets(9, "b2 d1 f1") // a delivery is stored only when it ends
}

func TestAShareFetchWaitsForRecordsAndLocks(t *testing.T) {
	q := newQueue(t, "a b")
	x, y := q.taker("x"), q.taker("y")
	x.gets(9, "a1 b1")
	q.Run(20 * clock.Second)
	x.acknowledges(acks(0, share.Renew), nil)
	for _, step := range []struct {
		want  string
		cause func()
	}{{"b2", func() { q.Run(10 * clock.Second) }}, {"c1", func() { q.produceAll(q.key.Topic, "c") }}, {"a2", x.disconnect}} {
		req := y.request(9)
		req.MaxWaitMillis = math.MaxInt32
		y.conn.send(req)
		q.Run(clock.Second)
		step.cause()
		if took := q.took(func() { y.receives(req, step.want) }); took > clock.Second {
			t.Errorf("%s comes after %v", step.want, took)
		}
	}
}

func TestShareSessions(t *testing.T) {
	q := newQueue(t, "a b", "group.share.max.share.sessions", "1", "group.share.max.size", "1")
	x, y := q.taker("x"), q.taker("y")
	q.taker("").gets(9, "INVALID_REQUEST")
	q.taker("z").gets(9, "INVALID_REQUEST", acks(0, share.Accept))
	x.gets(9, "a1 b1")
	y.gets(9, "SHARE_SESSION_LIMIT_REACHED")
	y.gets(9, "SHARE_SESSION_NOT_FOUND")
	x.epoch = 7
	x.gets(9, "INVALID_SHARE_SESSION_EPOCH")
	again := q.taker("x") // replaces the session, so the old connection no longer matters
	again.gets(9, "")
	x.disconnect()
	again.epoch = share.ClosingEpoch
	again.gets(9, "", acks(0, share.Accept))
	y = q.taker("y")
	y.gets(9, "b2")
	deleteTopic(q.cluster, "t")
	q.Run(clock.Second)
	y.gets(9, "UNKNOWN_TOPIC_OR_PARTITION")
}

func TestWhereAShareGroupStarts(t *testing.T) {
	q := newQueue(t, "a b")
	q.Run(2 * clock.Minute)
	var w record.Builder
	w.Reset(nil)
	w.Add(q.client.h.WallMs(), nil, []byte("c"))
	q.conn(1).call(produceReq("t", q.key.Topic, 0, -1, w.Batch()), 13)
	for i, row := range [][2]string{{"latest", ""}, {"earliest", "a1 b1 c1"}, {"by_duration:PT1M0.5S", "c1"}, {"by_duration:P99999999999D", "a1 b1 c1"}, {"by_duration:PT1S", "OFFSET_NOT_AVAILABLE"}} {
		q.set("share.auto.offset.reset", row[0])
		q.reset(int32(2+i), state.Unset)
		x := q.taker("x")
		x.gets(9, row[1])
		x.disconnect()
	}
	q.reset(10, 0)
	x := q.taker("x")
	x.gets(1, "a1")
	q.reset(11, 0)
	x.acknowledges(acks(0, share.Accept), kerr.NotLeaderForPartition) // the state epoch fences the leader
	q.conn(1).call(deleteReq("t", 2), 2)
	x.gets(9, "") // it only finds the new start of the log
	x.gets(9, "c1")
}

func TestAShareGroupReadsCommitted(t *testing.T) {
	q := newQueue(t, "a", "transaction.partition.verification.enable", "false")
	q.set("share.isolation.level", "read_committed")
	for i, value := range []string{"abort", "b", "open"} {
		req := produceReq("t", q.key.Topic, 0, -1, transactional(7, 0, int32(i), value))
		req.TransactionID = new("x")
		if q.conn(1).call(req, 9); value != "open" {
			q.conn(1).call(&kmsg.WriteTxnMarkersRequest{Markers: []kmsg.WriteTxnMarkersRequestMarker{
				{ProducerID: 7, Committed: value == "b", Topics: []kmsg.WriteTxnMarkersRequestMarkerTopic{{Topic: "t", Partitions: []int32{0}}}},
			}}, 1)
		}
	}
	x := q.taker("x")
	x.gets(9, "a1 b1")
	q.set("share.isolation.level", "read_uncommitted")
	x.gets(9, "open1", acks(0, share.Accept), acks(2, share.Gap, share.Accept, share.Gap))
}

func TestShareConsumersNeedPermissions(t *testing.T) {
	c, admin, alice := withTopics(t, []string{"t"}, oneShareReplica...)
	q := queueOf(c, c.broker(1).image.Topic("t").ID)
	admin.call(produceReq("t", q.key.Topic, 0, -1, batch("a")), 13)
	x := &taker{q: q, conn: alice, name: "x"}
	x.gets(9, "GROUP_AUTHORIZATION_FAILED")
	allow(t, admin, "alice", kmsg.ACLOperationRead, kmsg.ACLResourceTypeGroup, "g")
	c.Run(clock.Second)
	x.epoch = 0
	x.gets(9, "TOPIC_AUTHORIZATION_FAILED")
	x.acknowledges(acks(0, share.Accept), kerr.TopicAuthorizationFailed)
	allow(t, admin, "alice", kmsg.ACLOperationRead, kmsg.ACLResourceTypeTopic, "t")
	c.Run(clock.Second)
	resp := alice.call(&kmsg.DeleteShareGroupStateRequest{GroupID: "g", Topics: []kmsg.DeleteShareGroupStateRequestTopic{
		{TopicID: q.key.Topic, Partitions: make([]kmsg.DeleteShareGroupStateRequestTopicPartition, 1)},
	}}, 0).(*kmsg.DeleteShareGroupStateResponse)
	expectCode(t, "DeleteShareGroupState", resp.Topics[0].Partitions[0].ErrorCode, kerr.ClusterAuthorizationFailed)
	x.gets(9, "a1")
}

func TestAnAcknowledgementFailsWithoutAShareCoordinator(t *testing.T) {
	q := newQueue(t, "a", "group.share.record.lock.duration.ms", "60000")
	x := q.taker("x")
	x.gets(9, "a1")
	b := q.broker(1)
	p := b.parts.get(b.image.Topic(shareTopic).ID, 0)
	p.stopCoordinator()
	q.OnFact = func(_ engine.NodeID, f engine.Fact) {
		if _, ok := f.(view.RequestWaits); ok {
			t.Errorf("a pause between attempts looks like a hang: %+v", f)
		}
	}
	x.acknowledges(acks(0, share.Accept), kerr.CoordinatorNotAvailable)
	b.updateCoordinator(p)
	x.acknowledges(acks(0, share.Release), nil) // the lock has remained
	x.gets(9, "a2")
}

// After a clean shutdown the positions of old batches are not in memory.
func TestAShareFetchReadsOldSegments(t *testing.T) {
	q := newQueue(t, "a b "+strings.Repeat("x ", 40), configs.InternalSegmentBytes, "700")
	q.Stop(1)
	_ = q.AwaitExit(1, clock.Minute)
	q.restart()
	if _, cached := q.broker(1).parts.get(q.key.Topic, 0).log.BatchAt(0); cached {
		t.Fatal("the first batch is in memory")
	}
	x := q.taker("x")
	x.gets(1, "a1")
	q.disturb(&ondemand.Rule{API: ondemand.AnyAPI, Delay: 3 * clock.Second})
	if took := q.took(func() { x.gets(1, "b1") }); took < 3*clock.Second {
		t.Errorf("a delayed response takes %v", took)
	}
}

func TestDisablingShareGroupsEndsTheirSessions(t *testing.T) {
	q := newQueue(t, "a")
	x := q.taker("x")
	x.gets(9, "a1")
	for level, want := range []string{"UNSUPPORTED_VERSION", "SHARE_SESSION_NOT_FOUND"} {
		q.conn(1).call(&kmsg.UpdateFeaturesRequest{TimeoutMillis: 5000, FeatureUpdates: []kmsg.UpdateFeaturesRequestFeatureUpdate{
			{Feature: shareFeature, MaxVersionLevel: int16(level), UpgradeType: int8(2 - level)},
		}}, 1)
		q.Run(clock.Second)
		x.gets(9, want)
	}
	q.taker("y").gets(9, "a1")
}

// This is a weakness of Kafka.
func TestAThrottledShareFetchUsesUpADelivery(t *testing.T) {
	q := newQueue(t, strings.Repeat("a", 2000))
	q.setQuota("consumer_byte_rate", 100)
	x := q.taker("x")
	x.gets(9, "throttled")
	q.setQuota("consumer_byte_rate", 1e6)
	q.Run(30 * clock.Second)
	x.gets(9, "aaaaa2")
}

// letters returns the value and the headers of each dead letter.
func (q queue) letters() (list []string) {
	q.Run(10 * clock.Second)
	resp := q.conn(1).call(fetchReq("dlq.t", [16]byte{}, 0, 0, 0, 1), 12).(*kmsg.FetchResponse)
	for _, b := range batches(resp.Topics[0].Partitions[0].RecordBatches) {
		_ = b.Each(func(r record.Record) error {
			line := string(r.Value)
			for _, h := range r.Headers() {
				line += "|" + string(h.Value)
			}
			list = append(list, line)
			return nil
		})
	}
	return list
}

func TestShareGroupsWriteDeadLetters(t *testing.T) {
	const rejected, exceeded = "|g|1|Offset rejected by client.", "|g|2|Offset delivery count exceeded the threshold."
	q := newQueue(t, "a b c "+strings.Repeat("d", 500)+" e f g", "errors.deadletterqueue.auto.create.topics.enable", "true", "group.share.delivery.count.limit", "2")
	q.set("errors.deadletterqueue.topic.name", "dlq.t")
	x := q.taker("x")
	x.gets(1, "a1")
	x.acknowledges(acks(0, share.Reject), nil)
	q.restart() // while the topic is being created
	x = q.taker("x")
	x.gets(5, "b1 c1 ddddd1 e1 f1")
	q.Run(5 * clock.Second)
	q.alter(kmsg.ConfigResourceTypeTopic, "dlq.t", "max.message.bytes", "500")
	q.set("errors.deadletterqueue.copy.record.enable", "true")
	x.gets(1, "b2", acks(1, share.Release, share.Reject, share.Reject, share.Gap, share.Reject))
	q.Run(30 * clock.Second)
	want := []string{"|t|0|0" + rejected, "c|t|0|2" + rejected, "|t|0|3" + rejected, "f|t|0|5" + rejected, "b|t|0|1" + exceeded}
	if got := q.letters(); !slices.Equal(got, want) {
		t.Fatalf("letters %q, want %q", got, want)
	}
	q.alter(kmsg.ConfigResourceTypeTopic, "dlq.t", "errors.deadletterqueue.group.enable", "false")
	q.Run(clock.Second)
	x.gets(1, "g1")
	x.acknowledges(acks(6, share.Reject), nil)
	if got := q.letters(); len(got) != len(want) || q.lag() != 0 || q.Warnings("needs errors.deadletterqueue.group.enable=true") != 1 {
		t.Errorf("a topic that takes no letters has %q; the lag is %d", got, q.lag())
	}
}

// The requests have a valid session, so their extreme values reach the share partition and the coordinator.
func TestShareRequestsWithExtremeValues(t *testing.T) {
	q, random := newQueue(t, "a b c d e f g h i"), engine.NewStream(sweep.Seed(t, 1), "requests")
	number := func() int64 { return fuzzNumbers[random.Pick(len(fuzzNumbers))] }
	for i := range int32(sweep.Runs(t, 100)) {
		q.reset(2+i, number())
		q.broker(1).shareState().Write(q.key, state.State{StateEpoch: 2 + i, Batches: []state.Batch{
			{First: number(), Last: number(), Status: state.Status(number()), Deliveries: int16(number())},
		}}, func(state.Result) {})
		x := q.taker("x")
		x.conn.call(x.request(2), 2)
		for range 5 {
			req := x.request(int32(number()), shareAck{FirstOffset: number(), LastOffset: number(), AcknowledgeTypes: []int8{int8(number())}})
			req.MaxWaitMillis, req.MinBytes, req.MaxBytes, req.BatchSize, req.ShareAcquireMode = -1, int32(number()), int32(number()), int32(number()), int8(random.N(2))
			x.conn.call(req, 2)
		}
		x.disconnect()
	}
	q.reset(math.MaxInt32, 7)
	q.taker("x").gets(9, "h1 i1")
}

// The leader and the share coordinator fail while requests are in flight.
func TestShareGroupsSurviveFailovers(t *testing.T) {
	if a, b := shareWithFaults(t, 0), shareWithFaults(t, 0); a != b {
		t.Errorf("one seed, two runs: %x and %x", a, b)
	}
	for _, seed := range sweep.Seeds(t, 1, 1) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { shareWithFaults(t, seed) })
	}
}

// shareRun has what the consumers of a run have seen, by offset.
type shareRun struct {
	queue
	random              *engine.Stream
	takers              [2]*taker
	pending             [2][]shareAck
	finished, confirmed map[int64]bool
}

// poll sends one ShareFetch with the acknowledgements for the previous one.
func (s *shareRun) poll(i int) {
	if s.takers[i] == nil {
		s.takers[i], s.pending[i] = &taker{q: s.queue, conn: s.conn(max(int(s.leader()), 1)), name: strconv.Itoa(i)}, nil
	}
	m, resp := s.takers[i], &kmsg.ShareFetchResponse{Version: 2, ErrorCode: -1}
	m.conn.send(m.request(int32(1+s.random.N(4)), s.pending[i]...))
	if s.Reaches(20*clock.Second, func() bool { return len(m.conn.frames) > 0 || m.conn.closed != nil }); len(m.conn.frames) > 0 {
		if _, err := wire.ParseResponse(m.conn.frames[0], resp); err != nil {
			s.t.Fatal(err)
		}
	}
	p := sharePartitionOf(resp)
	for _, a := range s.pending[i] {
		if a.AcknowledgeTypes[0] != share.Release {
			s.finished[a.FirstOffset] = true
			s.confirmed[a.FirstOffset] = s.confirmed[a.FirstOffset] || resp.ErrorCode == 0 && p.AcknowledgeErrorCode == 0
		}
	}
	m.conn.frames, s.pending[i] = nil, nil
	eachAcquired(p, func(r record.Record, count int16) {
		if s.confirmed[r.Offset] || count > 5 {
			s.t.Fatalf("offset %d has delivery %d; confirmed: %v", r.Offset, count, s.confirmed[r.Offset])
		}
		s.finished[r.Offset] = s.finished[r.Offset] || count == 5
		s.pending[i] = append(s.pending[i], acks(r.Offset, share.Accept+int8(s.random.N(3))))
	})
	if resp.ErrorCode != 0 || p.ErrorCode != 0 {
		m.disconnect()
		s.takers[i] = nil
		s.Run(2 * clock.Second)
	}
}

func shareWithFaults(t *testing.T, seed uint64) uint64 {
	c := newSimulated(t, seed, 30, map[string]string{
		configs.InternalSegmentBytes: "3000", "share.coordinator.state.topic.num.partitions": "1",
		"share.coordinator.snapshot.update.records.per.snapshot": "5", "share.coordinator.state.topic.prune.interval.ms": "3000",
	})
	c.up()
	id := c.createTopic("t", 1, 3, "min.insync.replicas", "2")
	s := &shareRun{queue: queueOf(c.cluster, id), random: engine.NewStream(seed, "faults"), finished: map[int64]bool{}, confirmed: map[int64]bool{}}
	const records = 120
	for range records {
		c.produceAll(id, "x")
	}
	stateTopic := func() *image.Topic { return c.broker(1).image.Topic(shareTopic) }
	for range 6 {
		victim := engine.NodeID([]int32{c.leader(), stateTopic().Partitions[0].Leader}[s.random.N(2)])
		fault := []func(){func() { c.Kill(victim) }, func() { c.PowerFail(victim) }, func() { c.Stop(victim) }}[s.random.N(3)]
		for i := range 16 {
			if i == 4 {
				c.After(clock.Duration(s.random.N(int64(5*clock.Millisecond))), fault)
			}
			s.poll(s.random.Pick(2))
		}
		c.Until("the broker has ended", clock.Minute, func() bool { return !c.Running(victim) })
		c.Start(victim)
		c.Run(clock.Second)
		c.Until("all are in sync", 2*clock.Minute, func() bool { return c.inSync(id) && len(stateTopic().Partitions[0].ISR) == 3 })
	}
	for i := 0; s.lag() != 0; i++ {
		if s.poll(i % 2); i > 1000 {
			t.Fatalf("the lag stays at %d", s.lag())
		}
	}
	for offset := range int64(records) {
		if !s.finished[offset] {
			t.Errorf("offset %d was skipped", offset)
		}
	}
	if c.Run(5 * clock.Second); sweep.Fixed() && c.broker(1).parts.get(stateTopic().ID, 0).log.Start() == 0 {
		t.Error("the log of the share coordinator was not pruned")
	}
	return c.Hash()
}
