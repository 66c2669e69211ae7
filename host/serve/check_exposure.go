package serve

import (
	"errors"
	"slices"
	"strings"
)

// This file keeps the control port from bypassing the security of the brokers unnoticed.

func (c *Cluster) hasAuthorizer() bool {
	return strings.TrimSpace(c.cfg.Settings[authorizerClass]) != ""
}

// anyListener reports whether f is true for a listener that is not only for nodes.
func (c *Cluster) anyListener(f func(*endpoint) bool) bool {
	return slices.ContainsFunc(c.nodes[0].listeners(), func(l *endpoint) bool { return !l.private && f(l) })
}

// hasOpenControl reports whether the control API admits clients that the brokers may reject.
func (c *Cluster) hasOpenControl() bool {
	has, _ := c.protections()
	return c.cfg.ControlToken == "" && slices.ContainsFunc(has, func(name string) bool { return name != byTLS.name })
}

const requireToken = "Require a token with --ctl-token-file or SIMRUN_CTL_TOKEN"

var errProtectedRecords = errors.New("the brokers protect these records with logins or ACLs, and this port has no token. " + requireToken)

// warnOfOpenControl logs what the control API allows without the security of the brokers.
func (c *Cluster) warnOfOpenControl(anywhere bool) {
	if has, _ := c.protections(); c.cfg.ControlToken != "" || len(has) == 0 {
		return
	}
	who := "every program on this machine can"
	if anywhere {
		who = "with --remote-ctl everybody who reaches the port can read all records and"
	}
	c.cfg.log().Warn("the control port (--metrics) has no token: " + who + " stop the brokers, without login or ACLs. " + requireToken)
}
