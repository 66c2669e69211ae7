package bubble_test

import (
	"encoding/binary"
	"fmt"
	"slices"
	"testing"
	"time"

	"trial/sim/bubble"
)

// frames notes what an Observer is told: the direction, the connection and the correlation id.
type frames struct {
	seen []string
	last time.Duration
}

func (f *frames) Opened(at time.Duration, machine string, conn int, broker string) {
	f.add(at, "%s/%d opened to %s", machine, conn, broker)
}

func (f *frames) Sent(at time.Duration, machine string, conn int, frame []byte) {
	f.add(at, "%s/%d > %d", machine, conn, binary.BigEndian.Uint32(frame[4:]))
}

func (f *frames) Received(at time.Duration, machine string, conn int, frame []byte) {
	f.add(at, "%s/%d < %d", machine, conn, binary.BigEndian.Uint32(frame))
}

func (f *frames) Closed(at time.Duration, machine string, conn int) {
	f.add(at, "%s/%d closed", machine, conn)
}

func (f *frames) add(at time.Duration, format string, args ...any) {
	f.last = max(f.last, at)
	f.seen = append(f.seen, fmt.Sprintf(format, args...))
}

func TestAnObserverSeesFramesAsClientsDo(t *testing.T) {
	f := &frames{}
	cfg := bubble.Config{Plan: quick(t, 1), Machines: []string{"app", "far"}, Observe: f}
	bubble.Run(t, cfg, func(t *testing.T, c *bubble.Cluster) {
		first := dial(t, c, "n1:9092")
		if _, err := c.Dial("tcp", "n1:1"); err == nil { // a failed dial is no connection
			t.Error("n1:1 accepts")
		}
		second, err := c.Machine("far").Dial("tcp", "n2:9092")
		if err != nil {
			t.Fatal(err)
		}
		for i := range int32(2) {
			if _, err := first.Write(apiVersions(10 + i)); err != nil {
				t.Fatal(err)
			}
			answer(t, first)
		}
		strike(t, c, "pause n2 for 1s")
		if _, err := second.Write(apiVersions(20)); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Millisecond)
		_ = second.Close()
		if _, err := c.Kill("n1"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * time.Second)
		_ = first.Close()
		if f.last > c.Now() || f.last < c.Now()-3*time.Second {
			t.Errorf("the last event was at %v, now it is %v", f.last, c.Now())
		}
	})
	want := []string{"app/1 opened to n1:9092", "far/3 opened to n2:9092", "app/1 > 10", "app/1 < 10", "app/1 > 11", "app/1 < 11", "far/3 > 20", "far/3 closed", "app/1 closed"}
	if !slices.Equal(f.seen, want) {
		t.Errorf("%q\nwant %q", f.seen, want)
	}
}
