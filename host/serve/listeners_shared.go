package serve

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"

	"trial/engine/kafka"
	"trial/engine/kafka/control/configs"
)

// With Brokers or Peers all nodes have the same settings. This file derives the listeners of each
// node from them.

// checkShared checks settings for all brokers.
func checkShared(settings map[string]string) error {
	rest := maps.Clone(settings)
	maps.DeleteFunc(rest, func(name, _ string) bool { return slices.Contains(listenerConfigs, name) })
	return errors.Join(kafka.Validate(rest), kafka.OnlySettings(rest))
}

// hasListeners reports whether the settings describe listeners.
func (c *Config) hasListeners() bool {
	return slices.ContainsFunc(listenerConfigs, func(name string) bool { return c.Settings[name] != "" })
}

// sharedPlan reads the listeners from the settings. Without the config listeners there is one
// listener for clients, at addr.
func (c *Config) sharedPlan(addr string) (*listenerPlan, error) {
	set := map[string]string{controllerNames: "CONTROLLER"}
	maps.Copy(set, c.Settings)
	told, err := parseListeners(advertisedConfig, set[advertisedConfig])
	if err != nil {
		return nil, err
	}
	if set[listenersConfig] == "" {
		name := withSecurity(plaintext, len(c.Users) > 0, c.TLS != "")
		if len(told) > 0 {
			name = told[0].name
		} else if set[protocolMap] != "" {
			name = plaintext // as in the default of listeners
		}
		set[listenersConfig] = name + "://" + addr
	}
	p, err := readListeners(set)
	if err != nil {
		return nil, err
	}
	if len(p.clients) == 0 {
		return nil, errNoClientListener
	}
	for _, l := range told {
		if l.name != p.controller.name && !slices.ContainsFunc(p.clients, named(l.name)) {
			return nil, fmt.Errorf("advertised.listeners has %s, but listeners has no listener with this name", l.name)
		}
	}
	return p, nil
}

// inProcess returns the identities of nodes that all run in this process.
func (c *Config) inProcess(nodes []node) (list []*identity, err error) {
	plan, err := c.sharedPlan(cmp.Or(c.Listen, freeLoopback))
	if err != nil {
		return nil, err
	}
	listen := c.Listen
	if c.Settings[listenersConfig] == "" && c.Settings[advertisedConfig] != "" {
		listen = "" // it is the bound address already, and the advertised one stays
	}
	if err := plan.override(listen, c.Advertise); err != nil {
		return nil, err
	}
	if err := c.secure(plan, endpoint{bind: freeLoopback}); err != nil {
		return nil, err
	}
	if plan.controller.bind == "" {
		plan.controller.bind = freeLoopback
	}
	step := max(c.PortStep, 1)
	if err := plan.separatePorts(len(nodes), step); err != nil {
		return nil, err
	}
	for k, n := range nodes {
		own := plan.clone()
		for _, l := range own.all() {
			if err := l.move(k * step); err != nil {
				return nil, fmt.Errorf("broker %d: %w", n.id, err)
			}
		}
		p := &identity{id: n.id, broker: true, controller: true}
		if len(c.Racks) > 0 {
			p.rack = c.Racks[k]
		}
		if err := p.use(own, c.Logger); err != nil {
			return nil, err
		}
		list = append(list, p)
	}
	c.Settings = engineSettings(plan.set, c.Settings, false)
	return list, nil
}

// freeLoopback is a free port that only this machine can reach.
const freeLoopback = "127.0.0.1:0"

// separatePorts checks that the listeners of n brokers need different ports. If those of the
// controllers are in the way, as with 9092 and 9093, the controllers get free ports: clients do not
// need them.
func (p *listenerPlan) separatePorts(n, step int) error {
	overlap := func(a, b *endpoint) bool {
		x, y := portOf(a.bind), portOf(b.bind)
		apart := max(x-y, y-x)
		hosts := []string{hostOf(a.bind), hostOf(b.bind)}
		shared := hosts[0] == hosts[1] || slices.ContainsFunc(hosts, func(h string) bool { return h == "" || isUnspecified(h) })
		return x != 0 && y != 0 && shared && apart%step == 0 && apart/step < n
	}
	for i := range p.clients {
		a := &p.clients[i]
		if n > 1 && overlap(a, &p.controller) {
			p.controller.bind, p.controller.advertised = withPort(p.controller.bind, 0), withPort(p.controller.told(), 0)
		}
		for j := range i {
			if b := &p.clients[j]; overlap(a, b) {
				return fmt.Errorf("listeners %s and %s would use the same port, because each of the %d brokers adds %d to the ports of the previous one: "+
					"choose ports that are further apart, another port step, or port 0", b.name, a.name, n, step)
			}
		}
	}
	return nil
}

// nodesOffset is the default difference between the port of the listener for other brokers and
// the port of a peer.
const nodesOffset = 2000

// nodesAt returns the default listener for other brokers of a node that has a process of its own.
func nodesAt(bindHost, host string, port int) endpoint {
	if port == 0 || port+nodesOffset > 65535 {
		port = -nodesOffset
	}
	text := strconv.Itoa(port + nodesOffset)
	return endpoint{bind: net.JoinHostPort(bindHost, text), advertised: net.JoinHostPort(host, text)}
}

// asPeer returns the identity of the node that this process runs.
func (c *Config) asPeer(ctx context.Context) (*identity, error) {
	at, port, err := c.listenHost(ctx)
	if err != nil {
		return nil, err
	}
	self, bind := c.self(), net.JoinHostPort(at, strconv.Itoa(port))
	plan, err := c.sharedPlan(bind)
	if err != nil {
		return nil, err
	}
	switch first := &plan.clients[0]; {
	case c.Settings[listenersConfig] == "" && first.advertised != "":
	case c.Settings[listenersConfig] == "" || portOf(first.told()) == 0:
		first.bind, first.advertised = bind, self.Addr()
	default:
		if err := plan.moveTo(self, c.Peers[0]); err != nil {
			return nil, err
		}
		if c.Listen != "" {
			first.bind, first.advertised = bind, first.told()
		}
	}
	plan.advertiseAt(self.Host)
	if plan.controller.bind != "" {
		at = hostOf(plan.controller.bind)
	}
	plan.controller.bind, plan.controller.advertised = net.JoinHostPort(at, strconv.Itoa(self.ControllerPort)), self.Controller()
	if err := c.secure(plan, nodesAt(at, self.Host, self.Port)); err != nil {
		return nil, err
	}
	p := &identity{id: self.ID, broker: true, controller: true}
	if len(c.Racks) > 0 {
		p.rack = c.Racks[slices.Index(c.Peers, self)]
	}
	if err := p.use(plan, c.Logger); err != nil {
		return nil, err
	}
	c.warnOfOpenNodes(plan, p)
	c.Settings = engineSettings(plan.set, c.Settings, false)
	return p, nil
}

// moveTo adapts listeners that were written for the first peer to another one. On separate machines
// the ports are equal, and nothing changes.
func (p *listenerPlan) moveTo(self, first Peer) error {
	has := func(port int) bool {
		return slices.ContainsFunc(p.clients, func(l endpoint) bool { return portOf(l.told()) == port })
	}
	switch {
	case has(self.Port):
		return nil
	case !has(first.Port):
		return fmt.Errorf("node %d is at %s, but no listener for clients has this port, or that of the first peer: change listeners or the peers", self.ID, self.Addr())
	}
	for i := range p.clients {
		if err := p.clients[i].move(self.Port - first.Port); err != nil {
			return err
		}
	}
	return nil
}

// engineSettings returns the configs that the engine gets. Of those for one listener it gets only
// the user's, because the others have the credentials of the nodes. Without listeners the engine
// describes its listeners itself.
func engineSettings(set, ofUser map[string]string, listeners bool) map[string]string {
	out := map[string]string{}
	for name, v := range set { // unordered: they go into a map
		if (configs.Broker(name) != nil || kafka.OfAuthorizer(name)) && (listeners || !slices.Contains(listenerConfigs, name)) {
			out[name] = v
		}
	}
	for name, v := range ofUser { // unordered: they go into a map
		if kafka.OfListener(name) != nil {
			out[name] = v
		}
	}
	return out
}

// logStrayListeners logs configs for listeners that do not exist. A wrong name could leave a
// listener without its security.
func (c *Config) logStrayListeners(p *listenerPlan) {
	for _, name := range slices.Sorted(maps.Keys(p.set)) {
		isFor := func(l *endpoint) bool { return strings.HasPrefix(name, prefixOf(l.name)) }
		if strings.HasPrefix(name, listenerPrefix) && !slices.ContainsFunc(p.all(), isFor) {
			c.log().Warn(name + " has no effect: there is no listener with this name in lower case")
		}
	}
}
