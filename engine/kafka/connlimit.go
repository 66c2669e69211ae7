package kafka

import (
	"strconv"
	"strings"

	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
)

// origin is a host that connects to a node. The broker and the controller of a node count
// their connections separately, like Kafka's two socket servers.
type origin struct {
	server engine.ListenerID // see serverOf
	host   string
}

func originOf(l engine.ListenerID, peer string) origin {
	host := peer[:max(strings.LastIndexByte(peer, ':'), 0)]
	return origin{serverOf(l), strings.Trim(host, "[]")}
}

// serverOf returns the first listener of the broker, or that of the controller.
func serverOf(l engine.ListenerID) engine.ListenerID {
	if l == controllerListener {
		return l
	}
	return clientListener
}

// The limits for connections. Each applies to the whole broker, and to each listener. A listener may have its own.
const (
	maxConnections = "max.connections"
	creationRate   = "max.connection.creation.rate"
)

// listenerLimit returns a limit of a listener (ConnectionQuotas.ListenerConnectionQuota).
func (b *Broker) listenerLimit(l engine.ListenerID, base string) int64 {
	name := "listener.name." + strings.ToLower(b.listeners[l].Name) + "." + base
	v, ok := b.image.Config(image.ResourceBroker, image.BrokerResource(b.cfg.NodeID), name)
	if !ok {
		v, ok = b.image.Config(image.ResourceBroker, "", name)
	}
	if !ok {
		v, ok = b.static[name]
	}
	if ok {
		if n, err := strconv.ParseInt(strings.TrimSpace(v), 10, 32); err == nil {
			return n
		}
	}
	return b.number(base)
}

// protected reports whether the limits of the whole broker do not apply to a listener. That is the one for other
// brokers, if clients have another one.
func (b *Broker) protected(l engine.ListenerID) bool {
	return len(b.listeners) > 2 && l != controllerListener && b.listeners[l].Name == b.interBrokerName
}

// openAt returns the number of connections at all listeners of the broker, or of the controller.
func (b *Broker) openAt(server engine.ListenerID) (n int64) {
	for l := range b.acceptors {
		if serverOf(engine.ListenerID(l)) == server {
			n += b.acceptors[l].open
		}
	}
	return n
}

// incConnections counts a connection. It returns false if the host already has max.connections.per.ip
// connections (ConnectionQuotas.inc). Both configs may change at run time.
func (b *Broker) incConnections(from origin) bool {
	limit := b.number("max.connections.per.ip")
	overrides, _ := configs.Overrides(b.setting("max.connections.per.ip.overrides")) // was checked
	if own, ok := overrides[from.host]; ok {
		limit = own
	}
	if int64(b.connsOf[from]) >= limit {
		b.h.Logf(engine.Info, "Rejected connection from %s, address already has the configured maximum of %d connections.", from.host, limit)
		return false
	}
	b.connsOf[from]++
	return true
}

// decConnections removes a connection from the count.
func (b *Broker) decConnections(from origin) {
	if b.connsOf[from]--; b.connsOf[from] <= 0 {
		delete(b.connsOf, from)
	}
}
