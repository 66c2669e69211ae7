package causes

import "slices"

// symptoms are the causes that many bugs have, or that a better proof replaces with another one.
var symptoms = []Code{"", NoOutput, OtherPath, CommitThenStall, CommittedUnread, NotInLog, NoConsumer, Exits, Down,
	NotFetching, Retrying, Stalled, NotProducing, SilentProducer, NoRejoin, RejoinFails, MembersRemoved, KnownProblem}

// relatives are sets of causes that one bug has under different faults. For example, a side effect that is not idempotent is
// repeated whether the commit was rejected, unanswered or never sent.
var relatives = [][]Code{
	{EarlyCommit, CommitBeforeAck},
	{ErrorThenCommit, ErrorThenSkip, SendDropped, AttemptDropped, NoRewind},
	{BrokerLoss, Acks1, OffsetReused, LostCommit, LostPosition, MissedTruncation},
	{ResetToLatest, JumpToEnd},
	{Jump, RestartedPast},
	{Uncommitted, Revoked, Evicted, CommitRejected, CommitUnanswered, CommitLate, TransactionFailed, TransactionOpen, OffsetsOutside},
	{CommitIgnored, CommitMovedBack, Rewound},
	{RetryStored, NoIdempotence, TwoCopies},
	{RetryOvertaken, OutOfOrder, StoredLate, SwappedUpstream},
}

// NamesBug reports whether the cause tells a bug from others with the same symptom.
func (c Code) NamesBug() bool { return !slices.Contains(symptoms, c) }

// DiffersFrom reports whether two causes show two different bugs.
func (c Code) DiffersFrom(other Code) bool {
	hasBoth := func(set []Code) bool { return slices.Contains(set, c) && slices.Contains(set, other) }
	return c != other && c.NamesBug() && other.NamesBug() && !slices.ContainsFunc(relatives, hasBoth)
}
