package exits

import (
	"fmt"
	"time"
)

// The kill at the end of a grace period hides whether the program would have ended. So a second run leaves that kill out.

// Stop is a clean stop that has outlasted its grace period.
type Stop struct {
	Began            time.Duration
	Service, Machine string
	// Idle says that the program had no work, and that a peer was away. That peer stays away in the second run.
	Idle bool
}

// Overtime is the second run, from the time of the kill on.
type Overtime struct {
	// Await runs until a condition holds, and returns false after the limit. It sends a few records meanwhile, unlike Rest.
	Await, Rest func(limit time.Duration, done func() bool) bool
	// Ended reports whether the program has ended, and FaultsLast whether a fault has not.
	Ended, FaultsLast func() bool
	EndFaults         func()
	// Timeout is the longest one that the clients have announced.
	Timeout time.Duration
	// Slack is the time that a slow service gets in addition, because it may end only after its next write.
	Slack time.Duration
}

// longestFault is how long the faults go on after the grace period. A stop may hang only after a timeout of a client.
const longestFault = 2 * time.Minute

// leastWait outlasts the timeouts that clients do not announce, such as that for the delivery of a record.
const leastWait = 10 * time.Minute

// Limit returns how long a stop may take.
func (o Overtime) Limit() time.Duration { return max(2*o.Timeout, leastWait) + o.Slack }

// ForPeer identifies the warning about a clean stop that hangs until an unreachable peer is back.
const ForPeer = "while a peer is away"

// Judge returns the warning for a stop that hangs for good, without its stack. It returns nil for a stop that is only slow.
func (o Overtime) Judge(s Stop) *Warning {
	limit := o.Limit()
	if s.Idle {
		waits := o.waitsForPeer(limit)
		if waits {
			const format = "%s hangs in its graceful shutdown at %s while a broker or other peer is unavailable, although it was idle: " +
				"unless killed, it is still running %v later, and exits only when that peer returns"
			return &Warning{Kind: HangingStop, At: s.Began, Service: s.Service, Subject: ForPeer, Headline: fmt.Sprintf(format, s.Machine, seconds(s.Began), limit)}
		}
	}
	o.Await(longestFault, func() bool { return o.Ended() || !o.FaultsLast() })
	o.EndFaults()
	ended := o.Await(limit, o.Ended)
	if ended {
		return nil
	}
	const format = "%s hangs in its graceful shutdown at %s: unless killed, it is still running %v after all faults ended"
	return &Warning{Kind: HangingStop, At: s.Began, Service: s.Service, Headline: fmt.Sprintf(format, s.Machine, seconds(s.Began), limit)}
}

// waitsForPeer sends no record, because a loop that notices its stop only with the next one does not wait for the peer.
func (o Overtime) waitsForPeer(limit time.Duration) bool {
	ended := o.Rest(limit, o.Ended)
	if ended {
		return false
	}
	o.EndFaults()
	return o.Rest(longestFault+o.Slack, o.Ended)
}

// mostOvertimes bounds the second runs of a service whose stops are all slow.
const mostOvertimes = 8

// Stops chooses the stops of a search that get a second run.
type Stops struct{ runs map[Stop]int }

// Examine returns the warnings for the stops of a run. repeat makes the second run for the stop with an index.
func (x *Stops) Examine(stops []Stop, repeat func(index int) *Warning) (list []Warning) {
	if x.runs == nil {
		x.runs = map[Stop]int{}
	}
	for i, s := range stops {
		kind := Stop{Service: s.Service, Idle: s.Idle}
		if x.runs[kind] >= mostOvertimes {
			continue
		}
		x.runs[kind]++
		w := repeat(i)
		if w != nil {
			list, x.runs[kind] = append(list, *w), mostOvertimes
		}
	}
	return list
}
