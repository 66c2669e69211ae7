package promise

import (
	"fmt"
	"slices"
	"time"

	"trial/internal/service"
	"trial/internal/xslices"
)

// aborted looks for an effect of a record that the load has aborted.
func (b *Check) aborted(byID map[string][]Effect) bool {
	for _, r := range b.Aborted {
		if x := xslices.Find(byID[r.ID()], func(x *Effect) bool { return !x.Mention }); x != nil && !b.inRange[r.ID()] {
			b.uncommitted(r, *x)
			return true
		}
	}
	return false
}

func (b *Check) uncommitted(r Record, x Effect) {
	b.record, b.symptom, b.at = r, Uncommitted, []Effect{x}
	b.headline = fmt.Sprintf("%s: an uncommitted record was processed: %s is from a transaction that was not committed", b.Title, r.spelledOut())
}

// gaps tells what events of the load have done to the partition of a record. A gap can mislead a service long after it was made.
func (s *recordStory) gaps(r Record) {
	for _, f := range s.faults {
		at, action := time.Duration(f.At), f.Action()
		d := xslices.Find(s.w.deletions, func(d *Deletion) bool {
			return d.At >= at && d.Topic == r.Topic && d.Number == r.Partition && d.Compaction == (action == service.Compaction)
		})
		hasMarker := func(x Record) bool { return x.Topic == r.Topic && x.Partition == r.Partition && x.sent.txn != nil }
		switch {
		case action == service.DeleteRecords && d != nil:
			s.tell(d.At, EvDeleted.by("").in(d.Topic, d.Number).offset(d.Below), "the records of %s-%d below offset %d were deleted, as by retention", d.Topic, d.Number, d.Below)
		case action == service.Compaction && d != nil:
			s.tell(d.At, EvCompacted.by("").in(d.Topic, d.Number).offset(d.Below), "%s-%d was compacted below offset %d, so its offsets have gaps", d.Topic, d.Number, d.Below)
		case action == service.Transactions && slices.ContainsFunc(s.all, hasMarker):
			s.tell(at, f.data(EvWorkload, ""), "%s. Each transaction marker takes up an offset", f.Sentence())
			s.latest().ofLoad = true
		}
	}
}
