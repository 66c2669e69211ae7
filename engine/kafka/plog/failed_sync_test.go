package plog

import (
	"testing"

	"trial/clock"
	"trial/disk/simdisk"
	"trial/engine"
	"trial/internal/kafka/record"
	"trial/sim"
	"trial/sim/testhost"
)

// simulated is a log in the simulator, whose disks model the state after a failed sync.
type simulated struct {
	*testhost.World
	*bench
}

// restart opens the log in a new process.
func (s *simulated) restart(k Known) {
	s.Helper()
	s.l = New(s.Boot(1), 0, "t-0", Config{SegmentBytes: 20_000})
	s.await("open", func(done func(error)) { s.l.Open(k, done) })
}

// await runs until the function has called done, and expects no error.
func (s *simulated) await(what string, f func(done func(error))) {
	s.Helper()
	s.must(s.result(what, f))
}

func (s *simulated) result(what string, f func(done func(error))) (result error) {
	s.Helper()
	ended := false
	f(func(err error) { result, ended = err, true })
	s.Until(what, clock.Minute, func() bool { return ended })
	return result
}

func (s *simulated) fill(n int) {
	s.Helper()
	for range n {
		s.put(batch(1, 1000), 0)
		s.World.Run(clock.Second)
	}
}

// afterAFailedSync runs these steps: a sync fails, the process restarts, the log rolls, the
// power fails. It returns the number of lost offsets below the recovery point.
func afterAFailedSync(t *testing.T, seed uint64, rewrite bool) (lost int64) {
	opt := sim.Options{Seed: seed, Nodes: []sim.NodeSpec{{ID: 1, Volumes: 1}}}
	s := &simulated{testhost.New(t, opt), &bench{T: t}}
	s.restart(Known{})
	s.fill(10)
	s.FailDisk(1, 0, simdisk.FailSync, 0, 1)
	if s.result("sync", s.l.Sync) == nil {
		t.Error("the sync succeeds")
	}
	if !s.l.Offline() {
		t.Fatal("the log goes on after a failed sync")
	}
	_, err := s.Volume(1, 0).ReadFile(engine.SyncFailed)
	s.restart(Known{Rewrite: rewrite && err == nil})
	s.offsets(0, 10, 10) // the page cache contains all records
	s.fill(20)
	point := s.l.RecoveryPoint()
	if point < 15 {
		t.Fatalf("recovery point %d: the first segment is not settled", point)
	}
	s.PowerFail(1)
	s.restart(Known{Recovery: point})
	for offset := range point {
		if s.readBack(offset) != nil {
			lost++
		}
	}
	return lost
}

func (s *simulated) readBack(offset int64) error {
	if err := s.result("load", func(done func(error)) { s.l.Load(offset, done) }); err != nil {
		return err
	}
	at, err := s.l.Locate(offset, 1, s.l.End(), true)
	if err != nil {
		return err
	}
	buf := make([]byte, at.Len)
	err = s.result("read", func(done func(error)) { s.l.Read(at, buf, func(_ int, err error) { done(err) }) })
	if err == nil {
		err = record.Batch(buf).Check()
	}
	return err
}

func TestAPowerFailureAfterAFailedSyncLeavesNoHole(t *testing.T) {
	holes := 0
	for seed := range uint64(20) {
		if lost := afterAFailedSync(t, seed, true); lost > 0 {
			t.Errorf("seed %d: %d records below the recovery point are gone", seed, lost)
		}
		if afterAFailedSync(t, seed, false) > 0 {
			holes++
		}
	}
	if holes == 0 {
		t.Error("without writing them again nothing is lost either: the test proves nothing")
	}
}
