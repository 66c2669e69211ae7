package serve

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"trial/engine/kafka/acl"
	"trial/engine/kafka/sasl"
	"trial/engine/kafka/setup"
)

// warnOfUnknownUsers logs the users of Config.ACLs, SuperUsers and Quotas as whom no client can
// authenticate. This is no error, because SCRAM users can be created later.
func (c *Cluster) warnOfUnknownUsers() {
	if c.cfg.Logger == nil || !c.nodes[0].broker {
		return
	}
	logged := []string{"", setup.Default, strings.TrimPrefix(acl.Anonymous, "User:")}
	known := c.usersWithPasswords()
	check := func(what, name string) {
		if name = strings.TrimPrefix(name, "User:"); slices.Contains(logged, name) || known[name] {
			return
		}
		logged = append(logged, name)
		if why := c.whyUnknown(name, known); why != "" {
			c.cfg.Logger.Warn(fmt.Sprintf("the %s %s has no effect: %s", what, name, why))
		}
	}
	for _, a := range c.cfg.declared.ACLs {
		check("ACL for the user", a.Principal)
	}
	for _, name := range c.cfg.SuperUsers {
		check("super user", name)
	}
	for _, q := range c.cfg.declared.Quotas {
		check("quota for the user", q.User)
	}
}

// usersWithPasswords returns the users of PLAIN and SCRAM.
func (c *Cluster) usersWithPasswords() map[string]bool {
	known := map[string]bool{}
	for _, l := range c.nodes[0].listeners() {
		if l.private || !usesSASL(l.protocol) {
			continue
		}
		for name := range l.security.Plain { // unordered: they go into a map
			known[name] = true
		}
		for _, stored := range c.newestImage().Credentials() {
			known[stored.Name] = true
		}
	}
	return known
}

// whyUnknown explains why no client can have a name without a password. It returns "" if a token
// or a certificate can have the name.
func (c *Cluster) whyUnknown(name string, known map[string]bool) string {
	passwords, certificates := false, false
	for _, l := range c.nodes[0].listeners() {
		switch {
		case l.private:
		case slices.Contains(l.security.Mechanisms, sasl.OAuthBearer):
			return ""
		case usesSASL(l.protocol):
			passwords = true
		case l.tls != nil && l.tls.AsksForCertificates():
			if certificates = true; l.tls.CanName(name) {
				return ""
			}
		}
	}
	switch {
	case certificates && (!passwords || slices.Contains(c.cfg.TLSClients, name)):
		return "a client with a certificate has its distinguished name, as in CN=" + name
	case !passwords && c.cfg.TLS != "":
		return "each client is the user ANONYMOUS; with ssl.client.auth=required it has the name in its certificate, as in CN=" + strings.TrimPrefix(name, "CN=")
	case !passwords:
		return "no listener authenticates clients, so each of them is the user ANONYMOUS"
	}
	return "there is no such user yet" + didYouMean(name, slices.Sorted(maps.Keys(known)))
}
