package quorum

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"trial/internal/kafka/wire"
	"trial/internal/mutant"
)

// bugBLD07 is the mutant BLD-07 (Redpanda issue 17790): the leader changes the voters again before the
// last change is committed. The old voters may not know of either change, and their majority may have no
// voter in common with that of the new ones. A request that waits for its commit ends like one that waits
// too long.
func (m *Member) bugBLD07() bool {
	x := m.leading.voterRequest
	if m.votersCommitted() || x != nil && x.at < 0 || !m.bug(mutant.BLD07) {
		return false
	}
	m.endVoterRequest(kerr.RequestTimedOut.Code, wire.ErrorText(kerr.RequestTimedOut.Code))
	return true
}
