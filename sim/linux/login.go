package linux

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/sasl"
	"trial/internal/kafka/wire"
	"trial/sim/linux/clientlink"
)

// Like TLS, SASL ends in the link. So each port of a broker accepts clients with and without a login, and so do other engines.

// User is a user that the brokers know. Any other user may log in with any password.
type User struct {
	Name, Password string
	// Plain and Scram say for which mechanisms this is the only password of the user.
	Plain, Scram bool
}

var mechanisms = []string{sasl.Plain, sasl.ScramSHA256, sasl.ScramSHA512, sasl.OAuthBearer}

// failureDelay is Kafka's connection.failed.authentication.delay.ms.
const failureDelay = 100 * time.Millisecond

// mostGuesses limits the passwords that a login with SCRAM is compared with. Each costs milliseconds.
const mostGuesses = 200

// logins is what a node knows of its logins.
type logins struct {
	// LoggedIn says that a login has succeeded.
	LoggedIn bool
	// LoginError describes the latest login that has failed without a fault, or is "".
	LoginError string

	denials  int    // faults in progress
	password string // of the latest login with SCRAM
}

// DenyLogins implements world.GuestLogins.
func (g process) DenyLogins() (end func()) {
	g.denials++
	return func() { g.denials-- }
}

// login is an exchange in progress.
type login struct {
	mechanism string
	bare      bool     // its messages have no Kafka header, because the client has sent SaslHandshake 0
	messages  [][]byte // of the client
}

// logIn responds to a frame of a login. It returns false for other frames.
func (l *link) logIn(frame []byte) bool {
	if x := l.kafka.login; x != nil && x.bare {
		answer, err := l.authenticate(frame)
		if err != nil {
			answer = nil
		} else {
			answer = clientlink.Sized(answer)
		}
		l.answerLogin(answer, err != nil)
		return true
	}
	if len(frame) < 2 || !slices.Contains([]kmsg.Key{kmsg.SASLHandshake, kmsg.SASLAuthenticate}, kmsg.Key(binary.BigEndian.Uint16(frame))) {
		return false
	}
	header, body, err := wire.ParseRequest(frame)
	if err != nil {
		return false // the broker handles a broken one
	}
	request, err := wire.DecodeRequest(header, body)
	if err != nil {
		return false
	}
	response, code := l.loginResponse(request)
	l.answerLogin(clientlink.Sized(wire.AppendResponse(nil, header.CorrelationID, response)), code != 0)
	return true
}

func (l *link) loginResponse(request kmsg.Request) (_ kmsg.Response, code int16) {
	if req, ok := request.(*kmsg.SASLHandshakeRequest); ok {
		resp := req.ResponseKind().(*kmsg.SASLHandshakeResponse)
		resp.SupportedMechanisms = mechanisms
		if slices.Contains(mechanisms, req.Mechanism) {
			l.kafka.login = &login{mechanism: req.Mechanism, bare: req.Version == 0}
		} else {
			resp.ErrorCode = kerr.UnsupportedSaslMechanism.Code
			l.n.LoginError = fmt.Sprintf("it has asked for the SASL mechanism %.40q, and the brokers have %s", req.Mechanism, sasl.Names)
		}
		return resp, resp.ErrorCode
	}
	req := request.(*kmsg.SASLAuthenticateRequest)
	resp := req.ResponseKind().(*kmsg.SASLAuthenticateResponse)
	if l.kafka.login == nil {
		resp.ErrorCode = kerr.IllegalSaslState.Code
		return resp, resp.ErrorCode
	}
	answer, err := l.authenticate(req.SASLAuthBytes)
	resp.SASLAuthBytes, resp.ErrorMessage = answer, new("")
	if err != nil {
		resp.ErrorCode, resp.ErrorMessage = kerr.SaslAuthenticationFailed.Code, new(err.Error())
	}
	return resp, resp.ErrorCode
}

// answerLogin passes bytes to the client. After a failure they come late, and the connection ends.
func (l *link) answerLogin(b []byte, failed bool) {
	if !failed {
		l.n.later(func() { l.deliver(b) })
		return
	}
	l.kafka.rejected = true
	l.n.w.At(l.n.w.Now()+failureDelay, func() {
		if !l.over {
			l.deliver(b)
			l.end(0)
		}
	})
}

// authenticate returns the response to the next message of a client. Its errors have the texts of Kafka's.
func (l *link) authenticate(message []byte) ([]byte, error) {
	n, x := l.n, l.kafka.login
	x.messages = append(x.messages, slices.Clone(message))
	rejection := sasl.Refusal("Authentication failed during authentication due to invalid credentials with SASL mechanism " + x.mechanism)
	if x.mechanism == sasl.Plain {
		rejection = "Authentication failed: Invalid username or password"
	}
	if n.denials > 0 {
		return nil, rejection
	}
	passwords, declared := n.passwords(x)
	for password := range passwords {
		answer, done, err := x.repeat(credential{n.w, password}, fmt.Sprint("link", l.number))
		if err != nil {
			continue
		}
		if done {
			l.kafka.login, n.LoggedIn, n.LoginError, n.password = nil, true, "", password
		}
		return answer, nil
	}
	switch user := x.user(); {
	case declared:
		n.LoginError = fmt.Sprintf("its password for %s is not that of the user %.40q of the brokers", x.mechanism, user)
	case x.isScram():
		n.LoginError = fmt.Sprintf("%s does not send the password of %.40q, and Trial has not found it in the settings of the service", x.mechanism, user)
	default:
		n.LoginError = "its message is not valid for " + x.mechanism
	}
	return nil, rejection
}

// repeat gives all messages so far to a server that knows one password.
func (x *login) repeat(c credential, nonce string) (answer []byte, done bool, err error) {
	server := sasl.NewServer(x.mechanism, c, func() string { return nonce })
	for i := 0; i < len(x.messages) && err == nil; i++ {
		answer, done, err = server.Step(x.messages[i])
	}
	return answer, done, err
}

func (x *login) isScram() bool {
	return x.mechanism == sasl.ScramSHA256 || x.mechanism == sasl.ScramSHA512
}

// plainField returns a field of the message of PLAIN: 1 is the user, and 2 the password.
func (x *login) plainField(i int) string {
	return string(append(bytes.Split(x.messages[0], []byte{0}), nil, nil)[i])
}

// user returns the name in the first message; "" for a token.
func (x *login) user() string {
	if x.mechanism == sasl.Plain {
		return x.plainField(1)
	}
	_, rest, _ := strings.Cut(string(x.messages[0]), ",n=")
	name, _, _ := strings.Cut(rest, ",")
	return strings.NewReplacer("=2C", ",", "=3D", "=").Replace(name)
}

// passwords returns those that a login may have. declared says that the brokers know its user. A server of SCRAM must prove that it
// knows the password, which the client does not send. So that of another user is guessed.
func (n *Node) passwords(x *login) (_ iter.Seq[string], declared bool) {
	var own, all []string
	for _, u := range n.w.users {
		all = append(all, u.Password)
		if u.Name == x.user() && (u.Plain && x.mechanism == sasl.Plain || u.Scram && x.isScram()) {
			own = append(own, u.Password)
		}
	}
	if own != nil {
		return slices.Values(own), true
	} else if !x.isScram() {
		return slices.Values([]string{x.plainField(2)}), false
	}
	return func(yield func(string) bool) {
		tried := map[string]bool{}
		try := func(password string) bool {
			known := tried[password]
			tried[password] = true
			return known || len(tried) <= mostGuesses && yield(password)
		}
		for _, password := range append([]string{n.password}, all...) {
			if !try(password) {
				return
			}
		}
		if m := n.machine; m != nil && m.Service.Passwords != nil {
			m.Service.Passwords(m)(try)
		}
	}, false
}

// credential gives one password to all users, and accepts all tokens. It implements sasl.Credentials.
type credential struct {
	w        *World
	password string
}

// scramKey identifies a credential of SCRAM. All have the same salt, so the first response does not depend on the password.
type scramKey struct{ mechanism, password string }

// Password implements sasl.Credentials.
func (c credential) Password(string) (string, bool) { return c.password, true }

// Scram implements sasl.Credentials.
func (c credential) Scram(mechanism, _ string) (sasl.ScramCredential, bool) {
	key := scramKey{mechanism, c.password}
	if known, ok := c.w.scram[key]; ok {
		return known, true
	}
	made, err := sasl.NewScramCredential(mechanism, c.password, []byte("the salt of all users"))
	if err == nil {
		c.w.scram[key] = made
	}
	return made, err == nil
}

// Token implements sasl.Credentials. The HMAC of a delegation token is its password.
func (c credential) Token(mechanism, id string) (sasl.ScramCredential, sasl.Identity, bool) {
	made, ok := c.Scram(mechanism, id)
	return made, sasl.Identity{Name: id}, ok
}

// Bearer implements sasl.Credentials.
func (credential) Bearer(string) (sasl.Identity, error) { return sasl.Identity{Name: "bearer"}, nil }
