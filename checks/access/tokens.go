package access

import (
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/sha512"
	"encoding/base64"
	"encoding/json"
	"strconv"
	"strings"

	"trial/engine/kafka/view"
)

// firstTokenStep is firstStep for a delegation token that the broker has accepted (KIP-48). The broker may reject any
// token, because its expiry depends on wall clocks.
func (c *Checker) firstTokenStep(s *Session, r *Request, id string, salt []byte) (owner string, right bool) {
	for _, st := range c.span(r) {
		if t := find(st.tokens, func(t *view.TokenSet) bool { return t.ID == id }); t != nil {
			owner, right = strings.TrimPrefix(t.Owner, "User:"), true
		}
	}
	secret := hmac.New(sha512.New, []byte(c.cfg.TokenKey))
	secret.Write([]byte(id))
	iterations, _ := strconv.Atoi(attribute(s.serverFirst, "i="))
	_, h := s.hash()
	salted, _ := pbkdf2.Key(h, base64.StdEncoding.EncodeToString(secret.Sum(nil)), salt, iterations, h().Size()) // after an error no proof is valid
	clientKey, stored := hmac.New(h, salted), h()
	clientKey.Write([]byte("Client Key"))
	stored.Write(clientKey.Sum(nil))
	s.storedKey = string(stored.Sum(nil))
	return owner, right
}

// subjectOf returns the user in the token of an OAUTHBEARER message, or "" (RFC 7628, RFC 7519).
func subjectOf(message string) string {
	_, token, _ := strings.Cut(message, "\x01auth=")
	parts := strings.Split(token, ".")
	if len(parts) < 3 {
		return ""
	}
	var claims struct{ Sub string }
	payload, err := base64.RawURLEncoding.DecodeString(parts[1])
	if err != nil || json.Unmarshal(payload, &claims) != nil {
		return ""
	}
	return claims.Sub
}
