package timeline

import (
	"slices"
	"strconv"
	"strings"

	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/report/recording"
)

// part is a partition while the timeline is made.
type part struct {
	Partition
	of   *recording.Partition
	logs map[int]*Log // by node, with values instead of differences
}

func newPart(p *recording.Partition) *part {
	return &part{
		Partition: Partition{
			Name: p.Name, Topic: p.Topic, Internal: strings.HasPrefix(p.Topic, "__"),
			Replicas: []int{}, Meta: []Meta{}, Leads: [][5]int64{}, Cuts: [][4]int64{}, Starts: [][3]int64{}, Logs: []Log{},
		},
		of: p, logs: map[int]*Log{},
	}
}

// log returns the log of a replica.
func (p *part) log(node int) *Log {
	if p.logs[node] == nil {
		p.logs[node] = &Log{}
		p.Replicas = xslices.AppendNew(p.Replicas, node)
	}
	return p.logs[node]
}

func (l *Log) setEnd(at, v int64) { l.EndT, l.EndV = set(l.EndT, l.EndV, at, v) }
func (l *Log) setHW(at, v int64)  { l.HwT, l.HwV = set(l.HwT, l.HwV, at, v) }

// set adds a step to a series. Steps at the same time are joined.
func set(ts, vs []int64, at, v int64) ([]int64, []int64) {
	n := len(vs)
	if n > 0 && vs[n-1] == v {
		return ts, vs
	}
	if n > 0 && ts[n-1] == at {
		if n > 1 && vs[n-2] == v {
			return ts[:n-1], vs[:n-1]
		}
		vs[n-1] = v
		return ts, vs
	}
	return append(ts, at), append(vs, v)
}

// valueAt returns the value of a series at a time, 0 before its first step.
func valueAt(ts, vs []int64, at int64) int64 {
	i, found := slices.BinarySearch(ts, at)
	if found {
		return vs[i]
	}
	if i == 0 {
		return 0
	}
	return vs[i-1]
}

// partitions collects leaders, replicas and the ends of all logs.
func (b *builder) partitions() {
	for _, x := range b.r.Facts {
		at, n := us(x.At), b.node(x.Node)
		if n < 0 {
			continue
		}
		if q := b.parts[len(b.parts)-1]; !b.quorumFact(q, at, n, x.Fact) {
			b.partitionFact(at, n, x.Fact, x.New)
		}
	}
	b.quorumLeaders()
	for _, p := range b.parts {
		p.minISR(&b.r.Plan)
	}
}

func (b *builder) partitionFact(at int64, n int, f any, isNew bool) {
	of := func(tp view.TP) *part { return b.parts[b.ids[b.index.Named(tp)]] }
	switch f := f.(type) {
	case view.Appended:
		of(f.TP).log(n).setEnd(at, f.Last+1)
	case view.LogOpened:
		l := of(f.TP).log(n)
		l.setEnd(at, f.End)
		l.setHW(at, f.HW)
	case view.HWMoved:
		p := of(f.TP)
		p.log(n).setHW(at, f.To)
		if f.Leader && p.MinISR == 0 {
			p.MinISR = int(f.MinISR)
		}
	case view.Truncated:
		p := of(f.TP)
		l := p.log(n)
		l.setEnd(at, f.To)
		if valueAt(l.HwT, l.HwV, at) > f.To {
			l.setHW(at, f.To)
		}
		if f.End > f.To {
			p.Cuts = append(p.Cuts, [4]int64{at, int64(n), f.End, f.To})
		}
	case view.LogStartMoved:
		p := of(f.TP)
		p.Starts = append(p.Starts, [3]int64{at, int64(n), f.To})
	case view.ReplicaMoved:
		p := of(f.TP)
		p.Moves = append(p.Moves, [4]int64{at, int64(n), int64(f.From), int64(f.To)})
	case view.BecameLeader:
		p := of(f.TP)
		p.Leads = append(p.Leads, [5]int64{at, int64(n), int64(f.LeaderEpoch), f.Start, f.HW})
		p.log(n).setHW(at, f.HW)
	case view.BecameFollower:
		of(f.TP).log(n).setHW(at, f.HW)
	case view.PartitionRegistered:
		if isNew {
			b.changed(of(f.TP), at, &f)
		}
	}
}

// changed adds a committed change of a partition.
func (b *builder) changed(p *part, at int64, f *view.PartitionRegistered) {
	m := Meta{
		At: at, Leader: b.node(f.Leader), Epoch: f.LeaderEpoch, ISR: b.nodeList(f.ISR), ELR: b.nodeList(f.ELR), Adding: b.nodeList(f.Adding),
		Unclean: f.Unclean, Removed: f.Removed,
	}
	for _, n := range b.nodeList(f.Replicas) {
		p.log(n)
	}
	if now := b.nodeList(f.Replicas); !slices.Equal(now, p.replicasNow()) {
		m.Replicas = now
	}
	p.Meta = append(p.Meta, m)
}

// replicasNow returns the replicas after the last change.
func (p *part) replicasNow() []int {
	for _, m := range slices.Backward(p.Meta) {
		if m.Replicas != nil {
			return m.Replicas
		}
	}
	return nil
}

func (b *builder) nodeList(ids []int32) []int {
	out := make([]int, 0, len(ids))
	for _, id := range ids {
		if n := b.node(id); n >= 0 {
			out = append(out, n)
		}
	}
	return out
}

// quorumFact applies a fact of the metadata log, and reports whether it was one.
func (b *builder) quorumFact(q *part, at int64, n int, f any) bool {
	switch f := f.(type) {
	case view.QuorumSynced:
		q.log(n).setEnd(at, f.End)
	case view.QuorumOpened:
		q.log(n).setEnd(at, f.End)
	case view.QuorumRestored:
		q.log(n).setEnd(at, f.End)
	case view.QuorumTruncated:
		l := q.log(n)
		if end := valueAt(l.EndT, l.EndV, at); end > f.To {
			q.Cuts = append(q.Cuts, [4]int64{at, int64(n), end, f.To})
			l.setEnd(at, f.To)
		}
	case view.QuorumHW:
		q.log(n).setHW(at, f.To)
	case view.QuorumRole:
		c := b.doc.Controller
		if f.Role != "leader" || len(c) > 0 && int64(f.Epoch) <= c[len(c)-1][2] {
			return true
		}
		l := q.log(n)
		q.Leads = append(q.Leads, [5]int64{at, int64(n), int64(f.Epoch), valueAt(l.EndT, l.EndV, at), valueAt(l.HwT, l.HwV, at)})
		b.doc.Controller = append(c, [3]int64{at, int64(n), int64(f.Epoch)})
	default:
		return false
	}
	return true
}

// quorumLeaders describes the metadata log as a partition whose leader is the active controller. It has none from
// the end of the controller's process until the next election.
func (b *builder) quorumLeaders() {
	q := b.parts[len(b.parts)-1]
	slices.Sort(q.Replicas)
	var all [][3]int64
	for i, c := range b.doc.Controller {
		all = append(all, c)
		q.Meta = append(q.Meta, Meta{At: c[0], Leader: int(c[1]), Epoch: int32(c[2]), ISR: q.Replicas})
		next := b.end
		if i+1 < len(b.doc.Controller) {
			next = b.doc.Controller[i+1][0]
		}
		for _, s := range b.doc.Nodes[c[1]].Life {
			if s[1] == down && s[0] > c[0] && s[0] < next {
				q.Meta = append(q.Meta, Meta{At: s[0], Leader: -1, Epoch: int32(c[2]), ISR: []int{}})
				all = append(all, [3]int64{s[0], -1, c[2]})
				break
			}
		}
	}
	if all != nil {
		b.doc.Controller = all
	}
}

// minISR sets min.insync.replicas from the plan, if no leader has reported the effective value.
func (p *part) minISR(plan *plan.Plan) {
	if p.MinISR > 0 || p.Quorum {
		return
	}
	p.MinISR = 1
	for _, t := range plan.Topics {
		if t.Name == p.Topic {
			if v, err := strconv.Atoi(plan.Config(&t, "min.insync.replicas")); err == nil {
				p.MinISR = v
			}
		}
	}
}
