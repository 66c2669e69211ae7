package strimzi

import (
	"cmp"
	"fmt"
	"slices"

	"trial/sim/cluster/plan"
)

// zoneNames returns the names of the zones a, b, c ...: first those of the files, sorted, then "" up to the given number.
func (c *Cluster) zoneNames(zones int) []string {
	if c.composed { // only racks are zones
		zones = 1
	}
	names := slices.Clone(c.zones)
	homeless := func(p Pool) bool { return !slices.ContainsFunc(names, c.podsOf(&p).allows) }
	for len(names) < zones || len(names) == len(c.zones) && slices.ContainsFunc(c.Pools, homeless) {
		names = append(names, "")
	}
	return names
}

// allowed returns the indexes of the zones in which the pods of a pool may run.
func (c *Cluster) allowed(p *Pool, names []string) (zones []int) {
	for z, name := range names {
		if c.podsOf(p).allows(name) {
			zones = append(zones, z)
		}
	}
	return zones
}

// place gives each of the members a zone, after those that run already. A pod goes to the allowed zone with the fewest
// nodes of its roles. Pods with the least choice come first.
func (c *Cluster) place(running, members []Member, names []string) {
	if len(names) == 1 && names[0] == "" {
		return
	}
	placed := slices.Clone(running)
	var order []*Member
	for i := range members {
		order = append(order, &members[i])
	}
	slices.SortStableFunc(order, func(a, b *Member) int { return len(c.allowed(a.Pool, names)) - len(c.allowed(b.Pool, names)) })
	for _, m := range order {
		// peers counts the nodes of a zone that share a role with m. The role is given by the pools that lack it.
		peers := func(z int, lacking plan.Roles) (n int) {
			for _, o := range placed {
				if o.Zone == zoneName(z) && o.Pool.Roles != lacking && m.Pool.Roles != lacking {
					n++
				}
			}
			return n
		}
		m.Zone = zoneName(slices.MinFunc(c.allowed(m.Pool, names), func(a, b int) int {
			return cmp.Or(peers(a, plan.BrokerOnly)-peers(b, plan.BrokerOnly), peers(a, plan.ControllerOnly)-peers(b, plan.ControllerOnly))
		}))
		placed = append(placed, *m)
	}
}

// placementAssumed returns what place assumes beyond the files, or "" if they fix the zone of every pod.
func (c *Cluster) placementAssumed(zones int) string {
	names := c.zoneNames(zones)
	var free []string
	unnamed := false
	for i := range c.Pools {
		p := &c.Pools[i]
		if len(p.IDs) == 0 {
			continue
		}
		anyZone := c.podsOf(p).allows("")
		unnamed = unnamed || anyZone
		if (anyZone || len(c.allowed(p, names)) > 1) && !c.mustSpread(p) {
			free = append(free, p.Name)
		}
	}
	switch {
	case free != nil && c.composed:
		return "The containers of " + list(free) + " are spread evenly over the racks."
	case free != nil:
		return fmt.Sprintf("The pods of %s are spread evenly over the zones, of which there are %d (--zones). Nothing in the files ensures that, not even spec.kafka.rack: "+
			"use nodeAffinity, or topologySpreadConstraints with maxSkew 1 and DoNotSchedule that select the pods of one role.", list(free), len(names))
	case unnamed:
		return fmt.Sprintf("Kubernetes has machines for the pods in %d zones (--zones).", len(names))
	}
	return ""
}

// mustSpread reports whether a constraint of the pool selects exactly the pods with its roles. One that also counts other
// pods is met when two of three controllers share a zone.
func (c *Cluster) mustSpread(p *Pool) bool {
	return slices.ContainsFunc(c.podsOf(p).spread, func(s selector) bool {
		return !slices.ContainsFunc(c.Pools, func(o Pool) bool { return len(o.IDs) > 0 && c.podsOf(&o).selectedBy(s) != (o.Roles == p.Roles) })
	})
}

// onOwnMachines reports whether the files keep any two pods on different machines.
func (c *Cluster) onOwnMachines() bool {
	names := c.zoneNames(len(c.zones) + 1)
	for i := range c.Pools {
		for k := range c.Pools[:i+1] {
			p, o := &c.Pools[i], &c.Pools[k]
			if len(p.IDs) == 0 || len(o.IDs) == 0 || p == o && len(p.IDs) == 1 {
				continue
			}
			a, b := c.podsOf(p), c.podsOf(o)
			shared := slices.ContainsFunc(names, func(z string) bool { return a.allows(z) && b.allows(z) })
			if shared && !slices.ContainsFunc(a.apart, b.selectedBy) && !slices.ContainsFunc(b.apart, a.selectedBy) {
				return false
			}
		}
	}
	return true
}
