//go:build !unix

package child

import (
	"sync/atomic"

	"trial/clock"
	"trial/sim/simtest/internal/testrun"
)

func sharedClock(string) *atomic.Int64 { return nil }

func readClock(string) clock.Instant { return testrun.UnknownTime }
