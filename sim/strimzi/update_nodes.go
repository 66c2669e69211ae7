package strimzi

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// poolNamed returns a pool of the cluster, or nil.
func (c *Cluster) poolNamed(name string) *Pool {
	if i := slices.IndexFunc(c.Pools, func(p Pool) bool { return p.Name == name }); i >= 0 {
		return &c.Pools[i]
	}
	return nil
}

const fixedControllers = "KafkaNodePool %s: it has controllers, whose number cannot be changed while the cluster runs"

// compareRemoved finds the brokers that the new files do not have, and what Strimzi does with them
// (KafkaClusterCreator.brokerRemovalCheck).
func (ch *Change) compareRemoved(c, to *Cluster, zones int, refuse func(string, ...any)) {
	for i := range c.Pools {
		was, will := &c.Pools[i], to.poolNamed(c.Pools[i].Name)
		leaving := was.IDs
		if will != nil {
			leaving = removedIDs(was.IDs, len(will.IDs), to.podsOf(will).removes)
		}
		if len(leaving) > 0 && was.Roles != plan.BrokerOnly {
			refuse(fixedControllers, was.Name)
			continue
		}
		for _, m := range c.Members(zones) {
			switch {
			case !slices.Contains(leaving, m.Node):
			case will == nil || to.skipsCheck: // Kubernetes deletes the pods of a deleted pool, which owns them
				ch.Removed, ch.deleted = append(ch.Removed, m), append(ch.deleted, m)
			case slices.Contains(to.autoRebalance, "remove-brokers"):
				ch.Removed = append(ch.Removed, m)
			default:
				ch.kept = append(ch.kept, m)
			}
		}
	}
}

// removedIDs returns the nodes that leave a pool: those of its annotation, then the highest ones (NodeIdAssignor).
func removedIDs(ids []int32, stay int, first []int32) (out []int32) {
	highest := slices.Sorted(slices.Values(ids))
	slices.Reverse(highest)
	for _, id := range slices.Concat(first, highest) {
		if len(ids)-len(out) > stay && slices.Contains(ids, id) && !slices.Contains(out, id) {
			out = append(out, id)
		}
	}
	return out
}

// compareAdded finds new brokers, and changes of pools that are not possible.
func (ch *Change) compareAdded(c, to *Cluster, zones int, refuse func(string, ...any)) {
	members := c.Members(zones)
	taken := map[int32]bool{}
	for _, m := range members {
		taken[m.Node] = true
	}
	for i := range to.Pools {
		will, has := &to.Pools[i], 0
		if was := c.poolNamed(will.Name); was != nil && len(was.IDs) > 0 {
			has = len(was.IDs)
			if was.Roles != will.Roles {
				refuse("KafkaNodePool %s: roles of nodes cannot be changed in a simulated cluster", will.Name)
			}
			if !slices.Equal(was.Storage, will.Storage) {
				refuse("KafkaNodePool %s: the operator does not change the type of volumes, and their number cannot be changed in a simulated cluster", will.Name)
			}
			if c.podsOf(was).shrinksTo(to.podsOf(will)) {
				refuse("KafkaNodePool %s: the operator does not make persistent volumes smaller", will.Name)
			}
		}
		if len(will.IDs) > has && will.Roles != plan.BrokerOnly {
			refuse(fixedControllers, will.Name)
			continue
		}
		for range len(will.IDs) - has {
			id := nextID(taken, to.podsOf(will).wants)
			ch.Added = append(ch.Added, Member{ID: int32(len(members) + len(ch.Added) + 1), Node: id, Pod: c.podName(will, id), Pool: will})
		}
	}
	names := c.zoneNames(zones)
	for _, name := range without(to.zones, names) {
		if i := slices.Index(names, ""); i >= 0 {
			names[i] = name
		} else {
			names = append(names, name)
		}
	}
	if slices.ContainsFunc(ch.Added, func(m Member) bool { return to.allowed(m.Pool, names) == nil }) {
		names = append(names, "")
	}
	to.place(members, ch.Added, names)
	if total := len(members) + len(ch.Added); total > plan.MaxBrokers || len(names) > MaxZones {
		refuse("the cluster would have %d nodes in %d zones; at most %d in %d can be simulated", total, len(names), plan.MaxBrokers, MaxZones)
	}
}

// shrinksTo reports whether a persistent volume is smaller in the other pods.
func (x *pods) shrinksTo(other *pods) bool {
	return slices.ContainsFunc(x.volumes, func(was volume) bool {
		return was.storage == plan.Persistent &&
			slices.ContainsFunc(other.volumes, func(will volume) bool { return will.id == was.id && will.size > 0 && will.size < was.size })
	})
}

// given is a field of the Kafka resource or of a pool whose changes Update finds by its text.
type given struct {
	pool, path, text string // pool is "" for the Kafka resource
	rule             *rule
}

// name returns the path below spec.kafka, or below the spec of a pool.
func (g *given) name() string {
	return strings.TrimPrefix(strings.TrimPrefix(g.path, "spec."), "kafka.")
}

// givenTo returns the fields that apply to the pods of a pool.
func (c *Cluster) givenTo(p *Pool) []given {
	return slices.DeleteFunc(slices.Clone(c.given), func(g given) bool {
		replaced := slices.ContainsFunc(c.podsOf(p).own, func(own string) bool { return strings.HasPrefix(g.name()+".", own+".") })
		return g.pool != p.Name && (g.pool != "" || replaced)
	})
}

// compareGiven finds the other changed fields, and the pools whose pods are replaced because of them.
func (ch *Change) compareGiven(c, to *Cluster) {
	var changed []given
	pools := map[string][]string{}
	for i := range c.Pools {
		was, will := &c.Pools[i], to.poolNamed(c.Pools[i].Name)
		if will == nil || len(was.IDs) == 0 {
			continue
		}
		both, count := slices.Concat(to.givenTo(will), c.givenTo(was)), map[[2]string]int{}
		for _, g := range both {
			count[[2]string{g.name(), g.text}]++
		}
		for _, g := range both {
			name := g.name()
			if count[[2]string{name, g.text}] > 1 || slices.Contains(pools[name], was.Name) {
				continue
			}
			if pools[name] = append(pools[name], was.Name); len(pools[name]) == 1 {
				changed = append(changed, g)
			}
		}
	}
	for _, g := range changed {
		if g.rule.change != restart || g.name() == "resources" && to.resizes {
			ch.others = append(ch.others, g.path+" changes: no restart")
			continue
		}
		ch.others = append(ch.others, fmt.Sprintf("%s changes: the pods of %s are restarted", g.path, list(pools[g.name()])))
		ch.restarted = append(ch.restarted, pools[g.name()]...)
		ch.assumed = append(ch.assumed, assumption{&newPods, g.path})
	}
	if c.cruiseControl != to.cruiseControl { // its metrics reporter runs in the brokers
		ch.others, ch.Rolls = append(ch.others, "spec.cruiseControl is added or removed: the nodes are restarted"), true
	}
}

// nodeLines describes what happens to brokers.
func (ch *Change) nodeLines() (out []string) {
	for _, m := range ch.kept {
		out = append(out, fmt.Sprintf("n%d, %s, stays: Strimzi reverts the scale-down of a broker that has replicas", m.ID, m.Pod))
	}
	for _, m := range ch.Removed {
		how := "is removed after Cruise Control has moved its replicas to other brokers"
		if slices.Contains(ch.deleted, m) {
			how = "is deleted with its replicas on it: Strimzi does not check a deleted pool, or with strimzi.io/skip-broker-scaledown-check"
		}
		out = append(out, fmt.Sprintf("n%d, %s, %s", m.ID, m.Pod, how))
	}
	for _, m := range ch.Added {
		how := "existing partitions do not move to it automatically"
		if slices.Contains(ch.to.autoRebalance, "add-brokers") {
			how = "Cruise Control then moves partitions to it"
		}
		out = append(out, fmt.Sprintf("n%d is added, %s; %s", m.ID, m.Pod, how))
	}
	return out
}

// putNodes adds the changes of nodes to a plan, and sets its duration.
func (ch *Change) putNodes(c *Cluster, p *plan.Plan, at clock.Instant, members []Member) {
	roll := faults.Fault{At: at, Action: faults.Roll, For: c.away()}
	for _, name := range p.RollOrder() {
		m := members[slices.Index(p.BrokerNames(), name)]
		leaves := slices.ContainsFunc(ch.Removed, func(o Member) bool { return o.ID == m.ID })
		if ch.Rolls && !leaves && (ch.restarted == nil || slices.Contains(ch.restarted, m.Pool.Name)) {
			roll.Left = append(roll.Left, faults.Target{Node: name})
		}
	}
	gone := faults.Fault{At: at, Action: faults.Replace}
	for _, m := range ch.Removed {
		n := &p.Nodes[m.ID-1]
		if !slices.Contains(ch.deleted, m) {
			n.Until, roll.At = at, at.Add(settleSpan) // brokers are emptied before they are removed and before the others restart
			continue
		}
		gone.Left = append(gone.Left, faults.Target{Node: plan.NodeName(m.ID)})
		if volumes := c.podsOf(m.Pool).volumes; slices.ContainsFunc(volumes, func(v volume) bool { return v.deleted }) {
			n.Storage = nil
			for _, v := range volumes {
				n.Storage = append(n.Storage, map[bool]string{false: v.storage, true: plan.Ephemeral}[v.deleted])
			}
		}
	}
	for _, m := range ch.Added {
		n := ch.to.node(&m)
		n.From = at
		p.Nodes = append(p.Nodes, n)
		p.Brokers++
	}
	p.For = (clock.Duration(roll.At) + clock.Duration(1+len(roll.Left))*(c.away()+settleSpan)) / clock.Second * clock.Second
	gone.For = p.For - clock.Duration(at) - clock.Second // the final read needs all nodes
	for _, f := range []faults.Fault{gone, roll} {
		if len(f.Left) > 0 {
			p.Faults = append(p.Faults, f)
		}
	}
}

// whyIncomplete explains a scale-down that leaves the cluster in another state than the files describe; "" if there is none.
func (ch *Change) whyIncomplete(r *run.Result) string {
	if ch == nil {
		return ""
	}
	hosted := func(members []Member) (names, partitions []string) {
		for _, m := range members {
			names = append(names, m.Pod)
		}
		for _, o := range slices.Concat(r.Outages, r.Commits) {
			if o.State != nil && slices.ContainsFunc(members, func(m Member) bool { return slices.Contains(o.State.Replicas, m.ID) }) {
				partitions = append(partitions, plan.PartitionName(o.Topic, o.Partition))
			}
		}
		return names, partitions
	}
	var why []string
	if names, partitions := hosted(ch.deleted); partitions != nil {
		why = append(why, fmt.Sprintf("the replicas of %s on %s stay offline until an administrator reassigns them, so these partitions survive fewer failures", some(partitions), list(names)))
	}
	if names, partitions := hosted(ch.kept); partitions != nil {
		why = append(why, fmt.Sprintf("Strimzi reverts the scale-down (ScaleDownPreventionCheck), because replicas of %s are on %s: "+
			"reassign them first, or add the mode remove-brokers to spec.cruiseControl.autoRebalance", some(partitions), list(names)))
	}
	return strings.Join(why, "; ")
}

// scope returns the kinds of questions to which the update belongs.
func (ch *Change) scope() scope {
	s := updated
	if ch.Rolls || len(ch.deleted) > 0 {
		s |= podStops
	}
	if len(ch.Removed) > len(ch.deleted) || len(ch.Added) > 0 && slices.Contains(ch.to.autoRebalance, "add-brokers") {
		s |= rebalanced
	}
	return s
}
