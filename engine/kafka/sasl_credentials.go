package kafka

import (
	"crypto/sha256"
	"encoding/base64"
	"errors"

	"trial/engine/kafka/control"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/sasl"
	"trial/engine/kafka/security"
)

// credentials finds the credentials for a listener. Those of SCRAM and the delegation tokens are in the metadata. It does not
// refer to the broker, so it can be used outside of the event loop.
type credentials struct {
	listener *security.Listener
	tokenKey string
	// The metadata and the wall clock at the client's last message.
	image *image.Image
	nowMs int64
}

var _ sasl.Credentials = (*credentials)(nil)

// Password implements sasl.Credentials.
func (c *credentials) Password(user string) (string, bool) {
	password, ok := c.listener.Plain[user]
	return password, ok
}

// Scram implements sasl.Credentials.
func (c *credentials) Scram(mechanism, user string) (sasl.ScramCredential, bool) {
	number := int8(1)
	if mechanism == sasl.ScramSHA512 {
		number = 2
	}
	found := c.image.Credential(user, number)
	if found == nil {
		return sasl.ScramCredential{}, false
	}
	return sasl.ScramCredential{Salt: found.Salt, StoredKey: found.StoredKey, ServerKey: found.ServerKey, Iterations: found.Iterations}, true
}

// Token implements sasl.Credentials. The password of a delegation token is its HMAC in Base64
// (DelegationTokenManager). The salt does not change, so that clients can keep their salted password.
//
// Kafka accepts an expired token until the controller has removed it, and closes the connection at the first request. Here the
// client gets an error.
func (c *credentials) Token(mechanism, id string) (sasl.ScramCredential, sasl.Identity, bool) {
	token, key := c.image.Token(id), c.tokenKey
	if token == nil || key == "" || token.Expired(c.nowMs) {
		return sasl.ScramCredential{}, sasl.Identity{}, false
	}
	salt := sha256.Sum256([]byte(id))
	found, err := sasl.NewScramCredential(mechanism, base64.StdEncoding.EncodeToString(control.TokenHMAC(key, id)), salt[:])
	_, owner := splitPrincipal(token.Owner)
	return found, sasl.Identity{Name: owner, ExpiresMs: token.ExpirationTimestamp}, err == nil
}

// Bearer implements sasl.Credentials.
func (c *credentials) Bearer(token string) (sasl.Identity, error) {
	if c.listener.Bearer == nil {
		return sasl.Identity{}, errors.New("the listener has no validator for tokens")
	}
	return c.listener.Bearer.Validate(token, c.nowMs)
}
