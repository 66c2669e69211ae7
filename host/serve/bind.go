package serve

import (
	"errors"
	"fmt"
	"net"

	"trial/host"
)

// bind binds the ports of all nodes, and returns their listeners in the order of the engine.
func (c *Cluster) bind() (all [][]host.Listener, err error) {
	for _, p := range c.nodes {
		var own []host.Listener
		for _, l := range append([]*endpoint{p.client, p.quorum}, p.more...) {
			at, err := c.bindOne(p, l)
			if err != nil {
				closeAll(append(all, own))
				return nil, err
			}
			own = append(own, at)
		}
		if p.quorum == nil { // for connections to controllers
			useTLS(&own[1], p.controlTLS)
			if p.controlPrivate {
				fixTLS(&own[1], p.controlName)
			}
		}
		all = append(all, own)
	}
	return all, nil
}

// bindOne binds a listener, and completes an advertised address with port 0. l is nil for a role that
// the node does not have.
func (c *Cluster) bindOne(p *identity, l *endpoint) (at host.Listener, err error) {
	if l == nil {
		return host.Listener{Addr: freeLoopback}, nil
	}
	at.Addr = l.bind
	if useTLS(&at, l.tls); l.private {
		fixTLS(&at, l.name)
	}
	role := "controller"
	if l != p.quorum {
		if role = "broker"; !l.private {
			at.Hold = c.opened
		}
	}
	if len(c.cfg.Peers) > 0 && portOf(l.bind) != 0 && portOf(l.advertised) != 0 {
		return at, nil // the host binds it, and refuses connections until the node serves, so that clients try other nodes
	}
	if at.Bound, err = net.Listen("tcp", l.bind); err != nil {
		return at, fmt.Errorf("%s %d cannot listen on %s: %w", role, p.id, l.bind, cause(err))
	}
	if portOf(l.advertised) == 0 {
		l.advertised = withPort(l.advertised, at.Bound.Addr().(*net.TCPAddr).Port)
	}
	return at, nil
}

// closeAll closes the bound listeners that no node has taken over.
func closeAll(all [][]host.Listener) {
	for _, own := range all {
		for _, l := range own {
			if l.Bound != nil {
				_ = l.Bound.Close()
			}
		}
	}
}

// cause returns the error of the operating system without the context that package net adds.
func cause(err error) error {
	if op, is := errors.AsType[*net.OpError](err); is {
		return op.Err
	}
	return err
}
