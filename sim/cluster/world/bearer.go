package world

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"strconv"
	"strings"

	"trial/engine/kafka/sasl"
)

// anyIssuer validates tokens of OAUTHBEARER. The simulation has no identity provider, so it checks no signature.
type anyIssuer struct{}

// Validate implements security.Validator. It accepts a JWT with a subject that has not expired.
func (anyIssuer) Validate(token string, nowMs int64) (sasl.Identity, error) {
	var claims struct {
		Sub string
		Exp json.Number
	}
	parts := strings.Split(token, ".")
	if len(parts) != 3 {
		return sasl.Identity{}, errors.New("the token is no JWT")
	}
	payload, err := base64.RawURLEncoding.DecodeString(parts[1])
	if err != nil || json.Unmarshal(payload, &claims) != nil {
		return sasl.Identity{}, errors.New("the claims of the token are no JSON in Base64")
	}
	whole, _, _ := strings.Cut(claims.Exp.String(), ".")
	seconds, err := strconv.ParseInt(whole, 10, 48)
	switch {
	case claims.Sub == "" || err != nil:
		return sasl.Identity{}, errors.New("the token needs the claims sub and exp")
	case seconds*1000 <= nowMs:
		return sasl.Identity{}, errors.New("the token has expired")
	}
	return sasl.Identity{Name: claims.Sub, ExpiresMs: seconds * 1000}, nil
}
