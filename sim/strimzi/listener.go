package strimzi

import (
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"trial/sim/cluster/plan"
)

// Authentication is the type of authentication of a listener or a user.
type Authentication string

// The types of authentication, with Strimzi's names.
const (
	NoAuthentication Authentication = ""
	MutualTLS        Authentication = "tls"
	ExternalTLS      Authentication = "tls-external" // only users: the operator does not issue the certificate
	SCRAM            Authentication = "scram-sha-512"
	OAuth            Authentication = "oauth"  // only listeners
	Custom           Authentication = "custom" // only listeners
)

// Listener is an entry of spec.kafka.listeners.
type Listener struct {
	Name           string
	Port           int
	Type           string // how Kubernetes exposes it: internal, route ...
	TLS            bool
	SASL           bool
	Authentication Authentication
	// Configs are the broker configs of its authentication, without the prefix listener.name.NAME.
	// Key stores are not among them.
	Configs []plan.Setting
	// Unsupported is the reason why Trial's brokers cannot have this listener, or "" if they can.
	Unsupported string
}

// Protocol returns the security protocol of the listener.
func (l *Listener) Protocol() string {
	protocol := "PLAINTEXT"
	if l.TLS {
		protocol = "SSL"
	}
	if l.SASL {
		return "SASL_" + protocol
	}
	return protocol
}

// Config returns one of Configs, or "" if it is not set.
func (l *Listener) Config(name string) string {
	return plan.ConfigValue(l.Configs, name)
}

// Accepts reports whether a user with this type of authentication can log in at the listener.
func (l *Listener) Accepts(a Authentication) bool {
	switch {
	case l.Unsupported != "":
		return false
	case a == SCRAM:
		return l.SASL && slices.Contains(l.mechanisms(), scramMechanism)
	case a == MutualTLS || a == ExternalTLS:
		return l.TLS && !l.SASL && slices.Contains([]string{"required", "requested"}, l.Config(clientAuth))
	}
	return false
}

// Anonymous reports whether clients can use the listener without authentication.
func (l *Listener) Anonymous() bool {
	return l.Unsupported == "" && !l.SASL && (!l.TLS || l.Config(clientAuth) != "required")
}

func (l *Listener) mechanisms() []string {
	return strings.FieldsFunc(l.Config(enabledMechanisms), func(r rune) bool { return r == ',' || r == ' ' })
}

// Names and values of Kafka's configs.
const (
	scramMechanism    = "SCRAM-SHA-512"
	enabledMechanisms = "sasl.enabled.mechanisms"
	clientAuth        = "ssl.client.auth"
)

var (
	listenerName  = regexp.MustCompile(`^[a-z0-9]{1,11}$`)
	listenerTypes = []string{"internal", "route", "tlsroute", "loadbalancer", "nodeport", "ingress", "cluster-ip"}
)

// readListeners reads spec.kafka.listeners, with the checks of ListenersValidator that do not
// concern Kubernetes.
func (l *loader) readListeners(f field) {
	if f.node.Kind == yaml.MappingNode {
		l.readOlderListeners(f)
		return
	}
	var lines []int
	for _, v := range f.list() {
		x, ok := l.readListener(v)
		if !ok {
			continue
		}
		switch i := slices.IndexFunc(l.cluster.Listeners, func(o Listener) bool { return o.Name == x.Name || o.Port == x.Port }); {
		case i < 0:
			l.cluster.Listeners, lines = append(l.cluster.Listeners, x), append(lines, v.node.Line)
		case l.cluster.Listeners[i].Name == x.Name:
			v.fail("%s has the name %s, like the listener in line %d", v.path, x.Name, lines[i])
		default:
			v.fail("%s has the port %d, like the listener in line %d", v.path, x.Port, lines[i])
		}
	}
}

// readListener reads one listener. The result is false after an error.
func (l *loader) readListener(v value) (Listener, bool) {
	errs := len(l.errs)
	x := Listener{Type: "internal"}
	list := v.open([]string{"name", "port", "type", "tls", "authentication"})
	if len(l.errs) > errs || !v.require(list, "name", "port") {
		return x, false
	}
	for _, f := range list {
		switch f.name {
		case "name":
			var ok bool
			if x.Name, ok = f.word(); ok && !listenerName.MatchString(x.Name) {
				f.fail("%s is %q; it must have 1 to 11 of the characters a-z 0-9", f.path, x.Name)
			}
		case "port":
			port, _ := f.number(9092, 65535)
			if x.Port = int(port); port == 9404 || port == 9999 {
				f.fail("%s is %d; Strimzi uses 9404 for metrics and 9999 for JMX, choose another port", f.path, port)
			}
		case "type":
			x.Type, _ = f.oneOf(listenerTypes...)
		case "tls":
			x.TLS = f.boolean()
		}
	}
	if len(l.errs) > errs {
		return x, false
	}
	if !x.TLS && (x.Type == "route" || x.Type == "ingress") {
		v.fail("the listener %s has the type %s, which needs tls: true", x.Name, x.Type)
	}
	if f, ok := find(list, "authentication"); ok {
		x.readAuthentication(f)
	}
	return x, len(l.errs) == errs
}

// readAuthentication sets the configs that the operator would write
// (KafkaBrokerConfigurationBuilder.configureAuthentication).
func (l *Listener) readAuthentication(f field) {
	typ, at := f.typed(string(MutualTLS), string(SCRAM), string(OAuth), string(Custom))
	switch l.Authentication = Authentication(typ); l.Authentication {
	case MutualTLS:
		f.open([]string{"type"})
		l.set(clientAuth, "required")
		if !l.TLS {
			at.fail("the listener %s has authentication of type tls, which needs tls: true", l.Name)
		}
	case SCRAM:
		f.open([]string{"type"})
		l.SASL = true
		l.set(enabledMechanisms, scramMechanism)
	case OAuth:
		l.readOAuth(f)
	case Custom:
		l.readCustom(f)
	}
}

func (l *Listener) set(key, value string) {
	l.Configs = slices.DeleteFunc(l.Configs, func(s plan.Setting) bool { return s.Key == key })
	l.Configs = append(l.Configs, plan.Setting{Key: key, Value: value})
}
