package serve

import (
	"fmt"
	"slices"
	"strings"
)

// This file logs warnings if records are less protected than the administrator may expect.

func (c *Cluster) hasAuthorizer() bool {
	return strings.TrimSpace(c.cfg.Settings[authorizerClass]) != ""
}

// anyListener reports whether f is true for a listener that is not only for nodes.
func (c *Cluster) anyListener(f func(*endpoint) bool) bool {
	return slices.ContainsFunc(c.nodes[0].listeners(), func(l *endpoint) bool { return !l.private && f(l) })
}

// warnOfOpenControl logs a warning if the control API gives access to records that the brokers protect.
func (c *Cluster) warnOfOpenControl(anywhere bool) {
	if c.cfg.ControlToken != "" || !c.hasAuthorizer() && !c.anyListener(func(l *endpoint) bool { return l.protocol != plaintext }) {
		return
	}
	who := "every program on this machine"
	if anywhere {
		who = "with --remote-ctl everybody who reaches the port"
	}
	c.cfg.log().Warn("the control port (--metrics) has no token: " + who + " can read all records and stop the brokers, without login or ACLs. " +
		"Require a token with --ctl-token-file or SIMRUN_CTL_TOKEN")
}

// warnOfSecuredData logs the users and ACLs in the data that have no effect. SASL and the authorizer
// are configs, so a start without their flags opens the data to everybody.
func (c *Cluster) warnOfSecuredData() {
	node := c.nodes[0]
	if c.cfg.Logger == nil || !node.broker {
		return
	}
	im := c.newestImage()
	authenticates := c.anyListener(func(l *endpoint) bool {
		return l != node.quorum && (usesSASL(l.protocol) || l.tls != nil && l.tls.AsksForCertificates())
	})
	if len(im.Credentials()) > 0 && !authenticates {
		c.cfg.Logger.Warn(fmt.Sprintf("the data has users with passwords, such as %q, but is served without authentication: clients need no login. "+
			"Start with --user, or with a listener that has SASL", im.Credentials()[0].Name))
	}
	if len(im.ACLs()) > 0 && !c.hasAuthorizer() {
		c.cfg.Logger.Warn("the data has ACLs, but is served without an authorizer: every client may do everything. " +
			"Start with --acl or --super-user, or set " + authorizerClass)
	}
}
