package wiretap_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/kafka/record"
	"trial/internal/kafka/wire"
)

// client sends requests over one connection and passes them through a tap.
type client struct {
	t       *testing.T
	tap     *wiretap.Tap
	machine string
	conn    int
	last    int32 // correlation id
	now     time.Duration
	ended   wiretap.Step // by the latest response
}

var topicID = [16]byte{15: 7}

func connect(t *testing.T, tap *wiretap.Tap, machine string, conn int) *client {
	tap.KeepBatches = true
	tap.AddTopic("t", topicID)
	tap.AddTopic("in", [16]byte{1})
	tap.Opened(conn, int32(machine[0]), machine, "n1:9092")
	return &client{t: t, tap: tap, machine: machine, conn: conn}
}

// send passes a request through the tap. The result passes the response.
func (c *client) send(version int16, req kmsg.Request) func(kmsg.Response) {
	c.t.Helper()
	req.SetVersion(version)
	c.last++
	id, correlation := "app", c.last
	c.now += time.Second
	c.tap.Sent(c.now, c.conn, wire.AppendRequest(nil, req, correlation, &id))
	return func(resp kmsg.Response) {
		resp.SetVersion(version)
		c.now += time.Second
		c.ended = c.tap.Received(c.now, c.conn, wire.AppendResponse(nil, correlation, resp))
	}
}

// batch encodes records of an idempotent producer.
func batch(base int64, seq int32, c record.Codec, change func(*record.Builder), values ...string) []byte {
	var w record.Builder
	w.Reset(nil)
	w.SetProducer(5, 1, seq)
	w.SetBase(base, 0)
	if change != nil {
		change(&w)
	}
	for _, v := range values {
		w.Add(100, []byte("k"), []byte(v), record.Header{Key: "h", Value: []byte("x")})
	}
	if c != record.None {
		w.Compress(c, 0)
	}
	return w.Batch()
}

func produce(acks int16, records []byte) *kmsg.ProduceRequest {
	req := kmsg.NewPtrProduceRequest()
	rt, rp := kmsg.NewProduceRequestTopic(), kmsg.NewProduceRequestTopicPartition()
	rt.Topic, rt.TopicID = "t", topicID
	rp.Partition, rp.Records = 2, records
	rt.Partitions = append(rt.Partitions, rp)
	req.Topics, req.Acks = append(req.Topics, rt), acks
	return req
}

func produced(offset int64, code int16) *kmsg.ProduceResponse {
	resp := kmsg.NewPtrProduceResponse()
	rt, rp := kmsg.NewProduceResponseTopic(), kmsg.NewProduceResponseTopicPartition()
	rt.Topic, rt.TopicID = "t", topicID
	rp.Partition, rp.BaseOffset, rp.ErrorCode = 2, offset, code
	rt.Partitions = append(rt.Partitions, rp)
	resp.Topics = append(resp.Topics, rt)
	return resp
}

// acked lists the acknowledged records: offset, value and time of the acknowledgement.
func acked(tap *wiretap.Tap) (out []string) {
	for _, b := range tap.AckedBatches() {
		for _, r := range b.Records() {
			out = append(out, fmt.Sprintf("%s-%d@%d %s %v", b.Topic, b.Number, b.Offset+int64(r.Index), r.Value, b.Acked))
		}
	}
	return out
}

func want(t *testing.T, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s\nwant %s", strings.Join(got, "\n     "), strings.Join(want, "\n     "))
	}
}

func TestEveryVersionOfProduceIsDecoded(t *testing.T) {
	codecs := []record.Codec{record.None, record.Gzip, record.Snappy, record.LZ4, record.Zstd}
	newest, _ := wire.MaxVersion(int16(kmsg.Produce))
	for v := int16(3); v <= newest; v++ {
		tap := wiretap.New()
		c := connect(t, tap, "app", 1)
		c.send(v, produce(-1, batch(0, 0, codecs[int(v)%len(codecs)], nil, "a", "b")))(produced(40, 0))
		want(t, acked(tap), "t-2@40 a 2s", "t-2@41 b 2s")
		b := tap.AckedBatches()[0]
		if r := b.Records()[1]; string(r.Key) != "k" || r.Headers[0].Key != "h" || r.Timestamp != 100 || b.Machine != "app" || b.Broker != "n1:9092" || b.Sent != time.Second {
			t.Errorf("version %d: %+v, %+v", v, b, r)
		}
	}
}

func TestWhatCountsAsAcknowledged(t *testing.T) {
	tap := wiretap.New()
	c := connect(t, tap, "app", 1)
	first := batch(0, 0, record.None, nil, "retried")
	c.send(9, produce(-1, first)) // the response is lost
	tap.Closed(0, 1)
	c = connect(t, tap, "app", 2)
	c.send(9, produce(-1, first))(produced(0, 0))
	c.send(9, produce(0, batch(0, 1, record.None, nil, "acks=0"))) // brokers do not respond
	c.send(9, produce(-1, batch(0, 2, record.None, nil, "refused")))(produced(-1, 19))
	c.send(9, produce(-1, batch(0, 3, record.None, nil, "duplicate")))(produced(-1, kerr.DuplicateSequenceNumber.Code))
	early := c.send(9, produce(1, batch(0, 4, record.None, nil, "two in flight")))
	late := c.send(9, produce(1, batch(0, 5, record.None, nil, "at the same time")))
	early(produced(8, 0))
	late(produced(9, 0))
	want(t, acked(tap), "t-2@0 retried 2s", "t-2@-1 duplicate 7s", "t-2@8 two in flight 10s", "t-2@9 at the same time 11s")
	sent := tap.SentBatches()
	id := func(i int) history.RecordID { return sent[i].Records()[0].ID }
	if len(sent) != 7 || id(0) != id(1) || id(1) == id(2) || sent[0].Answered != 0 || sent[3].Code != 19 {
		t.Errorf("%d batches sent", len(sent))
	}
}

func TestRecordsOfATransactionCountWhenTheCommitIsAcknowledged(t *testing.T) {
	tap := wiretap.New()
	c := connect(t, tap, "app", 1)
	end := func(commit bool) func(kmsg.Response) {
		req := kmsg.NewPtrEndTxnRequest()
		req.ProducerID, req.ProducerEpoch, req.Commit = 5, 1, commit
		return c.send(3, req)
	}
	in := func(seq int32, value string) []byte {
		return batch(0, seq, record.None, func(w *record.Builder) { w.SetTransactional() }, value)
	}
	c.send(9, produce(-1, in(0, "aborted")))(produced(0, 0))
	end(false)(kmsg.NewPtrEndTxnResponse())
	c.send(9, produce(-1, in(1, "committed")))(produced(2, 0))
	offsets := kmsg.NewPtrTxnOffsetCommitRequest()
	offsets.ProducerID, offsets.ProducerEpoch, offsets.Group, offsets.MemberID = 5, 1, "g", "m"
	ot, op := kmsg.NewTxnOffsetCommitRequestTopic(), kmsg.NewTxnOffsetCommitRequestTopicPartition()
	ot.Topic, op.Partition, op.Offset = "in", 0, 12
	ot.Partitions = append(ot.Partitions, op)
	offsets.Topics = append(offsets.Topics, ot)
	rt, rp := kmsg.NewTxnOffsetCommitResponseTopic(), kmsg.NewTxnOffsetCommitResponseTopicPartition()
	rt.Topic, rt.Partitions = "in", append(rt.Partitions, rp)
	resp := kmsg.NewPtrTxnOffsetCommitResponse()
	resp.Topics = append(resp.Topics, rt)
	c.send(3, offsets)(resp)
	if got := acked(tap); len(got) != 0 {
		t.Errorf("acknowledged before the commit: %v", got)
	}
	loading := kmsg.NewPtrEndTxnResponse()
	loading.ErrorCode = 14
	end(true)(loading)
	end(true)(kmsg.NewPtrEndTxnResponse())
	want(t, acked(tap), "t-2@2 committed 12s")
	c.send(9, produce(-1, in(2, "open")))(produced(4, 0))
	for i, b := range tap.SentBatches() {
		if b.Txn.Uncommitted() != (i != 1) {
			t.Errorf("batch %d: uncommitted is %v", i, b.Txn.Uncommitted())
		}
	}
	want(t, events(tap, "in", 0), "7s app commits 12 for g/m", "12s app committed 12 for g/m")
}

// results lists the results of sends in the history.
func results(tap *wiretap.Tap) (out []string) {
	for e := range tap.History.All() {
		if e.Kind == history.SendDone {
			out = append(out, fmt.Sprintf("%d %s %d", e.Record.Counter(), []string{history.OK: "ok", history.Fail: "refused", history.Info: "unknown"}[e.Outcome], e.Offset))
		}
	}
	return out
}

func TestTheHistoryHasTheResultOfEachAttempt(t *testing.T) {
	tap := wiretap.New()
	c := connect(t, tap, "app", 1)
	plain := func(w *record.Builder) { w.SetProducer(-1, -1, -1) }
	for _, attempt := range [][]byte{batch(0, 0, record.None, nil, "idempotent"), batch(0, 0, record.None, plain, "not idempotent")} {
		c.send(9, produce(-1, attempt))(produced(-1, 19))
		c.send(9, produce(-1, attempt))(produced(-1, 7))
		c.send(9, produce(-1, attempt))(produced(5, 0))
	}
	c.send(9, produce(-1, batch(0, 0, record.None, nil, "with the same sequence number")))(produced(5, 0))
	want(t, results(tap), "1 refused -1", "1 unknown -1", "1 ok 5", "2 refused -1", "3 unknown -1", "4 ok 5", "5 ok -1")
}

func TestFramesThatCannotBeDecodedAreOnlyCounted(t *testing.T) {
	tap := wiretap.New()
	tap.Sent(1, 3, nil)
	tap.Received(1, 4, []byte{1, 2, 3, 4, 5})
	c := connect(t, tap, "app", 1)
	req := produce(-1, []byte("no batch"))
	req.SetVersion(9)
	frame := wire.AppendRequest(nil, req, 9, nil)
	for n := range frame {
		tap.Sent(1, 1, frame[:n])
		tap.Received(1, 1, frame[:n])
	}
	tap.Sent(1, 1, frame)
	before := tap.Undecoded()
	c.last = 20
	c.send(9, produce(-1, batch(0, 0, record.None, nil, "fine")))(produced(0, 0))
	if before < 10 || tap.Undecoded() != before || len(acked(tap)) != 1 {
		t.Errorf("%d frames, then %d, acknowledged %v", before, tap.Undecoded(), acked(tap))
	}
}

func BenchmarkProduceAndFetch(b *testing.B) {
	tap := wiretap.New()
	tap.Opened(1, 1, "app", "n1:9092")
	id := "app"
	p := produce(-1, batch(0, 0, record.None, nil, strings.Repeat("x", 100)))
	p.SetVersion(9)
	pr := produced(1, 0)
	pr.SetVersion(9)
	f := fetch(1, 1, 0)
	f.SetVersion(12)
	fr := fetched(1, batch(0, 0, record.None, nil, strings.Repeat("x", 100)))
	fr.SetVersion(12)
	frames := [][]byte{wire.AppendRequest(nil, p, 1, &id), wire.AppendResponse(nil, 1, pr), wire.AppendRequest(nil, f, 2, &id), wire.AppendResponse(nil, 2, fr)}
	b.ReportAllocs()
	for b.Loop() {
		tap.Sent(1, 1, frames[0])
		tap.Received(2, 1, frames[1])
		tap.Sent(3, 1, frames[2])
		tap.Received(4, 1, frames[3])
	}
}
