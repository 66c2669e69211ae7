package partlog_test

import (
	"testing"

	"trial/checks"
	"trial/checks/internal/blackbox/partlog"
	. "trial/checks/internal/histest"
)

// No checksum covers the base offset. A reader uses the corrupt value as its position, which is then
// above the log end, and resets its offset.
func TestMisplacedBatches(t *testing.T) {
	const far = 5 << 56
	for _, c := range []struct {
		name  string
		posed bool
		want  []string
	}{
		{name: "a fault has changed its base offset", posed: true},
		{name: "no fault has changed it", want: []string{"L6", "L9"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := New()
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			h.Deliver(1, 0, a, 0)
			h.Deliver(1, far, b, 0)
			h.Position(1, 0, "reset")
			h.Deliver(1, 0, a, 0)
			h.Deliver(1, 1, b, 0)
			h.Dump(At(a, 0), At(b, 0))
			in := &checks.Allowances{Default: checks.Topic{Name: "t"}}
			if c.posed {
				in.Damage = []checks.Damage{{Partition: "t-0", Misplaced: checks.Range{From: far, To: far + 1}}}
			}
			r := partlog.Check(&h.History, in)
			v := r.Findings.Violations()
			if len(c.want) == 0 && len(v) > 0 || len(c.want) > 0 && len(v) == 0 {
				t.Errorf("%v, want %v", v, c.want)
			}
		})
	}
}
