package plog

import (
	"strings"
	"testing"
)

// A leader without records steps down while the file with its epoch is being written.
func TestTruncationOvertakesTheWriteOfALeaderEpoch(t *testing.T) {
	b := start(t, Config{}).filled(5)
	b.l.AssignEpoch(7, b.l.End())
	b.l.TruncateTo(b.l.End(), b.must)
	b.h.settle()
	if why := Inconsistency(b.l); why != "" {
		t.Error(why)
	}
}

func TestAMissedRollIsAnInconsistency(t *testing.T) {
	for want, lower := range map[string]func(*Config){
		"segment.bytes": func(c *Config) { c.SegmentBytes = 100 },
		"segment.ms":    func(c *Config) { c.SegmentMs = -1 },
		"index is full": func(c *Config) { c.IndexBytes = 4 },
	} {
		b := start(t, Config{}).filled(5)
		if lower(&b.l.cfg); !strings.Contains(Inconsistency(b.l), want) {
			t.Errorf("%s: %q", want, Inconsistency(b.l))
		}
		if b.l.SetConfig(b.l.cfg); Inconsistency(b.l) != "" {
			t.Errorf("%s: a new config counts for earlier appends", want)
		}
	}
}
