package sasl

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/xdg-go/scram"
)

// Login is the credential with which a node authenticates at other nodes.
type Login struct {
	Mechanism string // empty: no authentication
	User      string // with OAUTHBEARER the subject of the tokens
	Password  string
	Token     TokenSource // for OAUTHBEARER
}

// TokenSource has the token of OAUTHBEARER with which a node authenticates. The host renews it.
type TokenSource interface {
	// Token returns the newest token, and SASL extensions in the form name=value. It does not block.
	Token() (token string, extensions []string)
}

// Client is the client's side of one exchange.
type Client struct {
	login        Login
	conversation *scram.ClientConversation
	sent         bool
}

// NewClient starts an exchange.
func NewClient(l Login, nonce func() string) (*Client, error) {
	c := &Client{login: l}
	switch l.Mechanism {
	case Plain:
	case OAuthBearer:
		if l.Token == nil {
			return nil, errors.New("the login with OAUTHBEARER has no token")
		}
	case ScramSHA256, ScramSHA512:
		client, err := hashOf(l.Mechanism).NewClientUnprepped(l.User, l.Password, "") // Kafka has no SASLprep
		if err != nil {
			return nil, err
		}
		c.conversation = client.WithNonceGenerator(nonce).NewConversation()
	default:
		return nil, fmt.Errorf("nodes cannot authenticate with %s: use %s", l.Mechanism, Names)
	}
	return c, nil
}

// Step processes a message of the server, which is empty at first, and returns the response. It returns
// nil after the last message of a successful exchange.
func (c *Client) Step(message []byte) ([]byte, error) {
	first := !c.sent
	c.sent = true
	switch {
	case c.conversation != nil:
		return c.scramStep(string(message))
	case !first && len(message) > 0:
		return nil, fmt.Errorf("the server has rejected the credential: %.200q", message)
	case !first:
		return nil, nil
	case c.login.Mechanism == Plain:
		return []byte("\x00" + c.login.User + "\x00" + c.login.Password), nil
	}
	token, extensions := c.login.Token.Token()
	parts := append([]string{plainHeader, "auth=Bearer " + token}, extensions...)
	return []byte(strings.Join(parts, separator) + separator + separator), nil
}

var scramIterations = regexp.MustCompile(`^[^,]*,[^,]*,i=([^,]*)`)

func (c *Client) scramStep(message string) ([]byte, error) {
	if part := scramIterations.FindStringSubmatch(message); part != nil { // the server chooses how long this step takes
		if n, err := strconv.Atoi(part[1]); err != nil || n > maxIterations {
			return nil, fmt.Errorf("the server wants %.20q iterations; the maximum is %d", part[1], maxIterations)
		}
	}
	response, err := c.conversation.Step(message)
	if err != nil {
		return nil, err
	}
	if c.conversation.Done() {
		if !c.conversation.Valid() {
			return nil, errors.New("the server has not proved that it knows the credential")
		}
		return nil, nil
	}
	return []byte(response), nil
}
