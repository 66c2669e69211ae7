package txn

import (
	"flag"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"trial/clock"
	"trial/internal/mutant"
)

// compareWithMutant runs the same steps without and with a mutant.
func compareWithMutant(t *testing.T, id string, story func(t *testing.T, w *world) any, sound, infected any) {
	t.Run("without a mutant", func(t *testing.T) { want(t, "outcome", story(t, newWorld(t)), sound) })
	t.Run(id, func(t *testing.T) {
		mutant.Use(t, id)
		w := newWorld(t)
		want(t, "outcome", story(t, w), infected)
		if w.sim.Probe("mutant.reached") == 0 {
			t.Error("the probe mutant.reached was not counted")
		}
	})
}

// A delayed commit request arrives during the next transaction.
func TestTXN02DelayedEndTxnEndsTheNextTransaction(t *testing.T) {
	compareWithMutant(t, "TXN-02", func(t *testing.T, w *world) any {
		x := w.beginTransaction(t, 4, a0)
		next := w.end(t, 5, "x", x, true).producer
		w.sim.Run(clock.Second)
		w.add(t, 4, "x", next, false, a0)
		return []string{w.end(t, 5, "x", x, true).errorName(), w.state("x")}
	}, []string{"PRODUCER_FENCED", "Ongoing"}, []string{"OK", "PrepareCommit"})
}

func TestTXN03TimedOutProducerIsNotFenced(t *testing.T) {
	compareWithMutant(t, "TXN-03", func(t *testing.T, w *world) any {
		x := w.beginTransaction(t, 3, a0)
		w.sim.Run(80 * clock.Second)
		return []string{w.state("x"), errorName(w.add(t, 3, "x", x, false, a0)[0])}
	}, []string{"CompleteAbort", "PRODUCER_FENCED"}, []string{"CompleteAbort", "OK"})
}

func TestTXN04FencedProducerCommits(t *testing.T) {
	compareWithMutant(t, "TXN-04", func(t *testing.T, w *world) any {
		old := w.init(t, "x", noProducer).producer
		w.beginTransaction(t, 3, a0)
		return w.end(t, 4, "x", old, true).errorName()
	}, "PRODUCER_FENCED", "OK")
}

func TestTXN05SecondCompletionEndsTheNextTransaction(t *testing.T) {
	compareWithMutant(t, "TXN-05", func(t *testing.T, w *world) any {
		x := w.beginTransaction(t, 3, a0)
		w.loseResponse = func(int32, *kmsg.WriteTxnMarkersRequest) bool { w.log.blocked = true; return false }
		next := w.end(t, 5, "x", x, true).producer
		w.sim.Run(writeTimeout + 10*clock.Millisecond)
		w.log.unblock()
		want(t, "first", w.state("x"), "CompleteCommit")
		w.add(t, 3, "x", next, false, b0)
		want(t, "next", w.state("x"), "Ongoing")
		w.sim.Run(clock.Second)
		return w.state("x")
	}, "Ongoing", "CompleteCommit")
}

func TestTXN11UncommittedPartitionIsConfirmed(t *testing.T) {
	compareWithMutant(t, "TXN-11", func(t *testing.T, w *world) any {
		x := w.beginTransaction(t, 3, a0)
		w.sim.Run(clock.Second)
		w.log.blocked = true
		var code int16 = -99
		w.c.AddPartitions(3, addRequest("x", x, false, b0), func(r kmsg.AddPartitionsToTxnResponseTransaction) { code = r.Topics[0].Partitions[0].ErrorCode })
		early := code
		w.failover(0)
		w.log.blocked = false
		w.sim.Run(clock.Second)
		return []any{early, len(w.c.Describe("x").Topics)}
	}, []any{int16(-99), 1}, []any{int16(0), 1})
}

func TestTXN14FailedWriteBlocksTheIDForever(t *testing.T) {
	compareWithMutant(t, "TXN-14", func(t *testing.T, w *world) any {
		w.init(t, "x", noProducer)
		w.log.writeError = 15
		w.init(t, "x", noProducer)
		w.log.writeError = 0
		w.sim.Run(3600 * clock.Second)
		return w.init(t, "x", noProducer).errorName()
	}, "OK", "CONCURRENT_TRANSACTIONS")
}

func TestTXN15FailedWriteFencesTheProducer(t *testing.T) {
	compareWithMutant(t, "TXN-15", func(t *testing.T, w *world) any {
		x := w.init(t, "x", noProducer).producer
		w.log.writeError = 15
		w.init(t, "x", noProducer)
		w.log.writeError = 0
		return errorName(w.add(t, 3, "x", x, false, a0)[0])
	}, "OK", "PRODUCER_FENCED")
}

func TestTXN21ExhaustedProducerKeepsItsOldID(t *testing.T) {
	compareWithMutant(t, "TXN-21", func(t *testing.T, w *world) any {
		w.highEpochs = true
		x := w.beginTransaction(t, 3, a0)
		for x.epoch >= highEpoch {
			x = w.end(t, 5, "x", x, false).producer
			w.sim.Run(clock.Second)
		}
		return errorName(w.add(t, 3, "x", x, false, a0)[0])
	}, "OK", "INVALID_PRODUCER_ID_MAPPING")
}

// expectedFailure replaces the *testing.T of a test that is expected to fail.
type expectedFailure struct {
	*testing.T
	failed bool
}

func (h *expectedFailure) Fatalf(string, ...any) { h.failed = true }
func (h *expectedFailure) Errorf(string, ...any) { h.failed = true }
func (h *expectedFailure) Fail()                 { h.failed = true }
func (h *expectedFailure) FailNow()              { h.failed = true }
func (h *expectedFailure) Failed() bool          { return h.failed }
func (h *expectedFailure) Logf(string, ...any)   {}

// The checker of the property test detects every mutant with random schedules.
func TestRandomSchedulesFindEveryMutant(t *testing.T) {
	for name, value := range map[string]string{"rapid.nofailfile": "true", "rapid.shrinktime": "0s", "rapid.checks": "20000", "rapid.seed": "1"} {
		f := flag.Lookup(name)
		old := f.Value.String()
		t.Cleanup(func() { _ = f.Value.Set(old) })
		if err := f.Value.Set(value); err != nil {
			t.Fatal(err)
		}
	}
	for _, id := range []string{"TXN-02", "TXN-03", "TXN-04", "TXN-05", "TXN-11", "TXN-14", "TXN-15", "TXN-21"} {
		t.Run(id, func(t *testing.T) {
			h := &expectedFailure{T: t}
			mutant.Use(t, id)
			rapid.Check(h, func(t *rapid.T) { runSchedule(t) })
			if !h.failed {
				t.Error("the checker found no violation")
			}
		})
	}
}
