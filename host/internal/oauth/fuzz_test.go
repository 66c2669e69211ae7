package oauth

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"strings"
	"testing"

	"github.com/go-jose/go-jose/v4"

	"trial/sim/testkit/oauthtest"
)

// The keys are the same in all processes of a fuzzer.
var (
	edKey     = oauthtest.Key{ID: "ed", Algorithm: jose.EdDSA, Private: ed25519.NewKeyFromSeed(make([]byte, 32))}
	secretKey = oauthtest.Key{ID: "oct", Algorithm: jose.HS256, Private: []byte("a secret with at least 32 bytes.")}
)

// otherKeys are public keys that sign nothing here.
var otherKeys = `{"keys":[{"kty":"RSA","kid":"rsa","e":"AQAB","n":"` + strings.Repeat("_", 341) + `w","key_ops":["verify"]},
{"kty":"EC","kid":"ec","crv":"P-256","x":"axfR8uEsQkf4vOblY6RA8ncDfYEt6zOg9KE5RdiYwpY","y":"T-NC4v4af5uO5-tKfA-eFivOM1drMV7Oy7ZAaDe_UfU"}]}`

func withKeys(keys []jose.JSONWebKey) *signed {
	source := &remoteKeys{}
	source.current.Store(&keys)
	return &signed{keySource: source, audiences: []string{"kafka"}, issuer: "idp", subject: "sub", scope: "scope"}
}

// FuzzJWT changes a token as text, and its header as JSON. A validator of signatures may accept only the claims that were signed.
func FuzzJWT(f *testing.F) {
	v := withKeys(append(check(parseKeys(oauthtest.JWKS(edKey, secretKey))), check(parseKeys([]byte(otherKeys)))...))
	for _, token := range []string{edKey.Sign(valid), secretKey.Sign(valid), valid.Unsecured(), "..", "e30.e30.e30.e30.e30"} {
		for _, header := range []string{`{"alg":"none"}`, `{"alg":"RS256","kid":"rsa","x5c":["AAAA"]}`, `{"alg":"ES256","crit":["b64"],"b64":false}`,
			`{"alg":"EdDSA","jwk":{"kty":"OKP","crv":"Ed25519","x":"` + strings.Repeat("A", 43) + `"}}`} {
			f.Add(token, header)
		}
	}
	u := &unsecured{subject: "sub", scope: "scope"}
	f.Fuzz(func(t *testing.T, token, header string) {
		_, rest, _ := strings.Cut(token, ".")
		for _, token := range []string{token, base64.RawURLEncoding.EncodeToString([]byte(header)) + "." + rest} {
			id, err := v.Validate(token, now*1000)
			if err == nil && (id.Name != "alice" || id.ExpiresMs != (now+100)*1000) {
				t.Fatalf("%q is accepted as %+v", token, id)
			}
			if _, unsecuredErr := u.Validate(token, now*1000); err == nil && unsecuredErr == nil {
				t.Fatalf("%q is accepted as signed and as unsecured", token)
			}
		}
	})
}

// FuzzClaims signs any payload. If the token is accepted, the decoder of the standard library must find valid claims in it.
func FuzzClaims(f *testing.F) {
	for _, c := range claimCases {
		f.Add(check(json.Marshal(valid.With(c.name, c.value))))
	}
	v, u := withKeys(check(parseKeys(oauthtest.JWKS(secretKey)))), &unsecured{subject: "sub", scope: "scope"}
	f.Fuzz(func(t *testing.T, payload []byte) {
		if payload == nil {
			return
		}
		plain := "eyJhbGciOiJub25lIn0." + base64.RawURLEncoding.EncodeToString(payload) + "."
		for token, validator := range map[string]Validator{secretKey.SignPayload(payload): v, plain: u} {
			id, err := validator.Validate(token, now*1000)
			if err != nil {
				continue
			}
			var c map[string]any
			if err := json.Unmarshal(payload, &c); err != nil && !strings.Contains(err.Error(), "max depth") {
				t.Fatalf("%q is accepted: %v", payload, err)
			}
			name, _ := c["sub"].(string)
			exp, _ := c["exp"].(float64)
			if c != nil && (trim(id.Name) == "" || trim(id.Name) != trim(name) || exp <= now || id.ExpiresMs <= now*1000 || validator == v && c["iss"] != "idp") {
				t.Fatalf("%q is accepted as %+v", payload, id)
			}
		}
	})
}

// FuzzJWKS uses the keys of any JWKS for tokens of each algorithm, with a signature of zeros.
func FuzzJWKS(f *testing.F) {
	f.Add(oauthtest.JWKS(edKey, secretKey))
	f.Add([]byte(otherKeys))
	f.Add([]byte("\xff\xfe{\x00}\x00"))
	f.Add([]byte(`{"keys":[null,{"use":{}},{"kty":"RSA","n":"","e":"","d":"AQ","key_ops":[[]]},{"kty":"oct","k":""}]}`))
	encode := base64.RawURLEncoding.EncodeToString
	f.Fuzz(func(t *testing.T, data []byte) {
		keys, err := parseKeys(data)
		if err != nil || len(data) > 4096 { // longer RSA keys only take longer
			return
		}
		for algorithm, size := range map[string]int{"RS256": 256, "PS256": 256, "ES256": 64, "ES512": 132, "EdDSA": 64, "HS256": 32} {
			token := encode([]byte(`{"alg":"`+algorithm+`"}`)) + ".e30." + encode(make([]byte, size))
			if _, err := withKeys(keys).verify(token); err == nil && algorithm != "EdDSA" { // Ed25519 has keys of small order
				t.Fatalf("%s: a signature of zeros is valid with %s", algorithm, data)
			}
		}
	})
}
