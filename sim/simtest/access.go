package simtest

import (
	"crypto/tls"

	"trial/engine/kafka/setup"
	"trial/sim/cluster"
	"trial/sim/cluster/scripted"
)

// User is a user of the cluster, with its password. Its mechanism is for simulated clients: "PLAIN", "SCRAM-SHA-256" (the
// default) or "SCRAM-SHA-512". Other clients may choose any of these. A user with the mechanism "OAUTHBEARER" or "TLS" has a token or
// a certificate instead.
//
// Its fields are Name, Password and Mechanism. Its method: String, which includes the password.
type User = cluster.User

// RunAs makes the named simulated clients authenticate as user. Call it before you start them. By default, a client
// authenticates as the user with the client's own name. In a cluster with ACLs, every client needs a user; the super
// user is "trial".
func (c *Cluster) RunAs(user string, clients ...string) {
	defer c.own()()
	c.call("RunAs %s %v", user, clients)
	c.must(c.stage.RunAs(user, clients...))
}

// AddACL adds an ACL, as in "allow alice read topic orders", and waits for the result. As in Kafka, the controller has
// then committed the change, and each broker applies it a little later.
func (c *Cluster) AddACL(acl string) error { return c.changeACL("AddACL", acl, false) }

// RemoveACL removes an ACL and waits for the result.
func (c *Cluster) RemoveACL(acl string) error { return c.changeACL("RemoveACL", acl, true) }

// SetUser creates a SCRAM user, or changes its password, and waits for the result. Simulated clients that are created
// later use this password.
func (c *Cluster) SetUser(name, password string) error {
	u := setup.User{Name: name, Password: password}
	return c.change("SetUser", name, setup.Change{User: &u}, u.Validate())
}

// RemoveUser removes a user's SCRAM credentials and waits for the result. Open sessions continue. PLAIN passwords keep
// working, because Kafka reads them from a JAAS file.
func (c *Cluster) RemoveUser(name string) error {
	return c.change("RemoveUser", name, setup.Change{User: &setup.User{Name: name}, Remove: true}, nil)
}

// SetQuota sets a quota, as in "user alice producer_byte_rate=1048576", and waits for the result.
func (c *Cluster) SetQuota(quota string) error { return c.changeQuota("SetQuota", quota, false) }

// RemoveQuota removes quotas, written as for SetQuota, and waits for the result.
func (c *Cluster) RemoveQuota(quota string) error { return c.changeQuota("RemoveQuota", quota, true) }

func (c *Cluster) changeACL(method, text string, remove bool) error {
	acl, err := setup.ParseACL(text)
	return c.change(method, text, setup.Change{ACL: &acl, Remove: remove}, err)
}

func (c *Cluster) changeQuota(method, text string, remove bool) error {
	quota, err := setup.ParseQuota(text)
	return c.change(method, text, setup.Change{Quota: &quota, Remove: remove}, err)
}

func (c *Cluster) change(method, text string, change setup.Change, invalid error) error {
	c.call("%s %s", method, text)
	return c.ask(func(a *scripted.Admin) *scripted.Asked { return a.ChangeAccess(change, invalid) })
}

// TLSConfig returns a TLS client configuration for the brokers, which accept TLS on every address. If user isn't empty,
// it includes a client certificate with that name, which authenticates the client at TLSAddrs.
//
// TLS terminates on the client's own machine, so the simulated network carries plain text and the handshake takes no
// virtual time. SASL nonces and salts come from the seed; in your own clients, only with the deterministic runtime.
func (c *LiveCluster) TLSConfig(user string) *tls.Config { return c.live.b.TLSConfig(user) }

// TLSAddrs returns the addresses at which brokers authenticate clients by their certificates instead of SASL. They exist
// if Config.Users has a user with the mechanism "TLS".
func (c *LiveCluster) TLSAddrs() []string { return c.live.b.TLSAddrs() }

// restrictions describes the clients that brokers have denied or throttled, for the message of a timeout.
func (c *Cluster) restrictions() (text string) {
	defer c.own()()
	for _, r := range c.stage.Restricted() {
		text += "; " + r.String()
	}
	return text
}

// needUser fails the test if a simulated client of a cluster with ACLs has no user. As the super user it would pass
// every test of permissions.
func (c *Cluster) needUser(name string) { c.must(c.stage.CheckUser(name)) }
