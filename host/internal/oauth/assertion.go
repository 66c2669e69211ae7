package oauth

import (
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/go-jose/go-jose/v4"

	"trial/host/internal/tlsconf"
	"trial/internal/file/textfile"
)

const (
	assertionFile     = prefix + "assertion.file"
	assertionClaim    = prefix + "assertion.claim."
	assertionKey      = prefix + "assertion.private.key.file"
	assertionTemplate = prefix + "assertion.template.file"
)

// newAssertions returns the function that makes the JWT with which a node proves its identity to the token endpoint (KIP-1139). It reads
// its files each time, so that they can be replaced.
func newAssertions(s *settings) func() (string, error) {
	if path := s.Get(assertionFile); path != "" {
		return func() (string, error) { return readToken(assertionFile, path) }
	}
	a := &assertions{
		algorithm: jose.SignatureAlgorithm(strings.ToUpper(s.Get(prefix + "assertion.algorithm"))),
		keyFile:   s.Get(assertionKey), passphrase: s.Get(prefix + "assertion.private.key.passphrase"), template: s.Get(assertionTemplate),
		before: s.duration(assertionClaim+"nbf.seconds", time.Second, 0), after: s.duration(assertionClaim+"exp.seconds", time.Second, 0),
		withID: strings.EqualFold(s.Get(assertionClaim+"jti.include"), "true"), claims: map[string]any{},
	}
	for _, name := range []string{"aud", "iss", "sub"} {
		if value := s.Get(assertionClaim + name); value != "" {
			a.claims[name] = value
		}
	}
	if a.keyFile == "" {
		s.fail("the assertion for the token endpoint needs %s or %s", assertionFile, assertionKey)
	}
	if a.algorithm != jose.RS256 && a.algorithm != jose.ES256 {
		s.fail("%sassertion.algorithm = %s: must be RS256 or ES256", prefix, a.algorithm)
	}
	return a.sign
}

// assertions signs assertions with a private key.
type assertions struct {
	algorithm           jose.SignatureAlgorithm
	keyFile, passphrase string
	template            string         // file with further members of the header and the payload
	claims              map[string]any // the template overrides them (LayeredAssertionJwtTemplate)
	before, after       time.Duration  // validity around the time of signing
	withID              bool
}

func (a *assertions) sign() (string, error) {
	key, err := a.key()
	if err != nil {
		return "", err
	}
	template := struct {
		Header  map[jose.HeaderKey]any
		Payload map[string]any
	}{}
	if a.template != "" {
		data, err := readFile(assertionTemplate, a.template)
		if err != nil {
			return "", err
		}
		text, err := textfile.UTF8(string(data))
		if err != nil {
			return "", fmt.Errorf("%s: %s: %w", assertionTemplate, a.template, err)
		}
		if json.Unmarshal([]byte(text), &template) != nil {
			return "", fmt.Errorf(`%s: %s is not JSON of the form {"header":{...},"payload":{...}}`, assertionTemplate, a.template)
		}
		delete(template.Header, "alg")
	}
	values, now := maps.Clone(a.claims), time.Now()
	maps.Copy(values, template.Payload)
	values["iat"], values["nbf"], values["exp"] = now.Unix(), now.Add(-a.before).Unix(), now.Add(a.after).Unix()
	if a.withID {
		values["jti"] = rand.Text()
	}
	payload, err := json.Marshal(values)
	if err != nil {
		return "", err
	}
	var jws *jose.JSONWebSignature
	signer, err := jose.NewSigner(jose.SigningKey{Algorithm: a.algorithm, Key: key}, (&jose.SignerOptions{ExtraHeaders: template.Header}).WithType("JWT"))
	if err == nil {
		jws, err = signer.Sign(payload)
	}
	if err != nil {
		return "", fmt.Errorf("%s: the key in %s cannot sign with %s: %w", assertionKey, a.keyFile, a.algorithm, err)
	}
	return jws.CompactSerialize()
}

func (a *assertions) key() (any, error) {
	data, err := readFile(assertionKey, a.keyFile)
	if err != nil {
		return nil, err
	}
	block, _ := pem.Decode([]byte(textfile.Text(string(data))))
	if block == nil || block.Type != "PRIVATE KEY" && block.Type != "ENCRYPTED PRIVATE KEY" {
		return nil, fmt.Errorf("%s: %s has no private key in PEM and PKCS#8; openssl pkcs8 -topk8 converts other keys", assertionKey, a.keyFile)
	}
	key, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if block.Type == "ENCRYPTED PRIVATE KEY" {
		key, err = tlsconf.DecryptKey(block.Bytes, a.passphrase)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: the key in %s is invalid, or %sassertion.private.key.passphrase is wrong", assertionKey, a.keyFile, prefix)
	}
	return key, nil
}
