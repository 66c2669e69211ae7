//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

var _ = addGuests(map[string]func(){"own sleeps": func() {
	runtime.GOMAXPROCS(1)
	begun := time.Now()
	for range 20 {
		_ = unix.Nanosleep(&unix.Timespec{Nsec: shortestNap}, nil)
	}
	fmt.Println("sleeps are short:", time.Since(begun) < 5*time.Millisecond)

	begun, ran := time.Now(), make(chan time.Duration, 1)
	go func() { ran <- time.Since(begun) }()
	_ = unix.Nanosleep(&unix.Timespec{Nsec: second}, nil)
	fmt.Println("others run meanwhile:", <-ran < 5*time.Millisecond)
}, "busy": func() {
	for range 1000 {
		fmt.Println()
	}
}})

func TestOnlyTheMonitorOfGoSleepsLonger(t *testing.T) {
	naps := map[bool]int{}
	for _, on := range []bool{false, true} {
		l := newLab(t, Config{Shortcuts: on}, newDir(t))
		l.m.cfg.Leeway = func() Leeway { return Leeway{} }
		if got := l.run("own sleeps"); got != "sleeps are short: true\nothers run meanwhile: true\n" {
			t.Errorf("with shortcuts %v:\n%s", on, got)
		}
		l.cfg.Trace = func(e Event) { naps[on] += when(e.Call == "nanosleep", 1) }
		l.run("busy")
		l.Close()
	}
	if 4*naps[true] >= naps[false] {
		t.Errorf("sleeps without and with shortcuts: %v", naps)
	}
}
