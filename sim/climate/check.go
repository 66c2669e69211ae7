package climate

import (
	"cmp"
	"fmt"
	"strconv"

	"trial/clock"
)

// Limits of the values. They only exclude values that net/simnet cannot compute with.
const (
	maxWait   = 1000 * clock.Hour
	maxRandom = 4 * clock.Second // simnet multiplies the jitter by a random number of 32 bits
	maxNumber = 1_000_000_000_000
)

// Check returns an error for the first value that the simulated links and disks do not support.
func Check(n *Net, d *Disk) error {
	return cmp.Or(check("net", n.Fields()), check("disk", d.Fields()))
}

func check(line string, fs []Field) error {
	for _, f := range fs {
		v, text := int64(0), func(n int64) string { return strconv.FormatInt(n, 10) }
		switch value := f.Value.(type) {
		case *clock.Duration:
			v, text = int64(*value), func(n int64) string { return clock.Duration(n).String() }
		case *int64:
			v = *value
		}
		if v >= f.least && v < f.below {
			continue
		}
		least := "at least " + text(0)
		if f.least > 0 {
			least = "above " + text(0)
		}
		return fmt.Errorf("%s: %s=%s; it must be %s and below %s", line, f.Name, text(v), least, text(f.below))
	}
	return nil
}
