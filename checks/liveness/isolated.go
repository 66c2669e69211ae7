package liveness

import (
	"trial/checks"
	"trial/checks/internal/pace"
	"trial/clock"
	"trial/engine/timers"
)

// Isolated is a voter that has received nothing from a majority of the voters since an instant. The
// runner knows that from the network faults of the simulation.
type Isolated struct {
	Node   int32
	Since  clock.Instant
	Active bool // it acts as the controller
	// Partly: it still receives data from some other voters, but from no majority.
	Partly bool
}

// Quorum checks, also while faults last, the part of V11 that needs no client. A leader of the
// metadata quorum that receives nothing from a majority must step down within one and a half fetch
// timeouts (KAFKA-15489). Otherwise clients that reach only this node treat it as the controller
// forever.
type Quorum struct {
	f     checks.Findings
	v11   *checks.Rule
	limit clock.Duration
	seen  map[int32]isolation // by node
	pace  pace.Nodes
}

// isolation is one isolation of a voter.
type isolation struct {
	since    clock.Instant
	from     clock.Instant // start of its time limit; later than since if it became the leader during the isolation
	reported bool
}

// stepDownSlack is what simulated processing time may add to a timer.
const stepDownSlack = 250 * clock.Millisecond

// NewQuorum returns a checker for a run with these timeouts.
func NewQuorum(t checks.Timeouts) *Quorum {
	t = t.WithDefaults()
	q := &Quorum{limit: t.FetchTimeout + t.FetchTimeout/2 + stepDownSlack, seen: map[int32]isolation{}, pace: pace.Nodes{}}
	q.v11 = q.f.Rule("V11")
	return q
}

// Findings returns the results so far.
func (q *Quorum) Findings() *checks.Findings { return &q.f }

// OnFault handles a fault of the simulation.
func (q *Quorum) OnFault(e *checks.FaultEvent) { q.pace.OnFault(e) }

// Observe checks the voters that are isolated now.
func (q *Quorum) Observe(at clock.Instant, voters []Isolated) {
	for _, v := range voters {
		now := q.seen[v.Node]
		if now.since != v.Since {
			now = isolation{since: v.Since, from: v.Since}
		}
		if !v.Active {
			// It may still become the leader with votes that it received before the isolation, as soon
			// as its own vote is on its disk. Its time limit begins then.
			now.from = at
		}
		limit := q.limit
		if v.Partly { // their next fetch can complete a majority with earlier ones, which starts the timeout again
			limit += q.limit - stepDownSlack
		}
		if at.Sub(v.Since) > limit {
			q.v11.Evaluated++
		}
		if v.Active && !now.reported && at > q.pace.Of(v.Node).Deadline(timers.CheckQuorum, now.from.Add(limit), stepDownSlack) {
			now.reported = true
			q.v11.Fail(-1, at, nil, "n%d is still the active controller, %v after it last received data from a majority of the voters (limit: %v)",
				v.Node, at.Sub(now.from), limit)
		}
		q.seen[v.Node] = now
	}
}
