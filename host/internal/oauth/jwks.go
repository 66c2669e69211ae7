package oauth

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/go-jose/go-jose/v4"

	"trial/internal/file/textfile"
)

// minRSABits is the least size of a key that RFC 7518 allows.
const minRSABits = 2048

// parseKeys returns the keys of a JWKS that can verify signatures. It skips the others, as RFC 7517 recommends: providers also publish
// keys for encryption, and keys of new types.
func parseKeys(data []byte) (keys []jose.JSONWebKey, err error) {
	text, err := textfile.UTF8(string(data))
	if err != nil {
		return nil, fmt.Errorf("the content is not a JWKS: %w", err)
	}
	var set struct{ Keys []map[string]any }
	if err := json.Unmarshal([]byte(text), &set); err != nil || set.Keys == nil {
		return nil, errors.New(`the content is not a JWKS, which is JSON of the form {"keys":[{"kty":"RSA",...}]}`)
	}
	for _, members := range set.Keys {
		if key, ok := parseKey(members); ok {
			keys = append(keys, key)
		}
	}
	return keys, nil
}

// publicMembers are the members of a JWK that verification needs. Without the others a private key becomes its public key, and a
// malformed certificate does no harm.
var publicMembers = []string{"kty", "kid", "n", "e", "crv", "x", "y", "k"}

func parseKey(members map[string]any) (key jose.JSONWebKey, ok bool) {
	if use := members["use"]; use != nil && use != "sig" {
		return key, false
	}
	if ops, ok := members["key_ops"].([]any); ok && !slices.Contains(ops, any("verify")) {
		return key, false
	}
	maps.DeleteFunc(members, func(name string, _ any) bool { return !slices.Contains(publicMembers, name) })
	data, err := json.Marshal(members)
	if err != nil || key.UnmarshalJSON(data) != nil {
		return key, false
	}
	public, isRSA := key.Key.(*rsa.PublicKey)
	return key, !isRSA || public.N.BitLen() >= minRSABits
}

// fits reports whether a key is of the type that an algorithm needs. So a public key is never used as the secret of an HMAC.
func fits(key any, algorithm string) bool {
	switch key.(type) {
	case *rsa.PublicKey:
		return strings.HasPrefix(algorithm, "RS") || strings.HasPrefix(algorithm, "PS")
	case *ecdsa.PublicKey:
		return strings.HasPrefix(algorithm, "ES")
	case ed25519.PublicKey:
		return algorithm == string(jose.EdDSA)
	case []byte:
		return strings.HasPrefix(algorithm, "HS")
	}
	return false
}
