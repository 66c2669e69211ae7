package serve

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"trial/engine/kafka/acl"
	"trial/engine/kafka/sasl"
	"trial/engine/kafka/setup"
)

// checkCredentials returns an error if a listener of the node rejects the node's own password.
// Such a cluster would start, but could not replicate.
func (p *identity) checkCredentials(set map[string]string, logger *slog.Logger) error {
	for _, l := range p.listeners() {
		login := p.control
		if l != p.quorum {
			login = p.brokers
		}
		if login.Mechanism != sasl.Plain || l != p.quorum && l.name != p.interBroker {
			continue
		}
		config := mechanismPrefix(l.name, sasl.Plain) + jaasConfig
		switch password, known := l.security.Plain[login.User]; {
		case !known:
			return fmt.Errorf("listener %s: nodes log in as %q, but the listener has no such user: add user_%[2]s with the same password to %s", l.name, login.User, config)
		case password != login.Password:
			return fmt.Errorf("listener %s: nodes log in as %q, but the listener has another password for this user: password and user_%[2]s must be equal in %s", l.name, login.User, config)
		}
	}
	if logger != nil {
		p.warnIfNoSuperUser(set, logger)
		p.warnIfBrokersLackPermission(set, logger)
	}
	return nil
}

// warnIfNoSuperUser logs the principal of a controller's certificate if it is not in super.users.
// The engine checks other principals. This is no error, because a single node may have its
// permissions from stored ACLs.
func (p *identity) warnIfNoSuperUser(set map[string]string, logger *slog.Logger) {
	open := allowsEveryone(set) && p.onlyVoter()
	if !p.controller || p.controlPrivate || p.controlProtocol != "SSL" || set[authorizerClass] == "" || open {
		return
	}
	principal := acl.Anonymous
	if name := p.controlTLS.OwnName(); name != "" {
		principal = setup.Principal(name)
	}
	if !isSuperUser(set, principal) {
		logger.Warn(fmt.Sprintf("super.users does not contain %s, the principal of this node, so the controllers may refuse its requests: add it, with semicolons between the entries", principal), "node", p.id)
	}
}

// warnIfBrokersLackPermission logs the principal of brokers at their listener if it is not in super.users. As in Kafka
// this is no error, because an ACL may give the permission.
func (p *identity) warnIfBrokersLackPermission(set map[string]string, logger *slog.Logger) {
	list := p.listeners()
	i := slices.IndexFunc(list, func(l *endpoint) bool { return l.name == p.interBroker })
	if !p.broker || i < 0 || list[i].protocol == "SSL" || set[authorizerClass] == "" || allowsEveryone(set) {
		return
	}
	principal := acl.Anonymous
	if p.brokers.Mechanism != "" {
		principal = setup.Principal(p.brokers.User)
	}
	if !isSuperUser(set, principal) && !list[i].security.IsNode(p.brokers.Mechanism, p.brokers.User) {
		logger.Warn(fmt.Sprintf("super.users does not contain %s, the principal of brokers at the listener %s: replication and transactions fail unless an ACL allows it ClusterAction", principal, p.interBroker), "node", p.id)
	}
}

func allowsEveryone(set map[string]string) bool {
	return strings.EqualFold(strings.TrimSpace(set["allow.everyone.if.no.acl.found"]), "true")
}

// warnIfBrokersLackCredential logs a warning if brokers log in with a SCRAM credential that does not exist. This is no
// error, because it can be created later.
func (c *Cluster) warnIfBrokersLackCredential() {
	login := c.nodes[0].brokers
	mechanism := map[string]int8{sasl.ScramSHA256: 1, sasl.ScramSHA512: 2}[login.Mechanism] // ScramMechanism in Kafka
	if mechanism != 0 && c.nodes[0].broker && c.newestImage().Credential(login.User, mechanism) == nil {
		c.cfg.log().Warn(fmt.Sprintf("brokers log in as %q with %s, but this user has no such credential: replication and transactions fail until --user or kafka-configs creates it", login.User, login.Mechanism))
	}
}
