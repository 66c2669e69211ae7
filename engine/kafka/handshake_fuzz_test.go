package kafka

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/sasl"
	"trial/engine/kafka/security"
	"trial/internal/kafka/wire"
)

// The steps of FuzzHandshake. Each has one byte as argument.
const (
	stepVersions  = iota
	stepHandshake // the argument selects the mechanism and the version
	stepFirst     // the first message of alice, or with an odd argument of bob
	stepFinal     // the proof of SCRAM
	stepMessage   // as many of the following bytes as the argument says are a message of SASL
	stepFrame     // the same for a frame
	stepRequest   // for the topic t, which only alice may describe
	stepWait
	handshakeSteps
)

const fuzzSession = 3 * clock.Second

// fuzzSecret is the password of all users, and for SCRAM their hashed password.
const fuzzSecret = "6f1c0a9d27e84b53"

// secretTokens accepts tokens that consist of a user and the secret.
type secretTokens struct{}

func (secretTokens) Validate(token string, _ int64) (sasl.Identity, error) {
	if user, ok := strings.CutSuffix(token, "."+fuzzSecret); ok {
		return sasl.Identity{Name: user}, nil
	}
	return sasl.Identity{}, errors.New("wrong token")
}

// handshaker is a client that knows when it has proved an identity.
type handshaker struct {
	*cluster
	conn            *rawConn
	mechanism, user string
	bare            bool
	challenge       string
	proved          map[string]clock.Instant // last time, by user
}

// FuzzHandshake sends frames before, during and after SASL. The broker must serve a request only in a session of a user whose
// credential was sent, and only with the permissions of this user.
func FuzzHandshake(f *testing.F) {
	for m := range byte(3) {
		for _, old := range []byte{0, 4} {
			login := []byte{stepHandshake, m | old, stepFirst, 0, stepFinal, 0}
			if m != 1 {
				login = login[:4]
			}
			f.Add(append(login, stepRequest, 0, stepWait, 100, stepHandshake, m, stepFirst, 1, stepFinal, 0, stepRequest, 0))
		}
	}
	f.Add([]byte{stepVersions, 3, stepHandshake, 0, stepFirst, 0, stepWait, 200, stepRequest, 0})
	f.Add([]byte{stepHandshake, 2, stepMessage, 19, 'n', ',', ',', 1, 'a', 'u', 't', 'h', '=', 'B', 'e', 'a', 'r', 'e', 'r', ' ', 'x', 1, 1, stepMessage, 1, 1})
	f.Add([]byte{stepHandshake, 0, stepFrame, 14, 0, 3, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0})
	f.Fuzz(func(t *testing.T, script []byte) {
		if strings.Contains(string(script), fuzzSecret) {
			return // the fuzzer takes texts from comparisons
		}
		h := newHandshaker(t)
		for n := 0; len(script) >= 2 && n < 40; n++ {
			step, arg := script[0]%handshakeSteps, script[1]
			var data []byte
			if script = script[2:]; step == stepMessage || step == stepFrame {
				size := min(int(arg), len(script))
				data, script = script[:size], script[size:]
			}
			h.step(step, arg, data)
		}
		h.step(stepRequest, 0, nil)
		h.Run(clock.Second)
		if ended, err := h.Ended(1); ended {
			t.Fatalf("the broker ended: %v", err)
		}
		h.connect()
		h.step(stepHandshake, 0, nil)
		h.step(stepFirst, 0, nil)
		if !h.describe() {
			t.Error("a right login fails afterwards")
		}
	})
}

func newHandshaker(t *testing.T) *handshaker {
	c := newCluster(t, 1, 1, func(cfg *Config) {
		cfg.Login = sasl.Login{Mechanism: sasl.Plain, User: "admin", Password: "a"}
		cfg.ClientSecurity = security.Listener{Mechanisms: []string{sasl.Plain, sasl.ScramSHA256, sasl.OAuthBearer}, MaxReauth: fuzzSession,
			Plain: map[string]string{"admin": "a", "alice": fuzzSecret, "bob": fuzzSecret}, Bearer: secretTokens{}}
		cfg.Settings[authorizerClass], cfg.Settings[superUsers] = standardAuthorizer, "User:ANONYMOUS;User:admin"
	})
	c.up()
	admin := c.login(t, "n1:9092", "admin", "a")
	users := kmsg.NewPtrAlterUserSCRAMCredentialsRequest()
	for _, name := range []string{"alice", "bob"} {
		users.Upsertions = append(users.Upsertions, kmsg.AlterUserSCRAMCredentialsRequestUpsertion{Name: name, Mechanism: 1, Iterations: 4096, Salt: []byte("s"), SaltedPassword: []byte(fuzzSecret)})
	}
	admin.call(users, 0)
	allow(t, admin, "alice", kmsg.ACLOperationDescribe, kmsg.ACLResourceTypeTopic, "t")
	h := &handshaker{cluster: c}
	h.connect()
	return h
}

func (h *handshaker) connect() {
	h.conn, h.bare, h.proved = h.client.dial("n1:9092"), false, map[string]clock.Instant{}
}

// exchange sends a frame, and returns the response if there is one at once.
func (h *handshaker) exchange(frame []byte) []byte {
	if h.conn.closed != nil {
		return nil
	}
	h.conn.frames = nil
	h.conn.sendRaw(frame)
	h.Run(20 * clock.Millisecond)
	if len(h.conn.frames) == 0 {
		return nil
	}
	return h.conn.frames[0]
}

func (h *handshaker) say(message string) {
	if h.bare {
		h.challenge = string(h.exchange([]byte(message)))
		return
	}
	req := &kmsg.SASLAuthenticateRequest{Version: 2, SASLAuthBytes: []byte(message)}
	resp := req.ResponseKind().(*kmsg.SASLAuthenticateResponse)
	_, _ = wire.ParseResponse(h.exchange(wire.AppendRequest(nil, req, 0, nil)), resp) // after an error there is no challenge
	h.challenge = string(resp.SASLAuthBytes)
}

// prove sends a message that only the user can make.
func (h *handshaker) prove(message string) {
	h.say(message)
	h.proved[h.user] = h.client.h.Now()
}

func (h *handshaker) inSession(user string, at clock.Instant) bool {
	since, ok := h.proved[user]
	return ok && at.Sub(since) < fuzzSession
}

func (h *handshaker) step(step, arg byte, data []byte) {
	switch step {
	case stepVersions:
		h.exchange(wire.AppendRequest(nil, &kmsg.ApiVersionsRequest{Version: int16(arg % 5), ClientSoftwareName: strings.Repeat("a", int(arg/128)^1), ClientSoftwareVersion: "1"}, 0, nil))
	case stepHandshake:
		h.mechanism, h.bare = []string{sasl.Plain, sasl.ScramSHA256, sasl.OAuthBearer, "GSSAPI"}[arg%4], arg&4 != 0
		h.exchange(wire.AppendRequest(nil, &kmsg.SASLHandshakeRequest{Version: int16(arg>>2&1 ^ 1), Mechanism: h.mechanism}, 0, nil))
	case stepFirst:
		switch h.user = []string{"alice", "bob"}[arg%2]; h.mechanism {
		case sasl.ScramSHA256:
			h.say("n,,n=" + h.user + ",r=nonce")
		case sasl.OAuthBearer:
			h.prove("n,,\x01auth=Bearer " + h.user + "." + fuzzSecret + "\x01\x01")
		default:
			h.prove("\x00" + h.user + "\x00" + fuzzSecret)
		}
	case stepFinal:
		h.prove(scramProof("n="+h.user+",r=nonce", h.challenge))
	case stepMessage:
		h.say(string(data))
	case stepFrame:
		h.frame(data)
	case stepRequest:
		h.describe()
	case stepWait:
		h.Run(clock.Duration(arg) * 20 * clock.Millisecond)
	}
}

// frame sends any bytes. Without a session the broker must not pass them to the handler of an API.
func (h *handshaker) frame(data []byte) {
	now := h.client.h.Now()
	key := kmsg.Key(binary.BigEndian.Uint16(append(data[:len(data):len(data)], 0, 0)))
	ofExchange := key == kmsg.ApiVersions || key == kmsg.SASLHandshake || key == kmsg.SASLAuthenticate
	if key == kmsg.SASLHandshake {
		h.bare = len(data) > 3 && data[3] == 0
	}
	// A refusal is sent after connection.failed.authentication.delay.ms, and so not at once. A message without a header may get a challenge.
	resp := h.exchange(data)
	challenge := strings.HasPrefix(string(resp), "r=") || strings.HasPrefix(string(resp), "{")
	if resp != nil && !ofExchange && !challenge && !h.inSession("alice", now) && !h.inSession("bob", now) {
		if h.Run(200 * clock.Millisecond); h.conn.closed == nil {
			h.t.Fatalf("%q is served without a session: %q", data, resp)
		}
	}
}

// describe asks for the topic t, and reports whether the client may know of it.
func (h *handshaker) describe() bool {
	const id = 77
	now, req := h.client.h.Now(), &kmsg.MetadataRequest{Version: 12, Topics: []kmsg.MetadataRequestTopic{{Topic: kmsg.StringPtr("t")}}}
	resp := req.ResponseKind().(*kmsg.MetadataResponse)
	if got, err := wire.ParseResponse(h.exchange(wire.AppendRequest(nil, req, id, nil)), resp); err != nil || got != id || len(resp.Brokers) == 0 {
		return false
	}
	allowed := resp.Topics[0].ErrorCode != kerr.TopicAuthorizationFailed.Code
	if user := map[bool]string{true: "alice", false: "bob"}[allowed]; !h.inSession(user, now) {
		h.t.Fatalf("the client is served as %s at %v; it has proved %v", user, now, h.proved)
	}
	return allowed
}

// scramProof returns the last message of a client (RFC 5802).
func scramProof(first, challenge string) string {
	mac := func(key []byte, text string) []byte {
		h := hmac.New(sha256.New, key)
		h.Write([]byte(text))
		return h.Sum(nil)
	}
	nonce, _, _ := strings.Cut(challenge, ",")
	message, proof := "c=biws,"+nonce, mac([]byte(fuzzSecret), "Client Key")
	stored := sha256.Sum256(proof)
	for i, b := range mac(stored[:], first+","+challenge+","+message) {
		proof[i] ^= b
	}
	return message + ",p=" + base64.StdEncoding.EncodeToString(proof)
}

// The fuzzer finds nothing if the right steps do not lead to a session.
func TestTheStepsOfTheFuzzerLogIn(t *testing.T) {
	for _, arg := range []byte{0, 1, 2, 4, 5, 6} {
		h := newHandshaker(t)
		h.step(stepHandshake, arg, nil)
		if h.step(stepFirst, 0, nil); h.mechanism == sasl.ScramSHA256 {
			h.step(stepFinal, 0, nil)
		}
		if !h.describe() {
			t.Errorf("no session with %s, without headers: %t", h.mechanism, h.bare)
		}
	}
}
