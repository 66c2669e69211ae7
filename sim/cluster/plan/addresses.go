package plan

import (
	"fmt"
	"net/netip"
)

// The usual ports of a node.
const clientPort, controllerPort = 9092, 9093

// Ports returns the ports of each node of an engine, also of Trial's own: that for clients, and that for controllers.
func Ports(e *Engine) (client, controller uint16) {
	switch {
	case e == nil || e.Port == 0:
		return clientPort, controllerPort
	case e.Port == controllerPort:
		return controllerPort, clientPort
	}
	return e.Port, controllerPort
}

// BrokerAddr returns the address at which clients reach a node, such as n1:9092.
func BrokerAddr(e *Engine, id int32) string {
	port, _ := Ports(e)
	return fmt.Sprint(NodeName(id), ":", port)
}

// ControllerAddr returns the address of a node's listener for controllers.
func ControllerAddr(e *Engine, id int32) string {
	_, port := Ports(e)
	return fmt.Sprint(NodeName(id), ":", port)
}

// NodeIP returns the IP address that programs see for a node.
func NodeIP(id int32) netip.Addr { return netip.AddrFrom4([4]byte{10, 0, byte(id >> 8), byte(id)}) }

// BrokerAt returns the broker with a host name or an IP address, or 0.
func BrokerAt(p *Plan, host string) int32 {
	for id := int32(1); id <= p.Brokers; id++ {
		if host == NodeName(id) || host == NodeIP(id).String() {
			return id
		}
	}
	return 0
}
