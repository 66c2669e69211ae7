package bubble

import (
	"net"
	"slices"
	"strconv"
	"strings"

	"trial/sim/cluster/plan"
)

// The simulated network has only host names. Users of package net expect IP addresses, so each host has one from the
// ranges for documentation (RFC 5737), which no real server uses. Its last byte is the number of the host, from 1.
var (
	brokerSubnet  = [3]byte{203, 0, 113}
	machineSubnet = [3]byte{198, 51, 100}
	programSubnet = [3]byte{192, 0, 2}
)

func loopbackIP() net.IP { return net.IPv4(127, 0, 0, 1) }

// hosts returns the names in a subnet, in the order of their addresses.
func (c *Cluster) hosts(subnet [3]byte) (names []string) {
	switch subnet {
	case brokerSubnet:
		return c.plan.BrokerNames()
	case programSubnet:
		c.mu.RLock()
		defer c.mu.RUnlock()
		return c.programHosts
	case machineSubnet:
		c.mu.RLock()
		defer c.mu.RUnlock()
		for _, n := range c.nodes {
			names = append(names, n.name)
		}
	}
	return names
}

// ipOf returns the IP address of a broker or a client node, and nil for other names.
func (c *Cluster) ipOf(host string) net.IP {
	for _, s := range [][3]byte{brokerSubnet, machineSubnet, programSubnet} {
		if i := slices.Index(c.hosts(s), strings.TrimSuffix(host, ".")); i >= 0 {
			return net.IPv4(s[0], s[1], s[2], byte(i+1))
		}
	}
	return nil
}

// hostOf is the inverse of ipOf. It is empty for other addresses.
func (c *Cluster) hostOf(ip net.IP) string {
	if ip = ip.To4(); ip == nil {
		return ""
	}
	if names, i := c.hosts([3]byte(ip)), int(ip[3])-1; i >= 0 && i < len(names) {
		return names[i]
	}
	if e := c.plan.Engine; e != nil && e.Described { // it may advertise the address that its own machine has
		if id := plan.BrokerAt(&c.plan, ip.String()); id != 0 {
			return plan.NodeName(id)
		}
	}
	return ""
}

// hostName returns the simulated host that a name or an IP address stands for. It is empty if there is none.
func (c *Cluster) hostName(host string) string {
	if ip := net.ParseIP(host); ip != nil {
		return c.hostOf(ip)
	}
	return c.hostOf(c.ipOf(host))
}

// withHostName replaces the IP address of a simulated host in host:port by its name. A client with a dialler of a
// Machine may have looked up the host before.
func (c *Cluster) withHostName(address string) string {
	host, port, _ := net.SplitHostPort(address)
	if name := c.hostOf(net.ParseIP(host)); name != "" {
		return name + ":" + port
	}
	return address
}

// hostAndPort splits an address of the simulated network. The ports of dials grow without a limit, so they begin again
// at the end of TCP's range.
func hostAndPort(a net.Addr) (host string, port int) {
	const first, end = 40_000, 1 << 16
	host, digits, _ := net.SplitHostPort(a.String())
	if port, _ = strconv.Atoi(digits); port >= end {
		port = first + (port-first)%(end-first)
	}
	return host, port
}

// plainListener is a listener of net.Listen. Its address is a *net.TCPAddr, because programs rely on this type.
type plainListener struct {
	net.Listener
	p    *plainNet
	addr *net.TCPAddr
}

func (l *plainListener) Addr() net.Addr { return l.addr }

func (l *plainListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return l.p.withIPs(c), nil
}

// plainConn is a connection of net.Dial or net.Listen, with addresses of the type *net.TCPAddr.
type plainConn struct {
	net.Conn
	local, remote *net.TCPAddr
}

func (c *plainConn) LocalAddr() net.Addr  { return c.local }
func (c *plainConn) RemoteAddr() net.Addr { return c.remote }

type closeWriter interface{ CloseWrite() error }

// plainStream is a plainConn between client nodes.
type plainStream struct {
	*plainConn
	closeWriter
}

// withIPs returns the connection with IP addresses: 127.0.0.1 if both ends are on one machine.
func (p *plainNet) withIPs(c net.Conn) net.Conn {
	here, localPort := hostAndPort(c.LocalAddr())
	there, remotePort := hostAndPort(c.RemoteAddr())
	local, remote := p.c.ipOf(here), p.c.ipOf(there)
	if here == there || here == loopback || there == loopback {
		local, remote = loopbackIP(), loopbackIP()
	}
	plain := &plainConn{c, &net.TCPAddr{IP: local, Port: localPort}, &net.TCPAddr{IP: remote, Port: remotePort}}
	if w, ok := c.(closeWriter); ok {
		return &plainStream{plain, w}
	}
	return plain
}
