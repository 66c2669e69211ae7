package plog

import "testing"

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
