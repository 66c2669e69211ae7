// Package security (internal) describes how the clients of a listener authenticate, and how a node authenticates at
// others.
//
// Not here: the mechanisms (package sasl), the encryption of connections, which belongs to the host.
package security

import (
	"fmt"
	"slices"

	"trial/clock"
	"trial/engine/kafka/sasl"
)

// Listener says how clients of a listener authenticate. The zero value accepts everybody, as Kafka's
// protocols PLAINTEXT and SSL do.
type Listener struct {
	// Mechanisms are those of SASL that clients may choose (sasl.enabled.mechanisms); empty: no SASL.
	Mechanisms []string
	// Plain has the passwords of PLAIN by user.
	Plain map[string]string
	// Bearer checks the tokens of OAUTHBEARER; nil: every token is invalid.
	Bearer Validator
	// MaxReauth is the longest session before a client has to authenticate again
	// (connections.max.reauth.ms); 0: no limit.
	MaxReauth clock.Duration
	// MaxReauthOf replaces MaxReauth for some mechanisms.
	MaxReauthOf map[string]clock.Duration
	// Nodes are the accounts whose credential is that of the nodes. They have all permissions. An entry in
	// super.users would also give them to a token or a certificate with the same name.
	Nodes []Account
}

// Account is a user of one mechanism.
type Account struct {
	Mechanism string // of SASL, or Certificate
	Name      string
}

// Certificate is the mechanism of a client that has only a certificate.
const Certificate = ""

// IsNode reports whether an account is one of Nodes.
func (l *Listener) IsNode(mechanism, name string) bool {
	return slices.Contains(l.Nodes, Account{mechanism, name})
}

// Validator checks the tokens of OAUTHBEARER.
type Validator interface {
	// Validate returns the identity in a token that is valid at a time, in milliseconds since 1970. It runs outside of the event
	// loop, on any goroutine. Its errors are logged, so they must not contain the token.
	Validate(token string, nowMs int64) (sasl.Identity, error)
}

// MaxSession returns the longest session for a mechanism; 0 or less: no limit.
func (l *Listener) MaxSession(mechanism string) clock.Duration {
	if d, ok := l.MaxReauthOf[mechanism]; ok {
		return d
	}
	return l.MaxReauth
}

// Authenticates reports whether clients must authenticate with SASL.
func (l *Listener) Authenticates() bool { return len(l.Mechanisms) > 0 }

// Validate returns the first error.
func (l *Listener) Validate() error {
	for _, m := range l.Mechanisms {
		if err := CheckMechanism("sasl.enabled.mechanisms", m); err != nil {
			return err
		}
	}
	return nil
}

// CheckMechanism returns an error if this broker does not have a mechanism that a config names.
func CheckMechanism(config, mechanism string) error {
	switch {
	case mechanism == "GSSAPI":
		return fmt.Errorf("%s: this broker has no GSSAPI (Kerberos), which is Kafka's default; use %s", config, sasl.Names)
	case !sasl.Known(mechanism):
		return fmt.Errorf("%s: %s is unknown; use %s", config, mechanism, sasl.Names)
	}
	return nil
}
