package run

import (
	"cmp"
	"slices"
	"strings"

	"trial/checks/liveness"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// A partial minority keeps running, but loses one link or one class of requests. Its nodes are the two ends of the link,
// the brokers whose requests are held, or one group member.

// chooseLink returns the ends of the first link of the plan's minority that Kafka can do without, or why there is none.
func (r *run) chooseLink() (ends []int32, why string) {
	resolve := func(side []faults.Target) (ids []int32) {
		for _, t := range side {
			names, err := r.inj.Find(t.String(), nil)
			if err != nil {
				why = cmp.Or(why, err.Error())
			}
			ids = append(ids, xslices.Map(names, func(name string) int32 { return int32(r.NodeID(name)) })...)
		}
		return ids
	}
	nodes, peers := resolve(r.Plan.Minority.Nodes), resolve(r.Plan.Minority.Peers)
	for _, from := range nodes {
		for _, to := range peers {
			if from == to {
				continue
			}
			needed := r.needs([]int32{from, to})
			if needed == "" {
				return []int32{from, to}, ""
			}
			why = cmp.Or(why, needed)
		}
	}
	return nil, cmp.Or(why, "the two sides are the same node")
}

// needs returns why Kafka need not make progress while the plan's minority affects these nodes, or "" if it must.
func (r *run) needs(nodes []int32) (why string) {
	controller, _ := r.Target().ActiveController()
	switch {
	case plan.ImpairedMember(r.Plan) >= 0:
		return ""
	case len(r.Plan.Minority.Peers) == 0:
		return r.Needs(nodes)
	case slices.ContainsFunc(r.Plan.Clients, func(c plan.Client) bool { return c.TxnID != 0 }):
		return "a transaction coordinator must reach the leader of each partition"
	case slices.Contains(xslices.Map(nodes, plan.NodeName), controller):
		return "a broker that can't reach the active controller keeps serving stale metadata"
	}
	return cmp.Or(r.Needs(nodes[:1]), r.Needs(nodes[1:])) // each end leaves the ISRs of the other one
}

func (r *run) nodeNames(nodes []int32) []string {
	return xslices.Map(nodes, func(id int32) string { return r.NodeName(engine.NodeID(id)) })
}

// partialOutageOf describes a partial minority for the checker.
func (r *run) partialOutageOf(nodes []int32) liveness.Outage {
	m, names := r.Plan.Minority, r.nodeNames(nodes)
	o := r.outageOf(nil)
	peer := "any broker"
	if plan.ImpairedMember(r.Plan) >= 0 {
		o.Member = nodes[0]
	} else if m.Action == faults.Cut {
		peer = names[1]
	}
	switch {
	case m.Action == faults.Hold:
		o.Text = "the " + m.Class + " requests of " + strings.Join(names, " and ") + " are held"
	case m.OneWay:
		o.Text = "no packet of " + names[0] + " reaches " + peer
	default:
		o.Text = names[0] + " can't reach " + peer
	}
	blocked := r.watch.findBlocked()
	for i, c := range r.Plan.Clients {
		id := int32(world.FirstClientID) + int32(i)
		if slices.Contains(o.Writers, id) && c.Acks < 0 && c.TxnID == 0 {
			o.Durable = append(o.Durable, id)
		}
		rewinds := c.SessionMs+c.SeekMs > 0 && (c.UntilMs == 0 || int64(c.UntilMs) > r.Now().Ms())
		if c.Role == workload.Consumer && !rewinds && !blocked.has(id) {
			o.Readers = append(o.Readers, id)
		}
		if c.Rack != 0 {
			o.FollowerAge = max(o.FollowerAge, cmp.Or(clock.Ms(int64(c.MetadataAgeMs)), defaultMetadataAge))
		}
	}
	return o
}

// impair injects the fault of a partial minority, and returns the function that ends it.
func (r *run) impair(nodes []int32) (end func()) {
	m, names := r.Plan.Minority, r.nodeNames(nodes)
	r.manualFaults++
	if m.Action == faults.Hold { // the hold of a schedule delays by a fixed time, but this one must end on demand
		held, _ := r.Target().Capture(names, m.Class, nil)
		return func() {
			if held.Release("") == 0 {
				r.skipMinority("no such request was sent")
			}
		}
	}
	f := faults.Fault{At: r.Now(), Action: faults.Cut, Left: []faults.Target{{Node: names[0]}}, Right: m.Peers, OneWay: m.OneWay, For: plan.MaxFor}
	if len(names) > 1 {
		f.Right = []faults.Target{{Node: names[1]}}
	}
	inj := faults.Apply(r.Target(), nil, nil, nil)
	inj.Strike(f)
	return inj.Heal
}
