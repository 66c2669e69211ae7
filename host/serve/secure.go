package serve

import (
	"fmt"
	"slices"
	"strings"

	"trial/engine/kafka/acl"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/sasl"
	"trial/engine/kafka/setup"
)

// This file turns Config.Users, TLS, ACLs and SuperUsers into the configs that an administrator of
// Kafka would write.

const (
	authorizerClass    = "authorizer.class.name"
	standardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
	superUsers         = "super.users"
	enabledMechanisms  = "sasl.enabled.mechanisms"
	plainModule        = "org.apache.kafka.common.security.plain.PlainLoginModule"
)

func usesSASL(protocol string) bool { return strings.HasPrefix(protocol, "SASL_") }

// withSecurity adds SASL or TLS to a security protocol.
func withSecurity(protocol string, addSASL, addTLS bool) string {
	transport := plaintext
	if addTLS || encrypts(protocol) {
		transport = "SSL"
	}
	if addSASL || usesSASL(protocol) {
		return "SASL_" + transport
	}
	return transport
}

// asksForSecurity reports whether a field other than the settings turns security on.
func (c *Config) asksForSecurity() bool {
	return len(c.Users)+len(c.ACLs)+len(c.SuperUsers) > 0 || c.TLS != "" || c.Secret != "" && !c.allInProcess()
}

func (c *Config) allInProcess() bool { return len(c.Peers) == 0 && c.Own == nil }

// secure completes the plan with the security of clients and nodes. nodes has the addresses for a
// listener between brokers, if the plan needs one.
func (c *Config) secure(p *listenerPlan, nodes endpoint) (err error) {
	if i := slices.IndexFunc(p.clients, named(nodesListener)); i >= 0 && len(p.clients) > 1 && (c.allInProcess() || c.asksForSecurity()) {
		nodes = p.clients[i]
		p.clients = slices.Delete(p.clients, i, i+1)
	}
	some := func(has func(string) bool) bool {
		return slices.ContainsFunc(p.clients, func(l endpoint) bool { return has(l.protocol) })
	}
	addSASL, addTLS := len(c.Users) > 0 && !some(usesSASL), c.TLS != "" && !some(encrypts)
	for i := range p.clients {
		p.clients[i].protocol = withSecurity(p.clients[i].protocol, addSASL, addTLS)
	}
	if len(c.ACLs)+len(c.SuperUsers) > 0 && p.set[authorizerClass] == "" {
		p.set[authorizerClass] = standardAuthorizer
	}
	for _, name := range c.SuperUsers {
		p.addSuperUser(setup.Principal(name))
	}
	private := c.privateListeners(p, nodes)
	c.admitUsers(p)
	if c.TLS != "" {
		if c.authority, err = c.useAuthority(p); err != nil {
			return fmt.Errorf("TLS directory %s: %w", c.TLS, err)
		}
	}
	if err := c.protectNodes(p, private); err != nil {
		return err
	}
	c.logStrayListeners(p)
	return nil
}

// admitUsers gives the listeners with SASL the defaults for Config.Users.
func (c *Config) admitUsers(p *listenerPlan) {
	if p.users = c.Users; len(c.Users) == 0 {
		return
	}
	for _, l := range p.clients {
		if l.private {
			continue
		}
		if !usesSASL(l.protocol) {
			if sslConfig(p.set, &l, "ssl.client.auth") != "required" {
				c.log().Warn(fmt.Sprintf("listener %s accepts clients without a password, because its protocol is %s", l.name, l.protocol))
			}
			continue
		}
		prefix := prefixOf(l.name)
		if p.set[prefix+enabledMechanisms] == "" && p.set[enabledMechanisms] == "" {
			p.set[prefix+enabledMechanisms] = sasl.Plain + "," + sasl.ScramSHA256 + "," + sasl.ScramSHA512
		}
		if configsOf(p.set).ofListener(l.name, sasl.Plain, jaasConfig) == "" {
			p.set[prefix+"plain."+jaasConfig] = plainModule + " required;"
		}
	}
}

// sslConfig returns a config of a listener with TLS, and "" for another listener.
func sslConfig(set map[string]string, l *endpoint, name string) string {
	get, err := sslConfigs(set, l.name, l.protocol)
	if err != nil || !encrypts(l.protocol) { // identity.encrypt reports the error
		return ""
	}
	return get(name)
}

// hasKey reports whether the configs have a certificate for a listener.
func (p *listenerPlan) hasKey(l *endpoint) bool {
	return sslConfig(p.set, l, "ssl.keystore.location")+sslConfig(p.set, l, "ssl.keystore.key") != ""
}

// useStore gives a listener a key store or a trust store from PEM texts, by the names of their
// configs without the prefix. Configs for all listeners do not interfere with it.
func (p *listenerPlan) useStore(listener, store string, texts map[string]string) {
	prefix := prefixOf(listener)
	hidden := []string{store + ".location", store + ".password"}
	if store == "ssl.keystore" {
		hidden = append(hidden, "ssl.key.password")
	}
	for _, name := range hidden {
		if p.set[name]+p.set[prefix+name] != "" {
			p.set[prefix+name] = ""
		}
	}
	p.set[prefix+store+".type"] = "PEM"
	for name, text := range texts { // unordered: they go into a map
		p.set[prefix+store+"."+name] = text
	}
}

// mechanismsOf returns the SASL mechanisms of a listener.
func (p *listenerPlan) mechanismsOf(l *endpoint) []string {
	return configs.List(configsOf(p.set).ofListener(l.name, "", enabledMechanisms))
}

// addSuperUser adds a principal to super.users, if there is an authorizer.
func (p *listenerPlan) addSuperUser(principal string) {
	if p.set[authorizerClass] != "" && !isSuperUser(p.set, principal) {
		p.set[superUsers] = strings.TrimLeft(strings.TrimRight(p.set[superUsers], "; ")+";"+principal, ";")
	}
}

func isSuperUser(set map[string]string, principal string) bool {
	list, _ := acl.SuperUsers(set[superUsers]) // kafka.Validate reports errors
	return slices.Contains(list, principal)
}
