//go:build detruntime

package process

import (
	"flag"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"
)

var settings struct {
	seed  uint64
	kills int
	noise string
}

func TestMain(m *testing.M) {
	flag.Uint64Var(&settings.seed, "seed", 1, "seed of TestOneSeedIsOneRun")
	flag.IntVar(&settings.kills, "kills", 4, "how often TestOneSeedIsOneRun kills its worker")
	flag.StringVar(&settings.noise, "noise", "", "what disturbs the scheduler: "+noises)
	flag.Parse()
	disturb(settings.noise)
	os.Exit(m.Run())
}

const noises = "gc, stop (the world), alloc, threads, timers"

// disturb keeps goroutines outside the bubble busy.
func disturb(noise string) {
	every := func(name string, pause time.Duration, f func()) {
		if strings.Contains(noise, name) {
			go func() {
				for {
					f()
					time.Sleep(pause)
				}
			}()
		}
	}
	every("gc", 5*time.Millisecond, runtime.GC)
	every("stop", 200*time.Microsecond, func() { runtime.ReadMemStats(new(runtime.MemStats)) })
	every("alloc", 50*time.Microsecond, func() {
		m := map[*int]int{}
		for range 50 {
			m[new(int)]++
		}
	})
	every("threads", 500*time.Microsecond, func() { go runtime.LockOSThread() }) // the thread ends with the goroutine
	var mu sync.Mutex
	for range 4 {
		every("timers", 0, func() {
			mu.Lock()
			<-time.After(10 * time.Microsecond)
			mu.Unlock()
		})
	}
}
