package oauth

import (
	"context"
	"log/slog"

	"trial/engine/kafka/sasl"
)

// Validator checks the tokens of clients. Validate may be called from any goroutine, after Start.
type Validator interface {
	Service
	// Validate returns the identity in a token that is valid at a time, in milliseconds since 1970.
	Validate(token string, nowMs int64) (sasl.Identity, error)
}

// Service needs keys or tokens from an identity provider.
type Service interface {
	// Start gets them for the first time, which ctx limits. After that a goroutine may renew them until Close.
	Start(ctx context.Context, logger *slog.Logger) error
	// Close ends the goroutine and waits for it. It may be called more than once, and without Start.
	Close()
}

// The classes for sasl.server.callback.handler.class.
const (
	signedHandler    = "OAuthBearerValidatorCallbackHandler"
	unsecuredHandler = "internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler"
)

const keysURL = prefix + "jwks.endpoint.url"

// NewValidator returns the validator of a listener. It reads no file and opens no connection.
//
// Without a callback handler Kafka accepts unsecured tokens, also if a JWKS is configured. Here a JWKS is enough to require
// signatures.
func NewValidator(o Options) (Validator, error) {
	s := &settings{Options: o}
	var v Validator
	switch class := s.class("sasl.server.callback.handler.class", signedHandler, unsecuredHandler); {
	case class == signedHandler, class == "" && s.Get(keysURL) != "":
		s.class(prefix+"jwt.validator.class", "DefaultJwtValidator", "BrokerJwtValidator")
		v = newSigned(s)
	case s.JAAS == nil:
		s.fail("OAUTHBEARER needs %s for signed tokens, or sasl.jaas.config with %sOAuthBearerLoginModule for unsecured ones", keysURL, kafkaPackage)
	default:
		v = newUnsecured(s)
	}
	if s.err != nil {
		return nil, s.err
	}
	return v, nil
}
