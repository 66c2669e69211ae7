package unittests_test

import (
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/wiretap"
	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/internal/kafka/record"
	"trial/internal/kafka/wire"
	"trial/sim/cluster/run"
	"trial/sim/service"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

// scene plays the frames of a service that reads partition in-0 as group g, and writes out-0. Each step takes a second.
type scene struct {
	t      *testing.T
	w      *promise.Witness
	now    time.Duration
	topic  string // of fetches and commits
	conns  map[string]int
	ends   map[string]int64 // of the logs
	keys   []string         // of the records of in-0
	faults promise.Faults
	out    promise.Log
	check  promise.Check
	epoch  int16 // of the transactional producer; 0 without transactions
	frames int32
	stores map[string]*wiretap.StoreConn // by machine
	losses []checks.Loss
	silent bool // brokers do not respond

	stored    int64 // the offset that assign reports as committed
	anonymous bool  // transactions send their offsets without a member id
}

func newScene(t *testing.T, keys ...string) *scene {
	s := &scene{t: t, w: &promise.Witness{Tap: wiretap.New()}, conns: map[string]int{}, ends: map[string]int64{}, keys: keys, topic: "in"}
	s.w.Tap.KeepBatches, s.stores = true, map[string]*wiretap.StoreConn{}
	s.w.Tap.AddTopic("in", [16]byte{1})
	s.w.Tap.AddTopic("out", [16]byte{2})
	for _, key := range keys {
		s.produce("load", "in", key)
	}
	return s
}

func (s *scene) exchange(machine string, version int16, req kmsg.Request, resp kmsg.Response) {
	if s.conns[machine] == 0 {
		s.conns[machine] = int(s.frames) + 1
		s.w.Tap.Opened(s.conns[machine], int32(crc32.ChecksumIEEE([]byte(machine))%1000), machine, "n1:9092")
	}
	s.now, s.frames = s.now+time.Second, s.frames+1
	req.SetVersion(version)
	resp.SetVersion(version)
	s.w.Tap.Sent(s.now, s.conns[machine], wire.AppendRequest(nil, req, s.frames, nil))
	if !s.silent {
		s.w.Tap.Received(s.now+time.Millisecond, s.conns[machine], wire.AppendResponse(nil, s.frames, resp))
	}
}

// unanswered sends the output of a record, and gets no response.
func (s *scene) unanswered(machine string, offset int64) {
	s.silent = true
	s.produce(machine, "out", s.keys[offset])
	s.silent = false
}

// disconnect closes the connection of a machine.
func (s *scene) disconnect(machine string) {
	s.now += time.Second
	s.w.Tap.Closed(s.now, s.conns[machine])
	s.conns[machine] = 0
}

func (s *scene) batch(offset int64, key string, epoch int16) []byte {
	var b record.Builder
	b.Reset(nil)
	b.SetBase(offset, 0)
	if epoch > 0 {
		b.SetProducer(5, epoch, s.frames)
		b.SetTransactional()
	}
	b.Add(1, []byte(key), []byte("v"))
	return b.Batch()
}

func (s *scene) produce(machine, topic, key string) {
	req := &kmsg.ProduceRequest{Acks: -1, Topics: []kmsg.ProduceRequestTopic{{Topic: topic, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: s.batch(0, key, s.epoch)}}}}}
	if s.epoch > 0 {
		req.TransactionID = new("x")
	}
	s.exchange(machine, 7, req, &kmsg.ProduceResponse{Topics: []kmsg.ProduceResponseTopic{{Topic: topic, Partitions: []kmsg.ProduceResponseTopicPartition{{BaseOffset: s.ends[topic]}}}}})
	s.ends[topic]++
}

// write gives a record its effect.
func (s *scene) write(machine string, offset int64) {
	s.produce(machine, "out", s.keys[offset])
	sent := s.w.Sent()
	s.out.AddRecord(s.keys[offset], sent[len(sent)-1])
}

func (s *scene) fetch(machine string, offset int64) {
	s.fetchWith(machine, offset, s.holding(offset, s.keys[offset]))
}

func (s *scene) holding(offset int64, key string) kmsg.FetchResponseTopicPartition {
	return kmsg.FetchResponseTopicPartition{RecordBatches: s.batch(offset, key, 0)}
}

func (s *scene) fetchWith(machine string, offset int64, p kmsg.FetchResponseTopicPartition) {
	req := kmsg.NewPtrFetchRequest()
	req.Topics = []kmsg.FetchRequestTopic{{Topic: s.topic, Partitions: []kmsg.FetchRequestTopicPartition{{FetchOffset: offset}}}}
	s.exchange(machine, 6, req, &kmsg.FetchResponse{Topics: []kmsg.FetchResponseTopic{{Topic: s.topic, Partitions: []kmsg.FetchResponseTopicPartition{p}}}})
}

func (s *scene) commit(machine string, offset int64, code int16) {
	s.exchange(machine, 7,
		&kmsg.OffsetCommitRequest{Group: "g", MemberID: machine, Topics: []kmsg.OffsetCommitRequestTopic{{Topic: s.topic, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: offset}}}}},
		&kmsg.OffsetCommitResponse{Topics: []kmsg.OffsetCommitResponseTopic{{Topic: s.topic, Partitions: []kmsg.OffsetCommitResponseTopicPartition{{ErrorCode: code}}}}})
}

// addOffset adds an offset to the transaction, unless it is negative.
func (s *scene) addOffset(machine string, offset int64) {
	if offset >= 0 {
		topics := []kmsg.TxnOffsetCommitRequestTopic{{Topic: s.topic, Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{{Offset: offset}}}}
		member := machine
		if s.anonymous {
			member = ""
		}
		s.exchange(machine, 3, &kmsg.TxnOffsetCommitRequest{Group: "g", MemberID: member, ProducerID: 5, ProducerEpoch: s.epoch, Topics: topics},
			&kmsg.TxnOffsetCommitResponse{Topics: []kmsg.TxnOffsetCommitResponseTopic{{Topic: s.topic, Partitions: []kmsg.TxnOffsetCommitResponseTopicPartition{{}}}}})
	}
}

// endTxn commits the transaction, with an offset unless that is negative.
func (s *scene) endTxn(machine string, offset int64) {
	s.addOffset(machine, offset)
	s.exchange(machine, 3, &kmsg.EndTxnRequest{ProducerID: 5, ProducerEpoch: s.epoch, Commit: true}, &kmsg.EndTxnResponse{})
}

// assign gives the partition to a machine, which asks for its committed offset.
func (s *scene) assign(machine string, stable bool) {
	owned := kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{{Topic: s.topic, Partitions: []int32{0}}}}
	s.exchange(machine, 3, &kmsg.SyncGroupRequest{Group: "g", MemberID: machine}, &kmsg.SyncGroupResponse{MemberAssignment: owned.AppendTo(nil)})
	s.exchange(machine, 7, &kmsg.OffsetFetchRequest{Group: "g", RequireStable: stable},
		&kmsg.OffsetFetchResponse{Topics: []kmsg.OffsetFetchResponseTopic{{Topic: s.topic, Partitions: []kmsg.OffsetFetchResponseTopicPartition{{Offset: s.stored}}}}})
}

// leave gives the partition up.
func (s *scene) leave(machine string) {
	s.exchange(machine, 1, &kmsg.LeaveGroupRequest{Group: "g", MemberID: machine}, &kmsg.LeaveGroupResponse{})
}

// redis sends a command to db. An empty reply does not arrive.
func (s *scene) redis(machine, reply string, words ...string) {
	if s.stores[machine] == nil {
		s.stores[machine] = s.w.Tap.Stores.Open(machine, "db")
	}
	command := fmt.Appendf(nil, "*%d\r\n", len(words))
	for _, word := range words {
		command = fmt.Appendf(command, "$%d\r\n%s\r\n", len(word), word)
	}
	s.now += time.Second
	s.stores[machine].Sent(s.now, command)
	if reply != "" {
		s.stores[machine].Received(s.now+time.Millisecond, []byte(reply+"\r\n"))
	}
}

func parseFault(line string) faults.Fault {
	f, err := service.ParseEntry("0s " + line)
	if err != nil {
		panic(err)
	}
	return f
}

func (s *scene) fault(text string, lasts time.Duration) {
	s.now += time.Second
	f := parseFault(text)
	s.faults.Add(clock.Instant(s.now), 0, f, xslices.Map(slices.Concat(f.Left, f.Right), faults.Target.String))
	struck := run.Struck{At: clock.Instant(s.now)}
	struck.Fault.For = clock.Duration(lasts)
	s.w.AddFault(struck)
}

// checkOf returns the check of a promise about the records of the scene.
func (s *scene) checkOf(kind promise.Kind) *promise.Check {
	b := s.check
	b.Name, b.Title, b.Kind, b.Effects, b.Sent, b.Output = "out", "p", kind, s.out.Effects, s.w.Sent, "out"
	b.Records, b.IDs = s.w.Sent()[:len(s.keys)].By(promise.Key), func(r promise.Record) []string { return []string{r.Key} }
	return &b
}

// broken requires that a promise is broken, and returns the failure.
func (s *scene) broken(kind promise.Kind) *promise.Failure {
	s.t.Helper()
	b := s.checkOf(kind)
	if !b.Broken() {
		s.t.Fatalf("%s holds", kind)
	}
	return s.explain(b)
}

func (s *scene) explain(b *promise.Check) *promise.Failure {
	return b.ExplainIn(s.ledger(b))
}

func (s *scene) explainResult(b *promise.Check, words []string, missing bool) *promise.Failure {
	return b.ExplainResultIn(s.ledger(b), "wrong", words, missing)
}

func (s *scene) ledger(b *promise.Check) *ledger.Ledger {
	l := b.Ledger(s.w, s.faults)
	l.Allowed, l.Now, l.Running = s.losses, s.now, func(string) bool { return true }
	return l
}

// briefEvents returns the events of a short report.
func briefEvents(f *promise.Failure) []promise.Event { return f.Story.Brief(f.Code, f.Loss).Events }

// withSend returns a record that was sent in some way.
func withSend(r promise.Record, send ledger.Send) promise.Record {
	sent := ledger.Text(r.At, r.Key, r.Value, nil)
	sent.Topic, sent.Partition, sent.Offset, *sent.Send() = r.Topic, r.Partition, r.Offset, send
	return sent
}

// outline returns the codes, kinds and values of a failure, one item a line, so that tests do not depend on its wording.
func outline(f *promise.Failure) string {
	lines := []string{f.Headline, "no cause"}
	if f.Code != "" || f.Reason != "" {
		lines[1] = fmt.Sprintf("why %s: %s", f.Code, f.Reason)
	}
	lines = slices.Concat(lines, f.Intro, xslices.Map(f.Events, func(e promise.Event) string { return outlineOf(e.Data) }))
	for _, x := range f.Facts {
		lines = append(lines, fmt.Sprintf("fact %s: %s", x.Code, x.Text))
	}
	for _, x := range f.Doubts {
		lines = append(lines, fmt.Sprintf("doubt %s: %s", x.Code, x.Text))
	}
	if f.Advice.Text == "" && f.Explanation().Bug == "" {
		return strings.Join(append(lines, "no fix"), "\n")
	}
	return strings.Join(append(lines, joinWords("fix", string(f.Explanation().Bug), f.Explanation().Blamed)+": "+f.Advice.Text), "\n")
}

func joinWords(words ...string) string {
	return strings.Join(xslices.Filter(words, func(w string) bool { return w != "" }), " ")
}

// outlineOf returns the kind of an event, and then the values that it has.
func outlineOf(d promise.Data) string {
	if d.Fault != "" {
		return string(d.Kind) + " " + d.Fault
	}
	place := d.Topic
	if d.Partition != nil {
		place += fmt.Sprint("-", *d.Partition)
	}
	if d.Offset != nil {
		place += fmt.Sprint("@", *d.Offset)
	}
	only := func(has bool, value any) string { return map[bool]string{true: fmt.Sprint(value)}[has] }
	return joinWords(string(d.Kind), string(d.Of), d.Machine, d.Peer, place, d.Group, only(d.Again, "again"), d.Statement, strings.Join(d.Args, ","),
		only(d.Rows != nil, "="+strings.Join(d.Rows, ",")), d.Outcome, d.Transaction, d.API, d.Error, only(d.Status != 0, d.Status), only(d.Count != 0, fmt.Sprint("x", d.Count)), d.Line)
}

// noFix matches the end of an outline in which nobody is blamed.
const noFix = "\nno fix$"

// tells requires that the outline of a failure matches patterns in this order.
func tells(t *testing.T, b *promise.Failure, patterns ...string) {
	t.Helper()
	if text := outline(b); !regexp.MustCompile("(?s)" + strings.Join(patterns, ".*")).MatchString(text) {
		t.Errorf("want %q in:\n%s", patterns, text)
	}
}
