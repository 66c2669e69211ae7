package tier

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

// Rotate spreads the subtests of a wide sweep of Full over some days: it skips subtest number i except on one day in days.
// It skips none with SIM_LONG=1, or if -run selects subtests. Go's test cache does not know the day, so use -count=1.
func Rotate(t testing.TB, i, days int) {
	t.Helper()
	if rotates() && !due(time.Now(), i, days) {
		t.Skipf("it runs on one day in %d, and always with %s=1", days, longVariable)
	}
}

// Shard spreads the situations of trial number i over some days. It returns today's value for simrun try --shard, and with
// SIM_LONG=1 that of the whole trial. The first and the last shard cost most, so each trial has them on other days.
func Shard(i, days int) string {
	if os.Getenv(longVariable) != "" {
		return "1/1"
	}
	return shardAt(time.Now(), i, days)
}

// Sweep returns the seeds of a wide search, from 0 to below [Runs]. Of those that only Full has, it
// returns the seventh that is due today, unless SIM_RUNS is set or [Rotate] would skip nothing.
func Sweep(t testing.TB, short, normal, full int) []uint64 {
	t.Helper()
	const days = 7 // a prime, because tests choose their variants by remainders of the seed
	whole, now := !rotates() || os.Getenv("SIM_RUNS") != "", time.Now()
	var seeds []uint64
	for i := range Runs(t, short, normal, full) {
		if whole || i < normal || due(now, i, days) {
			seeds = append(seeds, uint64(i))
		}
	}
	return seeds
}

func rotates() bool {
	selected := strings.Contains(flag.Lookup("test.run").Value.String(), "/")
	return Is(Full) && !selected && os.Getenv(longVariable) == ""
}

func shardAt(now time.Time, i, days int) string {
	return fmt.Sprintf("%d/%d", (dayOf(now)+i)%days+1, days)
}

func due(now time.Time, i, days int) bool { return dayOf(now)%days == i%days }

func dayOf(now time.Time) int { return int(now.Unix() / (24 * 60 * 60)) }
