package linear

import (
	"testing"

	"trial/checks"
	. "trial/checks/internal/histest"
)

// The final read shows the leader epoch of each record. A run that ended early has no final read.
func TestWithoutAFinalLogAResponseMayBeFromADeposedLeader(t *testing.T) {
	h := New()
	h.Sent(a, All, 0)
	h.Latest(0, 0)
	if f := Read(&h.History, &checks.Allowances{}).Check(); f.Failed() {
		t.Error(f.Violations())
	}
	h.Sent(b, All, 0)
	h.Sent(c, All, 5)
	h.Sent(x, All, 3)
	if f := Read(&h.History, &checks.Allowances{}).Check(); !f.Failed() {
		t.Error("acknowledgements that contradict real time are not reported")
	}
}
