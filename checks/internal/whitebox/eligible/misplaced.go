package eligible

import (
	"slices"

	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// Misplaced returns the weakness by which a reassignment has made a broker eligible without regard to its log, or "". before is
// that result for the previous state of the partition, which was.
func Misplaced(before weakness.Kind, id int32, was State, now *view.PartitionRegistered) weakness.Kind {
	remains := func(r int32) bool { return slices.Contains(now.Replicas, r) }
	inISR, inELR := slices.Contains(now.ISR, id), slices.Contains(now.ELR, id)
	switch {
	case inELR && !remains(id):
		return weakness.RemovedELRMember
	case inISR && len(now.ISR) == 1 && len(now.Replicas) < len(was.Replicas) && id == now.Replicas[0] && !slices.ContainsFunc(was.ISR, remains):
		return weakness.UncleanCancellation
	case inELR, inISR && (now.Leader < 0 || now.Leader == id):
		return before
	}
	return "" // it is no longer eligible, or has caught up with a leader
}

// State is the part of a partition's metadata that Misplaced needs.
type State struct{ Replicas, ISR []int32 }
