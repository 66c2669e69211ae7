package serve

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/sasl"
)

// The configs that describe listeners.
const (
	listenersConfig     = "listeners"
	advertisedConfig    = "advertised.listeners"
	protocolMap         = "listener.security.protocol.map"
	interBrokerName     = "inter.broker.listener.name"
	interBrokerProtocol = "security.inter.broker.protocol"
	controllerNames     = "controller.listener.names"
)

var listenerConfigs = []string{listenersConfig, advertisedConfig, protocolMap, interBrokerName, interBrokerProtocol, controllerNames}

const (
	plaintext      = "PLAINTEXT"
	listenerPrefix = "listener.name."
)

// prefixOf returns the prefix of configs for one listener.
func prefixOf(listener string) string { return listenerPrefix + strings.ToLower(listener) + "." }

// listenerPlan has the listeners that the configs describe, before the ports of a node are known.
type listenerPlan struct {
	set     map[string]string // all configs of the nodes
	clients []endpoint        // of a broker; without security and tls, and advertised may be empty
	// controller has a name and a protocol. It has an address only if the node listens there.
	controller endpoint
	users      []User       // for PLAIN
	trusted    []sasl.Login // passwords of nodes that give all permissions
}

// configsOf returns a getter for configs.
func configsOf(set map[string]string) getter {
	return func(name string) string {
		if v, ok := set[name]; ok {
			return strings.TrimSpace(v)
		}
		if d := configs.Broker(name); d != nil {
			return d.Default
		}
		return "" // a config with the prefix of a listener
	}
}

// readListeners reads the listeners from the configs of a node. The plan has a copy of the configs.
func readListeners(set map[string]string) (*listenerPlan, error) {
	get := configsOf(set)
	ofQuorum := configs.List(strings.ToUpper(get(controllerNames)))
	if len(ofQuorum) == 0 {
		return nil, errors.New("controller.listener.names is missing: write the name of the controllers' listener, as in CONTROLLER")
	}
	protocols := map[string]string{}
	for _, pair := range configs.List(get(protocolMap)) {
		name, protocol, _ := strings.Cut(pair, ":")
		protocols[strings.ToUpper(strings.TrimSpace(name))] = strings.ToUpper(strings.TrimSpace(protocol))
	}
	if _, ok := protocols[ofQuorum[0]]; !ok && set[protocolMap] == "" {
		protocols[ofQuorum[0]] = plaintext
	}
	told, err := parseListeners(advertisedConfig, get(advertisedConfig))
	if err != nil {
		return nil, err
	}
	list, err := parseListeners(listenersConfig, get(listenersConfig))
	if err != nil {
		return nil, err
	}
	p := &listenerPlan{set: maps.Clone(set), controller: endpoint{name: ofQuorum[0], protocol: cmp.Or(protocols[ofQuorum[0]], plaintext)}}
	for _, l := range list {
		if l.protocol = protocols[l.name]; l.protocol == "" && l.name != nodesListener {
			return nil, unmappedListener(get, l.name)
		}
		l.protocol = cmp.Or(l.protocol, plaintext)
		if i := slices.IndexFunc(told, named(l.name)); i >= 0 {
			l.advertised = told[i].bind
		}
		switch {
		case !slices.Contains(ofQuorum, l.name):
			p.clients = append(p.clients, l)
		case p.controller.bind != "":
			return nil, fmt.Errorf("listeners has %s and %s: this broker has one listener for controllers", p.controller.name, l.name)
		default:
			p.controller = l
		}
	}
	for _, l := range p.all() {
		if !slices.Contains([]string{plaintext, "SASL_PLAINTEXT", "SSL", "SASL_SSL"}, l.protocol) {
			return nil, fmt.Errorf("listener.security.protocol.map has %s:%s: the protocols are PLAINTEXT, SSL, SASL_PLAINTEXT and SASL_SSL", l.name, l.protocol)
		}
	}
	return p, nil
}

// unmappedListener explains why a listener has no security protocol. The cause may be a mistyped value.
func unmappedListener(get getter, name string) error {
	for _, pair := range configs.List(get(protocolMap)) {
		if listener, _, ok := strings.Cut(pair, ":"); !ok || !listenerName.MatchString(strings.TrimSpace(listener)) {
			return fmt.Errorf("%s has %q: write NAME:PROTOCOL, as in CONTROLLER:PLAINTEXT", protocolMap, pair)
		}
	}
	for _, listener := range configs.List(get(controllerNames)) {
		if !listenerName.MatchString(listener) {
			return fmt.Errorf("%s has %q: write the name of a listener, as in CONTROLLER", controllerNames, listener)
		}
	}
	return fmt.Errorf("%s has no entry for the listener %s: add one, as in %[2]s:PLAINTEXT", protocolMap, name)
}

var listenerName = regexp.MustCompile(`^[A-Za-z0-9_.-]+$`)

func named(name string) func(endpoint) bool { return func(l endpoint) bool { return l.name == name } }

var listenerForm = regexp.MustCompile(`^([A-Za-z0-9_.-]+)://(\[[0-9a-zA-Z:.%_-]*\]|[^:/\[\]]*):(\d+)$`)

func parseListeners(config, text string) (list []endpoint, err error) {
	for _, l := range configs.List(text) {
		part := listenerForm.FindStringSubmatch(l)
		if part == nil {
			return nil, fmt.Errorf("%s has %q: write NAME://host:port, as in PLAINTEXT://localhost:9092", config, l)
		}
		e := endpoint{name: strings.ToUpper(part[1]), bind: part[2] + ":" + part[3]}
		if _, _, err := splitAddr(e.bind); err != nil {
			return nil, fmt.Errorf("%s has %w", config, err)
		}
		list = append(list, e)
	}
	return list, nil
}

// all returns the listeners for clients, and then the one for controllers.
func (p *listenerPlan) all() (list []*endpoint) {
	for i := range p.clients {
		list = append(list, &p.clients[i])
	}
	return append(list, &p.controller)
}

// clone returns a plan whose addresses can be changed.
func (p *listenerPlan) clone() *listenerPlan {
	own := *p
	own.clients = slices.Clone(p.clients)
	return &own
}

// plain reports whether there is only one listener for clients, and no security.
func (p *listenerPlan) plain() bool {
	return len(p.clients) == 1 && p.clients[0].protocol == plaintext && p.controller.protocol == plaintext
}

// override applies Config.Listen and Config.Advertise to the first listener for clients. Advertise
// is also the host of those that have none.
func (p *listenerPlan) override(listen, advertise string) error {
	if len(p.clients) == 0 {
		if listen != "" {
			return errors.New("process.roles is controller: this node has no listener for clients that listen could replace")
		}
		return nil
	}
	if listen != "" {
		host, _, err := splitAddr(listen)
		if err != nil {
			return fmt.Errorf("listen %w", err)
		}
		if advertise == "" && (host == "" || isUnspecified(host)) {
			return fmt.Errorf("listen %s: clients cannot connect to this address; set advertise to a host that they can reach", listen)
		}
		p.clients[0].bind, p.clients[0].advertised = listen, ""
	}
	if advertise != "" {
		p.clients[0].advertised = withHost(p.clients[0].told(), advertise)
		p.advertiseAt(advertise)
	}
	return nil
}

// advertiseAt sets the host in the advertised addresses for clients that have none.
func (p *listenerPlan) advertiseAt(host string) {
	for i := range p.clients {
		l := &p.clients[i]
		if h := hostOf(l.told()); h == "" || l.advertised == "" && isUnspecified(h) {
			l.advertised = withHost(l.told(), host)
		}
	}
}

// told returns the advertised address, which by default is the bound one.
func (l *endpoint) told() string { return cmp.Or(l.advertised, l.bind) }

// move adds n to the ports of a listener, except for port 0.
func (l *endpoint) move(n int) error {
	for _, addr := range []*string{&l.bind, &l.advertised} {
		port := portOf(*addr)
		if port == 0 {
			continue
		}
		if port+n < 1 || port+n > 65535 {
			return fmt.Errorf("listener %s would need port %d, and ports end at 65535", l.name, port+n)
		}
		*addr = withPort(*addr, port+n)
	}
	return nil
}

// hostOf and the following functions are for addresses that were checked before.
func hostOf(addr string) string {
	host, _, _ := splitAddr(addr)
	return host
}

func portOf(addr string) int {
	_, port, _ := splitAddr(addr)
	return port
}

func withHost(addr, host string) string { return net.JoinHostPort(host, strconv.Itoa(portOf(addr))) }

func withPort(addr string, port int) string {
	return net.JoinHostPort(hostOf(addr), strconv.Itoa(port))
}

// Listener is an address at which a broker serves clients.
type Listener struct {
	Broker   int32  `json:"broker"`
	Name     string `json:"name"`     // as in listeners
	Protocol string `json:"protocol"` // PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL
	Address  string `json:"address"`  // as advertised
}

// Listeners returns the listeners for clients, broker by broker. Each broker's first listener is the one in Addrs.
func (c *Cluster) Listeners() (list []Listener) {
	for _, p := range c.nodes {
		for _, l := range p.listeners() {
			if l != p.quorum && !l.private {
				list = append(list, Listener{Broker: p.id, Name: l.name, Protocol: l.protocol, Address: l.advertised})
			}
		}
	}
	return list
}

// AddrsOf returns the advertised addresses of the brokers for the listener with this name.
func (c *Cluster) AddrsOf(listener string) (addrs []string) {
	for _, l := range c.Listeners() {
		if strings.EqualFold(l.Name, listener) {
			addrs = append(addrs, l.Address)
		}
	}
	return addrs
}
