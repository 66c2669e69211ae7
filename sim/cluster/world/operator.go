package world

import (
	"cmp"
	"fmt"
	"slices"

	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// Operator makes the planned changes of a cluster: it changes configs at their time, and moves all
// replicas off brokers that leave. Strimzi does not remove a broker that has replicas. In a real
// cluster, Cruise Control or an administrator moves them.
type Operator struct {
	w        *Cluster
	h        engine.Host
	admin    *client.Admin
	timer    engine.Timer
	next     int  // index of the next update
	busy     bool // a request is pending
	ended    bool
	creating map[string]bool // topics whose creation it has requested
	StopNode func(id int32)
	Left     []int32 // nodes that have left the cluster
}

const operatorEvery = 500 * clock.Millisecond

func (o *Operator) needed() bool {
	return len(o.w.Plan.Updates) > 0 || o.w.Plan.TopicsChange() || slices.ContainsFunc(o.w.Plan.Nodes, func(n plan.Node) bool { return n.Until > 0 })
}

// begin is called after all topics have been created.
func (o *Operator) begin(h engine.Host, admin *client.Admin) {
	if !o.needed() {
		return
	}
	o.h, o.admin, o.creating = h, admin, map[string]bool{}
	o.timer.Fire = o.startNext
	o.startNext()
}

// startNext starts the next change that is due. Only one is in progress at a time.
func (o *Operator) startNext() {
	if o.ended {
		return
	}
	if !o.busy {
		switch p := o.w.Plan; {
		case o.next < len(p.Updates) && p.Updates[o.next].At <= o.h.Now():
			o.update(&p.Updates[o.next])
		case o.changeTopics():
		default:
			o.moveReplicas()
		}
	}
	o.h.SetTimer(&o.timer, o.h.Now().Add(operatorEvery))
}

// request adds an admin request of the operator to the history, as Cluster.recorded does.
func (o *Operator) request(why string, then func(ok bool)) func(client.AdminReply) {
	o.busy = true
	return o.w.recorded(o.h, why, func(ok bool) {
		o.busy = false
		then(ok)
	})
}

// recorded adds an admin request of a node to the history. The returned function adds its result and calls then.
func (w *Cluster) recorded(h engine.Host, why string, then func(ok bool)) func(client.AdminReply) {
	record := workload.Recorder{Host: h, Log: w.History}.AdminRequest(why)
	return func(r client.AdminReply) {
		record(r)
		then(r.Err == nil)
	}
}

func (o *Operator) update(u *plan.Update) {
	if u.Topic != "" {
		o.updateTopic(u)
		return
	}
	if configs.Dynamic(u.Key) == nil {
		o.next++ // not a dynamic config: nodes read it when they start
		return
	}
	change := []client.ConfigChange{{Name: u.Key, Value: u.Value, Delete: u.Value == ""}}
	o.admin.AlterConfigs(client.ResourceBroker, "", change, o.request("set "+u.Key+" of all brokers", func(ok bool) {
		if ok {
			o.next++
		}
	}))
}

// moveReplicas moves one replica off a node that leaves. If a node has no replicas any more, empty stops
// it.
func (o *Operator) moveReplicas() {
	im := o.w.NewestImage()
	for i := range o.w.Plan.Nodes {
		n := &o.w.Plan.Nodes[i]
		if n.Until == 0 || n.Until > o.h.Now() || o.hasLeft(n.ID) {
			continue
		}
		has := false
		for _, t := range im.Topics() {
			for id, p := range t.Partitions {
				if !slices.Contains(p.Replicas, n.ID) {
					continue
				}
				has = true
				if to := o.replaceLeaving(im, p); !p.Reassigning() && to != nil {
					why := fmt.Sprintf("move %s-%d to the brokers %v", t.Name, id, to)
					o.admin.Reassign(t.Name, int32(id), to, o.request(why, func(bool) {}))
					return
				}
			}
		}
		if !has && im.Offset() > 0 {
			o.Left = append(o.Left, n.ID)
			o.StopNode(n.ID)
		}
	}
}

// hasLeft reports whether a node has left the cluster.
func (o *Operator) hasLeft(id int32) bool { return slices.Contains(o.Left, id) }

// End stops all further changes. It returns the nodes that should have left by now.
func (o *Operator) End() (stayed []string) {
	o.ended = true
	for _, n := range o.w.Plan.Nodes {
		if n.Until > 0 && !o.hasLeft(n.ID) {
			stayed = append(stayed, plan.NodeName(n.ID))
		}
	}
	return stayed
}

// replaceLeaving replaces replicas on nodes that leave. It prefers brokers in racks without another
// replica, then those with the fewest replicas. It returns nil if there are too few brokers.
func (o *Operator) replaceLeaving(im *image.Image, p *image.Partition) []int32 {
	stays := func(id int32) bool { return o.w.Plan.Node(id).Until == 0 }
	load := map[int32]int{}
	for _, t := range im.Topics() {
		for _, q := range t.Partitions {
			for _, r := range q.Replicas {
				load[r]++
			}
		}
	}
	to := slices.Clone(p.Replicas)
	for i, r := range to {
		if stays(r) {
			continue
		}
		crowded := func(id int32) int { // 1: its rack has another replica
			rack := o.w.Plan.Node(id).Rack
			if rack != "" && slices.ContainsFunc(to, func(x int32) bool { return x != r && o.w.Plan.Node(x).Rack == rack }) {
				return 1
			}
			return 0
		}
		free := xslices.Filter(o.w.Plan.Hosts(), func(id int32) bool { return stays(id) && !slices.Contains(to, id) && im.Broker(id).Active() })
		if len(free) == 0 {
			return nil
		}
		to[i] = slices.MinFunc(free, func(a, b int32) int {
			return cmp.Or(cmp.Compare(crowded(a), crowded(b)), cmp.Compare(load[a], load[b]), cmp.Compare(a, b))
		})
	}
	return to
}
