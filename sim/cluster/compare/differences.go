package compare

import (
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// Kind is what two runs are compared in.
type Kind string

// The kinds.
const (
	States     Kind = "state" // leader, replicas, ISR and ELR
	Elections  Kind = "election"
	Leaderless Kind = "leaderless"
	AtRisk     Kind = "risk"

	Generations Kind = "generation" // with its members and their numbers of partitions
	Evictions   Kind = "eviction"
	Unowned     Kind = "unowned"
	Offsets     Kind = "offsets"
	Fencing     Kind = "fencing"
	Outcomes    Kind = "outcome" // of transactions, and what read_committed sees
)

// Difference is the first difference of one kind in one partition, group or transactional id.
type Difference struct {
	Kind      Kind   `json:"kind"`
	Partition string `json:"partition,omitempty"`
	Clients   string `json:"clients,omitempty"` // in place of a partition, as in "group g1"
	Text      string `json:"text"`
}

func (d Difference) String() string { return d.Partition + d.Clients + ": " + d.Text }

// Decides reports whether the plan leaves no room for luck in this difference. Its transactions depend on luck unless
// they copy a fixed input.
func (d Difference) Decides(p *plan.Plan) bool {
	return p.Scenario == plan.Comparable && (d.Partition != "" || slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.Group != 0 }))
}

// Run is the run of a plan on one engine.
type Run struct {
	Engine string
	*Observed
}

// tolerance says by how many milliseconds the phases of timers can shift a change.
type tolerance struct {
	shift  int64 // of any change
	lag    int64 // in addition, if the leader drops a lagging follower
	brief  int64 // a state that is shorter may be missing on the other engine
	join   int64 // the same for a state that ends when the ISR grows
	member int64 // of a change in a group; a generation that is shorter may be missing
}

func newTolerance(p *plan.Plan) tolerance {
	heartbeat := p.SettingOr("broker.heartbeat.interval.ms", 2000)
	backoff := p.SettingOr("replica.fetch.backoff.ms", 1000)
	t := tolerance{
		// A controlled shutdown takes up to two heartbeats, and the next process retries its registration once per
		// heartbeat. A session begins at the last heartbeat, and is checked eight times. A follower may back off once.
		shift: max(3*heartbeat, heartbeat+p.SettingOr("broker.session.timeout.ms", 9000)/8) + backoff,
		lag:   p.SettingOr("replica.lag.time.max.ms", 30_000) / 2, // the period of the leader's check
		brief: heartbeat + 250,                                    // a crashed broker may register before or after it is fenced
		// Followers join in any order. One may ask a new leader too early, and then backs off again after a truncation.
		join: max(heartbeat, 2*backoff) + 250,
	}
	if len(p.Voters()) > 1 { // the node that fails may be the active controller on only one engine
		t.shift += p.SettingOr("controller.quorum.fetch.timeout.ms", 2000) + p.SettingOr("controller.quorum.election.timeout.ms", 1000)
	}
	// One heartbeat decides when a session ends, and another one when the other members learn of that.
	// A fault that waits for a commit may also begin one commit later.
	beat, commit := int64(3000), int64(0)
	if c := xslices.Find(p.Clients, func(c *plan.Client) bool { return c.GroupSessionMs > 0 }); c != nil {
		beat, commit = min(beat, int64(c.GroupSessionMs)/3), int64(c.EveryMs)
	}
	t.member = max(t.shift, 2*beat+commit)
	return t
}

// comparer collects the differences between two runs.
type comparer struct {
	tolerance
	engines [2]string
	endMs   int64 // of the fault phase
	subject Difference
	found   []Difference
}

// add adds a difference of the current subject, unless its text is empty.
func (x *comparer) add(kind Kind, text string) {
	if text != "" {
		x.found = append(x.found, Difference{kind, x.subject.Partition, x.subject.Clients, text})
	}
}

// pair is a partition on two engines.
type pair struct {
	*comparer
	of [2]history
}

// Differences compares two runs of a plan.
func Differences(p *plan.Plan, a, b Run) []Difference {
	c := &comparer{tolerance: newTolerance(p), engines: [2]string{a.Engine, b.Engine}, endMs: p.For.Ms()}
	for _, name := range xslices.Union(a.names(), b.names()) {
		x := pair{c, [2]history{a.history(p, name), b.history(p, name)}}
		x.subject = Difference{Partition: name}
		x.add(States, x.states())
		x.add(Elections, x.elections())
		x.add(Leaderless, x.periods([2][]period{x.of[0].leaderless(), x.of[1].leaderless()}, x.shift, "no leader"))
		x.add(AtRisk, x.atRisk())
	}
	c.groups([2][]Group{a.Groups, b.Groups})
	c.transactors([2][]Transactor{a.Transactors, b.Transactors})
	return c.found
}

func seconds(ms int64) string { return fmt.Sprintf("%d.%ds", ms/1000, ms%1000/100) }

// both describes the two sides of a difference.
func (x *comparer) both(side func(k int) string) string {
	return fmt.Sprintf("%s on %s, but %s on %s", side(0), x.engines[0], side(1), x.engines[1])
}

// unequal describes two sides, unless their descriptions are the same.
func (x *comparer) unequal(side func(k int) string) string {
	if side(0) == side(1) {
		return ""
	}
	return x.both(side)
}

// states describes the first time at which one engine has a state that the other lacks at about that time.
func (x *pair) states() string {
	at, found := x.unmatched(x.of[0], x.of[1])
	if other, also := x.unmatched(x.of[1], x.of[0]); also && (!found || other < at) {
		at, found = other, true
	}
	if !found {
		return ""
	}
	return "at " + seconds(at) + ": " + x.both(func(k int) string {
		text := "no partition"
		for _, s := range x.of[k].states {
			if s.Ms <= at {
				text = s.text()
			}
		}
		return text
	})
}

// unmatched returns the first time at which a has a state that b doesn't have within the tolerance.
func (x *pair) unmatched(a, b history) (ms int64, found bool) {
	slack := func(lagged bool) int64 {
		if lagged {
			return x.shift + x.lag
		}
		return x.shift
	}
	for i := range a.states {
		ms = a.states[i].Ms
		grows := i+1 < len(a.states) && a.states[i+1].Leader == a.states[i].Leader && len(a.states[i+1].ISR) > len(a.states[i].ISR)
		if lasts := a.until(i) - ms; lasts < x.brief || grows && lasts < x.join {
			continue
		}
		for k := range b.states { // ms moves past the times that b covers
			if b.states[k].equal(&a.states[i]) && b.states[k].Ms-slack(b.lagged(k) || a.lagged(i)) <= ms {
				ms = max(ms, b.until(k)+slack(b.lagged(k+1) || a.lagged(i+1)))
			}
		}
		if ms < a.until(i) {
			return ms, true
		}
	}
	return 0, false
}

// firstOther returns the first index at which two lists differ, or -1.
func firstOther[T any](lists [2][]T, same func(a, b T) bool) int {
	for i := range max(len(lists[0]), len(lists[1])) {
		if i >= min(len(lists[0]), len(lists[1])) || !same(lists[0][i], lists[1][i]) {
			return i
		}
	}
	return -1
}

func (x *pair) elections() string {
	lists := [2][]election{x.of[0].elections(), x.of[1].elections()}
	i := firstOther(lists, func(a, b election) bool { return a.leader == b.leader && a.how == b.how })
	if i < 0 {
		return ""
	}
	return fmt.Sprintf("election %d: ", i+1) + x.both(func(k int) string {
		if i >= len(lists[k]) {
			return "none"
		}
		e := lists[k][i]
		return fmt.Sprintf("%s %s at %s", plan.NodeName(e.leader), e.how, seconds(e.ms))
	})
}

// periods compares the periods that overlap. One without a counterpart counts as a period of no length there.
func (x *comparer) periods(lists [2][]period, tolerance int64, what string) string {
	for _, p := range slices.Concat(lists[0], lists[1]) {
		length := func(k int) (ms int64) {
			for _, q := range lists[k] {
				if q.from <= p.to && p.from <= q.to {
					ms += q.to - q.from
				}
			}
			return ms
		}
		if d := length(0) - length(1); max(d, -d) > tolerance {
			return "from " + seconds(p.from) + ", " + what + " for " + x.both(func(k int) string { return seconds(length(k)) })
		}
	}
	return ""
}

func (x *pair) atRisk() string {
	for k, h := range x.of {
		if h.atRisk() && !x.of[1-k].atRisk() {
			return "acknowledged records were at risk only on " + x.engines[k]
		}
	}
	return ""
}
