package oauth

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/go-jose/go-jose/v4"

	"trial/engine/kafka/sasl"
)

// signed accepts tokens that a key of a JWKS has signed (BrokerJwtValidator, with the checks of jose4j's JwtConsumer).
type signed struct {
	keySource
	audiences      []string
	issuer         string
	subject, scope string // names of claims
	skew           time.Duration
}

func newSigned(s *settings) *signed {
	v := &signed{
		keySource: newKeySource(s), issuer: s.Get(prefix + "expected.issuer"),
		subject: s.Get(prefix + "sub.claim.name"), scope: s.Get(prefix + "scope.claim.name"),
		skew: s.duration(prefix+"clock.skew.seconds", time.Second, 0),
	}
	for audience := range strings.SplitSeq(s.Get(prefix+"expected.audience"), ",") {
		if audience = strings.TrimSpace(audience); audience != "" {
			v.audiences = append(v.audiences, audience)
		}
	}
	if v.subject == "" || v.scope == "" {
		s.fail("%ssub.claim.name and %[1]sscope.claim.name must not be empty", prefix)
	}
	return v
}

func (v *signed) Validate(token string, nowMs int64) (sasl.Identity, error) {
	payload, err := v.verify(token)
	if err != nil {
		return sasl.Identity{}, err
	}
	c, err := parseClaims(payload)
	if err != nil {
		return sasl.Identity{}, err
	}
	id := sasl.Identity{Name: trim(c.subject(v.subject)), ExpiresMs: c.expiry(nowMs - v.skew.Milliseconds())}
	issued, notBefore := c.ms("iat"), c.ms("nbf")
	c.require(c.has("iat") && issued >= 0, "the token has no valid claim iat")
	c.require(notBefore <= nowMs+v.skew.Milliseconds(), "the token is not valid before %s", timeText(notBefore))
	c.require(max(issued, notBefore) <= id.ExpiresMs, "the claim exp is before iat or nbf")
	issuer := c.text("iss")
	c.require(v.issuer == "" || issuer == v.issuer, "the issuer %.200q differs from %sexpected.issuer", issuer, prefix)
	// A token with an audience is rejected also if no audience is expected. Kafka has no wildcard; Strimzi's default needs it.
	audiences := c.texts("aud")
	expected := slices.Contains(v.audiences, "*") || slices.ContainsFunc(audiences, func(a string) bool { return slices.Contains(v.audiences, a) })
	c.require(expected || !c.has("aud") && len(v.audiences) == 0, "the audience %.200q is not in %sexpected.audience", strings.Join(audiences, ","), prefix)
	_, _ = c.text("sub"), c.text("jti") // jose4j checks their types
	v.checkScopes(c)
	if c.err != nil {
		return sasl.Identity{}, c.err
	}
	return id, nil
}

// checkScopes checks only the form of the scopes: Kafka's authorizer does not use them (ClaimValidationUtils).
func (v *signed) checkScopes(c *claims) {
	switch c.values[v.scope].(type) {
	case string, []any:
		seen := map[string]bool{"": true}
		for _, scope := range c.texts(v.scope) {
			c.require(!seen[trim(scope)], "the claim %s has a scope that is empty or occurs twice", v.scope)
			seen[trim(scope)] = true
		}
	}
}

// algorithms are those of RFC 7518 and RFC 8037, without none.
var algorithms = []jose.SignatureAlgorithm{
	jose.RS256, jose.RS384, jose.RS512, jose.PS256, jose.PS384, jose.PS512, jose.ES256, jose.ES384, jose.ES512, jose.EdDSA, jose.HS256, jose.HS384, jose.HS512,
}

// verify returns the payload of a token with a valid signature.
func (v *signed) verify(token string) ([]byte, error) {
	if len(token) > maxToken {
		return nil, errLongToken
	}
	jws, err := jose.ParseSignedCompact(token, algorithms)
	if wrong, ok := errors.AsType[*jose.ErrUnexpectedSignatureAlgorithm](err); ok {
		return nil, fmt.Errorf("this listener accepts only signed tokens, and the token has the algorithm %.20q", wrong.Got)
	}
	if err != nil {
		return nil, errors.New("the token is not a signed JWT") // the error of the library may quote the token
	}
	keys, err := v.keys()
	if err != nil {
		return nil, err
	}
	header, found := jws.Signatures[0].Header, false
	for _, k := range keys {
		if (header.KeyID == "" || header.KeyID == k.KeyID) && fits(k.Key, header.Algorithm) {
			found = true
			if payload, err := jws.Verify(k.Key); err == nil {
				return payload, nil
			}
		}
	}
	if found {
		return nil, errors.New("the signature of the token is invalid")
	}
	v.missing()
	return nil, fmt.Errorf("the JWKS has no usable key with the id %.100q for %s", header.KeyID, header.Algorithm)
}
