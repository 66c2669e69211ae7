package sasl

import (
	"errors"
	"slices"
)

// The names of the mechanisms.
const (
	Plain       = "PLAIN"
	ScramSHA256 = "SCRAM-SHA-256"
	ScramSHA512 = "SCRAM-SHA-512"
	OAuthBearer = "OAUTHBEARER"
)

// Names lists the mechanisms, for errors.
const Names = "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER"

// Known reports whether there is a server for a mechanism.
func Known(mechanism string) bool {
	return slices.Contains([]string{Plain, ScramSHA256, ScramSHA512, OAuthBearer}, mechanism)
}

// Identity is the result of a successful exchange.
type Identity struct {
	Name      string // of the user
	ExpiresMs int64  // time at which the credential expires, in milliseconds since 1970; 0: never
	ByToken   bool   // authenticated with a delegation token
}

// Server is the server's side of one exchange.
type Server interface {
	// Step processes a message of the client and returns the response. done is true after the last
	// message of a successful exchange. After an error the exchange has failed. If the error is a
	// Refusal, the client may see its text.
	Step(message []byte) (response []byte, done bool, err error)
	// Identity is the client's identity after a successful exchange.
	Identity() Identity
}

// Refusal is an error whose text the client may see.
type Refusal string

func (r Refusal) Error() string { return string(r) }

// errState is the error of a message after the end of an exchange.
var errState = errors.New("the exchange has ended")

// Credentials finds the credentials of users.
type Credentials interface {
	// Password returns the password of a user of PLAIN.
	Password(user string) (password string, ok bool)
	// Scram returns the credential of a user for a mechanism.
	Scram(mechanism, user string) (ScramCredential, bool)
	// Token returns the credential for a delegation token, and the token's owner.
	Token(mechanism, id string) (ScramCredential, Identity, bool)
	// Bearer checks a token of OAUTHBEARER.
	Bearer(token string) (Identity, error)
}

// NewServer returns the server for an exchange; nil for an unknown mechanism. nonce returns a new random
// text without commas for each call.
func NewServer(mechanism string, c Credentials, nonce func() string) Server {
	switch mechanism {
	case Plain:
		return &plainServer{credentials: c}
	case ScramSHA256, ScramSHA512:
		return &scramServer{mechanism: mechanism, credentials: c, newNonce: nonce}
	case OAuthBearer:
		return &bearerServer{credentials: c}
	}
	return nil
}
