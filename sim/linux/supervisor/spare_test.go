//go:build linux && (amd64 || arm64)

package supervisor

import (
	"crypto/rand"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"
)

var _ = addGuests(map[string]func(){"late listener": func() {
	begun, id, timer := time.Now(), rand.Text(), time.NewTimer(5*time.Second)
	time.Sleep(2 * time.Second)
	ok(net.Listen("tcp", ":80"))
	listens := time.Since(begun)
	<-timer.C
	fmt.Println(listens.Round(time.Second), time.Since(begun).Round(time.Second), time.Now().UTC().Format(time.TimeOnly), id)
}})

func (l *lab) pass(d time.Duration) {
	for end := l.Now() + d; l.Now() < end; l.AdvanceTo(min(l.Next(), end)) {
		ok(0, l.Step())
	}
}

func TestASpareContinuesWhenAColdStartWouldReachTheNetwork(t *testing.T) {
	l := newLab(t, Config{}, newDir(t))
	defer l.Close()
	cfg := l.m.cfg
	cfg.Volumes = nil
	var lines []string
	spares := []*Machine{l.NewSpare(cfg), l.NewSpare(cfg)}
	for _, m := range spares {
		ok(m.Start(Command{Args: self("late listener").Args, Dir: l.dir, Output: func(_ int, line string) { lines = append(lines, line) }}))
	}
	l.pass(time.Minute)
	ids := map[string]bool{}
	for i, m := range spares {
		if !m.CanReplace(l.m) || len(lines) != i {
			t.Fatalf("spare %d does not stand by: %q", i, lines)
		}
		m.Replace(l.m)
		l.pass(time.Minute)
		id, isOnTime := strings.CutPrefix(lines[i], fmt.Sprintf("2s 5s 00:0%d:05 ", i+1))
		if !isOnTime || ids[id] {
			t.Errorf("%q", lines)
		}
		ids[id], l.m = true, m
		m.Kill()
	}
}

func TestASpareDoesNotFitAfterAChange(t *testing.T) {
	for name, change := range map[string]func(*Machine){
		"none":  func(*Machine) {},
		"clock": func(m *Machine) { m.SetClock(time.Hour) },
		"jump":  func(m *Machine) { m.s.Jump(time.Hour) },
		"names": func(m *Machine) { m.cfg.Hosts = func() string { return "10.0.0.9 app-3\n" } },
		"stall": func(m *Machine) { m.Stall(5, time.Second, nil) },
	} {
		old := &Machine{s: &Supervisor{}}
		m := &Machine{s: old.s, spare: &spare{hosts: old.hosts()}}
		m.standBy()
		change(old)
		if got := m.CanReplace(old); got != (name == "none") {
			t.Errorf("%s: %v", name, got)
		}
	}
}
