package client

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/xdg-go/scram"

	"trial/clock"
)

// The values of sasl.mechanism.
const (
	Plain       = "PLAIN"
	ScramSHA256 = "SCRAM-SHA-256"
	ScramSHA512 = "SCRAM-SHA-512"
	OAuthBearer = "OAUTHBEARER"
)

// Login is the credential with which a client authenticates by SASL. The zero value is for listeners without SASL.
type Login struct {
	Mechanism string // sasl.mechanism
	User      string
	Password  string // with OAUTHBEARER the token
}

func (l *Login) validate() error {
	switch l.Mechanism {
	case "", Plain, ScramSHA256, ScramSHA512, OAuthBearer:
		return nil
	}
	return fmt.Errorf("sasl.mechanism must be %s, %s, %s or %s", Plain, ScramSHA256, ScramSHA512, OAuthBearer)
}

// UnsecuredToken returns a token for OAUTHBEARER without a signature (OAuthBearerUnsecuredLoginCallbackHandler). It expires at a
// time in milliseconds since 1970.
func UnsecuredToken(user string, expiresMs int64) string {
	name, _ := json.Marshal(user) // a string has no errors
	encode := base64.RawURLEncoding.EncodeToString
	return encode([]byte(`{"alg":"none"}`)) + "." + encode(fmt.Appendf(nil, `{"sub":%s,"exp":%d}`, name, expiresMs/1000)) + "."
}

// failedLogin reports whether a broker has rejected the credential (AuthenticationException).
func failedLogin(err error) bool {
	return errors.Is(err, kerr.SaslAuthenticationFailed) || errors.Is(err, kerr.UnsupportedSaslMechanism) || errors.Is(err, kerr.IllegalSaslState)
}

// logIn authenticates the connection, for the first time or again (SaslClientAuthenticator, KIP-368). Other requests wait
// until it has succeeded.
func (k *conn) logIn() {
	k.state = connAuthenticating
	req := kmsg.NewPtrSASLHandshakeRequest()
	req.Version, req.Mechanism = 1, k.c.cfg.Login.Mechanism
	k.writeLogin(req, func(resp kmsg.Response) {
		if code := resp.(*kmsg.SASLHandshakeResponse).ErrorCode; code != codeNone {
			k.loginFailed(kafkaError(code))
			return
		}
		switch l := &k.c.cfg.Login; l.Mechanism {
		case Plain:
			k.sendToken("\x00"+l.User+"\x00"+l.Password, nil)
		case OAuthBearer:
			k.sendToken("n,,\x01auth=Bearer "+l.Password+"\x01\x01", nil)
		default:
			k.stepScram(k.c.scramClient().NewConversation(), "")
		}
	})
}

// scramClient returns the client of SCRAM, which caches the keys that it has derived from the password.
func (c *Cluster) scramClient() *scram.Client {
	if c.scram == nil {
		hash := scram.SHA256
		if c.cfg.Login.Mechanism == ScramSHA512 {
			hash = scram.SHA512
		}
		c.scram, _ = hash.NewClientUnprepped(c.cfg.Login.User, c.cfg.Login.Password, "") // it has no errors
		nonces := c.h.Stream(c.cfg.Stream + ".sasl")
		c.scram.WithNonceGenerator(func() string {
			var random [18]byte
			nonces.Fill(random[:])
			return base64.RawStdEncoding.EncodeToString(random[:])
		})
	}
	return c.scram
}

func (k *conn) stepScram(exchange *scram.ClientConversation, challenge string) {
	switch token, err := exchange.Step(challenge); {
	case err != nil:
		k.loginFailed(fmt.Errorf("%w: %v", kerr.SaslAuthenticationFailed, err))
	case exchange.Done():
		k.onReady()
	default:
		k.sendToken(token, exchange)
	}
}

// sendToken sends one message of the mechanism. exchange is nil except for SCRAM.
func (k *conn) sendToken(token string, exchange *scram.ClientConversation) {
	req := kmsg.NewPtrSASLAuthenticateRequest()
	req.Version, req.SASLAuthBytes = max(k.pick(req, -1), 0), []byte(token)
	k.writeLogin(req, func(r kmsg.Response) {
		resp := r.(*kmsg.SASLAuthenticateResponse)
		if resp.ErrorCode != codeNone {
			k.loginFailed(kafkaError(resp.ErrorCode))
			return
		}
		k.logInAt = clock.Never
		if life := clock.Ms(resp.SessionLifetimeMillis); life > 0 {
			k.logInAt = k.c.h.Now().Add(life / 100 * clock.Duration(k.c.rng.Between(85, 95)))
		}
		switch {
		case exchange != nil:
			k.stepScram(exchange, string(resp.SASLAuthBytes))
		case len(resp.SASLAuthBytes) > 0: // the status of a rejected token; the error follows (RFC 7628)
			k.sendToken("\x01", nil)
		default:
			k.onReady()
		}
	})
}

// writeLogin sends a request of the authentication. Its time limit starts after those of the requests in flight,
// because the broker responds in order.
func (k *conn) writeLogin(req kmsg.Request, then func(kmsg.Response)) {
	timeout := k.c.cfg.RequestTimeout
	if n := len(k.inFlight); n > 0 {
		timeout += max(k.inFlight[n-1].deadline.Sub(k.c.h.Now()), 0)
	}
	k.write(&call{req: req, timeout: timeout, done: func(r *Reply) {
		if r.Err == nil {
			then(r.Resp)
		}
	}})
}

func (k *conn) loginFailed(err error) {
	k.c.h.Probe("client.login.failed")
	k.c.rejected = err
	k.c.answers++
	k.fail(err)
}

// Answers returns a number for Denied.
func (c *Cluster) Answers() uint64 { return c.answers }

// Denied returns the error of an attempt to get the metadata of a topic, if the reason is the client's credential or its
// permissions. Only attempts count that have ended after Answers returned since.
func (c *Cluster) Denied(topic string, since uint64) error {
	if t := c.topic(topic); c.answers == since {
		return nil
	} else if t != nil && t.err == codeTopicAuthorization {
		return kafkaError(t.err) // Metadata.maybeThrowExceptionForTopic
	}
	return c.rejected
}
