package tier

import (
	"flag"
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

func due(now time.Time, i, days int) bool {
	day := int(now.Unix() / (24 * 60 * 60))
	return day%days == i%days
}
