package invariant

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"trial/engine/kafka/view"
)

func proposeThird(w *world) {
	w.fact(1, view.ISRProposed{TP: tp, Added: []view.AddedReplica{{Broker: 3, End: 1}}})
}

// afterRefusedExpansion commits a record without n3, which the controller has added to the ISR after refusing it once.
func afterRefusedExpansion(then func(*world)) func(*world) {
	return func(w *world) {
		w.isr(1, 0, 1, 2)
		w.replicated(1, 0, 2)
		w.fact(3, view.Appended{TP: tp, Batch: batch(0, 0)})
		w.fetched(1, 0, 3)
		proposeThird(w)
		w.fact(1, view.ISRChangeFailed{TP: tp, Code: kerr.IneligibleReplica.Code})
		then(w)
		w.isr(1, 0, 1, 2, 3)
		w.append(0, 1, 2, 3)
		w.fetched(1, 0, 2, 3)
		w.advance(1, 0, 2, 1, 2)
	}
}
