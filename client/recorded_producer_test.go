package client_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"trial/checks/history"
	"trial/client"
	"trial/client/workload"
	"trial/clock"
)

// The history gets each send with everything that its message shows, and exactly one result.
func TestRecordedProducerRecordsEverySend(t *testing.T) {
	w := newWorld(t, 1, 1)
	top := w.cluster.create("t", 2)
	h, log := w.Boot(101), &history.History{}
	cfg := client.DefaultProducerConfig(w.cluster.bootstrap()...)
	cfg.MaxRequestSize, cfg.BatchSize, cfg.BufferMemory = 300, 1000, 10_000
	var p *workload.RecordedProducer
	var err error
	if p, err = workload.NewRecordedProducer(h, log, 1, cfg); err != nil {
		t.Fatal(err)
	}
	w.runUntil(clock.Instant(clock.Second), nil)
	var done []history.Outcome
	send := func(id history.RecordID, partition int32, key []byte, size int, e history.Event) {
		m := &client.Message{Topic: "t", Partition: partition, Key: key, TimestampMs: 7, Done: func(_ *client.Message, r client.Result) {
			done = append(done, r.Outcome)
		}}
		payload := func(partition int32) []byte { return history.AppendPayload(nil, id, top.id, partition, size) }
		if size > 0 {
			m.Value = payload(partition)
			m.Placed = func(m *client.Message, partition int32) { m.Value = payload(partition) }
		} else {
			m.Headers = []client.Header{{Key: "h"}, {Key: history.Identity, Value: payload(partition)}}
		}
		p.Send(m, e)
	}
	send(1, 1, []byte("key"), 100, history.Event{Txn: 5, Amount: 6})
	send(2, 0, []byte("key"), 0, history.Event{}) // a tombstone
	send(3, 0, nil, 1000, history.Event{})        // too large
	send(4, client.AnyPartition, nil, 1000, history.Event{})
	w.runUntil(clock.Instant(2*clock.Second), nil)
	send(5, 0, nil, 50, history.Event{From: 8, Offset: 9})
	send(6, client.AnyPartition, nil, 50, history.Event{})
	p.Abandon()
	p.Abandon()
	w.runUntil(clock.Instant(3*clock.Second), nil)

	invoked := func(op int64, partition int32, bytes int32, e history.Event) history.Event {
		e.Kind, e.Op, e.Topic, e.Partition, e.Record, e.Bytes = history.SendInvoked, op, top.id, partition, history.RecordID(op), bytes
		e.Timestamp, e.Acks, e.Idempotent, e.MaxInFlight = 7, -1, true, 5
		return e
	}
	const messageTooLarge = 10
	key := history.HashKey([]byte("key"))
	want := []history.Event{
		invoked(1, 1, 103, history.Event{Key: key, Label: workload.LabelOf([]byte("key"), nil), Txn: 5, Amount: 6}),
		invoked(2, 0, 3+1+2+history.PayloadMin, history.Event{Key: key, Tombstone: true, Label: labelOfTombstone(top.id)}),
		invoked(3, 0, 1000, history.Event{}),
		{Kind: history.SendDone, Op: 3, Outcome: history.Fail, Err: messageTooLarge, Offset: -1, LeaderEpoch: -1},
		{Kind: history.SendDone, Op: 1, Outcome: history.OK},
		{Kind: history.SendDone, Op: 2, Outcome: history.OK},
		invoked(5, 0, 50, history.Event{From: 8, Offset: 9}),
		invoked(6, 0, 50, history.Event{}),
		{Kind: history.SendDone, Op: 5, Outcome: history.Info, Offset: -1, LeaderEpoch: -1},
		{Kind: history.SendDone, Op: 6, Outcome: history.Info, Offset: -1, LeaderEpoch: -1},
	}
	got := slices.DeleteFunc(slices.Clone(log.Events), func(e history.Event) bool { return e.Kind == history.SendAttempt })
	for i := range got {
		if got[i].Client != 101 || got[i].At < clock.Instant(clock.Second) {
			t.Errorf("event %d is of client %d at %v", i, got[i].Client, got[i].At)
		}
	}
	if d := cmp.Diff(want, got, cmpopts.IgnoreFields(history.Event{}, "Seq", "At", "Client")); d != "" {
		t.Error(d)
	}
	if attempts := len(log.Events) - len(got); attempts != 2 {
		t.Errorf("%d attempts, want 2", attempts)
	}
	if want := []history.Outcome{history.Fail, history.Fail, history.OK, history.OK}; !slices.Equal(done, want) {
		t.Errorf("results: %v, want %v", done, want)
	}
}

func labelOfTombstone(topic history.TopicID) history.Label {
	return workload.LabelOf([]byte("key"), []client.Header{{Key: "h"}, {Key: history.Identity, Value: history.AppendPayload(nil, 2, topic, 0, 0)}})
}
