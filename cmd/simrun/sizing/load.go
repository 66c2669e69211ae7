package sizing

import (
	"cmp"
	"fmt"
	"math"

	"trial/internal/text/amount"
)

// Load is what the cluster has to carry. Rates are in bytes per second, as stored: after compression.
type Load struct {
	Write     float64 // of all producers, on average
	Peak      float64 // of all producers, at the busiest time; 0 for Write
	PeakFor   float64 // seconds that a peak lasts
	Groups    int     // consumer groups that read everything
	Consumer  float64 // what one consumer can process
	Producer  float64 // what one partition takes from producers; 0 for no limit of its own
	Record    float64 // bytes
	Batch     float64 // bytes of an average record batch, as the producers send it
	Retention amount.Retention
	Replicas  int
	Costs     Costs
}

// Machine is a broker with its disks and its network link.
type Machine struct {
	Disk      float64 // bytes
	DiskSpeed float64 // bytes per second
	MaxDisks  int
	Link      float64 // bytes per second in each direction
	Cores     int
}

// DefaultLoad returns the load that size assumes, without a rate.
func DefaultLoad() Load {
	return Load{PeakFor: 3600, Groups: 1, Consumer: 50e6, Record: 1e3, Batch: 16 << 10, Retention: amount.DefaultRetention(), Replicas: 3}
}

// check returns an error for the first value that no cluster can have, and completes Peak and Batch. Errors name the
// flags of simrun size.
func (s *Size) check() error {
	l, m := &s.Load, &s.Machine
	const huge = 1e21 // above every real size, rate and time, and far from an overflow
	l.Peak = cmp.Or(l.Peak, l.Write)
	for _, v := range []struct {
		flag, unit         string
		value, least, most float64
	}{
		{"record", "B", l.Record, 1, math.MaxInt32}, {"batch", "B", l.Batch, 1, math.MaxInt32},
		{"write", "B/s", l.Write, 0, huge}, {"peak", "B/s", l.Peak, 0, huge}, {"peak-for", "s", l.PeakFor, 0, huge},
		{"consumer", "B/s", l.Consumer, 0, huge}, {"retention", "ms", l.Retention.Ms, 0, huge},
		{"segment", "B", l.Retention.SegmentBytes, 1 << 20, math.MaxInt32}, {"segment-time", "ms", l.Retention.SegmentMs, 1, huge},
		{"disk", "B", m.Disk, 1e6, huge}, {"disk-speed", "B/s", m.DiskSpeed, 1e3, huge}, {"link", "B/s", m.Link, 1e3, huge},
		{"replicas", "", float64(l.Replicas), 1, maxClusterSize}, {"cores", "", float64(m.Cores), 1, huge}, {"max-disks", "", float64(m.MaxDisks), 1, huge},
	} {
		switch {
		case !(v.value > 0): // also NaN
			return fmt.Errorf("--%s: must be above 0", v.flag)
		case v.value < v.least:
			return fmt.Errorf("--%s: must be at least %s", v.flag, exactly(v.least, v.unit))
		case v.value > v.most:
			return fmt.Errorf("--%s: must be at most %s", v.flag, exactly(v.most, v.unit))
		}
	}
	switch {
	case l.Groups < 0:
		return fmt.Errorf("--groups %d: must be at least 0", l.Groups)
	case l.Peak*exact < l.Write:
		return fmt.Errorf("--peak: %s is below the average of --write, %s", amount.Format(l.Peak, "B/s"), amount.Format(l.Write, "B/s"))
	}
	l.Batch = max(l.Batch, l.Record) // a batch has at least one record
	return nil
}

// exactly writes a limit without rounding.
func exactly(n float64, unit string) string { return fmt.Sprintf("%.10g%s", n, unit) }
