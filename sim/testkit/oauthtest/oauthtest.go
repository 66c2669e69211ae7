// Package oauthtest (internal) is an identity provider for tests: keys, signed tokens, and an HTTP handler with a JWKS and a token
// endpoint.
//
// Not here: the validation of tokens (package oauth).
package oauthtest

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"maps"
	"net/http"
	"sync"
	"time"

	"github.com/go-jose/go-jose/v4"
)

// Claims are the payload of a token.
type Claims map[string]any

// For returns the claims of a token that is valid from now on.
func For(subject string, lifetime time.Duration) Claims {
	now := time.Now()
	return Claims{"sub": subject, "iat": now.Unix(), "exp": float64(now.Add(lifetime).UnixMilli()) / 1000}
}

// With returns a copy with one changed claim. nil removes the claim.
func (c Claims) With(name string, value any) Claims {
	c = maps.Clone(c)
	if c[name] = value; value == nil {
		delete(c, name)
	}
	return c
}

// Unsecured returns the token without a signature.
func (c Claims) Unsecured() string {
	encode := base64.RawURLEncoding.EncodeToString
	return encode([]byte(`{"alg":"none"}`)) + "." + encode(check(json.Marshal(c))) + "."
}

// Key signs tokens. Its methods panic if Private does not fit Algorithm.
type Key struct {
	ID        string
	Algorithm jose.SignatureAlgorithm
	Private   any
}

// NewKey returns a new key for ES256.
func NewKey(id string) Key {
	return Key{id, jose.ES256, check(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))}
}

// Sign returns a token.
func (k Key) Sign(c Claims) string { return k.SignPayload(check(json.Marshal(c))) }

// SignPayload returns a token with any payload.
func (k Key) SignPayload(payload []byte) string {
	options := &jose.SignerOptions{}
	if k.ID != "" {
		options.WithHeader("kid", k.ID)
	}
	signer := check(jose.NewSigner(jose.SigningKey{Algorithm: k.Algorithm, Key: k.Private}, options))
	return check(check(signer.Sign(payload)).CompactSerialize())
}

// JWKS returns the public keys.
func JWKS(keys ...Key) []byte {
	set := jose.JSONWebKeySet{Keys: []jose.JSONWebKey{}}
	for _, k := range keys {
		public := k.Private
		if signer, ok := public.(crypto.Signer); ok {
			public = signer.Public()
		}
		set.Keys = append(set.Keys, jose.JSONWebKey{KeyID: k.ID, Key: public, Use: "sig"})
	}
	return check(json.Marshal(set))
}

// Provider serves /jwks and /token.
type Provider struct {
	// Grant returns the claims for a request to /token, or nil for the error invalid_client.
	Grant func(r *http.Request) Claims

	mu   sync.Mutex
	keys []Key
}

// Publish replaces the keys. The first one signs the tokens. Without keys the provider responds with the status 503.
func (p *Provider) Publish(keys ...Key) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.keys = keys
}

// ServeHTTP implements http.Handler.
func (p *Provider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case len(p.keys) == 0:
		w.WriteHeader(http.StatusServiceUnavailable)
	case r.URL.Path == "/jwks":
		_, _ = w.Write(JWKS(p.keys...))
	case r.URL.Path == "/token" && r.Method == http.MethodPost:
		if c := p.Grant(r); c != nil {
			_ = json.NewEncoder(w).Encode(map[string]string{"access_token": p.keys[0].Sign(c), "token_type": "Bearer"})
			return
		}
		http.Error(w, `{"error":"invalid_client"}`, http.StatusUnauthorized)
	default:
		http.NotFound(w, r)
	}
}

func check[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
