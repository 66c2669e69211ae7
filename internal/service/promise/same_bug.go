package promise

import "slices"

// symptoms are the causes that many bugs have, or that a better proof replaces with another one.
var symptoms = []Code{"", whyNoOutput, whyOtherPath, whyCommitThenStall, whyCommittedUnread, whyNotInLog, whyNoConsumer, whyExits, whyDown,
	whyNotFetching, whyRetrying, whyStalled, whyNotProducing, whyNoRejoin, whyRejoinFails, whyMembersRemoved, KnownProblem}

// relatives are sets of causes that one bug has under different faults. For example, a side effect that is not idempotent is
// repeated whether the commit was rejected, unanswered or never sent.
var relatives = [][]Code{
	{whyEarlyCommit, whyCommitBeforeAck},
	{whyErrorThenCommit, whyErrorThenSkip, whySendDropped, whyAttemptDropped, whyNoRewind},
	{whyBrokerLoss, whyAcks1, whyOffsetReused, whyLostCommit, whyLostPosition, whyMissedTruncation},
	{whyResetToLatest, whyJumpToEnd},
	{whyJump, whyRestartedPast},
	{whyUncommitted, whyRevoked, whyEvicted, whyCommitRejected, whyCommitUnanswered, whyCommitLate, whyTransactionFailed, whyTransactionOpen, whyOffsetsOutside},
	{whyCommitIgnored, whyRewound},
	{whyRetryStored, whyNoIdempotence, whyTwoCopies},
	{whyRetryOvertaken, whyOutOfOrder, whyStoredLate, whySwappedUpstream},
}

// NamesBug reports whether the cause tells a bug from others with the same symptom.
func (c Code) NamesBug() bool { return !slices.Contains(symptoms, c) }

// DiffersFrom reports whether two causes show two different bugs.
func (c Code) DiffersFrom(other Code) bool {
	hasBoth := func(set []Code) bool { return slices.Contains(set, c) && slices.Contains(set, other) }
	return c != other && c.NamesBug() && other.NamesBug() && !slices.ContainsFunc(relatives, hasBoth)
}
