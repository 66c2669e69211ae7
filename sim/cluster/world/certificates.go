package world

import (
	"cmp"
	"slices"
	"strings"

	"trial/engine"
	"trial/sim"
)

// certificates has the names with which clients are connected to the listener for certificates. The simulation does not
// encrypt; it only passes these names to the brokers.
type certificates struct {
	ofNode   map[string]string  // simulated clients, by the name of their node
	ofGuest  map[connEnd]string // connections of guests, until their first frame arrives
	accepted map[connEnd]string // connections at brokers
}

// connEnd identifies a connection at one of its nodes.
type connEnd struct {
	node        engine.NodeID
	incarnation engine.Incarnation
	id          engine.ConnID
}

// anonymous is the name of a client without a certificate.
const anonymous = "ANONYMOUS"

func (w *Cluster) end(node engine.NodeID, id engine.ConnID) connEnd {
	return connEnd{node, w.Incarnation(node), id}
}

// followCertificates adds to the options of the simulation what the listener for certificates needs, if there is one.
func (w *Cluster) followCertificates(opt *sim.Options) {
	if !w.Plan.HasCertificates() {
		return
	}
	c := &certificates{ofNode: map[string]string{}, ofGuest: map[connEnd]string{}, accepted: map[connEnd]string{}}
	onFrame := opt.OnFrame
	w.certificates, opt.OnFrame = c, func(f sim.Frame) {
		if to := w.end(f.To, f.Accepted); !f.Response && f.From >= FirstClientID && c.accepted[to] == "" {
			from := connEnd{node: f.From, id: f.Conn}
			if name := cmp.Or(c.ofGuest[from], c.ofNode[w.NodeName(f.From)]); name != "" {
				c.accepted[to] = name
				delete(c.ofGuest, from)
			}
		}
		if onFrame != nil {
			onFrame(f)
		}
	}
}

// Certificate returns the name of the client of a connection that a broker has accepted; "" for other listeners than that for
// certificates.
func (w *Cluster) Certificate(broker engine.NodeID, id engine.ConnID) string {
	if w.certificates == nil {
		return ""
	}
	return w.certificates.accepted[w.end(broker, id)]
}

// SetCertificate sets the name in the certificate of a guest's connection to an address, before its first frame. The name may be empty.
func (w *Cluster) SetCertificate(guest engine.NodeID, id engine.ConnID, addr, name string) {
	if c, end := w.certificates, (connEnd{node: guest, id: id}); c != nil && strings.HasSuffix(addr, tlsPort) {
		c.ofGuest[end] = cmp.Or(name, anonymous)
	} else if c != nil {
		delete(c.ofGuest, end) // of an earlier process
	}
}

// TLSAddrs returns the addresses of the listener for certificates that belong to these addresses for SASL.
func TLSAddrs(addrs []string) []string {
	addrs = slices.Clone(addrs)
	for i, addr := range addrs {
		addrs[i] = strings.Replace(addr, clientPort, tlsPort, 1)
	}
	return addrs
}
