package responses

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/wire"
)

// An idle cluster repeats the same empty fetches. The rules for a fetch read its frames and how long it has waited. For each partition
// in the response, they also read what the checkers know about the node. If all that is unchanged, so is their result, and the fetch
// is neither decoded nor checked again.

// emptyFetch is the latest fetch of a connection, if its response had no news.
type emptyFetch struct {
	request, response []byte
	hasPartitions     bool // in the response
	maxWait           clock.Duration
	arrived           clock.Instant // when it was last checked
}

// keepsFetches has the frequent requests of an idle cluster that change nothing which the rules for a fetch read.
var keepsFetches = apis{kmsg.Fetch, kmsg.Heartbeat, kmsg.BrokerHeartbeat, kmsg.ConsumerGroupHeartbeat, kmsg.OffsetCommit}

func (c *Checker) noteChange(at clock.Instant, node int32, f engine.Fact) {
	if !view.IsRoutine(f) {
		c.nodes[node].changed = at
	}
}

func (e *emptyFetch) is(x *exchange, response []byte) bool {
	return wire.SameResponse(e.response, response) && wire.SameRequest(e.request, x.frame)
}

// isRepeat reports whether an exchange is a fetch that has waited, and that the rules have already seen in the node's present state.
func (x *exchange) isRepeat(f *fetcher, response []byte) bool {
	if f == nil || f.early > 0 {
		return false
	}
	e := &f.latest
	return (!e.hasPartitions || x.nodes[x.node].changed < e.arrived) && x.now.Sub(x.arrived) >= e.maxWait/2 && e.is(x, response)
}

// remember notes a fetch that the rules have checked. A new one can change the state of a model, which the other connections share.
func (x *exchange) remember(f *fetcher, response []byte, maxWait clock.Duration, hasNews bool) {
	e := &f.latest
	if hasNews || !e.is(x, response) {
		x.nodes[x.node].changed = x.now
		e.request, e.response = e.request[:0], e.response[:0]
		if !hasNews && x.cfg.State != nil && !x.cfg.NoShortcuts { // the rules for other engines also depend on the time
			e.request, e.response = append(e.request, x.frame...), append(e.response, response...)
		}
	}
	e.hasPartitions, e.maxWait, e.arrived = len(x.fetched.Topics) > 0, maxWait, x.arrived
}
