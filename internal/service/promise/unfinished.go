package promise

import (
	"slices"

	"trial/checks/history"
	"trial/internal/service/ledger"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// Unfinished returns the records that were deleted before each group that commits offsets for their topic had passed them. If the
// readers of a topic commit nothing, all its deleted records count.
func (w *Witness) Unfinished(records Records, deletions []ledger.Deletion) Records {
	commits := w.ClientEvents(func(k history.Kind, _ wiretap.Partition) bool { return k == history.CommitInvoked })
	groups, byPartition := map[string][]string{}, map[wiretap.Partition][]*ledger.ClientEvent{}
	for _, e := range commits {
		groups[e.In.Topic], byPartition[e.In] = xslices.AppendNew(groups[e.In.Topic], e.Group), append(byPartition[e.In], e)
	}
	byKey := map[string]Records{}
	for _, r := range records {
		byKey[r.Key] = append(byKey[r.Key], r)
	}
	return xslices.Filter(records, func(r Record) bool {
		p := wiretap.Partition{Topic: r.Topic, Number: r.Partition}
		d := xslices.Find(deletions, func(d *ledger.Deletion) bool { return d.Removes(r, byKey[r.Key]) })
		if d == nil || !w.Tap.Reads(p) {
			return false
		}
		lags := func(group string) bool {
			return !slices.ContainsFunc(byPartition[p], func(e *ledger.ClientEvent) bool { return e.Group == group && e.At <= d.At && ledger.Passes(r)(e) })
		}
		return len(groups[r.Topic]) == 0 || slices.ContainsFunc(groups[r.Topic], lags)
	})
}
