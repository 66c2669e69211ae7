package simnet

import (
	"testing"

	"trial/clock"
	"trial/engine"
)

func cutOnLinux(t *testing.T) (*lab, *End) {
	l := newLab(t, nil)
	l.net.OnLinux = func(id engine.NodeID) bool { return id == l.a.m.id }
	a, _ := l.open()
	l.net.Cut(0, 1)
	l.send(a, "x")
	return l, a
}

func TestLinuxGivesUpADialAndAConnectionLate(t *testing.T) {
	l, _ := cutOnLinux(t)
	l.b.m.AddListener("b:77")
	l.dial("b:77")
	for _, timeout := range []clock.Duration{127 * clock.Second, 925 * clock.Second} {
		l.run(timeout - clock.Second)
		l.a.want()
		l.run(timeout + clock.Second)
		l.a.want("closed: connection timed out")
	}
}

func TestOnlyAnOpenConnectionOutlastsACutOfMinutes(t *testing.T) {
	for _, closes := range []bool{false, true} {
		l, a := cutOnLinux(t)
		l.run(70 * clock.Second)
		if closes {
			a.Close(l.tl.Now())
		}
		l.run(5 * clock.Minute)
		l.net.Heal(0, 1)
		l.run(6 * clock.Minute)
		if closes != (l.b.got == 0) {
			t.Errorf("closed: %v, and %d bytes have arrived", closes, l.b.got)
		}
	}
}
