package serve

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"strings"

	"trial/engine/kafka"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/sasl"
	"trial/engine/kafka/security"
	"trial/host/internal/tlsconf"
)

// identity has the id, the roles and the listeners of a node.
type identity struct {
	id                 int32
	broker, controller bool // process.roles
	rack               string
	client, quorum     *endpoint
	more               []*endpoint // further listeners for clients
	interBroker        string      // name of the listener at which brokers connect to each other
	brokers, control   sasl.Login  // credentials for the listeners of other nodes
	controlName        string      // of the listener for controllers
	controlProtocol    string
	controlPrivate     bool
	controlTLS         *tlsconf.Conf // for connections to controllers; nil: not encrypted
	voters             []kafka.Voter // controller.quorum.voters
	bootstrap          []string      // controller.quorum.bootstrap.servers
}

// endpoint is a listener with the address that it binds and the advertised address.
type endpoint struct {
	name, bind, advertised string
	protocol               string
	private                bool // only nodes have its credential
	security               security.Listener
	tls                    *tlsconf.Conf // nil: not encrypted
}

// newIdentity reads the id, the roles and the quorum of a node from its server.properties. Errors
// name the config to change.
func newIdentity(set map[string]string) (*identity, error) {
	get := configsOf(set)
	p := &identity{rack: get("broker.rack"), bootstrap: configs.List(get("controller.quorum.bootstrap.servers"))}
	for _, role := range configs.List(get("process.roles")) {
		p.broker, p.controller = p.broker || role == "broker", p.controller || role == "controller"
	}
	if !p.broker && !p.controller {
		return nil, errors.New("process.roles is missing: write broker,controller, or one of them")
	}
	id := cmp.Or(strings.TrimSpace(set["node.id"]), strings.TrimSpace(set["broker.id"]))
	n, err := strconv.ParseInt(id, 10, 32)
	if err != nil || n < 0 {
		return nil, fmt.Errorf("node.id = %q: must be a whole number from 0", id)
	}
	p.id = int32(n)
	for _, v := range configs.List(get("controller.quorum.voters")) {
		id, addr, ok := strings.Cut(v, "@")
		n, err := strconv.ParseInt(id, 10, 32)
		if _, _, bad := splitAddr(addr); !ok || err != nil || bad != nil {
			return nil, fmt.Errorf("controller.quorum.voters has %q: each entry is {id}@{host}:{port}", v)
		}
		p.voters = append(p.voters, kafka.Voter{ID: int32(n), Addr: addr})
	}
	return p, nil
}

// onlyVoter reports whether the node of a server.properties is a complete cluster. Brokers may still join it.
func (p *identity) onlyVoter() bool {
	return p.broker && p.controller && len(p.voters) <= 1 && len(p.bootstrap) <= 1
}

// quorumHost returns the host at which brokers reach the only voter.
func (p *identity) quorumHost() string {
	if len(p.voters) > 0 {
		return hostOf(p.voters[0].Addr)
	}
	return hostOf(p.bootstrap[0]) // checkQuorum requires one of both
}

// checkQuorum applies the rules for the quorum in KafkaConfig.validateValues.
func (p *identity) checkQuorum() error {
	isVoter := slices.ContainsFunc(p.voters, func(v kafka.Voter) bool { return v.ID == p.id })
	switch {
	case len(p.voters) == 0 && len(p.bootstrap) == 0:
		return errors.New("controller.quorum.bootstrap.servers is missing: name the controllers, as in localhost:9093")
	case p.controller && len(p.voters) > 0 && !isVoter:
		return fmt.Errorf("process.roles has controller, so node %d must be in controller.quorum.voters", p.id)
	case !p.controller && isVoter:
		return fmt.Errorf("process.roles is broker, so node %d must not be in controller.quorum.voters", p.id)
	}
	return nil
}

var errNoClientListener = errors.New("listeners has no listener for clients, such as PLAINTEXT://:9092")

// checkRoles checks that the node has the listeners of its roles.
func (p *identity) checkRoles(plan *listenerPlan) error {
	serves, controls := len(plan.clients) > 0, plan.controller.bind != ""
	switch {
	case p.broker && !serves:
		return errNoClientListener
	case p.controller && !controls:
		return fmt.Errorf("listeners has no %s, which controller.listener.names names", plan.controller.name)
	case !p.controller && controls, !p.broker && serves:
		return errors.New("listeners has a listener for a role that is not in process.roles")
	}
	return nil
}

// use gives the node the listeners of a plan, with their advertised addresses and their security.
func (p *identity) use(plan *listenerPlan, logger *slog.Logger) (err error) {
	get := configsOf(plan.set)
	for _, l := range plan.all() {
		switch {
		case l.bind == "":
			continue
		case l == &plan.controller:
			p.quorum = l
		case p.client == nil:
			p.client = l
		default:
			p.more = append(p.more, l)
		}
		if l.security, err = listenerSecurity(get, l.name, l.protocol); err != nil {
			return err
		}
		if l != p.quorum && !l.private && slices.Contains(l.security.Mechanisms, sasl.Plain) {
			for _, u := range plan.users {
				l.security.Plain[u.Name] = u.Password
			}
		}
		l.security.Nodes = plan.nodeAccounts(l)
		if err := p.advertise(l); err != nil {
			return err
		}
	}
	if err := p.findLogins(get, plan); err != nil {
		return err
	}
	if err := p.encrypt(plan.set, logger); err != nil {
		return err
	}
	return p.checkCredentials(plan.set, logger)
}

// findLogins reads how this node connects to others.
func (p *identity) findLogins(get getter, plan *listenerPlan) (err error) {
	p.controlName, p.controlProtocol, p.controlPrivate = plan.controller.name, plan.controller.protocol, plan.controller.private
	if p.control, err = loginFor(get, p.controlName, p.controlProtocol, get(controllerMechanism)); err != nil || p.client == nil {
		return err
	}
	l := plan.interBroker()
	switch {
	case l == nil && get(interBrokerName) == "":
		return cmp.Or(kafka.Validate(map[string]string{interBrokerProtocol: get(interBrokerProtocol)}),
			fmt.Errorf("inter.broker.listener.name is missing: no listener uses %s, which security.inter.broker.protocol names", get(interBrokerProtocol)))
	case l == nil:
		return fmt.Errorf("inter.broker.listener.name = %s: listeners has no such listener for clients", get(interBrokerName))
	}
	p.interBroker = l.name
	p.brokers, err = loginFor(get, l.name, l.protocol, get(brokerMechanism))
	return err
}

// advertise sets the advertised address of a listener. Without a host it is localhost, and for a
// controller its address in controller.quorum.voters.
func (p *identity) advertise(l *endpoint) error {
	host, port, err := splitAddr(l.told())
	if err != nil {
		return fmt.Errorf("listener %s %w", l.name, err)
	}
	if l == p.quorum && (host == "" || isUnspecified(host)) {
		host = ""
		for _, v := range p.voters {
			if v.ID == p.id {
				host, port, _ = splitAddr(v.Addr) // was checked before
			}
		}
	}
	if isUnspecified(host) {
		return fmt.Errorf("advertised.listeners cannot use %s for the listener %s: use a host that clients can reach", host, l.name)
	}
	l.advertised = net.JoinHostPort(cmp.Or(host, "localhost"), strconv.Itoa(port))
	return nil
}

// apply completes the configuration of the engine.
func (p *identity) apply(c *kafka.Config) {
	c.ControllerOnly, c.BootstrapServers, c.Rack = !p.broker, p.bootstrap, p.rack
	c.Listeners = kafka.Listeners{Client: "localhost:1", Controller: "localhost:1"} // for a role that the node does not have
	if p.quorum != nil {
		c.Listeners.Controller, c.ControllerSecurity = p.quorum.advertised, p.quorum.security
	}
	c.ControllerLogin, c.ControllerEncrypted = p.control, p.controlTLS != nil
	if p.client == nil {
		return
	}
	c.Listeners.Client = p.client.advertised
	c.ClientSecurity, c.ClientEncrypted, c.Login = p.client.security, p.client.tls != nil, p.brokers
	if len(p.more) > 0 || p.client.protocol != plaintext {
		c.ClientName, c.InterBroker = p.client.name, p.interBroker
	}
	for _, l := range p.more {
		c.More = append(c.More, kafka.Listener{Name: l.name, Addr: l.advertised, Encrypted: l.tls != nil, Security: l.security,
			OnlyNodes: l.private && l.tls != nil})
	}
}
