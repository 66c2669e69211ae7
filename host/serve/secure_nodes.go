package serve

import (
	"crypto/ed25519"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"math/big"
	"net"
	"slices"
	"strings"
	"time"

	"trial/engine/kafka/acl"
	"trial/engine/kafka/sasl"
	"trial/engine/kafka/security"
	"trial/host"
)

// Nodes use private listeners for each other, unless the configs say how they authenticate. A
// private listener accepts only nodes:
//
//   - nodes in one process use PLAIN with a random password, on loopback;
//   - nodes in separate processes use mutual TLS with a key that they derive from a shared secret.
//     PLAIN would send the secret to whoever listens at the address of a peer. SCRAM needs the
//     metadata log, which the controllers do not have before their first election.
//
// Nodes have all permissions because of their credential. Their name is not in super.users, because
// the token or the certificate of a client may have any name.

const (
	// nodesListener is the name of the private listener between brokers.
	nodesListener = "NODES"
	// nodeUser is the name of nodes at private listeners.
	nodeUser = "trial-node"

	brokerMechanism     = "sasl.mechanism.inter.broker.protocol"
	controllerMechanism = "sasl.mechanism.controller.protocol"
)

// privateListeners decides which listeners are private, and returns their names. It adds the one
// between brokers, at the addresses of nodes, if no listener of the plan is suitable.
func (c *Config) privateListeners(p *listenerPlan, nodes endpoint) (names []string) {
	asked, inProcess := c.asksForSecurity(), c.allInProcess()
	// With an authorizer, anonymous nodes would have no permission.
	locked := (inProcess || c.Standalone) && p.set[authorizerClass] != "" && !isSuperUser(p.set, acl.Anonymous)
	if !asked && !locked && !c.catchesUp && !(inProcess && c.hasListeners()) {
		return nil
	}
	unsuitable := func(l *endpoint, mechanism string) bool {
		return asked && !p.authenticatesNodes(l, mechanism) || locked && l.protocol == plaintext
	}
	if l := &p.controller; unsuitable(l, controllerMechanism) || inProcess && l.bind == "" && l.protocol == plaintext {
		l.private, names = true, append(names, l.name)
	}
	if len(p.clients) == 0 {
		return names
	}
	chosen := p.set[interBrokerName]+p.set[interBrokerProtocol] != "" && !strings.EqualFold(p.set[interBrokerName], nodesListener)
	if l := p.interBroker(); chosen && nodes.name == "" && (l == nil && p.set[interBrokerName] != "" || l != nil && !unsuitable(l, brokerMechanism)) {
		return names // identity.use reports a wrong name
	}
	nodes.name, nodes.private = nodesListener, true
	p.clients, p.set[interBrokerName] = append(p.clients, nodes), nodesListener
	delete(p.set, interBrokerProtocol)
	return append(names, nodesListener)
}

// interBroker returns the listener between brokers that the configs choose; nil if there is none.
func (p *listenerPlan) interBroker() *endpoint {
	get := configsOf(p.set)
	i := slices.IndexFunc(p.clients, named(strings.ToUpper(get(interBrokerName))))
	if get(interBrokerName) == "" {
		i = slices.IndexFunc(p.clients, func(l endpoint) bool { return l.protocol == strings.ToUpper(get(interBrokerProtocol)) })
	}
	if i < 0 {
		return nil
	}
	return &p.clients[i]
}

// authenticatesNodes reports whether a listener needs a credential, and the configs have one for nodes.
func (p *listenerPlan) authenticatesNodes(l *endpoint, mechanismConfig string) bool {
	if usesSASL(l.protocol) {
		mechanism := strings.TrimSpace(p.set[mechanismConfig])
		return mechanism != "" && configsOf(p.set).ofListener(l.name, mechanism, jaasConfig) != ""
	}
	return sslConfig(p.set, l, "ssl.client.auth") == "required" && p.hasKey(l)
}

// protectNodes configures the private listeners, and gives the nodes all permissions.
func (c *Config) protectNodes(p *listenerPlan, private []string) error {
	if len(c.ACLs)+len(c.SuperUsers) > 0 {
		p.trustLogin(&p.controller, controllerMechanism)
		p.trustLogin(p.interBroker(), brokerMechanism)
	}
	if len(private) == 0 {
		return nil
	}
	protect := p.withPassword(rand.Text())
	if secret, err := c.sharedSecret(p); err != nil {
		return err
	} else if secret != "" {
		if protect, err = p.withCertificate(secret); err != nil {
			return err
		}
	}
	for _, l := range p.all() {
		if l.private {
			protect(l)
		}
	}
	return nil
}

// trustLogin gives all permissions to the password with which nodes log in at a listener.
func (p *listenerPlan) trustLogin(l *endpoint, mechanismConfig string) {
	if l == nil || l.private {
		return
	}
	get := configsOf(p.set)
	if login, err := loginFor(get, l.name, l.protocol, get(mechanismConfig)); err == nil && login.User != "" { // identity.use reports the error
		p.trusted = append(p.trusted, login)
	}
}

// nodeAccounts returns the accounts of a listener that only the credential of the nodes opens.
func (p *listenerPlan) nodeAccounts(l *endpoint) (list []security.Account) {
	switch {
	case l.private && usesSASL(l.protocol):
		return []security.Account{{Mechanism: sasl.Plain, Name: nodeUser}}
	case l.private:
		return []security.Account{{Mechanism: security.Certificate, Name: nodeUser}}
	}
	for _, login := range p.trusted {
		if login.Mechanism != sasl.Plain { // all listeners have the same credentials for SCRAM
			list = append(list, security.Account{Mechanism: login.Mechanism, Name: login.User})
		}
		if l.security.Plain[login.User] == login.Password {
			list = append(list, security.Account{Mechanism: sasl.Plain, Name: login.User})
		}
	}
	return list
}

// withPassword returns a function that makes a listener accept only this password.
func (p *listenerPlan) withPassword(password string) func(*endpoint) {
	return func(l *endpoint) {
		prefix, mechanism := prefixOf(l.name), brokerMechanism
		if l == &p.controller {
			mechanism = controllerMechanism
		}
		l.protocol, p.set[mechanism], p.set[prefix+enabledMechanisms] = "SASL_PLAINTEXT", sasl.Plain, sasl.Plain
		p.set[prefix+"plain."+jaasConfig] = fmt.Sprintf(`%s required username="%s" password="%s" user_%[2]s="%[3]s";`, plainModule, nodeUser, password)
	}
}

// withCertificate returns a function that makes a listener accept only the key of this secret.
func (p *listenerPlan) withCertificate(secret string) (func(*endpoint), error) {
	own, err := nodeCertificate(secret)
	if err != nil {
		return nil, fmt.Errorf("certificate of the nodes: %w", err)
	}
	return func(l *endpoint) {
		l.protocol = "SSL"
		p.useStore(l.name, "ssl.keystore", map[string]string{"key": own.keyPEM, "certificate.chain": own.pem})
		p.useStore(l.name, "ssl.truststore", map[string]string{"certificates": own.pem})
		for name, v := range map[string]string{ // unordered: they go into a map
			"ssl.client.auth": "required", "ssl.principal.mapping.rules": "RULE:^CN=(.*)$/$1/", "ssl.endpoint.identification.algorithm": "",
			"ssl.enabled.protocols": "TLSv1.3", "ssl.protocol": "TLSv1.3", "ssl.cipher.suites": "",
		} {
			p.set[prefixOf(l.name)+name] = v
		}
	}, nil
}

// fixedTLS is the TLS of a private listener. A client that may change configs must not be able to add
// its own certificate to the trust store, and become a node.
type fixedTLS struct {
	host.TLS
	listener string
}

// fixTLS makes a listener ignore changes of configs.
func fixTLS(l *host.Listener, name string) {
	if l.TLS != nil {
		l.TLS = fixedTLS{l.TLS, name}
	}
}

// CheckConfigs implements host.TLS.
func (f fixedTLS) CheckConfigs(configs map[string]string) error {
	for name := range configs { // unordered: any of them
		if strings.HasPrefix(name, prefixOf(f.listener)+"ssl.") {
			return fmt.Errorf("the listener %s has its key from the secret of the nodes: its ssl configs cannot be changed", f.listener)
		}
	}
	return nil
}

// UseConfigs implements host.TLS.
func (fixedTLS) UseConfigs(map[string]string) bool { return false }

// secretIterations makes guessing slow: everybody who connects to a node sees the public key of
// the secret.
const secretIterations = 100_000

// nodeCertificate derives a self-signed certificate from a secret. All nodes compute the same one,
// so its fields must never change.
func nodeCertificate(secret string) (*certificate, error) {
	seed, err := pbkdf2.Key(sha256.New, secret, []byte("Trial nodes"), secretIterations, ed25519.SeedSize)
	if err != nil {
		return nil, err
	}
	return sign(&x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: nodeUser},
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, 12, 31, 0, 0, 0, 0, time.UTC),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}, ed25519.NewKeyFromSeed(seed), nil)
}

// goodSecret is the recommended minimum length of a secret. A shorter one causes a warning.
const goodSecret = 16

// sharedSecret returns the secret of nodes in separate processes; "" if there are no such nodes.
// The only voter derives it as other nodes do, because it cannot know whether brokers will join.
func (c *Config) sharedSecret(p *listenerPlan) (string, error) {
	onlyVoter := c.identity != nil && c.identity.onlyVoter()
	switch {
	case c.allInProcess():
		return "", nil
	case c.Secret != "":
		if len(c.Secret) < goodSecret {
			c.log().Warn(fmt.Sprintf("the secret of the nodes can be guessed: use at least %d random characters", goodSecret))
		}
		return c.Secret, nil
	case c.authority != nil:
		return c.authority.keyPEM, nil
	case len(c.Users) > 0:
		if !onlyVoter || !isLoopback(hostOf(p.controller.bind)) {
			c.log().Warn("the nodes have no secret, so they derive one from the passwords: all nodes need the same users, and whoever knows all passwords can act as a node. Set a secret (--secret-file or SIMRUN_SECRET)")
		}
		var list []string
		for _, u := range c.Users {
			list = append(list, u.Name+"\x00"+u.Password)
		}
		slices.Sort(list)
		return strings.Join(list, "\x00"), nil
	case onlyVoter: // other nodes do not start without a secret
		return "", nil
	}
	return "", errors.New("with ACLs the nodes must authenticate each other: give all of them the same secret (--secret-file)")
}

// warnOfOpenNodes logs a warning if other machines can act as a node.
func (c *Config) warnOfOpenNodes(p *listenerPlan, self *identity) {
	between := &p.clients[slices.IndexFunc(p.clients, named(self.interBroker))]
	if p.authenticatesNodes(&p.controller, controllerMechanism) && p.authenticatesNodes(between, brokerMechanism) {
		return
	}
	if slices.ContainsFunc(c.Peers, func(x Peer) bool { return !isLoopback(x.Host) }) {
		c.log().Warn("the nodes do not authenticate each other: everybody who reaches their ports can join the cluster and change it. Give all nodes the same secret (--secret-file)")
	}
}

func isLoopback(name string) bool {
	return strings.EqualFold(name, "localhost") || net.ParseIP(name).IsLoopback()
}
