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
