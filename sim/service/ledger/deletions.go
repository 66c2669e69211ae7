package ledger

import (
	"slices"
	"time"

	"trial/checks/wiretap"
)

// Deletion is the removal of the records of a partition below an offset.
type Deletion struct {
	At time.Duration
	wiretap.Partition
	Below int64
	// Compaction says that the last of these records with each key has stayed.
	Compaction bool
}

// Removes reports whether a record is gone. A record with its key whose offset is not known may have replaced it.
func (d *Deletion) Removes(r Record, sameKey Records) bool {
	isBelow := func(x Record) bool { return x.Topic == d.Topic && x.Partition == d.Number && x.Offset < d.Below }
	replaces := func(x Record) bool { return isBelow(x) && (x.Offset > r.Offset || x.Offset < 0 && x.At > 0) }
	return r.Offset >= 0 && isBelow(r) && (!d.Compaction || slices.ContainsFunc(sameKey, replaces))
}

// Event returns that of the deletion.
func (d *Deletion) Event() Event {
	return Event{At: d.At, Kind: map[bool]Kind{true: Compacted, false: Deleted}[d.Compaction]}.In(d.Partition).WithOffset(d.Below)
}
