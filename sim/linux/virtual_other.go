//go:build !linux || !(amd64 || arm64)

package linux

import (
	"fmt"
	"runtime"
	"time"
)

// VirtualTime returns nil if programs can run in virtual time here, else the reason why they cannot.
func VirtualTime() error {
	return fmt.Errorf("virtual time needs Linux on amd64 or arm64, and this is %s on %s", runtime.GOOS, runtime.GOARCH)
}

func newVirtual(*World, uint64, Config) (computers, error) { return nil, VirtualTime() }

// Next returns the time up to which Run would do nothing for the programs.
func (w *World) Next() time.Duration { return w.Now() }

// RunCluster leaves all work to Run.
func (w *World) RunCluster(time.Duration) bool { return false }
