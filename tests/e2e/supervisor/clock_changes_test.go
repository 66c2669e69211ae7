//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"trial/sim/linux/supervisor"
)

var _ = addGuests(map[string]func(){"waits an hour": waitsAnHourGuest, "has a timer wheel": timerWheelGuest})

// waitsAnHourGuest waits in the way that its argument names, and prints how far its clocks have advanced.
func waitsAnHourGuest() {
	begun := time.Now()
	end := unix.NsecToTimespec(begun.Add(time.Hour).UnixNano())
	switch os.Args[3] {
	case "duration":
		time.Sleep(time.Hour)
	case "date":
		for unix.ClockNanosleep(unix.CLOCK_REALTIME, unix.TIMER_ABSTIME, &end, nil) == unix.EINTR {
		}
	case "timer":
		fd := ok(unix.TimerfdCreate(unix.CLOCK_REALTIME, 0))
		_ = unix.TimerfdSettime(fd, unix.TFD_TIMER_ABSTIME, &unix.ItimerSpec{Value: end}, nil)
		ok(unix.Read(fd, make([]byte, 8)))
	}
	fmt.Println(time.Since(begun).Round(time.Minute), time.Now().Round(0).Sub(begun.Round(0)).Round(time.Minute))
}

// timerWheelGuest sleeps until each next tick, and skips none.
func timerWheelGuest() {
	runtime.LockOSThread()
	for next := time.Now(); ; next = next.Add(100 * time.Millisecond) {
		var now unix.Timespec
		_ = unix.ClockGettime(unix.CLOCK_REALTIME, &now)
		if left := unix.NsecToTimespec(next.UnixNano() - now.Nano()); left.Sec >= 0 {
			_ = unix.Nanosleep(&left, nil)
		}
	}
}

func TestAThreadThatRepeatsMissedTicksIsNoticed(t *testing.T) {
	for by, want := range map[time.Duration]bool{time.Minute: false, 24 * time.Hour: true} {
		l := newLab(t, supervisor.Config{}, newDir(t))
		var got error
		l.at(1050*time.Millisecond, func() { l.Jump(by) })
		l.at(15*time.Second, func() {
			got = l.CatchingUp()
			l.Interrupt()
		})
		_, err := l.try("has a timer wheel")
		if !errors.Is(err, supervisor.ErrInterrupted) || (got != nil) != want {
			t.Errorf("after a jump by %v: %v; the run ended with %v", by, got, err)
		}
		l.Close()
	}
}

func TestWaitsFollowTheirClocks(t *testing.T) {
	jump := func(by time.Duration) func(*lab) { return func(l *lab) { l.Jump(by) } }
	set := func(ahead time.Duration) func(*lab) { return func(l *lab) { l.m.SetClock(ahead) } }
	for _, c := range []struct {
		wait   string
		change func(*lab) // after a minute
		clocks string     // monotonic and wall
		takes  time.Duration
	}{
		{"duration", jump(20 * time.Minute), "1h0m0s 1h0m0s", 40 * time.Minute},
		{"date", jump(24 * time.Hour), "24h1m0s 24h1m0s", time.Minute},
		{"timer", jump(20 * time.Minute), "1h0m0s 1h0m0s", 40 * time.Minute},
		{"duration", set(-10 * time.Minute), "1h0m0s 50m0s", time.Hour},
		{"date", set(-10 * time.Minute), "1h10m0s 1h0m0s", 70 * time.Minute},
		{"timer", set(2 * time.Hour), "1m0s 2h1m0s", time.Minute},
	} {
		l := newLab(t, supervisor.Config{}, newDir(t))
		l.at(time.Minute, func() { c.change(l) })
		got := l.run("waits an hour", c.wait)
		if got != c.clocks+"\n" || l.Now().Round(time.Minute) != c.takes {
			t.Errorf("%s: %q after %v, want %q after %v", c.wait, got, l.Now(), c.clocks, c.takes)
		}
		l.Close()
	}
}
