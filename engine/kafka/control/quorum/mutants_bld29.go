package quorum

import "trial/internal/mutant"

// bugBLD29 is the mutant BLD-29 (KAFKA-10487): a follower uses only the end offset in a diverging response,
// not the epoch. If it has records of a later epoch below that offset, it keeps them, and gets the same
// response again and again. right is the correct offset for the truncation, end the one in the response.
func (m *Member) bugBLD29(right, end int64) int64 {
	if !m.bugReached(mutant.BLD29) {
		return right
	}
	to := min(end, m.log.Next())
	if to != right {
		m.h.Probe("mutant.infected")
	}
	return to
}
