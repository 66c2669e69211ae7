package group

import (
	"testing"

	"trial/clock"
	"trial/internal/mutant"
)

func TestMutantsChangeTheBehaviour(t *testing.T) {
	for _, b := range pastBugs {
		t.Run(b.id, func(t *testing.T) {
			mutant.Use(t, b.id)
			if b.id == "TXN-19" {
				b.good = refusesAfterAnEarlyValidation
			}
			w := newWorld(t)
			if b.good(w) {
				t.Error("the mutant has no effect")
			}
		})
	}
}

// With TXN-19 the broker calls ValidateEarly, and this package has no broker.
func refusesAfterAnEarlyValidation(w *world) bool {
	req := txnCommitRequest("g", 70, 0, 1, w.stableGroup("g", 1)[0])
	w.c.ValidateEarly(req)
	w.run(11 * clock.Second)
	return w.sendTxnCommit(req) != 0
}
