package linux

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"trial/engine"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// brokerAliases are names that reach any broker. Compose files and their services often use them.
var brokerAliases = []string{"kafka", "broker"}

// anyBroker is the address of brokerAliases.
var anyBroker = netip.AddrFrom4([4]byte{10, 0, 255, 1})

// IPOf returns the address of a node.
func IPOf(id engine.NodeID) netip.Addr { return plan.NodeIP(int32(id)) }

func (w *World) hostNames() []string {
	if w.host != nil {
		return plan.LogNames(w.cluster.Plan)
	}
	return slices.Concat(w.brokers, run.GuestsOf(w.live.Stage()))
}

func (w *World) ip(host string) netip.Addr { return IPOf(w.live.Stage().NodeID(host)) }

// Host returns the node with an address, or "".
func (w *World) Host(ip netip.Addr) string {
	for _, name := range w.hostNames() {
		if w.ip(name) == ip {
			return name
		}
	}
	return ""
}

// hosts returns the lines of /etc/hosts. The name of a service stands for all its machines.
func (w *World) hosts() string {
	var b strings.Builder
	hidden := func(name string) bool {
		return slices.ContainsFunc(w.aliases, func(a alias) bool { return a.name == name })
	}
	for _, name := range slices.DeleteFunc(w.hostNames(), hidden) {
		fmt.Fprintln(&b, w.ip(name), name)
	}
	for _, s := range w.services {
		for _, m := range s.machines {
			if m.name != s.Name && !hidden(s.Name) {
				fmt.Fprintln(&b, w.ip(m.name), s.Name)
			}
		}
	}
	if names := slices.DeleteFunc(slices.Clone(brokerAliases), hidden); len(names) > 0 && w.host == nil {
		fmt.Fprintln(&b, anyBroker, strings.Join(names, " "))
	}
	for _, a := range w.aliases {
		for _, ip := range w.addresses(a.target) {
			fmt.Fprintln(&b, ip, a.name)
		}
	}
	return b.String()
}

// runningBroker returns the address of the first broker that runs.
func (w *World) runningBroker() string {
	addrs := w.live.Addrs()
	for _, addr := range addrs {
		if host, _, _ := strings.Cut(addr, ":"); w.live.Stage().Up(host) && !w.live.Stage().Paused(host) && !w.isCutOff(host) {
			return addr
		}
	}
	return addrs[0]
}

// isCutOff reports whether no node reaches a broker.
func (w *World) isCutOff(broker string) bool {
	cut := w.live.Stage().Unreachable(broker)
	return !slices.ContainsFunc(w.nodes, func(n *Node) bool { return !slices.Contains(cut, n.name) })
}
