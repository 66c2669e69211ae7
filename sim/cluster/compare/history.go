package compare

import (
	"fmt"
	"slices"
	"strings"

	"trial/checks"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// history is a partition in one run, until the end of the fault phase. Then all faults end at once, and brokers race.
type history struct {
	states []State
	nodes  []NodeEvent
	endMs  int64
}

func (o *Observed) history(p *plan.Plan, name string) history {
	h := history{nodes: o.Nodes, endMs: p.For.Ms()}
	if seen := o.Partition(name); seen != nil {
		h.states = xslices.Filter(seen.States, func(s State) bool { return s.Ms < h.endMs })
	}
	return h
}

// until returns the time at which state i ends.
func (h history) until(i int) int64 {
	if i+1 < len(h.states) {
		return h.states[i+1].Ms
	}
	return h.endMs
}

// first returns the time of a node's first event of these kinds in [from, to].
func (h history) first(node int32, from, to int64, kinds ...string) (ms int64, found bool) {
	e := xslices.Find(h.nodes, func(e *NodeEvent) bool {
		return e.Node == node && from <= e.Ms && e.Ms <= to && slices.Contains(kinds, e.What)
	})
	if e == nil {
		return 0, false
	}
	return e.Ms, true
}

// election is a change of the leader.
type election struct {
	ms     int64
	leader int32
	how    string
}

// How a leader was elected.
const (
	fromISR   = "from the ISR"
	fromELR   = "from the ELR"
	uncleanly = "uncleanly" // includes the last known leader
)

// elected returns the election with which state i begins, if any.
func (h history) elected(i int) (e election, ok bool) {
	if i == 0 {
		return e, false
	}
	was, now := &h.states[i-1], &h.states[i]
	e = election{now.Ms, now.Leader, uncleanly}
	// One record can add the last new replica to the ISR, complete the reassignment, and elect that replica.
	moved := was.Leader >= 0 && len(now.Replicas) < len(was.Replicas) && slices.Equal(now.Replicas, was.Replicas[:len(now.Replicas)])
	switch {
	case slices.Contains(was.ISR, now.Leader) || moved:
		e.how = fromISR
	case slices.Contains(was.ELR, now.Leader):
		e.how = fromELR
	}
	return e, now.Leader >= 0 && now.Leader != was.Leader
}

func (h history) elections() (list []election) {
	for i := range h.states {
		if e, ok := h.elected(i); ok {
			list = append(list, e)
		}
	}
	return list
}

var (
	losesData = []string{checks.PowerFail.String(), checks.Wipe.String()}
	crashes   = append([]string{checks.Kill.String()}, losesData...)
)

// period is a time without a running leader, or without an owner.
type period struct{ from, to int64 }

// leaderless returns the periods from the crash or removal of a leader to the next election.
func (h history) leaderless() (list []period) {
	open := false
	for i, s := range h.states {
		if _, ok := h.elected(i); ok && open {
			list[len(list)-1].to, open = s.Ms, false
		}
		from, crashed := h.first(s.Leader, s.Ms, h.until(i), crashes...)
		if s.Leader < 0 {
			from = s.Ms
		}
		if !open && (crashed || s.Leader < 0) {
			list, open = append(list, period{from, h.endMs}), true
		}
	}
	return list
}

// atRisk reports whether a broker was elected that may lack acknowledged records: after an unclean election of another
// broker than the last leader, or if it has lost unsynced data or its replica since it last copied a leader's log.
// Whether records are then really lost depends on luck, such as the writes that a power failure tore.
func (h history) atRisk() bool {
	if len(h.states) == 0 {
		return false
	}
	last, copied := h.states[0].Leader, map[int32]int64{}
	for i, s := range h.states {
		e, elected := h.elected(i)
		for _, id := range s.ISR {
			if i > 0 && !slices.Contains(h.states[i-1].ISR, id) && (id != s.Leader || e.how == fromISR) {
				copied[id] = s.Ms
			}
		}
		if elected {
			removed := slices.ContainsFunc(h.states[:i], func(was State) bool { return was.Ms > copied[e.leader] && !slices.Contains(was.Replicas, e.leader) })
			if _, lost := h.first(e.leader, copied[e.leader], e.ms, losesData...); lost || removed || e.how == uncleanly && e.leader != last {
				return true
			}
			last = e.leader
		}
	}
	return false
}

// lagged reports whether state i begins because the leader has dropped a follower that the controller hasn't fenced.
func (h history) lagged(i int) bool {
	if i == 0 || i >= len(h.states) || !slices.Equal(h.states[i-1].Replicas, h.states[i].Replicas) {
		return false
	}
	now := &h.states[i]
	return slices.ContainsFunc(h.states[i-1].ISR, func(id int32) bool {
		_, byController := h.first(id, now.Ms, now.Ms, fenced, stopping)
		return !byController && !slices.Contains(now.ISR, id)
	})
}

func (s *State) equal(o *State) bool {
	return s.Leader == o.Leader && slices.Equal(s.Replicas, o.Replicas) && slices.Equal(s.ISR, o.ISR) && slices.Equal(s.ELR, o.ELR)
}

func (s *State) text() string {
	set := func(ids []int32) string { return "{" + strings.Join(xslices.Map(ids, plan.NodeName), ", ") + "}" }
	leader := "no leader"
	if s.Leader >= 0 {
		leader = "leader " + plan.NodeName(s.Leader)
	}
	return fmt.Sprintf("%s, ISR %s, ELR %s, replicas %v", leader, set(s.ISR), set(s.ELR), plan.Assignment{s.Replicas})
}

// AtRisk returns the partitions whose acknowledged records were at risk in a run of p.
func (o *Observed) AtRisk(p *plan.Plan) []string {
	return xslices.Filter(o.names(), func(name string) bool { return o.history(p, name).atRisk() })
}

// Elections counts the elections in a run of p, and the unclean ones among them.
func (o *Observed) Elections(p *plan.Plan) (all, unclean int) {
	for _, name := range o.names() {
		list := o.history(p, name).elections()
		all, unclean = all+len(list), unclean+xslices.Count(list, func(e election) bool { return e.how == uncleanly })
	}
	return all, unclean
}

func (o *Observed) names() []string {
	return xslices.Map(o.Partitions, func(p Partition) string { return p.Name })
}
