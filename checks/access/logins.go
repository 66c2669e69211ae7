package access

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"crypto/subtle"
	"encoding/base64"
	"hash"
	"slices"
	"strings"

	"trial/checks"
	"trial/clock"
)

// Session follows the authentication of one connection to a listener with SASL, for A4.
type Session struct {
	Principal string // empty before the first successful exchange

	since     clock.Instant // end of the latest successful exchange
	mechanism string
	// The first messages of a SCRAM exchange; empty before its second step.
	clientFirst, serverFirst string
	user                     string // who the client claims to be
	storedKey                string // of the credential whose salt the broker has sent
}

// Begin starts an exchange: the broker has accepted a mechanism.
func (s *Session) Begin(mechanism string) { s.mechanism, s.clientFirst = mechanism, "" }

// Served checks that a broker may respond to an ordinary request that has arrived at the given time.
func (c *Checker) Served(s *Session, r *Request, arrived, now clock.Instant) {
	c.a4.Evaluated++
	switch {
	case s.Principal == "":
		c.fail(c.a4, r, now, nil, "got a response without authentication")
	case c.cfg.MaxSession > 0 && arrived > s.since.Add(c.cfg.MaxSession):
		c.fail(c.a4, r, now, nil, "got a response although its session had ended at %v", s.since.Add(c.cfg.MaxSession))
	}
}

// Step checks the response to one message of an exchange. ok means that it has no error.
func (c *Checker) Step(s *Session, r *Request, now clock.Instant, message, response string, ok bool) {
	c.a4.Evaluated++
	var user string
	var right, last bool
	switch {
	case s.mechanism == "PLAIN":
		parts := strings.Split(message, "\x00")
		if last = true; len(parts) == 3 && (parts[0] == "" || parts[0] == parts[1]) { // else PlainSaslServer rejects it
			password, known := c.cfg.Passwords[parts[1]]
			user, right = parts[1], known && password == parts[2]
		}
	case s.mechanism == "OAUTHBEARER":
		if !ok || response != "" { // rejected, which depends on the wall clock of the broker
			return
		}
		user = subjectOf(message)
		right, last = user != "", true
	case s.clientFirst == "":
		user, right = c.firstStep(s, r, message, response, ok)
		s.user = user
	default:
		user, right, last = s.user, s.proves(message), true
	}
	if r.Principal = "User:" + user; last && s.Principal != "" && s.Principal != r.Principal {
		right = false // a client cannot change its principal
	}
	switch {
	case ok && !right:
		c.fail(c.a4, r, now, nil, "was accepted by %s without a valid credential", checks.Words(s.mechanism))
	case !ok && right:
		c.fail(c.a4, r, now, nil, "was rejected by %s with a valid credential", checks.Words(s.mechanism))
	}
	if ok && last {
		s.Principal, s.since = r.Principal, now
	}
}

func (s *Session) hash() (mechanism int8, h func() hash.Hash) {
	if s.mechanism == "SCRAM-SHA-512" {
		return 2, sha512.New
	}
	return 1, sha256.New
}

// firstStep finds the credential of a SCRAM exchange. right says whether the broker may continue, if it did, and whether it
// had to, if it did not.
func (c *Checker) firstStep(s *Session, r *Request, message, response string, ok bool) (user string, right bool) {
	parts := strings.SplitN(message, ",", 3) // the first two are the GS2 header
	if len(parts) != 3 || !ok && parts[0]+parts[1] != "n" {
		return "", false
	}
	mechanism, _ := s.hash()
	user = userOf(parts[2])
	byToken := attribute(parts[2], "tokenauth=") != ""
	if !ok {
		return user, !byToken && !slices.ContainsFunc(c.span(r), func(st *state) bool { return st.credential(user, mechanism) == nil })
	}
	s.clientFirst, s.serverFirst, s.storedKey = parts[2], response, ""
	salt, _ := base64.StdEncoding.DecodeString(attribute(response, "s="))
	if byToken {
		return c.firstTokenStep(s, r, user, salt)
	}
	for _, st := range c.span(r) {
		if e := st.credential(user, mechanism); e != nil && e.Salt == string(salt) {
			s.storedKey = e.StoredKey
		}
	}
	return user, s.storedKey != ""
}

// proves reports whether the last message of a client proves that it has the password (RFC 5802, section 3).
func (s *Session) proves(message string) bool {
	withoutProof, _, _ := strings.Cut(message, ",p=")
	key, err := base64.StdEncoding.DecodeString(attribute(message, "p="))
	_, h := s.hash()
	signature := hmac.New(h, []byte(s.storedKey))
	signature.Write([]byte(s.clientFirst + "," + s.serverFirst + "," + withoutProof))
	if err != nil || len(key) != signature.Size() {
		return false
	}
	subtle.XORBytes(key, key, signature.Sum(nil))
	stored := h()
	stored.Write(key)
	return string(stored.Sum(nil)) == s.storedKey
}

func attribute(message, prefix string) string {
	for part := range strings.SplitSeq(message, ",") {
		if value, ok := strings.CutPrefix(part, prefix); ok {
			return value
		}
	}
	return ""
}

func userOf(clientFirst string) string {
	return strings.NewReplacer("=2C", ",", "=3D", "=").Replace(attribute(clientFirst, "n="))
}
