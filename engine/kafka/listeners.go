package kafka

import (
	"fmt"
	"strings"

	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/security"
)

// Listener is an address of a node with a name, as in Kafka's listeners.
type Listener struct {
	Name string // as in INTERNAL
	Addr string // host:port at which clients reach it (advertised.listeners)
	// Encrypted says that the host encrypts its connections (the protocols SSL and SASL_SSL).
	Encrypted bool
	Security  security.Listener
	// OnlyNodes says that this is the listener between brokers, and that only they have its credential. Followers
	// cannot use other listeners then.
	OnlyNodes bool
}

// Protocol is Kafka's name for the security protocol of the listener.
func (l *Listener) Protocol() string { return protocols[l.protocolID()] }

// protocols are the security protocols by their id (SecurityProtocol).
var protocols = [...]string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}

func (l *Listener) protocolID() int16 {
	id := int16(0)
	if l.Encrypted {
		id = 1
	}
	if l.Security.Authenticates() {
		id += 2
	}
	return id
}

// listenerList returns all listeners by engine.ListenerID.
func (c *Config) listenerList() []Listener {
	client := Listener{Name: c.ClientName, Addr: c.Listeners.Client, Encrypted: c.ClientEncrypted, Security: c.ClientSecurity}
	if client.Name == "" {
		client.Name = clientListenerName
	}
	controller := Listener{Name: controllerListenerName, Addr: c.Listeners.Controller, Encrypted: c.ControllerEncrypted, Security: c.ControllerSecurity}
	return append([]Listener{client, controller}, c.More...)
}

// interBroker returns the name of the listener at which brokers connect to each other.
func (c *Config) interBroker() string {
	if c.InterBroker != "" {
		return c.InterBroker
	}
	return c.listenerList()[clientListener].Name
}

// checkListeners returns the errors of the listeners.
func (c *Config) checkListeners() (errs []error) {
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	seen, between := map[string]bool{}, false
	for i, l := range c.listenerList() {
		if seen[l.Name] {
			bad("listeners has two with the name %s", l.Name)
		}
		seen[l.Name] = true
		between = between || i != controllerListener && l.Name == c.interBroker()
		if _, _, err := splitAddr(l.Addr); err != nil && !(c.ControllerOnly && i != controllerListener) {
			bad("listener %s: %w", l.Name, err)
		}
		if err := l.Security.Validate(); err != nil {
			bad("listener %s: %w", l.Name, err)
		}
	}
	if !between {
		bad("inter.broker.listener.name = %s: there is no such listener for clients", c.InterBroker)
	}
	return errs
}

// endpoint is the address of a broker's listener with this name.
func endpoint(br *image.Broker, listener string) (host string, port int32, ok bool) {
	if br == nil {
		return "", 0, false
	}
	for i := range br.Endpoints {
		if br.Endpoints[i].Name == listener {
			return br.Endpoints[i].Host, int32(br.Endpoints[i].Port), true
		}
	}
	return "", 0, false
}

// endpoint is the address of a broker for the client of a request: that of the listener to which the client is
// connected.
func (r *request) endpoint(br *image.Broker) (host string, port int32, ok bool) {
	return r.conn.endpoint(br)
}

func (c *conn) endpoint(br *image.Broker) (host string, port int32, ok bool) {
	return endpoint(br, c.b.listeners[c.listener].Name)
}

// peerEndpoint is the address of another broker for this one.
func (b *Broker) peerEndpoint(id int32) (host string, port int32, ok bool) {
	return endpoint(b.image.Broker(id), b.interBrokerName)
}

// staticListeners returns the configs that describe the listeners in server.properties.
func (b *Broker) staticListeners() map[string]string {
	var all, told, protocol []string
	for i, l := range b.listeners {
		if i == controllerListener && b.roles() == "broker" || i != controllerListener && b.cfg.ControllerOnly {
			continue
		}
		all = append(all, l.Name+"://"+l.Addr)
		protocol = append(protocol, l.Name+":"+l.Protocol())
	}
	if told = all; len(all) > 1 && b.roles() == "broker,controller" { // the controller is last, as before
		all = append(append(all[:1:1], all[2:]...), all[1])
		told = all
	}
	set := map[string]string{"listeners": strings.Join(all, ","), "advertised.listeners": strings.Join(told, ","), "controller.listener.names": controllerListenerName}
	if b.secured() {
		set["listener.security.protocol.map"] = strings.Join(protocol, ",")
		set["inter.broker.listener.name"] = b.interBrokerName
	}
	return set
}

// secured reports whether the node has more than the two listeners without security.
func (b *Broker) secured() bool {
	for i := range b.listeners {
		if i > controllerListener || b.listeners[i].protocolID() != 0 {
			return true
		}
	}
	return false
}

func (b *Broker) listenToClients() {
	for i := range b.listeners {
		if i != controllerListener {
			b.h.Listen(engine.ListenerID(i))
		}
	}
}
