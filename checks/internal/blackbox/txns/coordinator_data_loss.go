package txns

import (
	"math"

	"trial/checks"
	"trial/checks/history"
)

// WithoutUnreliableAcks returns a history in which unreliable acknowledgements have an unknown outcome.
//
// A coordinator that lost its log (an allowed loss) may assign a producer epoch that was in use before.
// A partition may then treat batches of the new producer as duplicates of the old one, and respond with
// the old offsets (KIP-98, ProducerStateEntry). So after the loss, acknowledgements within a
// transaction do not count if the producer id was in use before the loss. See also
// withoutSharedNumbers. If all acknowledgements count, the result is h.
func WithoutUnreliableAcks(h *history.History, a *checks.Allowances) *history.History {
	h = withoutSharedNumbers(h, func(id history.TopicID) string { return a.Topic(id).Name })
	lossAt := a.TopicEndedFrom(checks.TxnTopic)
	if lossAt == math.MaxInt64 || !h.Has(history.TxnReady) {
		return h
	}
	before := map[int64]bool{}       // producer ids that were in use before the loss
	has := map[uint32]int64{}        // producer id of each instance
	doubtful := map[int64]struct{}{} // operations with such a producer id
	for e := range h.All() {
		switch e.Kind {
		case history.TxnReady:
			has[e.Record.Instance()] = e.Offset
			if e.Seq < lossAt {
				before[e.Offset] = true
			}
		case history.SendInvoked:
			if e.Txn != 0 && before[has[e.Record.Instance()]] {
				doubtful[e.Op] = struct{}{}
			}
		}
	}
	return h.Edited(func(e *history.Event) {
		if e.Kind != history.SendDone || e.Seq < lossAt || e.Outcome != history.OK {
			return
		}
		if _, found := doubtful[e.Op]; found {
			e.Outcome, e.Offset, e.LeaderEpoch = history.Info, -1, -1
		}
	})
}
