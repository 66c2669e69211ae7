package sasl

import (
	"encoding/base64"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/xdg-go/scram"
)

// ScramCredential is what a server stores of a password (RFC 5802).
type ScramCredential struct {
	Salt       []byte
	StoredKey  []byte
	ServerKey  []byte
	Iterations int32
}

// The least and the greatest number of iterations that Kafka accepts (ScramMechanism).
const (
	minIterations = 4096
	maxIterations = 16384
)

// NewScramCredential returns the credential for a password, with the least number of iterations. As in Kafka, the
// password is not normalized with SASLprep.
func NewScramCredential(mechanism, password string, salt []byte) (ScramCredential, error) {
	client, err := hashOf(mechanism).NewClientUnprepped("", password, "")
	if err != nil {
		return ScramCredential{}, err
	}
	c, err := client.GetStoredCredentialsWithError(scram.KeyFactors{Salt: string(salt), Iters: minIterations})
	return ScramCredential{Salt: salt, StoredKey: c.StoredKey, ServerKey: c.ServerKey, Iterations: minIterations}, err
}

func hashOf(mechanism string) scram.HashGeneratorFcn {
	if mechanism == ScramSHA512 {
		return scram.SHA512
	}
	return scram.SHA256
}

// The grammar of RFC 5802, as far as Kafka accepts it (ScramMessages): names are ASCII, there is no channel binding, and the
// name of an extension may have several letters.
const (
	saslName        = `(?:[^\x00=,[:^ascii:]]|=2C|=3D)+`
	scramValue      = `[^\x00,[:^ascii:]]+`
	scramNonce      = `[\x21-\x2B\x2D-\x7E]+`
	scramBase64     = `[a-zA-Z0-9/+=]*`
	scramExtensions = `(?:,[A-Za-z]+=` + scramValue + `)*`
)

var (
	scramFirst = regexp.MustCompile(`^(n,(?:a=` + saslName + `)?,)(?:m=` + scramValue + `,)?(n=` + saslName + `,r=` + scramNonce + `(` + scramExtensions + `))$`)
	scramFinal = regexp.MustCompile(`^c=(` + scramBase64 + `),r=` + scramNonce + scramExtensions + `,p=` + scramBase64 + `$`)
)

// ErrUnknown is the error of the first message if its user or its delegation token has no credential.
var ErrUnknown = errors.New("unknown credential")

// plainHeader is the GS2 header without an authorization id.
const plainHeader = "n,,"

// scramServer is the server of SCRAM-SHA-256 and SCRAM-SHA-512 with Kafka's extension for delegation
// tokens (ScramSaslServer).
type scramServer struct {
	mechanism   string
	credentials Credentials
	newNonce    func() string

	header, bare string // the two parts of the client's first message
	nonce        string // the server's part
	stored       scram.StoredCredentials
	claimed      Identity // until the client has sent its proof
	id           Identity
	ended        bool
}

func (s *scramServer) Step(message []byte) ([]byte, bool, error) {
	if s.ended {
		return nil, false, errState
	}
	if s.header == "" {
		response, err := s.first(string(message))
		s.ended = err != nil
		return response, false, err
	}
	s.ended = true
	response, err := s.final(string(message))
	return response, err == nil, err
}

func (s *scramServer) first(message string) ([]byte, error) {
	part := scramFirst.FindStringSubmatch(message)
	if part == nil {
		return nil, errors.New("invalid SCRAM client first message; names must be ASCII with escapes for , and =, and there is no channel binding")
	}
	s.header, s.bare, s.nonce = part[1], part[2], s.newNonce()
	c, response, err := s.converse(s.header, func(user string) (scram.StoredCredentials, error) {
		err := s.find(user, hasTokenExtension(part[3]))
		return s.stored, err
	})
	if err != nil {
		return nil, err
	}
	if s.header != plainHeader && s.header != "n,a="+c.Username()+"," { // Kafka does not decode the escapes of this id
		return nil, Refusal("Authentication failed: Client requested an authorization id that is different from username")
	}
	return []byte(response), nil
}

// final checks the proof. The RFC wants the header of the first message in the last one. Kafka does not compare them, and
// franz-go always sends plainHeader there, so the conversation is repeated with the header that the client names now.
func (s *scramServer) final(message string) ([]byte, error) {
	part := scramFinal.FindStringSubmatch(message)
	if part == nil {
		return nil, errors.New("invalid SCRAM client final message")
	}
	header := s.header
	if part[1] == base64.StdEncoding.EncodeToString([]byte(plainHeader)) {
		header = plainHeader
	}
	c, _, err := s.converse(header, func(string) (scram.StoredCredentials, error) { return s.stored, nil })
	if err != nil {
		return nil, err
	}
	response, err := c.Step(message)
	if err != nil {
		return nil, fmt.Errorf("user %q: %w", s.claimed.Name, err)
	}
	s.id = s.claimed
	return []byte(response), nil
}

// converse starts a conversation with the client's first message, and returns the response.
func (s *scramServer) converse(header string, find scram.CredentialLookup) (*scram.ServerConversation, string, error) {
	server, err := hashOf(s.mechanism).NewServer(find)
	if err != nil {
		return nil, "", err
	}
	c := server.WithNonceGenerator(func() string { return s.nonce }).NewConversation()
	response, err := c.Step(header + s.bare)
	return c, response, err
}

// find sets the credential of a user, or of the delegation token with this id. The errors do not contain the name: an
// unknown name may be a password in the wrong field.
func (s *scramServer) find(user string, byToken bool) error {
	found, id, ok := ScramCredential{}, Identity{Name: user}, false
	if byToken {
		if found, id, ok = s.credentials.Token(s.mechanism, user); !ok {
			return fmt.Errorf("%w: the delegation token does not exist or has expired", ErrUnknown)
		}
		id.ByToken = true
	} else if found, ok = s.credentials.Scram(s.mechanism, user); !ok {
		return fmt.Errorf("%w: the user has none for %s", ErrUnknown, s.mechanism)
	}
	if found.Iterations < minIterations {
		return fmt.Errorf("%d iterations are less than the minimum %d for %s", found.Iterations, minIterations, s.mechanism)
	}
	s.claimed = id
	s.stored = scram.StoredCredentials{
		KeyFactors: scram.KeyFactors{Salt: string(found.Salt), Iters: int(found.Iterations)}, StoredKey: found.StoredKey, ServerKey: found.ServerKey,
	}
	return nil
}

// hasTokenExtension reports whether the extensions of a client's first message contain tokenauth=true (KIP-48).
func hasTokenExtension(extensions string) (has bool) {
	for pair := range strings.SplitSeq(extensions, ",") {
		if value, ok := strings.CutPrefix(pair, "tokenauth="); ok {
			has = strings.EqualFold(value, "true")
		}
	}
	return has
}

func (s *scramServer) Identity() Identity { return s.id }
