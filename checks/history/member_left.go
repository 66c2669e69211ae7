package history

import "trial/clock"

// MemberLeft is a fact of a client: its member of a group was closed without an error, and is not static. Since is
// when the application began to close it.
type MemberLeft struct {
	Group, ID string
	Since     clock.Instant
}

// FactName implements engine.Fact.
func (MemberLeft) FactName() string { return "member-left" }

// MemberExpelled is a fact of a client: its member of a classic group has dropped its partitions, because a response
// said that it is no longer in the group. Since is when it got them in this generation.
type MemberExpelled struct {
	Group, ID  string
	Generation int32
	Since      clock.Instant
}

// FactName implements engine.Fact.
func (MemberExpelled) FactName() string { return "member-expelled" }

// LeaderSettled is a fact of a client: it has assigned the partitions of a generation of a classic group, and sees no
// reason for another rebalance. Partitions are the numbers of partitions that Topics have in its metadata now.
type LeaderSettled struct {
	Group, ID  string
	Generation int32
	Topics     []string
	Partitions []int32
}

// FactName implements engine.Fact.
func (LeaderSettled) FactName() string { return "leader-settled" }
