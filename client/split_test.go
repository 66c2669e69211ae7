package client_test

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
	"trial/internal/kafka/record"
)

// Batches that are too large for the broker arrive in parts, once and in order.
func TestBatchesThatAreTooLargeAreSplit(t *testing.T) {
	for _, c := range []struct {
		name       string
		idempotent bool
		codec      client.Codec
	}{{"idempotent", true, record.None}, {"not idempotent", false, record.None}, {"compressed", true, record.Gzip}} {
		w := newWorld(t, 21, 1)
		w.cluster.maxBatch = 200
		top := w.cluster.create("t", 1)
		cfg := client.DefaultProducerConfig(w.cluster.bootstrap()...)
		cfg.EnableIdempotence, cfg.Compression = c.idempotent, c.codec
		if !c.idempotent {
			cfg.MaxInFlight = 1 // otherwise the order is not guaranteed
		}
		r := startProducer(w, cfg)
		for range 3 {
			r.w.After(0, func() {
				for range 100 {
					r.send("t", 0)
				}
			})
		}
		r.finish(300, clock.Instant(clock.Minute))
		r.check(top, true, once)
		for _, s := range r.msgs {
			if s.r.Outcome != history.OK {
				t.Fatalf("%s: %s ended with %v", c.name, s.value, s.r.Err)
			}
		}
		if w.Probe("client.batch.split") == 0 {
			t.Errorf("%s: no batch was split", c.name)
		}
	}
}

// A message that is too large by itself fails. The other messages of its batch do not.
func TestOnlyTheMessageThatIsTooLargeFails(t *testing.T) {
	w := newWorld(t, 22, 1)
	w.cluster.maxBatch = 200
	w.cluster.create("t", 1)
	r := startProducer(w, client.DefaultProducerConfig(w.cluster.bootstrap()...))
	codes, done := map[int]int16{}, 0
	r.w.After(0, func() {
		for i := range 30 {
			// As in Java's client, a message of less than about 15 bytes stays in a batch with a large
			// one until both expire: the batch is split at an upper bound of the size of its largest
			// message.
			value := "small enough, but not tiny"
			if i == 10 {
				value = strings.Repeat("large", 100)
			}
			m := &client.Message{Topic: "t", Value: []byte(value), Done: func(_ *client.Message, res client.Result) { codes[i], done = res.Code, done+1 }}
			if err := r.p.Send(m); err != nil {
				t.Error(err)
			}
		}
	})
	w.runUntil(clock.Instant(clock.Minute), func() bool { return done == 30 })
	for i, code := range codes {
		if want := i == 10; (code == kerr.MessageTooLarge.Code) != want || !want && code != 0 {
			t.Errorf("message %d ended with error %d", i, code)
		}
	}
	if done != 30 {
		t.Errorf("%d of 30 messages have a result", done)
	}
}

// If one message of a batch is too large, a careful producer gives new sequence numbers to the
// others. With the old ones, a broker without state of the producer would accept the second part of
// the batch as its beginning.
func TestACarefulProducerRenumbersASplitBatch(t *testing.T) {
	w := newWorld(t, 23, 1)
	w.cluster.maxBatch = 200
	top := w.cluster.create("t", 1)
	cfg := client.DefaultProducerConfig(w.cluster.bootstrap()...)
	cfg.Careful, cfg.FirstBatchAlone = true, true
	r := startProducer(w, cfg)
	first := true
	w.cluster.fault = func(_ *broker, req kmsg.Request) fault { // so that the outcome of the first attempt is unknown
		if _, ok := req.(*kmsg.ProduceRequest); ok && first {
			first = false
			return dropBefore
		}
		return none
	}
	done := 0
	r.w.After(0, func() {
		for _, value := range []string{strings.Repeat("large", 100), "small enough, but not tiny"} {
			if err := r.p.Send(&client.Message{Topic: "t", Value: []byte(value), Done: func(*client.Message, client.Result) { done++ }}); err != nil {
				t.Error(err)
			}
		}
	})
	w.runUntil(clock.Instant(clock.Minute), func() bool { return done == 2 })
	if log := top.parts[0].batches; len(log) != 1 || log[0].BaseSequence() != 0 {
		t.Errorf("%d batches, want one that begins at sequence 0", len(log))
	}
}
