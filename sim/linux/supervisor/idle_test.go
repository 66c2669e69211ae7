//go:build linux && (amd64 || arm64)

package supervisor

import (
	"testing"
	"time"
)

// idleThread returns a thread without a real one, on a machine that has had no news for some time.
func idleThread(cfg Config, l *Leeway, quietFor int64) *thread {
	s := &Supervisor{cfg: cfg, now: 100 * second}
	m := &Machine{s: s, busySince: never, written: map[uint32]bool{}, quiet: quiet{since: s.now - quietFor}}
	if l != nil {
		m.cfg.Leeway = func() Leeway { return *l }
	}
	return (&Process{m: m}).newThread(0)
}

// pollFor begins a poll, and returns its length.
func (t *thread) pollFor(timeout int64) int64 {
	t.call = call{inCall: true, deadline: t.s.now + timeout}
	t.lengthenPoll()
	t.park(t.deadline)
	return t.deadline - t.s.now
}

func TestPollsGrowWithTheTimeSinceTheLatestNews(t *testing.T) {
	on, idle := Config{Shortcuts: true}, &Leeway{Late: 4 * time.Second}
	beforeHeartbeat := &Leeway{Late: 4 * time.Second, PunctualFrom: 102 * time.Second, PunctualUntil: 105 * time.Second}
	for name, x := range map[string]struct {
		cfg                  Config
		leeway               *Leeway
		quiet, timeout, want int64
	}{
		"just after news":          {on, idle, milli, 10 * milli, 10 * milli},
		"a quarter of the quiet":   {on, idle, 400 * milli, 10 * milli, 100 * milli},
		"a short timeout":          {on, idle, 60 * second, milli, longWait},
		"five times the timeout":   {on, idle, 60 * second, 200 * milli, second},
		"the leeway":               {on, idle, 60 * second, 3 * second, 7 * second},
		"records in progress":      {on, &Leeway{Late: 4 * time.Second, Records: 1}, 60 * second, milli, idleWait},
		"a heartbeat is due":       {on, beforeHeartbeat, 60 * second, second, 2 * second},
		"a heartbeat is overdue":   {on, beforeHeartbeat, 60 * second, 3 * second, 3 * second},
		"a machine without leeway": {on, nil, 60 * second, milli, idleWait},
		"no shortcuts":             {Config{}, idle, 60 * second, milli, milli},
	} {
		th := idleThread(x.cfg, x.leeway, x.quiet)
		if got := th.pollFor(x.timeout); got != x.want {
			t.Errorf("%s: %v, want %v", name, time.Duration(got), time.Duration(x.want))
		}
		th.p.m.Stir()
		if got := th.s.timers.next() - th.s.now; got != x.timeout {
			t.Errorf("%s: after news it takes %v", name, time.Duration(got))
		}
	}
}

func TestOnlyAPunctualRunHasShortPollsWithoutEnd(t *testing.T) {
	for punctual, want := range map[bool]int64{true: milli, false: idleWait} {
		th := idleThread(Config{Punctual: punctual}, nil, 0)
		for range idleTimeouts {
			th.pollFor(milli)
		}
		if got := th.pollFor(milli); got != want {
			t.Errorf("punctual %v: %v", punctual, time.Duration(got))
		}
	}
}

func TestRecordsThatAreBlockedAllowLongPolls(t *testing.T) {
	th := idleThread(Config{Shortcuts: true}, &Leeway{Late: 4 * time.Second, Records: 1}, 60*second)
	th.pollFor(milli)
	th.s.now += blockedAfter + second
	if got := th.pollFor(milli); got != longWait {
		t.Errorf("%v", time.Duration(got))
	}
}

func TestAFutexIsPolledOnlyWhereTheThreadWasWoken(t *testing.T) {
	th := idleThread(Config{Shortcuts: true}, nil, 0)
	th.wokenAt(0x1000)
	if !th.polledFutex(0x1004) || th.polledFutex(0x2000) {
		t.Errorf("%x", th.polledAt)
	}
}

// loopFor lets a thread wait again and again, and returns the sum of its delays.
func (t *thread) loopFor(waits int, each int64, between func(i int)) (delayed time.Duration) {
	for i := range waits {
		t.s.now += each
		t.waited(each)
		delayed += time.Duration(max(t.debt.until-t.s.now, 0))
		t.s.now = max(t.s.now, t.debt.until)
		between(i)
	}
	return delayed
}

func TestOnlyAFastLoopWithoutProgressGetsSlower(t *testing.T) {
	nothing := func(*Machine, int) {}
	for name, x := range map[string]struct {
		records int
		each    int64
		between func(m *Machine, i int)
		slowed  bool
	}{
		"a retry loop":              {1, 5 * milli, nothing, true},
		"the same request":          {1, 5 * milli, func(m *Machine, _ int) { m.sent(1) }, true},
		"only others advance":       {1, 5 * milli, func(m *Machine, _ int) { m.s.Progress() }, true},
		"a backoff":                 {1, 100 * milli, nothing, false},
		"new requests":              {1, 5 * milli, func(m *Machine, i int) { m.sent(uint32(i)) }, false},
		"a large batch":             {100, 5 * milli, nothing, false},
		"a server for others":       {0, 5 * milli, func(m *Machine, _ int) { m.s.Progress() }, false},
		"a moment of many wake-ups": {0, 10 * micro, nothing, false},
	} {
		th := idleThread(Config{Shortcuts: true}, &Leeway{Late: 4 * time.Second, Records: x.records}, 0)
		delayed := th.loopFor(2*freeDebt, x.each, func(i int) { x.between(th.p.m, i) })
		if x.slowed && delayed < 10*time.Minute || !x.slowed && delayed > 0 {
			t.Errorf("%s: it is delayed by %v", name, delayed)
		}
	}
}

func TestProgressEndsTheDelayOfALoop(t *testing.T) {
	th := idleThread(Config{Shortcuts: true}, &Leeway{Late: 4 * time.Second, Records: 1}, 0)
	th.loopFor(2*freeDebt, milli, func(int) {})
	th.waited(milli)
	th.park(th.debt.until)
	th.p.m.Progress()
	if !th.isReady || th.debt.until != 0 {
		t.Errorf("ready %v, %+v", th.isReady, th.debt)
	}
}
