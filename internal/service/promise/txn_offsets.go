package promise

import (
	"slices"

	"trial/checks/history"
	"trial/internal/wiretap"
)

// A processor that writes in transactions and commits its offsets with OffsetCommit is not exactly-once. With the commit after the
// transaction it repeats outputs, and with the commit before it loses them.

// addOffsets is the advice for such a processor.
const addOffsets = "commit the offsets in the output's transaction (sendOffsetsToTransaction)"

// groupCommits returns the commits of the story's group, for all partitions.
func (s *recordStory) groupCommits() []*ClientEvent {
	all := s.w.ClientEvents(func(k history.Kind, _ wiretap.Partition) bool { return k == history.CommitInvoked })
	return slices.DeleteFunc(all, func(e *ClientEvent) bool { return e.Group != s.group })
}

// sendsOffsets reports whether any transaction has had offsets of the group.
func (s *recordStory) sendsOffsets() bool {
	return slices.ContainsFunc(s.groupCommits(), func(e *ClientEvent) bool { return e.Txn != nil })
}

// commitsOutside reports whether the group commits offsets, but never in a transaction.
func (s *recordStory) commitsOutside() bool {
	return s.group != "" && len(s.groupCommits()) > 0 && !s.sendsOffsets()
}

// blameLateOffsets gives the commits outside the transactions as the reason why two transactions have an output for the record r.
func (s *recordStory) blameLateOffsets(r Record, first, second Effect, again redelivery) {
	if first.record == nil || second.record == nil || !s.commitsOutside() {
		return
	}
	if a, b := first.record.sent.txn, second.record.sent.txn; a == nil || b == nil || a == b {
		return
	}
	if again.ClientEvent == nil || !again.uncommitted && (again.lookup == nil || again.lookup.Offset > r.Offset) {
		// The record did not come again because of the group's offset, so offsets in the transaction may not have helped.
		s.fact(factOffsetsOutside, "the offsets of group %s were committed outside the transactions, so neither of the two included offset %d", s.group, r.Offset+1)
		return
	}
	s.because(whyOffsetsOutside, "the offsets were committed outside the transaction, so %s was committed without offset %d, and the input was processed again", first.record.place(), r.Offset+1)
	if s.should.Cause == "" {
		s.should = advise(offsetsOutside, first.Machine, addOffsets)
	}
}

// blameEarlyOffsets adds to the reason for a lost record that its offset was committed outside the transaction of its output.
func (s *recordStory) blameEarlyOffsets(f *Failure) {
	release := s.trail.Release
	if release == nil || release.Via != ByCommit || release.InTransaction || s.check.Output == "" || !s.commitsOutside() {
		return
	}
	outputs, use := s.outputs(s.trail.ID), s.w.Tap.UseOf(release.Machine)
	hasTransactions := use.Transactional || use.Transaction > 0 // it may have ended before its first send
	if n := len(outputs); !hasTransactions || n > 0 && outputs[n-1].acked() {
		return
	}
	if len(outputs) == 0 && f.Loss != CommittedEarly { // the service may have dropped the record
		s.fact(factOffsetsOutside, "the offsets were committed outside the transaction")
		return
	}
	const outside = "the offsets were committed outside the transaction, so they took effect without the output"
	if f.Reason == "" {
		f.because(reason{whyOffsetsOutside, outside})
	} else {
		f.because(reason{whyOffsetsOutside, outside + ": " + f.Reason})
	}
	if !f.Advice.settled {
		f.Advice = evident(f.Advice.Cause, release.Machine)
	}
	f.Advice.Text = addOffsets
}
