package txns_test

import (
	"testing"

	"trial/checks/history"
	"trial/checks/internal/blackbox/txns"
	. "trial/checks/internal/histest"
)

// The target is a million records per second for all checkers of client histories together.
func BenchmarkCheck(b *testing.B) {
	const transactions, each = 10_000, 10
	h := New()
	h.Client, h.Committed = 1, true
	log, rc := []Slot(nil), []Slot(nil)
	h.Position(1, 0, history.WhyStart)
	for i := range transactions {
		n := h.Begin(1)
		for k := range each {
			id := ID(1, uint64(i*each+k+1))
			h.Sent(id, In(n), int64(len(log)))
			log = append(log, At(id, 0))
			rc = append(rc, At(id, 0))
		}
		h.End(n, true, history.OK)
		log, rc = append(log, Hole), append(rc, Hole)
		for k := range each {
			h.Deliver(1, int64(i*(each+1)+k), ID(1, uint64(i*each+k+1)), 0)
		}
	}
	h.Dump(log...)
	h.DumpCommitted(rc...)
	for b.Loop() {
		if f, _ := txns.Check(&h.History, allowing()); f.Failed() {
			b.Fatal(f.Violations())
		}
	}
	b.ReportMetric(float64(transactions*each*b.N)/b.Elapsed().Seconds(), "records/s")
}
