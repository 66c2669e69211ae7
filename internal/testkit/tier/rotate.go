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
	selected := strings.Contains(flag.Lookup("test.run").Value.String(), "/")
	if !Is(Full) || selected || os.Getenv(longVariable) != "" {
		return
	}
	if !due(time.Now(), i, days) {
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

func shardAt(now time.Time, i, days int) string {
	return fmt.Sprintf("%d/%d", (dayOf(now)+i)%days+1, days)
}

func due(now time.Time, i, days int) bool { return dayOf(now)%days == i%days }

func dayOf(now time.Time) int { return int(now.Unix() / (24 * 60 * 60)) }
