package oauth

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"trial/engine/kafka/sasl"
)

// unsecured accepts tokens without a signature, so every client can choose its principal
// (OAuthBearerUnsecuredValidatorCallbackHandler).
type unsecured struct {
	subject, scope string // names of claims
	required       []string
	skew           time.Duration
}

// IsUnsecured reports whether a validator accepts tokens without a signature.
func IsUnsecured(validator any) bool {
	_, is := validator.(*unsecured)
	return is
}

// scopeForm is scope-token of RFC 6749.
var scopeForm = regexp.MustCompile(`^[\x21\x23-\x5B\x5D-\x7E]+$`)

func newUnsecured(s *settings) *unsecured {
	const skew, required = "unsecuredValidatorAllowableClockSkewMs", "unsecuredValidatorRequiredScope"
	u := &unsecured{
		subject: s.option("unsecuredValidatorPrincipalClaimName", "sub"), scope: s.option("unsecuredValidatorScopeClaimName", "scope"),
		required: strings.Fields(s.option(required, "")), skew: s.parseDuration(skew, s.option(skew, "0"), time.Millisecond, 0),
	}
	for _, scope := range u.required {
		if !scopeForm.MatchString(scope) {
			s.fail("%s has %q: a scope consists of printable ASCII without quotes and backslashes", required, scope)
		}
	}
	return u
}

func (u *unsecured) Start(_ context.Context, logger *slog.Logger) error {
	logger.Warn("OAUTHBEARER accepts tokens without a signature, so clients choose their principal; set " + keysURL + " to require signatures")
	return nil
}

func (u *unsecured) Close() {}

func (u *unsecured) Validate(token string, nowMs int64) (sasl.Identity, error) {
	header, c, signature, err := split(token)
	if err != nil {
		return sasl.Identity{}, err
	}
	if header.text("alg") != "none" || signature != "" {
		return sasl.Identity{}, errors.New("this listener accepts only tokens with alg none and without a signature; for signed ones set " + keysURL)
	}
	id := sasl.Identity{Name: c.subject(u.subject), ExpiresMs: c.expiry(nowMs - u.skew.Milliseconds())}
	issued := c.ms("iat")
	c.require(issued <= nowMs+u.skew.Milliseconds(), "the token is issued in the future, at %s", timeText(issued))
	c.require(issued < id.ExpiresMs, "the claim exp is not after iat")
	scopes := c.texts(u.scope) // as in Kafka, a string is one scope, also with spaces
	if c.err != nil {
		return sasl.Identity{}, c.err
	}
	for _, want := range u.required {
		if !slices.ContainsFunc(scopes, func(s string) bool { return trim(s) == want }) {
			return sasl.Identity{}, sasl.MissingScope(u.required)
		}
	}
	return id, nil
}

// unsecuredTokens returns the function that makes the tokens of a node from its JAAS options
// (OAuthBearerUnsecuredLoginCallbackHandler).
func unsecuredTokens(s *settings, subject string) retriever {
	const lifetimeOption = "unsecuredLoginLifetimeSeconds"
	lifetime := s.parseDuration(lifetimeOption, s.option(lifetimeOption, "3600"), time.Second, 1)
	fixed := unsecuredClaims(s)
	if name, _ := fixed[subject].(string); trim(name) == "" {
		s.fail("the node needs a token: set %s, or unsecuredLoginStringClaim_%s in sasl.jaas.config", tokenURL, subject)
	}
	return func(context.Context) (string, error) {
		values, now := maps.Clone(fixed), time.Now().Unix() // rounded down: the validator allows no clock skew by default
		values["iat"], values["exp"] = now, now+int64(lifetime/time.Second)
		payload, err := json.Marshal(values)
		encode := base64.RawURLEncoding.EncodeToString
		return encode([]byte(`{"alg":"none"}`)) + "." + encode(payload) + ".", err
	}
}

func unsecuredClaims(s *settings) map[string]any {
	values := map[string]any{}
	for _, option := range slices.Sorted(maps.Keys(s.JAAS)) {
		kind, name, _ := strings.Cut(option, "_")
		switch value := s.JAAS[option]; kind {
		case "unsecuredLoginStringClaim":
			values[name] = value
		case "unsecuredLoginNumberClaim":
			f, err := strconv.ParseFloat(strings.TrimSpace(value), 64)
			if values[name] = f; err != nil || math.IsNaN(f) || math.IsInf(f, 0) {
				s.fail("%s = %q: must be a number", option, value)
			}
		case "unsecuredLoginListClaim": // the first character is the separator
			values[name] = []string{}
			if _, n := utf8.DecodeRuneInString(value); len(value) > n {
				values[name] = strings.Split(value[n:], value[:n])
			}
		default:
			continue
		}
		if name == "iat" || name == "exp" {
			s.fail("%s: this claim cannot be set; use unsecuredLoginLifetimeSeconds", option)
		}
	}
	return values
}
