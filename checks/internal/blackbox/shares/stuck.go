package shares

import (
	"slices"

	"trial/checks/history"
)

// Nothing orders the requests of a group coordinator to a share coordinator: a retry, or the request of an earlier
// coordinator, can arrive after its successor. After a deletion by an administrator, Kafka can then stop a group for good.

// The errors of share coordinators for a missing state, and for an outdated state epoch.
const invalidRequest, fencedStateEpoch = 42, 124

// noteRefusal follows the refusals of share coordinators.
func (p *partition) noteRefusal(e *event) {
	switch e.Kind {
	case history.ShareStateRead, history.ShareStateWritten:
		if e.Code == invalidRequest {
			p.absent = e
		}
	case history.ShareStateInitialized:
		if e.Code == fencedStateEpoch {
			p.fenced++
		} else if e.Outcome == history.OK {
			p.fenced = 0
		}
	}
}

// deletedLate reports whether a deletion of the state has arrived after the initialization that should have followed it. The
// group coordinator then takes the partition for initialized, and leaders find no state.
func (p *partition) deletedLate() bool {
	var last *event
	for _, e := range p.resets {
		if e.Kind == history.ShareStateInitialized && e.Outcome == history.OK {
			last = e
		}
	}
	if last == nil || p.absent == nil || p.absent.Done < last.At {
		return false
	}
	recorded := last.Done // the group coordinator waits for all partitions of the initialization
	for _, e := range p.initializations {
		if e.StateEpoch == last.StateEpoch && e.Outcome == history.OK {
			recorded = max(recorded, e.Done)
		}
	}
	known := slices.ContainsFunc(p.deletions, func(e *event) bool { // then the group coordinator must initialize it again
		return e.Outcome == history.OK && e.At > recorded && (e.Topic == history.TopicID{} || e.Topic == p.Topic)
	})
	return !known && slices.ContainsFunc(p.resets, func(e *event) bool {
		return e.Kind == history.ShareStateDeleted && p.latestEffect(e) >= last.At
	})
}

// keepsOldEpoch reports whether a deleted group has left a state behind, whose epoch fences the initializations of the next group
// with that id. They fail for all partitions together. A late retry is fenced, too, but only once.
func (p *partition) keepsOldEpoch() bool {
	const repeated = 3
	return p.fenced >= repeated && slices.ContainsFunc(p.deletions, func(e *event) bool { return e.Topic == history.TopicID{} })
}
