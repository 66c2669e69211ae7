package bubble

import (
	"errors"
	"os"
	"sync"
	"testing"
	"time"

	"trial/sim/internal/process"
)

// Clients hold mutexes while they wait for a response, and other goroutines wait for these mutexes. With Go's own
// runtime this stops the bubble's clock.
func TestALockDuringARoundTripStopsNothing(t *testing.T) {
	res := runCalm(t, func(t *testing.T, c *Cluster) {
		conn, err := c.Dial("tcp", "n1:9092")
		if err != nil {
			t.Fatal(err)
		}
		var mu sync.Mutex
		var wg sync.WaitGroup
		for range 5 {
			for range 3 {
				wg.Go(func() {
					mu.Lock()
					defer mu.Unlock()
					if !answered(conn) {
						t.Error("no response")
					}
				})
			}
			time.Sleep(100 * time.Millisecond)
		}
		wg.Wait()
		mustStrike(t, c, "cut app | n1 for 10s")
		mu.Lock()
		wg.Go(func() {
			mu.Lock() // until the deadline has passed
			defer mu.Unlock()
		})
		begun := c.Now()
		_ = conn.SetReadDeadline(time.Now().Add(2 * time.Second))
		_, err = conn.Read(make([]byte, 1))
		if took := c.Now() - begun; !errors.Is(err, os.ErrDeadlineExceeded) || took != 2*time.Second {
			t.Errorf("a deadline of 2s: %v after %v", err, took)
		}
		mu.Unlock()
		wg.Wait()
		time.Sleep(10 * time.Second)
		if !answered(conn) {
			t.Error("no response after the cut")
		}
		_ = conn.Close()
	})
	if ahead := res.Stats.Ahead; ahead >= 2*time.Second == process.CanKill {
		t.Errorf("the world is ahead by %v", ahead)
	}
}
