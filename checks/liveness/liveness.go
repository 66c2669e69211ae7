// Package liveness (internal) checks that a healed cluster makes progress: the V rules, with
// deadlines that are sums of configured timeouts.
//
// The runner passes a View at intervals after healing and once at the end. A rule must hold from
// its deadline on. The phase may end early, as soon as Settled reports that every rule holds.
//
// # Invariants
//
//   - deadlines are exact numbers in virtual time, from the configuration alone
//   - a violation names its possible causes: the earlier rules that do not hold either
//   - a rule is reported once
//
// Not here: what may be unavailable (case Q; the runner sets it in the View).
package liveness

import (
	"cmp"
	"slices"
	"strings"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/weakness"
)

// View is the state of the simulation at one moment, as the runner reports it.
type View struct {
	At         clock.Instant
	Nodes      []Node
	Partitions []Partition
	Open       []Op
	Waits      []Wait  // those that last, and those that have ended since the last view
	Groups     []Group // those with running members; V7 is checked from the first one on
}

// Node is a broker, by its own state and by that of the active controller.
type Node struct {
	ID              int32
	Up              bool
	Active          bool  // by its own state, it is the active controller
	Controller      int32 // the active controller by its own state; -1 unknown
	ControllerEpoch int32
	Registered      bool // in the committed metadata
	Unfenced        bool
	NoBroker        bool // a controller without a broker: nothing is registered
}

// Partition is one partition, by the committed metadata and by the state of its replicas.
type Partition struct {
	Name         string
	Topic        [16]byte // id of its topic
	Leader       int32    // -1 none
	LeaderEpoch  int32
	Replicas     []int32
	ISR, ELR     []int32
	HW, LEO      int64 // of the leader
	Lag          int64 // the most offsets that a replica outside the ISR lacks
	Removing     bool  // such a replica has removed segment files since the last view
	DiskBusy     bool  // a disk of a replica outside the ISR is syncing, so that a new segment has to wait
	Ahead        bool  // a follower has records above the log end of the leader, and has not truncated them yet
	MayBeOffline bool  // it may be without a leader (case Q)
	Idle         bool  // no producer writes to it now
	Added        bool  // it may have been created after a group was formed
	// Misaligned means that a replica can't fetch, because it has overwritten records as an unregistered leader.
	Misaligned bool
	// Withheld is the weakness by which read_committed consumers may wait for a marker, or "".
	Withheld weakness.Kind
	// AfterLoss says that groups need not read to its end: an allowed loss may have removed that, or has left a transaction open.
	AfterLoss bool
	// CommittedOnly says that all its consumers use read_committed, so they wait for open transactions.
	CommittedOnly bool
	// Damaged is the latest time at which the partition was fully replicated although a disk had damage
	// that no broker had noticed, or at which damage stopped its replication; 0 for never.
	// A broker repairs damage when it notices it, and that may be long after healing.
	Damaged clock.Instant
	// Probed says that clients try to produce and fetch. LastFetch is when a fetch last succeeded,
	// 0 for never. Producers are the clients that have sent since healing.
	Probed    bool
	LastFetch clock.Instant
	AtEnd     clock.Instant // latest fetch response that showed a consumer at the high watermark
	Producers []Producer
	Consumers []int32 // clients that have had a position in it
}

// Producer is a client that has sent to a partition since healing. Each client is checked alone,
// because each has its own producer state on the broker.
type Producer struct {
	Client      int32
	Since       clock.Instant // its first send after healing
	LastSend    clock.Instant // its latest
	LastProduce clock.Instant // when a send last succeeded, 0 for never
	Open        int           // sends that have not ended
	// Stall is how long the client may delay its batches in a healthy cluster, because earlier ones
	// failed: Java's idempotent producer can need delivery.timeout.ms twice until it notices that a
	// broker will never accept their sequence numbers. It also includes the time for which a send to a
	// deleted topic blocked the client.
	Stall clock.Duration
}

// tries reports whether a client still wants to write. One that was fenced permanently does not,
// nor one that has stopped retrying a transaction and has nothing else to send.
func (p *Producer) tries(at clock.Instant, within clock.Duration) bool {
	return p.Open > 0 || at < p.LastSend.Add(within)
}

// Op is a client operation that has not completed.
type Op struct {
	ID      int64
	Client  int32
	What    string
	Invoked clock.Instant
}

// Deadlines are the times from which the rules must hold; V7 is 0 without groups.
type Deadlines struct{ V1, V2, V3, V4, V5, V7, V8 clock.Instant }

// DeadlinesAfter sums the configured timeouts after the instant of healing.
func DeadlinesAfter(heal clock.Instant, t checks.Timeouts) Deadlines {
	t = t.WithDefaults()
	var d Deadlines
	base := heal.Add(clock.Duration(t.Elections)*t.ElectionMax + t.FetchTimeout)
	d.V1 = base.Add(t.Slack)
	base = base.Add(t.BrokerSession + t.Recovery)
	d.V2 = base.Add(t.Slack)
	base = base.Add(t.ElectionMax + t.Retries)
	d.V3 = base.Add(t.Slack + t.Patience)
	// A leader removes a lagging replica from the ISR at a check every half lag time. So the
	// replica may stay for one and a half of it.
	d.V4 = base.Add(t.ReplicaLag + t.ReplicaLag/2 + t.CatchUp + t.Slack)
	d.V5 = base.Add(t.Request + t.Slack + t.Patience)
	d.V8 = heal.Add(t.LongestClient + t.Slack)
	return d
}

// Checker is the checker, with the state that rules keep between views.
type Checker struct {
	f         checks.Findings
	heal      clock.Instant
	t         checks.Timeouts
	due       Deadlines
	rules     []rule
	v8, v10   *checks.Rule
	v18       *checks.Rule
	epoch     int32 // quorum epoch of the controller when V1 was due
	leaders   map[string]leaderNote
	moved     map[string]moveNote // by partition
	lags      map[string]lagNote  // by partition
	stable    bool                // V1 was due, and epoch is set
	repairing bool                // a replica outside the ISR repairs damage that it noticed late, or catches up
	stalled   bool                // a producer delays its batches or a consumer waits for a transaction, and may do so
	lastHolds bool

	// For V7: the high watermarks when groups were first checked, and which partitions each group
	// has read up to there.
	backlog map[string]backlog
	read    map[string]bool
}

type rule struct {
	counter  *checks.Rule
	due      clock.Instant
	holds    func(*View) stall
	reported bool
}

// stall is why a rule does not hold, as a code (see checks.Rule.As) and a sentence. It is zero if the rule holds.
type stall struct {
	code  string
	why   *checks.Sentence
	about checks.Subject
}

// stallOf returns a stall with a formatted sentence.
func stallOf(code string, about checks.Subject, format string, args ...any) stall {
	return stall{code, checks.Say(format, args...), about}
}

// moveNote is when a partition's high watermark last moved, or was equal to the log end offset.
type moveNote struct {
	hw    int64
	at    clock.Instant
	atEnd bool // so a record that waits at the next observation may be new
}

// lagNote is the progress of the slowest replica outside the ISR since V4 was due.
type lagNote struct {
	least, end int64          // its smallest lag and its highest log end offset
	copied     clock.Instant  // when one of them last changed
	seen       clock.Instant  // the latest view
	unused     clock.Duration // time with an idle disk since the lag was smallest
}

type leaderNote struct {
	epoch    int32
	changes  int
	reported bool
}

// New returns a checker for the phase that begins with healing.
func New(heal clock.Instant, t checks.Timeouts) *Checker {
	c := &Checker{heal: heal, t: t.WithDefaults(), due: DeadlinesAfter(heal, t), leaders: map[string]leaderNote{}, moved: map[string]moveNote{}, lags: map[string]lagNote{}}
	c.f.Described = t.Patience > 0
	add := func(name string, due clock.Instant, holds func(*View) stall) {
		c.rules = append(c.rules, rule{counter: c.f.Rule(name), due: due, holds: holds})
	}
	add("V1", c.due.V1, oneController)
	add("V2", c.due.V2, allUnfenced)
	add("V3", c.due.V3, allLed)
	add("V4", c.due.V4, c.allInSync)
	add("V5", c.due.V5, c.progress)
	c.v8, c.v10, c.v18 = c.f.Rule("V8"), c.f.Rule("V10"), c.f.Rule("V18")
	return c
}

// Findings returns the results so far.
func (c *Checker) Findings() *checks.Findings { return &c.f }

// Deadlines returns the times from which the rules must hold.
func (c *Checker) Deadlines() Deadlines { return c.due }

// Settled reports whether every rule held in the latest view.
func (c *Checker) Settled() bool { return c.lastHolds }

// Observe checks one view.
func (c *Checker) Observe(v *View) {
	if len(v.Groups) > 0 {
		c.scheduleGroups(v)
	}
	var stalled []string
	for i := range c.rules {
		r := &c.rules[i]
		if c.f.Described && r.reported && checks.ClassOf(r.counter.Name) == checks.Difference {
			continue // the engine does not work that way, so the run does not wait for it
		}
		found := r.holds(v)
		why := found.why
		if why != nil {
			stalled = append(stalled, r.counter.Name+": "+why.String())
		}
		if why == nil || v.At >= r.due {
			r.counter.Evaluated++
		}
		if v.At < r.due {
			continue
		}
		if why != nil && !r.reported {
			r.reported = true
			r.counter.As(found.code).FailWith(-1, v.At, &found.about, checks.Lines(stalled...), "%s, %v after all faults ended (limit: %v)", why, v.At.Sub(c.heal), r.due.Sub(c.heal))
		}
	}
	c.operations(v)
	c.leaderChanges(v)
	waits := c.timeouts(v)
	replicated := c.f.Described || !c.repairing && idleCommitted(v)
	tried := !c.f.Described || v.At >= c.heal.Add(leastObserved) // only its clients show whether a described engine works
	c.lastHolds = len(stalled) == 0 && len(v.Open) == 0 && !c.stalled && !waits && replicated && tried
}

// operations checks V8: every client operation completes within the longest client timeout.
func (c *Checker) operations(v *View) {
	c.v8.Evaluated++
	for _, o := range v.Open {
		since := max(o.Invoked, c.heal)
		if limit := since.Add(c.t.LongestClient + c.t.Slack); v.At > limit && c.v8.Failed < 8 {
			c.v8.As("open-operation").Fail(-1, v.At, &checks.Subject{Client: o.Client}, "operation %d of %v (%s), invoked at %v, is not completed %v after all faults ended",
				o.ID, checks.Client(o.Client), checks.Words(o.What), o.Invoked, v.At.Sub(c.heal))
		}
	}
}

// leaderChanges checks V10: in a healed cluster the controller stays the same, and a leader changes at
// most once.
func (c *Checker) leaderChanges(v *View) {
	if v.At >= c.due.V1 {
		highest := int32(-1)
		for i := range v.Nodes {
			highest = max(highest, v.Nodes[i].ControllerEpoch)
		}
		c.v10.Evaluated++
		if c.stable && highest > c.epoch {
			c.v10.Fail(-1, v.At, nil, "the active controller changed from quorum epoch %d to %d, %v after all faults ended", c.epoch, highest, v.At.Sub(c.heal))
		}
		c.epoch, c.stable = highest, true
	}
	if v.At < c.due.V4 {
		return
	}
	for i := range v.Partitions {
		p := &v.Partitions[i]
		n, known := c.leaders[p.Name]
		if known && p.LeaderEpoch > n.epoch {
			n.changes += int(p.LeaderEpoch - n.epoch)
		}
		c.v10.Evaluated++
		allowed := 1 // a planned move to the preferred leader
		if p.Damaged > 0 {
			allowed += 2 // a leader that finds damage resigns, and returns after the repair
		}
		if n.changes > allowed && !n.reported {
			n.reported = true
			c.v10.Fail(-1, v.At, &checks.Subject{Partition: p.Name}, "the leader of %s changed %d times after all faults had ended, up to leader epoch %d", p.Name, n.changes, p.LeaderEpoch)
		}
		n.epoch = p.LeaderEpoch
		c.leaders[p.Name] = n
	}
}

// oneController is V1: one node is the active controller, and all others agree.
func oneController(v *View) stall {
	active := int32(-1)
	for i := range v.Nodes {
		if n := &v.Nodes[i]; n.Up && n.Active {
			if active >= 0 {
				return stallOf("controller", checks.Subject{Node: active}, "n%d and n%d are both the active controller", active, n.ID)
			}
			active = n.ID
		}
	}
	if active < 0 {
		return stallOf("controller", checks.Subject{}, "no node is the active controller")
	}
	for i := range v.Nodes {
		if n := &v.Nodes[i]; n.Up && n.Controller != active {
			return stallOf("controller", checks.Subject{Node: n.ID}, "n%d has n%d as active controller, but the active controller is n%d", n.ID, n.Controller, active)
		}
	}
	return stall{}
}

// allUnfenced is V2: every node is up, and every broker is registered and unfenced.
func allUnfenced(v *View) stall {
	for i := range v.Nodes {
		switch n := &v.Nodes[i]; {
		case !n.Up:
			return stallOf("fenced", checks.Subject{Node: n.ID}, "n%d is not up", n.ID)
		case n.NoBroker:
		case !n.Registered:
			return stallOf("fenced", checks.Subject{Node: n.ID}, "n%d is not registered", n.ID)
		case !n.Unfenced:
			return stallOf("fenced", checks.Subject{Node: n.ID}, "n%d is fenced", n.ID)
		}
	}
	return stall{}
}

// allLed is V3: every partition has a leader, unless it may be without one. The metadata of the
// brokers need not be up to date, because every commit changes it.
func allLed(v *View) stall {
	for i := range v.Partitions {
		if p := &v.Partitions[i]; p.Leader < 0 && !p.MayBeOffline {
			return stallOf("no-leader", checks.Subject{Partition: p.Name}, "%s has no leader (leader epoch %d, ISR %v)", p.Name, p.LeaderEpoch, p.ISR)
		}
	}
	return stall{}
}

// allInSync is V4: every replica is in the ISR, the ELR is empty, and an idle partition is
// committed to its end. A high watermark below the log end offset is wrong only if it stops:
// batches of clients may still be in progress. A replica that repairs damage or catches up has more
// time.
func (c *Checker) allInSync(v *View) stall {
	c.repairing = false
	var first stall
	for i := range v.Partitions { // all of them, because each keeps its progress for the next view
		first = cmp.Or(first, c.inSync(&v.Partitions[i], v.At))
	}
	return first
}

// inSync is allInSync for one partition.
func (c *Checker) inSync(p *Partition, at clock.Instant) stall {
	last, known := c.moved[p.Name]
	if !known || last.hw != p.HW || p.HW == p.LEO || last.atEnd {
		last = moveNote{p.HW, at, p.HW == p.LEO}
		c.moved[p.Name] = last
	}
	switch {
	case p.MayBeOffline, p.Misaligned && c.f.Excuse(weakness.UnregisteredLeader, "V4"):
	case len(p.ISR) != len(p.Replicas) && at >= c.due.V4 && p.Damaged > 0 && at < p.Damaged.Add(c.due.V4.Sub(c.due.V3)+c.t.Retries):
		c.repairing = true
	case len(p.ISR) != len(p.Replicas) && c.catchesUp(p, at):
		c.repairing = true
	case len(p.ISR) != len(p.Replicas):
		return stallOf("not-in-sync", checks.Subject{Partition: p.Name}, "the ISR of %s is %v, but its replicas are %v", p.Name, p.ISR, p.Replicas)
	case slices.ContainsFunc(p.ELR, func(id int32) bool {
		return slices.Contains(p.Replicas, id) || !c.f.Excuse(weakness.RemovedELRMember, "V4")
	}):
		return stallOf("not-in-sync", checks.Subject{Partition: p.Name}, "%s still has eligible leader replicas %v", p.Name, p.ELR)
	case p.Idle && p.HW != p.LEO && at.Sub(last.at) >= c.t.ReplicaLag+c.t.Retries:
		return stallOf("not-in-sync", checks.Subject{Partition: p.Name}, "the high watermark of %s stays at %d, but the log end offset is %d", p.Name, p.HW, p.LEO)
	}
	return stall{}
}

// catchesUp reports whether a replica outside the ISR gets closer to the end of the log. With a slow
// disk and many writes, that can take longer than the deadline of V4. The replica must copy records all
// the time. Its lag changes with the sizes of the batches, but must reach a new minimum within each
// period of the length of V4's limit. Only the time in which its disk is not busy counts for this period: with
// small segments, producers may write as fast as the disk can sync.
func (c *Checker) catchesUp(p *Partition, at clock.Instant) bool {
	n, known := c.lags[p.Name]
	fresh := at < c.due.V4 || !known
	shrank := p.Lag < n.least
	if fresh || shrank {
		n.least, n.copied, n.unused = p.Lag, at, 0
	} else if !p.DiskBusy {
		n.unused += at.Sub(n.seen)
	}
	if end := p.LEO - p.Lag; fresh || end > n.end {
		n.end, n.copied = end, at
	}
	if p.Removing { // the fetcher waits for a truncation, which removes segments one by one, after the expired ones
		n.copied = at
	}
	n.seen = at
	c.lags[p.Name] = n
	return !fresh && (shrank || p.Lag > 0 && at.Sub(n.copied) < c.t.Slack+c.t.Retries && n.unused < c.due.V4.Sub(c.heal))
}

// idleCommitted reports whether idle partitions are committed to the end of each replica.
func idleCommitted(v *View) bool {
	return !slices.ContainsFunc(v.Partitions, func(p Partition) bool { return p.Idle && !p.MayBeOffline && (p.HW != p.LEO || p.Ahead) })
}

// markerRetry is the default of a broker's request.timeout.ms. A coordinator sends a lost marker again after this time.
const markerRetry = 30 * clock.Second

// progress is V5: clients that try can produce and fetch. A client that starts late gets the full time
// limit.
func (c *Checker) progress(v *View) stall {
	var produce, fetch string // the parts of the code
	var idle []*checks.Sentence
	var first checks.Subject
	c.stalled = false
	for i := range v.Partitions {
		p := &v.Partitions[i]
		if !p.Probed || p.MayBeOffline {
			continue
		}
		written := false
		// A consumer may have nothing to read. Either the first record was sent only recently (allLate), or the
		// consumer was at the high watermark after the last write (allRead), for example after a topic was recreated.
		allLate, allRead := len(p.Producers) > 0, v.At >= c.due.V5 && p.AtEnd > c.heal
		for _, client := range p.Producers {
			written = written || client.LastProduce > c.heal
			due := max(c.due.V5, client.Since.Add(c.t.Request+c.t.Retries+c.t.Slack))
			late := v.At >= c.due.V5 && v.At < due
			allLate, allRead = allLate && late, allRead && p.AtEnd > client.LastProduce
			if client.LastProduce > c.heal || late || !client.tries(v.At, c.t.Request+c.t.Slack) {
				continue
			}
			if v.At >= c.due.V5 && v.At < due.Add(client.Stall) {
				c.stalled = true
			} else {
				produce = "produce"
				first.Partition, first.Client = cmp.Or(first.Partition, p.Name), cmp.Or(first.Client, client.Client)
				idle = append(idle, checks.Say("no produce request of %v to %s has succeeded", checks.Client(client.Client), p.Name))
			}
		}
		unwritten := len(p.Producers) > 0 && !written && v.At >= c.due.V5                                 // its producers stall, have ended, or were reported above
		if p.LastFetch <= c.heal && !unwritten && !allLate && !allRead && !c.f.Excuse(p.Withheld, "V5") { // else there is nothing to read
			if p.CommittedOnly && v.At >= c.due.V5 && v.At < c.due.V5.Add(c.t.Transaction+markerRetry) {
				c.stalled = true
			} else {
				fetch, first.Partition = "fetch", cmp.Or(first.Partition, p.Name)
				idle = append(idle, checks.Say("no fetch request for %s has succeeded", p.Name))
			}
		}
	}
	return stall{strings.Trim(produce+"-"+fetch, "-"), checks.Join(idle, ", "), first}
}
