package simnet

import (
	"testing"

	"trial/clock"
)

func TestAWaitingRequestIsReadDuringACut(t *testing.T) {
	l := newLab(t, nil)
	a, b := l.open()
	b.SetWindow(1)
	l.send(a, "first")
	l.send(a, "second")
	l.run(clock.Second)
	l.net.Cut(0, 1)
	l.send(a, "third")
	for i := range 2 {
		b.Unmute()
		l.run(clock.Duration(2+i) * clock.Second)
	}
	if at := clock.Duration(l.net.LastRead(0, 1)); at < clock.Second || at >= 2*clock.Second || l.net.LastRead(1, 0) != 0 {
		t.Errorf("last read at %v, want the second request after 1s", at)
	}
}

func TestEnlightenEndsHalfOpenConnections(t *testing.T) {
	l := newLab(t, func(_ *Climate, lim *Limits, _ []Spec) { lim.HalfOpen = 1000 })
	l.open()
	l.net.Reset(0, 1)
	l.run(20 * ms)
	if n := len(l.a.events) + len(l.b.events); n != 1 {
		t.Fatalf("%d ends have heard of the reset, want one", n)
	}
	l.net.Enlighten()
	l.run(30 * ms)
	if len(l.a.events) != 1 || len(l.b.events) != 1 {
		t.Errorf("told: %v and %v", l.a.events, l.b.events)
	}
}

func TestEnlightenReplacesALostReset(t *testing.T) {
	l := newLab(t, func(_ *Climate, lim *Limits, _ []Spec) { lim.UserTimeout = clock.Second })
	l.open()
	l.net.Cut(1, 0)
	l.b.m.Kill()
	l.run(5 * clock.Second)
	l.net.Heal(1, 0)
	l.run(6 * clock.Second)
	if n := len(l.a.events); n != 0 {
		t.Fatalf("it has heard %v, although the reset was lost", l.a.events)
	}
	l.net.Enlighten()
	l.run(7 * clock.Second)
	if got := l.a.events; len(got) != 1 || got[0] != "closed: connection reset by peer" {
		t.Errorf("told: %v", got)
	}
}

func TestEnlightenRepeatsAResetDuringACut(t *testing.T) {
	l := newLab(t, func(_ *Climate, lim *Limits, _ []Spec) { lim.UserTimeout, lim.HalfOpen = clock.Second, 0 })
	l.open()
	l.net.Cut(1, 0)
	l.net.Reset(0, 1)
	l.run(5 * clock.Second)
	l.net.Heal(1, 0)
	l.run(6 * clock.Second)
	l.a.want()
	l.net.Enlighten()
	l.run(7 * clock.Second)
	l.a.want("closed: connection reset by peer")
}
