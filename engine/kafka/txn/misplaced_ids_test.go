package txn

import (
	"testing"

	"trial/clock"
	"trial/sim/testhost"
)

// newMisplacedPair returns the coordinator of a wrong partition and that of the right one. They send
// markers to the same partitions.
func newMisplacedPair(t testhost.T) (wrong, right *world) {
	wrong, right = newWorld(t), newWorld(t)
	right.parts, right.nextID = wrong.parts, 5000
	return wrong, right
}

// runBoth advances the time of both until the id is deleted in the wrong partition.
func runBoth(t *testing.T, wrong, right *world) {
	t.Helper()
	for range 1000 {
		wrong.sim.Run(clock.Millisecond)
		right.sim.Run(clock.Millisecond)
		if wrong.c.ready && wrong.c.txns["x"] == nil {
			right.sim.Run(clock.Second)
			return
		}
	}
	t.Fatalf("not deleted in the wrong partition: %s", wrong.state("x"))
}

// Each start state can result from a crash. After each possible number of events, one or both
// coordinators crash and lose the uncommitted records.
func TestMisplacedIDMovesDespiteCrashes(t *testing.T) {
	for _, c := range []struct {
		state   state
		commits bool
	}{{empty, false}, {ongoing, false}, {prepareCommit, true}, {prepareAbort, false}, {completeCommit, true}} {
		for crash := range 60 {
			wrong, right := newMisplacedPair(t)
			was := wrong.init(t, "x", noProducer).producer
			if c.state != empty {
				was = wrong.beginTransaction(t, 3, a0, b0)
			}
			if c.state > ongoing {
				wrong.parts[b0].unavailable = c.state < completeCommit
				wrong.end(t, 5, "x", was, c.commits)
				wrong.sim.Run(clock.Second)
			}
			want(t, "state", wrong.state("x"), c.state.String())
			wrong.rightPartition = right
			wrong.failover(0)
			for range crash / 3 {
				wrong.sim.Run(clock.Millisecond)
				right.sim.Run(clock.Millisecond)
			}
			if crash%3 != 1 {
				wrong.failover(crash % 2)
			}
			if crash%3 != 0 {
				right.failover(crash % 2)
			}
			wrong.parts[b0].unavailable = false
			runBoth(t, wrong, right)
			next := right.init(t, "x", noProducer)
			if next.errorName() == "CONCURRENT_TRANSACTIONS" { // the request has aborted the open transaction
				right.sim.Run(clock.Second)
				next = right.init(t, "x", noProducer)
			}
			if next.code != 0 || next.id != was.id || next.epoch <= was.epoch {
				t.Fatalf("%v, crash %d: %v follows %v", c.state, crash, next, was)
			}
			for _, p := range []partition{a0, b0} {
				var decided []endedTransaction
				if c.state != empty {
					decided = []endedTransaction{{[]string{"r"}, c.commits}}
				}
				want(t, "ended transactions", wrong.parts[p].ended, decided)
			}
			if t.Failed() {
				t.Fatalf("%v, crash %d", c.state, crash)
			}
		}
	}
}

func TestMisplacedIDLosesToANewerProducer(t *testing.T) {
	for _, commits := range []bool{false, true} {
		wrong, right := newMisplacedPair(t)
		was := wrong.beginTransaction(t, 3, a0, b0)
		if commits {
			wrong.parts[b0].unavailable = true
			wrong.end(t, 5, "x", was, true)
			wrong.sim.Run(clock.Second)
			wrong.parts[b0].unavailable = false
		}
		now := right.beginTransaction(t, 3, a1)
		wrong.rightPartition = right
		wrong.failover(0)
		runBoth(t, wrong, right)
		for _, p := range []partition{a0, b0} {
			want(t, "ended transactions", wrong.parts[p].ended, []endedTransaction{{[]string{"r"}, commits}})
			if wrong.parts[p].write(was, "late") {
				t.Error("the old producer is not fenced")
			}
		}
		want(t, "the newer producer", right.end(t, 5, "x", now, true).errorName(), "OK")
	}
}

// Partitions reject markers with a lower coordinator epoch than that of the last one.
func TestMovedProducerWorksWithALowerLeaderEpoch(t *testing.T) {
	wrong, right := newMisplacedPair(t)
	for range 5 {
		wrong.failover(0)
		wrong.sim.Run(clock.Second)
	}
	was := wrong.beginTransaction(t, 3, a0)
	next := wrong.end(t, 5, "x", was, true).producer
	wrong.sim.Run(clock.Second)
	wrong.rightPartition = right
	wrong.failover(0)
	runBoth(t, wrong, right)
	for i := range 3 {
		want(t, "add", right.add(t, 5, "x", next, false, a0), []int16{0})
		right.parts[a0].write(next, "r")
		r := right.end(t, 5, "x", next, true)
		want(t, "end", r.errorName(), "OK")
		right.sim.Run(clock.Second)
		want(t, "transactions in a", len(right.parts[a0].ended), i+2)
		next = r.producer
		right.failover(0)
		right.sim.Run(clock.Second)
	}
}

// The right coordinator received the state before the crash. Then the epochs of the producer id were
// exhausted, and the partitions have markers with a higher epoch than the wrong coordinator has.
func TestMisplacedIDIsDeletedAfterAnEarlierMove(t *testing.T) {
	wrong, right := newMisplacedPair(t)
	was := wrong.beginTransaction(t, 3, a0)
	value := encode("x", &wrong.c.txns["x"].metadata, 2).Value
	right.c.Adopt(Moved{ID: "x", Value: value, Epoch: 1}, func(_ int64, code int16) { want(t, "adopted", code, int16(0)) })
	right.sim.Run(clock.Second)
	next := right.end(t, 5, "x", was, true).producer
	right.sim.Run(clock.Second)
	right.add(t, 5, "x", next, false, a0)
	right.parts[a0].write(next, "r")
	right.end(t, 5, "x", next, true)
	right.sim.Run(clock.Second)
	right.c.txns["x"].producer = producer{9999, 0}
	wrong.rightPartition = right
	wrong.failover(0)
	runBoth(t, wrong, right)
	want(t, "ended transactions", wrong.parts[a0].ended, []endedTransaction{{[]string{"r"}, true}, {[]string{"r"}, true}})
}

func TestMisplacedTransactionIsNotTimedOut(t *testing.T) {
	wrong, right := newMisplacedPair(t)
	wrong.beginTransaction(t, 3, a0)
	wrong.add(t, 5, "own", wrong.init(t, "own", noProducer).producer, false, b0)
	wrong.rightPartition, right.c.ready = right, false
	wrong.failover(0)
	wrong.sim.Run(100 * clock.Second) // the timeout of both is 60 s
	want(t, "state", wrong.state("x")+" "+wrong.state("own"), "Ongoing CompleteAbort")
	right.c.ready = true
	runBoth(t, wrong, right)
	want(t, "state", right.state("x"), "Ongoing")
}

func TestAdoptRejectsInvalidStates(t *testing.T) {
	w := newWorld(t)
	w.sim.Run(clock.Second)
	dead := encode("x", &metadata{state: 7}, 2).Value
	for _, m := range []Moved{{ID: "x"}, {ID: "x", Value: []byte{0}}, {ID: "x", Value: []byte("anything")}, {ID: "x", Value: dead}, {Value: dead}} {
		w.c.Adopt(m, func(_ int64, code int16) { want(t, "code", errorName(code), "INVALID_REQUEST") })
	}
	want(t, "stored ids", len(w.c.all), 0)
}
