//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"crypto/rand"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"trial/sim/linux/supervisor"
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
	l := newLab(t, supervisor.Config{}, newDir(t))
	defer l.Close()
	cfg := l.machine
	cfg.Volumes = nil
	var lines []string
	spares := []*supervisor.Machine{l.NewSpare(cfg), l.NewSpare(cfg)}
	for _, m := range spares {
		ok(m.Start(supervisor.Command{Args: self("late listener").Args, Dir: l.dir, Output: func(_ int, line string) { lines = append(lines, line) }}))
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
