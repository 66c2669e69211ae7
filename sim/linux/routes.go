package linux

import (
	"fmt"
	"net/netip"
	"slices"

	"trial/sim/linux/supervisor"
)

// Targets of aliases and routes, beside nodes and services. No host can have these names.
const (
	// Cluster is any broker, at any port.
	Cluster = "(cluster)"
	// Localhost has the published ports.
	Localhost = "(localhost)"
	// Nowhere is an address without a route.
	Nowhere = "(nowhere)"
)

var specialAddresses = map[string]netip.Addr{
	Cluster: anyBroker, Localhost: netip.AddrFrom4([4]byte{10, 0, 255, 2}), Nowhere: netip.AddrFrom4([4]byte{10, 0, 255, 3}),
}

// Endpoint is a port of a node, a service, or a target such as Cluster.
type Endpoint struct {
	Host string
	Port uint16
}

type alias struct{ name, target string }

// Alias gives a target further host names in virtual time. They hide other hosts with these names.
func (w *World) Alias(target string, names ...string) {
	for _, name := range names {
		if a := (alias{name, target}); !slices.Contains(w.aliases, a) {
			w.aliases = append(w.aliases, a)
		}
	}
}

// SetDomains lets later machines also resolve each name with one of these domains after it, in virtual time.
func (w *World) SetDomains(domains []string) { w.domains = domains }

// Route passes the connections for one endpoint to another one, in virtual time.
func (w *World) Route(from, to Endpoint) { w.routes[from] = to }

// Publish makes localhost reach a port of a node, on machines that do not listen there themselves.
func (w *World) Publish(port uint16, node string) {
	w.Route(Endpoint{Localhost, port}, Endpoint{node, port})
}

func (w *World) service(name string) *Service {
	if i := slices.IndexFunc(w.services, func(s *Service) bool { return s.Name == name }); i >= 0 {
		return w.services[i]
	}
	return nil
}

// addresses returns those of the target of an alias.
func (w *World) addresses(target string) (list []netip.Addr) {
	if ip, special := specialAddresses[target]; special {
		return []netip.Addr{ip}
	}
	s := w.service(target)
	if s == nil {
		return []netip.Addr{w.ip(target)}
	}
	for _, m := range s.machines {
		list = append(list, w.ip(m.name))
	}
	return list
}

// kafkaPort is the port at which localhost reaches the cluster.
const kafkaPort = 9092

// Dial implements supervisor.Network.
func (n *Node) Dial(from, to netip.AddrPort, p supervisor.Peer) supervisor.Conn {
	asked := Endpoint{n.hostAt(to.Addr()), to.Port()}
	end, source := n.w.route(asked), n.name
	switch s := n.w.service(end.Host); {
	case end.Host == Cluster:
		fixed := &n.w.Fixed
		fixed.Localhost, fixed.Alias = fixed.Localhost || asked.Host == Localhost, fixed.Alias || asked.Host != Localhost
		return n.Connect(n.w.runningBroker(), p)
	case asked.Host == Localhost && s != nil:
		end.Host, source = n.task.pick(s).name, "localhost"
	case end.Host == "" || end.Host == Localhost || end.Host == n.name:
		return nil
	}
	return n.connect(fmt.Sprint(source, ":", from.Port()), n.balance(end), p)
}

// balance returns the address for a connection. In place of a withdrawn machine, another service reaches an available one, as through
// a Service of Kubernetes. If there is none, it gets port 0, at which nothing listens.
func (n *Node) balance(end Endpoint) string {
	i := slices.IndexFunc(n.w.nodes, func(x *Node) bool { return x.name == end.Host })
	if i >= 0 && n.machine != nil {
		if m := n.w.nodes[i].machine; m != nil && m.Service != n.machine.Service && m.Withdrawn() {
			m = m.Service.Pick(n.w.links)
			end.Host = m.name
			if m.Withdrawn() {
				end.Port = 0
			}
		}
	}
	return fmt.Sprint(end.Host, ":", end.Port)
}

// hostAt returns the node or the special target that has an address for n, or "".
func (n *Node) hostAt(ip netip.Addr) string {
	contained := n.machine != nil && n.machine.Service.OwnLocalhost
	switch {
	case (ip.IsLoopback() || ip.IsUnspecified()) && !contained, ip == specialAddresses[Localhost]:
		return Localhost
	case ip == anyBroker:
		return Cluster
	}
	return n.w.Host(ip)
}

// route returns the end of a connection. Like a port that Compose publishes, the port of a service is at localhost.
func (w *World) route(asked Endpoint) Endpoint {
	to, routed := w.routes[asked]
	local := asked.Host == Localhost
	i := slices.IndexFunc(w.services, func(s *Service) bool { return s.Port == int(asked.Port) && !(routed && s.OwnLocalhost) })
	switch {
	case local && i >= 0:
		return Endpoint{w.services[i].Name, asked.Port}
	case routed:
		return to
	case local && w.AtLocalhost != nil && w.AtLocalhost(asked.Port) != "":
		return Endpoint{w.AtLocalhost(asked.Port), asked.Port}
	case local && asked.Port == kafkaPort:
		return Endpoint{Host: Cluster}
	}
	return asked
}
