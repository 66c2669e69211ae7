package unittests_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/data/xslices"
	"trial/sim/service/promise"
)

// oneStop is Disturbances with at most a graceful shutdown of app-1, and a fault that hinders all machines.
type oneStop struct {
	promise.Disturbances
	at      time.Duration
	hinders bool
}

// Any also reports a changed workload, because the scenes hand over partitions without a rebalance that the tap counts.
func (d oneStop) Any(from, to time.Duration, ofLoad bool) bool {
	return ofLoad || d.hinders || d.Stopped("app-1", from, to) > 0
}

func (d oneStop) Hinder(string, time.Duration, time.Duration) bool { return d.hinders }

func (d oneStop) Stopped(machine string, from, to time.Duration) time.Duration {
	if machine != "app-1" || d.at < from || d.at > to {
		return 0
	}
	return d.at
}

func (s *scene) audit(d *oneStop) promise.Audit {
	return promise.Audit{Witness: s.w, Machines: []string{"app-1", "app-2"}, Disturbances: func() promise.Disturbances { return *d }}
}

// awaitCommits returns the warning and the time that the wait has taken. meanwhile may be nil.
func (s *scene) awaitCommits(d oneStop, meanwhile func(waited time.Duration)) (*promise.Suspicion, time.Duration) {
	s.now += time.Minute
	since := s.now
	x := s.audit(&d).AwaitCommits(promise.CommitWait{Finished: func(string, int, int64) bool { return true }, Now: func() time.Duration { return s.now },
		Sleep: func(d time.Duration) bool {
			if s.now += d; meanwhile != nil {
				meanwhile(s.now - since)
			}
			return true
		}})
	return x, s.now - since
}

// commitScene delivers 60 records to app-1, in turn from the topics in and out. commits says after which of them it commits at once.
func commitScene(t *testing.T, commits func(topic string, offset int64) bool) *scene {
	s := newScene(t)
	for offset := range int64(30) {
		for _, s.topic = range []string{"in", "out"} {
			s.fetchWith("app-1", offset, s.holding(offset, "k"))
			if commits(s.topic, offset) {
				s.now -= time.Second - 2*time.Millisecond
				s.commit("app-1", offset+1, 0)
			}
		}
	}
	return s
}

func TestAStuckCommitIsToldFromASlowOne(t *testing.T) {
	for name, c := range map[string]struct {
		commits func(topic string, offset int64) bool
		stuck   bool
	}{
		"each record":                 {func(string, int64) bool { return true }, false},
		"offsets are elsewhere":       {func(string, int64) bool { return false }, false},
		"by count, unevenly":          {func(topic string, n int64) bool { return topic == "out" || n%16 == 15 }, false},
		"by count, rarely":            {func(topic string, n int64) bool { return n == 19 || topic == "out" && n > 26 }, false},
		"it ends for one that counts": {func(topic string, n int64) bool { return topic == "out" && n%3 == 0 || n == 1 || n == 4 }, true},
		"it ends for one":             {func(topic string, n int64) bool { return topic == "out" || n < 10 }, true},
		"a lookup table":              {func(topic string, _ int64) bool { return topic == "out" }, false},
		"it ends for all":             {func(_ string, n int64) bool { return n < 10 }, true},
		"it ends at the last record":  {func(_ string, n int64) bool { return n < 29 }, true},
	} {
		if got, waited := commitScene(t, c.commits).awaitCommits(oneStop{}, nil); (got != nil) != c.stuck || (waited > 0) != c.stuck {
			t.Errorf("%s: after %v: %+v", name, waited, got)
		}
	}
}

// A rebalance can delay a commit without any fault.
func TestOneLateCommitHidesNoStuckOne(t *testing.T) {
	s := newScene(t)
	for offset := range int64(10) {
		s.fetchWith("app-1", offset, s.holding(offset, "k"))
		if offset == 2 {
			s.now += 2 * time.Minute
		}
		if offset < 8 {
			s.commit("app-1", offset+1, 0)
		}
	}
	if got, waited := s.awaitCommits(oneStop{}, nil); got == nil {
		t.Errorf("no warning after %v", waited)
	}
}

func TestALateCommitOrAFaultEndsTheWait(t *testing.T) {
	stuck := func(topic string, n int64) bool { return topic == "out" || n < 10 }
	s := commitScene(t, stuck)
	got, waited := s.awaitCommits(oneStop{}, func(waited time.Duration) {
		if waited > 5*time.Minute {
			s.topic = "in"
			s.commit("app-1", 30, 0)
		}
	})
	if got != nil || waited < 5*time.Minute || waited > 8*time.Minute {
		t.Errorf("after %v: %+v", waited, got)
	}
	if got, waited := commitScene(t, stuck).awaitCommits(oneStop{hinders: true}, nil); got != nil || waited > 0 {
		t.Errorf("during a fault, after %v: %+v", waited, got)
	}
}

func TestOnlyAnotherMemberMakesACommitStale(t *testing.T) {
	for name, c := range map[string]struct {
		assigned bool
		machine  string
		offset   int64
		code     int16
		want     int
	}{
		"the former owner":     {true, "app-1", 3, 0, 1},
		"the same offset":      {true, "app-1", 9, 0, 0},
		"the group rejects it": {true, "app-1", 3, 22, 0},
		"manual assignment":    {false, "app-1", 3, 0, 0},
		"a client of the test": {true, "reset", 3, 0, 0},
	} {
		s := newScene(t)
		if c.assigned {
			s.assign("app-1", false)
			s.assign("app-2", false)
		}
		s.commit("app-2", 9, 0)
		s.commit(c.machine, c.offset, c.code)
		if got := s.audit(&oneStop{}).StaleCommits(); len(got) != c.want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestAnOwnerMayCommitBackwardsOnlyWithASeek(t *testing.T) {
	// c commits, f fetches, a is an assignment and l its end; C is a commit of another member, and ! a fault.
	for steps, warns := range map[string]bool{
		"a f0 f1 f2 c3 c1":          true,
		"a f0 f1 f2 c3 c1 f3 c4 !":  true,
		"a f0 f1 f2 c3 c1 l a f1":   true,
		"a f0 f1 f2 c3 c1 c3 f1":    true,
		"a f0 c1 l C3 a f3 c1":      true,
		"a f0 f1 f2 c3 c3":          false,
		"a f0 f1 f2 c3 f1 c2":       false,
		"a f0 f1 f2 c3 c1 f1":       false,
		"a f0 f1 f2 f1 c3 c2":       false,
		"a f0 f1 f2 c3 c1 !":        false,
		"a f0 f1 C3 c2":             false,
		"a f0 f1 f2 c3 l a f0 c1":   false,
		"a f0 f1 f2 c3 f1 c2 c3 c2": true,
	} {
		s, d := newScene(t, "a", "b", "c", "d"), &oneStop{}
		for step := range strings.FieldsSeq(steps) {
			offset := int64(step[len(step)-1] - '0')
			map[byte]func(){'a': func() { s.assign("app-1", false) }, 'l': func() { s.leave("app-1") }, 'f': func() { s.fetch("app-1", offset) },
				'c': func() { s.commit("app-1", offset, 0) }, 'C': func() { s.commit("reset", offset, 0) }, '!': func() { d.hinders = true }}[step[0]]()
		}
		if got := s.audit(d).StaleCommits(); len(got) > 0 != warns || warns && got[0].Subject != "backward-commit" {
			t.Errorf("%s: %+v", steps, got)
		}
	}
}

func TestAHandoverRepeatsRecordsAvoidablyOnlyIfTheyCouldBeCommitted(t *testing.T) {
	idle := func(s *scene) { s.now += 2 * time.Second }
	for name, c := range map[string]struct {
		written []int64 // by app-1, which has committed offset 1
		then    func(*scene, *oneStop)
		resume  int64
		want    promise.Code
	}{
		"a rebalance":        {[]int64{1, 2}, func(s *scene, _ *oneStop) { idle(s); s.leave("app-1") }, 1, promise.NoHandoverCommit},
		"a shutdown":         {[]int64{1, 2}, func(s *scene, d *oneStop) { d.at = s.now; s.leave("app-1") }, 1, promise.NoHandoverCommit},
		"no signal handler":  {[]int64{1, 2}, func(s *scene, d *oneStop) { idle(s); d.at = s.now }, 1, promise.NoHandoverCommit},
		"a quarter hour":     {[]int64{1, 2}, func(s *scene, _ *oneStop) { s.now += promise.LongestPace }, 1, promise.NeverCommitted},
		"a kill":             {[]int64{1, 2}, func(s *scene, _ *oneStop) { idle(s) }, 1, ""},
		"a fault":            {[]int64{1, 2}, func(s *scene, d *oneStop) { idle(s); s.leave("app-1"); d.hinders = true }, 1, ""},
		"a rejected commit":  {[]int64{1, 2}, func(s *scene, _ *oneStop) { idle(s); s.commit("app-1", 3, 27); s.leave("app-1") }, 1, ""},
		"an unfinished one":  {[]int64{2}, func(s *scene, _ *oneStop) { idle(s); s.leave("app-1") }, 1, ""},
		"it may still work":  {[]int64{1}, func(s *scene, d *oneStop) { d.at = s.now; s.leave("app-1") }, 1, ""},
		"offsets in a store": {[]int64{1, 2}, func(s *scene, _ *oneStop) { idle(s); s.leave("app-1") }, 2, ""},
		"an offset reset": {[]int64{1, 2}, func(s *scene, _ *oneStop) {
			idle(s)
			s.leave("app-1")
			s.fetchWith("app-2", 9, kmsg.FetchResponseTopicPartition{ErrorCode: kerr.OffsetOutOfRange.Code})
		}, 1, ""},
		"a deliberate rewind": {[]int64{1, 2}, func(s *scene, _ *oneStop) { s.commit("app-1", 3, 0); s.commit("app-1", 1, 0); s.leave("app-1") }, 1, ""},
	} {
		s, d := newScene(t, "a", "b", "c"), &oneStop{}
		s.assign("app-1", false)
		for offset := range int64(3) {
			s.fetch("app-1", offset)
		}
		s.write("app-1", 0)
		s.commit("app-1", 1, 0)
		for _, offset := range c.written {
			s.write("app-1", offset)
		}
		c.then(s, d)
		s.stored = 1
		s.assign("app-2", false)
		for offset := c.resume; offset < 3; offset++ {
			s.fetch("app-2", offset)
			s.write("app-2", offset)
		}
		b := s.checkOf(promise.AtLeastOnce)
		if b.Broken() {
			t.Fatalf("%s: a record is lost", name)
		}
		got := xslices.Map(s.audit(d).Duplicates(b), func(x promise.Suspicion) promise.Code { return promise.Code(x.Subject) })
		if !slices.Equal(got, xslices.Filter([]promise.Code{c.want}, func(x promise.Code) bool { return x != "" })) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
