//go:build !linux

package bench

import (
	"syscall"
	"time"
)

// Only Linux has CPU times and memory sizes.

func childAttributes() *syscall.SysProcAttr { return nil }
func cpuSeconds(int) float64                { return 0 }
func resetPeakMemory(int)                   {}
func peakMemory(int) int64                  { return 0 }
func machineSeconds() (busy, all float64)   { return 0, 0 }
func processorName() string                 { return "" }

func newTicker(every time.Duration) (wait, stop func(), err error) {
	t := time.NewTicker(every)
	return func() { <-t.C }, t.Stop, nil
}
