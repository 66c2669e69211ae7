package run

import (
	"cmp"
	"math"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// Margin is how close a run came to losing an acknowledged record.
type Margin struct {
	// Copies is the smallest number of brokers that had an acknowledged record and could become its leader: members of the ISR
	// and eligible leader replicas. The recovery from a crash does not count. It is 0 if no record was acknowledged.
	Copies int
	// Broker had such a record at the time At, when a power failure was most likely to lose it. Broker is "" if no fault of the
	// plan could have come then.
	Broker string
	At     clock.Instant
}

// Exposure is a time in which the newest acknowledged record of a partition is on a constant number of brokers that could become
// its leader.
type Exposure struct {
	Partition   string // such as orders-0
	Broker      string // a running one with a copy, the leader if possible
	Copies, ISR int    // ISR is its size
	Sent        bool   // the record is on its way to a follower, which gets it even if the leader fails
	From, Until clock.Instant
}

// aimedFor is how long an aimed power failure lasts. Any time will do, because the next registration tells the controller of it.
const aimedFor = clock.Second

// Aim returns the plan of a run with a power failure at its margin. The new run is the same up to that fault, so the budget of
// mode lossless allows it. Aim returns false if there is no such instant.
func Aim(p plan.Plan, m Margin) (plan.Plan, bool) {
	if m.Broker == "" {
		return p, false
	}
	power := faults.Fault{At: m.At, Action: faults.Power, Left: []faults.Target{{Node: m.Broker}}, For: aimedFor}
	p.Faults = append(slices.Clone(p.Faults), power).Sorted()
	return p, true
}

// marginWatch measures the margin. It follows only the newest acknowledged record of each partition, because a replica that has
// this one has the older ones, too. A nil watch does nothing.
type marginWatch struct {
	w      *world.Cluster
	parts  []*watchedPartition
	index  map[view.TP]*watchedPartition
	fewest int
	best   window
	healed bool           // the faults of the plan have ended
	report func(Exposure) // may be nil
	open   bool           // clients of the caller may create topics
	risks  riskList
	weak   []string // see weakInternalTopics

	faultsEnd clock.Instant // of the fault phase

	exposed    int // partitions with an acknowledged record, unless they are removed
	recovering int // those among them whose exposure is that of a recovery
}

// logEnd is the end offset of a log or a batch, and the leader epoch of its last record.
type logEnd struct {
	epoch int32
	end   int64
}

func (p logEnd) reaches(q logEnd) bool { return p.epoch >= q.epoch && p.end >= q.end }

type watchedPartition struct {
	state  view.PartitionRegistered
	logs   []logEnd // by node id
	acked  logEnd
	served int64 // the end of the latest records that a leader has sent to a follower
	rated  int64 // the metadata offset at which its settings were last checked for risks
	gap    gap
	open   window

	exposed bool // it counts in marginWatch.exposed
}

// gap is a range of acknowledged offsets that a newly elected leader did not have.
type gap struct {
	leader   int32
	from, to int64
	certain  bool // after a crash, a broker may lead its old epoch for a while without harm
}

// exposure is the state of a partition's newest acknowledged record.
type exposure struct {
	copies int   // 0 if the state does not count
	isr    int   // its size
	sent   int   // 1 if the record is on its way to a follower, which then gets it even if the leader fails
	broker int32 // a running one with a copy, the leader if possible; 0 if there is none

	recovering bool // from a crash, so it does not count for the margin
}

// window is a time in which the exposure does not change.
type window struct {
	exposure
	from, until clock.Instant
}

// riskier prefers fewer copies, then a smaller ISR, then a record that has not left its leader, and then a longer time.
func (w window) riskier(than window) bool {
	return than.copies == 0 || cmp.Or(w.copies-than.copies, w.isr-than.isr, w.sent-than.sent, cmp.Compare(than.until-than.from, w.until-w.from)) < 0
}

func newMarginWatch(w *world.Cluster, o RunOptions) *marginWatch {
	m := &marginWatch{w: w, report: o.OnExposure, open: o.staged, index: map[view.TP]*watchedPartition{}, faultsEnd: clock.Instant(w.Plan.For)}
	if !m.open && w.Plan.Mode == plan.Lossless {
		m.weak = weakInternalTopics(w.Plan)
	}
	return m
}

// weakInternalTopics returns the coordinators' topics that acknowledge a single copy, if no topic of the plan does. They then
// decide the margin.
func weakInternalTopics(p *plan.Plan) []string {
	isWeak := func(t plan.Topic) bool { return p.CheckerTopic(&t).Needed() == 1 }
	if slices.ContainsFunc(p.Topics, isWeak) {
		return nil
	}
	return xslices.Map(xslices.Filter(append(p.InternalTopics(), *p.ShareTopic()), isWeak), func(t plan.Topic) string { return t.Name })
}

// follows reports whether a topic is the user's, or weaker than those. Coordinators and some generated clients have their own.
func (m *marginWatch) follows(topic string) bool {
	return m.open && !isInternal(topic) || slices.Contains(m.weak, topic) ||
		slices.ContainsFunc(m.w.Plan.Topics, func(t plan.Topic) bool { return t.Name == topic })
}

func (m *marginWatch) onMetadata(fact engine.Fact) {
	if m == nil {
		return
	}
	var changed *watchedPartition
	if f, ok := fact.(view.PartitionRegistered); ok && m.follows(f.Topic) {
		if m.index[f.TP] == nil {
			m.index[f.TP] = &watchedPartition{logs: make([]logEnd, m.w.Plan.Brokers+1)}
			m.parts = append(m.parts, m.index[f.TP])
		}
		changed = m.index[f.TP]
		changed.state = f
	}
	if m.recoveryChanged() { // any change may end a recovery
		m.updateAll()
	} else if changed != nil {
		m.update(changed)
	}
}

// recoveryChanged reports whether a crash recovery has begun or ended since some partition was last updated.
func (m *marginWatch) recoveryChanged() bool {
	switch {
	case m.exposed == 0:
		return false
	case m.w.Crashed(0) != 0:
		return m.recovering < m.exposed
	}
	return m.recovering > 0
}

func (m *marginWatch) onFact(node int32, fact engine.Fact) {
	if m == nil {
		return
	}
	switch f := fact.(type) {
	case *view.Appended:
		m.logEnds(f.TP, node, logEnd{f.LeaderEpoch, f.Last + 1})
	case view.Truncated:
		m.logEnds(f.TP, node, logEnd{lastEpoch(f.Epochs), f.To})
	case view.LogOpened:
		m.logEnds(f.TP, node, logEnd{lastEpoch(f.Epochs), f.End})
	case view.BecameLeader:
		if p := m.index[f.TP]; p != nil && !p.gap.certain && f.LeaderEpoch > p.acked.epoch && f.Start < p.acked.end {
			p.gap = gap{node, f.Start, p.acked.end, m.w.Crashed(0) != engine.NodeID(node)}
		}
	case *view.FetchServed:
		if p := m.index[f.TP]; p != nil && f.Follower >= 0 && f.End > f.From && (f.End > p.served || p.served > f.LEO) {
			p.served = f.End
			m.update(p)
		}
	case *view.HWMoved: // a coordinator responds when its records are committed
		if p := m.index[f.TP]; p != nil && f.Leader && isInternal(f.Topic) && f.To == p.logs[node].end && p.logs[node].epoch <= f.LeaderEpoch {
			m.acknowledge(p, p.logs[node])
		}
	case *view.ProduceAcked:
		if p := m.index[f.TP]; p != nil && f.Acks != 0 {
			m.risks.add(f.Acks == 1, riskAcksOne)
			if im := m.w.NewestImage(); im.Offset() != p.rated {
				p.rated = im.Offset()
				m.rate(im, f.Topic)
			}
			m.acknowledge(p, logEnd{f.Batch.LeaderEpoch, f.Batch.Last + 1})
		}
	}
}

func (m *marginWatch) acknowledge(p *watchedPartition, at logEnd) {
	if cmp.Or(cmp.Compare(at.epoch, p.acked.epoch), cmp.Compare(at.end, p.acked.end)) > 0 {
		p.acked = at
		m.update(p)
	}
}

// lastEpoch returns the epoch at the end of a log. An empty log matches any, because the records before its start are deleted, not lost.
func lastEpoch(epochs []view.EpochStart) int32 {
	if len(epochs) == 0 {
		return math.MaxInt32
	}
	return epochs[len(epochs)-1].Epoch
}

func (m *marginWatch) logEnds(tp view.TP, node int32, at logEnd) {
	if p := m.index[tp]; p != nil {
		p.logs[node] = at
		m.update(p)
	}
}

func (m *marginWatch) updateAll() {
	if m == nil {
		return
	}
	for _, p := range m.parts {
		m.update(p)
	}
}

func (m *marginWatch) update(p *watchedPartition) {
	exposed, now := p.acked.end != 0 && !p.state.Removed, exposure{}
	if exposed {
		now = m.exposure(p)
	}
	m.exposed += ones(exposed) - ones(p.exposed)
	m.recovering += ones(now.recovering) - ones(p.open.recovering)
	if p.exposed = exposed; now != p.open.exposure {
		m.close(p)
		p.open.exposure = now
	}
}

func ones(is bool) int {
	if is {
		return 1
	}
	return 0
}

func (m *marginWatch) exposure(p *watchedPartition) (e exposure) {
	e.recovering = m.w.Crashed(0) != 0
	for _, electable := range [...][]int32{p.state.ISR, p.state.ELR} {
		for _, id := range electable {
			if !p.logs[id].reaches(p.acked) {
				continue
			}
			e.copies++
			if (e.broker == 0 || id == p.state.Leader) && m.w.Running(engine.NodeID(id)) {
				e.broker = id
			}
		}
	}
	if e.isr = len(p.state.ISR); e.copies < e.isr && p.served >= p.acked.end {
		e.sent = 1
	}
	return e
}

// close ends the current window of a partition, counts it for the margin, and starts the next one.
func (m *marginWatch) close(p *watchedPartition) {
	w := p.open
	w.until, p.open.from = m.w.Now(), m.w.Now()
	if w.copies == 0 || w.until == w.from { // the facts of one event come one by one
		return
	}
	if m.report != nil && w.broker != 0 {
		m.report(Exposure{plan.PartitionName(p.state.Topic, p.state.Partition), plan.NodeName(w.broker), w.copies, w.isr, w.sent > 0, w.from, w.until})
	}
	if w.recovering {
		return
	}
	m.fewest = min(cmp.Or(m.fewest, w.copies), w.copies)
	w.until = min(w.until, m.faultsEnd)
	if !m.healed && w.broker != 0 && w.until-w.from > 1 && w.riskier(m.best) {
		m.best = w
	}
}

// endFaults notes that no fault of the plan can come any more.
func (m *marginWatch) endFaults() {
	if m == nil {
		return
	}
	for _, p := range m.parts {
		m.close(p)
	}
	m.healed = true
}

func (m *marginWatch) result() Margin {
	m.endFaults()
	if m.best.copies == 0 {
		return Margin{Copies: m.fewest}
	}
	return Margin{m.fewest, plan.NodeName(m.best.broker), m.best.instant()}
}

// instant returns a time in the window that is short to write. It is early in a long one, so that the faults which have opened the
// window last until the next election.
func (w window) instant() clock.Instant {
	w.until = min(w.until, w.from.Add(2*clock.Second))
	unit := clock.Instant(100 * clock.Millisecond)
	for unit > 1 && 4*unit > w.until-w.from {
		unit /= 10
	}
	return (w.from + w.until) / 2 / unit * unit
}
