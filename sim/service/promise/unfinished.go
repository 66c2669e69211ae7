package promise

import (
	"slices"

	"trial/checks/history"
	"trial/internal/data/xslices"
	"trial/sim/report/recording"
	"trial/sim/service/ledger"
)

// Unfinished returns the records that were deleted before each group that commits offsets for their topic had passed them. If the
// readers of a topic commit nothing, all its deleted records count.
func (w *Witness) Unfinished(records Records, deletions []recording.BrokerEvent) Records {
	commits, groups := w.EventsOf(history.CommitInvoked), map[string][]string{}
	for _, e := range commits {
		groups[e.In.Topic] = xslices.AppendNew(groups[e.In.Topic], e.Group)
	}
	byPartition, byKey := commits.ByPartition(), xslices.GroupBy(records, Key)
	return xslices.Filter(records, func(r Record) bool {
		d := xslices.Find(deletions, func(d *recording.BrokerEvent) bool { return r.IsRemovedBy(d, byKey[r.Key]) })
		if d == nil || !w.Tap.Reads(r.In()) {
			return false
		}
		lags := func(group string) bool {
			return byPartition[r.In()].Last(d.At, func(e *ledger.ClientEvent) bool { return e.Group == group && ledger.Passes(r)(e) }) == nil
		}
		return len(groups[r.Topic]) == 0 || slices.ContainsFunc(groups[r.Topic], lags)
	})
}
