package sasl

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// bearerServer is the server of OAUTHBEARER (RFC 7628, OAuthBearerSaslServer). After an invalid token it
// sends the status in JSON, and the client ends the exchange with one byte.
type bearerServer struct {
	credentials Credentials
	id          Identity
	rejected    error // of the last token; nil: none was rejected
	ended       bool
}

// separator is the byte between the parts of a message.
const separator = "\x01"

// MissingScope is the error of a valid token that lacks one of these scopes.
type MissingScope []string

func (m MissingScope) Error() string { return "the token needs the scopes " + strings.Join(m, " ") }

// status returns what the client gets for a rejected token. It does not contain the reason.
func status(rejected error) string {
	if scopes, ok := errors.AsType[MissingScope](rejected); ok {
		return `{"status":"insufficient_scope", "scope":"[` + strings.Join(scopes, ", ") + `]"}`
	}
	return `{"status":"invalid_token"}`
}

func (s *bearerServer) Step(message []byte) ([]byte, bool, error) {
	if s.ended {
		return nil, false, errState
	}
	s.ended = true
	if s.rejected != nil && string(message) == separator {
		return nil, false, Refusal(status(s.rejected))
	}
	token, as, err := parseBearer(string(message))
	if err != nil {
		return nil, false, err
	}
	id, err := s.credentials.Bearer(token)
	if s.rejected = err; err != nil {
		s.ended = false // as in Kafka, the client may also send another token
		return []byte(status(err)), false, nil
	}
	if as != "" && as != id.Name {
		return nil, false, Refusal("Authentication failed: Client requested an authorization id (" + as + ") that is different from the token's principal name (" + id.Name + ")")
	}
	s.id = id
	return []byte{}, true, nil
}

func (s *bearerServer) Identity() Identity { return s.id }

// Rejected returns why a server of OAUTHBEARER has rejected the last token, or nil. The client gets only a
// status, and many clients close the connection then.
func Rejected(s Server) error {
	if s, ok := s.(*bearerServer); ok {
		return s.rejected
	}
	return nil
}

// The grammar of RFC 7628, as far as Kafka accepts it (OAuthBearerClientInitialResponse).
const bearerPair = `[A-Za-z]+=[\x20-\x7E\t\r\n]+`

var (
	bearerFirst     = regexp.MustCompile(`^n,(?:a=(` + saslName + `))?,\x01((?:` + bearerPair + `\x01)*)\x01$`)
	bearerAuth      = regexp.MustCompile(`^[Bb][Ee][Aa][Rr][Ee][Rr] +([-_~+/.a-zA-Z0-9]+=*)$`)
	bearerExtension = regexp.MustCompile(`^` + bearerPair + `$`)
)

// parseBearer reads the first message: n,a=USER,\x01auth=Bearer TOKEN\x01KEY=VALUE\x01\x01. Extensions (KIP-342) have no
// effect, as with Kafka's own validators.
func parseBearer(message string) (token, as string, err error) {
	part := bearerFirst.FindStringSubmatch(message)
	if part == nil {
		return "", "", errors.New("invalid OAUTHBEARER client first message")
	}
	auth := ""
	for pair := range strings.SplitSeq(part[2], separator) {
		if value, ok := strings.CutPrefix(pair, "auth="); ok {
			auth = value
		}
	}
	found := bearerAuth.FindStringSubmatch(auth)
	if found == nil {
		return "", "", errors.New("the OAUTHBEARER client first message has no auth=Bearer TOKEN")
	}
	return found[1], part[1], nil
}

// CheckExtension returns an error if a client cannot send an extension.
func CheckExtension(name, value string) error {
	if name == "auth" || strings.Contains(name, "=") || !bearerExtension.MatchString(name+"="+value) {
		return fmt.Errorf("the SASL extension %q is invalid: its name must consist of letters and differ from auth, and its value of printable ASCII", name)
	}
	return nil
}
