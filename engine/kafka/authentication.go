package kafka

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/ondemand"
	"trial/engine/kafka/sasl"
	"trial/engine/kafka/security"
	"trial/engine/timers"
	"trial/internal/kafka/javahash"
	"trial/internal/kafka/wire"
)

// authentication is the state of a connection to a listener with SASL (SaslServerAuthenticator). Until it is
// complete, the connection serves only ApiVersions and the requests of the exchange.
type authentication struct {
	c           *conn
	listener    *security.Listener
	step        authStep
	credentials credentials

	mechanism string
	server    sasl.Server
	bare      bool // tokens have no Kafka header, because the client sent SaslHandshake 0
	completed bool // authenticated at least once
	expires   clock.Instant
	began     clock.Instant // last exchange on an authenticated connection
	waited    bool          // for a credential, see awaitCredential
	timer     engine.Timer  // of that wait, or of a failure
}

type authStep int8

const (
	awaitsVersionsOrHandshake authStep = iota
	awaitsHandshake
	awaitsToken
	authenticated
	changedMechanism // the client wants to authenticate again with another mechanism
	authFailed
)

// minReauth is the least time between two exchanges on a connection
// (KafkaChannel.MIN_REAUTH_INTERVAL_ONE_SECOND_NANOS).
const minReauth = clock.Second

// maxSession is 100 years. Clients compute the end of a session in nanoseconds, which overflow after 292 years.
const maxSession = 100 * 365 * 24 * 3600 * clock.Second

func (c *conn) newAuthentication(l *security.Listener) *authentication {
	return &authentication{c: c, listener: l, credentials: credentials{listener: l, tokenKey: c.b.tokenKey()}, expires: clock.Never}
}

// frame processes a frame. It returns false if the frame is an ordinary request of an authenticated client.
func (a *authentication) frame(buf *engine.Buf) bool {
	switch a.step {
	case authenticated:
		if !a.startsAgain(buf.B) {
			if a.c.b.h.Now() >= a.expires {
				a.c.refuse(buf, "the session has expired, and the client has not authenticated again")
				return true
			}
			return false
		}
		a.step = awaitsHandshake
	case changedMechanism:
		a.fail(wire.Header{}, nil, "the client must authenticate again with its first SASL mechanism, "+a.mechanism)
		fallthrough
	case authFailed:
		a.c.b.h.Release(buf)
		return true
	}
	if int64(len(buf.B)) > a.c.b.settings.long("sasl.server.max.receive.size") {
		a.c.refuse(buf, "a message of the authentication is larger than sasl.server.max.receive.size")
		return true
	}
	if a.step == awaitsToken && a.bare {
		a.bareToken(buf.B)
		a.c.b.h.Release(buf)
		return true
	}
	if why := a.request(buf.B); why != "" {
		a.c.refuse(buf, why)
		return true
	}
	a.c.b.h.Release(buf)
	return true
}

// startsAgain reports whether a frame begins a new authentication (KIP-368). Without an expiry the
// request gets the answer of a listener without SASL.
func (a *authentication) startsAgain(frame []byte) bool {
	now := a.c.b.h.Now()
	if len(frame) < 2 || kmsg.Key(binary.BigEndian.Uint16(frame)) != kmsg.SASLHandshake || a.expires == clock.Never || a.began != 0 && now.Sub(a.began) < minReauth {
		return false
	}
	a.began = now
	return true
}

// request handles one request of the exchange. It returns the reason to close the connection, if there
// is one.
func (a *authentication) request(frame []byte) (why string) {
	hdr, data, err := a.c.parser.Request(frame)
	served := a.c.b.lookupAPI(hdr.Key, a.c.listener)
	if err == nil && (served == nil || hdr.Version < served.min || hdr.Version > served.max) {
		err = fmt.Errorf("%w: %s %d", wire.ErrVersion, kmsg.NameForKey(hdr.Key), hdr.Version)
	}
	if errors.Is(err, wire.ErrVersion) && hdr.Key == kmsg.ApiVersions.Int16() && a.step == awaitsVersionsOrHandshake {
		hdr.Version = 0
		a.send(hdr, unsupportedApiVersions(served))
		return ""
	}
	if err != nil {
		return "this listener needs SASL, and the client sent no valid Kafka request: " + err.Error()
	}
	body, err := wire.DecodeRequest(hdr, data)
	if err != nil {
		return err.Error()
	}
	if a.step == awaitsToken && hdr.Key != kmsg.SASLAuthenticate.Int16() {
		a.fail(hdr, illegalState(body), fmt.Sprintf("unexpected request of type %s during authentication", kmsg.NameForKey(hdr.Key)))
		return ""
	}
	switch req := body.(type) {
	case *kmsg.ApiVersionsRequest:
		if a.step != awaitsVersionsOrHandshake {
			return "unexpected ApiVersions request during authentication"
		}
		resp := a.c.b.apiVersions(a.c.listener, req)
		if resp.ErrorCode == 0 {
			a.step = awaitsHandshake
		}
		a.send(hdr, resp)
	case *kmsg.SASLHandshakeRequest:
		a.handshake(hdr, req)
	case *kmsg.SASLAuthenticateRequest:
		if a.step != awaitsToken {
			return "unexpected SaslAuthenticate request before SaslHandshake"
		}
		a.token(hdr, req)
	default:
		return fmt.Sprintf("unexpected request of type %s before authentication", kmsg.NameForKey(hdr.Key))
	}
	return ""
}

// illegalState returns the response to a request in the middle of an exchange. It is nil if the response would have no place
// for the error, and so would look like a success.
func illegalState(req kmsg.Request) kmsg.Response {
	code := kerr.IllegalSaslState.Code
	switch req := req.(type) {
	case *kmsg.ProduceRequest:
		if req.Acks == 0 {
			return nil
		}
	case *kmsg.ApiVersionsRequest, *kmsg.SASLHandshakeRequest:
		return ondemand.Errors(req, code, false)
	case *kmsg.MetadataRequest:
		resp := ondemand.Errors(req, code, true).(*kmsg.MetadataResponse)
		resp.ErrorCode = code
		return resp
	case *kmsg.DescribeClusterRequest: // the first request of Admin clients
		resp := req.ResponseKind().(*kmsg.DescribeClusterResponse)
		resp.ErrorCode, resp.ErrorMessage = code, kmsg.StringPtr("Unexpected Kafka request of type DESCRIBE_CLUSTER during SASL authentication.")
		return resp
	}
	resp := errorResponse(req, code)
	if bytes.Equal(resp.AppendTo(nil), errorResponse(req, kerr.UnknownServerError.Code).AppendTo(nil)) {
		return nil
	}
	return resp
}

// handshake chooses the mechanism. If it differs from that of the last exchange, the connection ends with the next request.
func (a *authentication) handshake(hdr wire.Header, req *kmsg.SASLHandshakeRequest) {
	resp := req.ResponseKind().(*kmsg.SASLHandshakeResponse)
	resp.SupportedMechanisms = hashSetOrder(a.listener.Mechanisms)
	switch {
	case !slices.Contains(a.listener.Mechanisms, req.Mechanism):
		resp.ErrorCode = kerr.UnsupportedSaslMechanism.Code
		why := fmt.Sprintf("the SASL mechanism %.40q is not enabled; sasl.enabled.mechanisms has %s", req.Mechanism, strings.Join(a.listener.Mechanisms, ","))
		if a.completed {
			a.fail(hdr, nil, why) // Kafka sends no response
		} else {
			a.fail(hdr, resp, why)
		}
		return
	case a.completed && req.Mechanism != a.mechanism:
		a.step = changedMechanism
	default:
		a.mechanism, a.bare, a.step = req.Mechanism, hdr.Version == 0, awaitsToken
		a.server = sasl.NewServer(req.Mechanism, &a.credentials, a.c.b.nonce)
	}
	a.send(hdr, resp)
}

// hashSetOrder returns names in the order of a HashSet of Java.
func hashSetOrder(names []string) []string {
	set := javahash.NewMapOf[string, bool](javahash.String, javahash.CapacityFor(len(names)))
	for _, name := range names {
		set.Put(name, true)
	}
	return set.Keys()
}

// evaluate passes a message to the mechanism, and calls then with the response. Tokens are checked outside of the event
// loop: a validator of OAUTHBEARER may read a file, and the credential of a delegation token takes milliseconds to compute. The host
// delivers no other frame before the response.
func (a *authentication) evaluate(message []byte, then func(answer []byte, err error)) {
	var answer []byte
	var done bool
	var err error
	server, message := a.server, slices.Clone(message)
	a.credentials.image, a.credentials.nowMs = a.c.b.accessImage, a.c.b.h.WallMs()
	job := &engine.Job{Bytes: int64(len(message))}
	job.Run = func() { answer, done, err = server.Step(message) }
	job.Done = func() {
		a.credentials.image = nil // an open connection must not keep old metadata in memory
		if a.c.closed {
			return
		}
		if rejected := sasl.Rejected(server); err == nil && rejected != nil {
			a.c.b.h.Logf(engine.Info, "rejected the token of %s: %v", a.c.peer, rejected)
		}
		if errors.Is(err, sasl.ErrUnknown) && a.awaitCredential(message, then) {
			return
		}
		if err == nil && done {
			err = a.complete()
		}
		then(answer, err)
	}
	if a.mechanism == sasl.OAuthBearer || a.mechanism != sasl.Plain && bytes.Contains(message, []byte(",tokenauth=")) {
		a.c.b.h.Offload(job)
		return
	}
	job.Run()
	job.Done()
}

const failureDelay = "connection.failed.authentication.delay.ms"

// credentialWait is the time in which a new credential reaches the brokers of a healthy cluster. A shorter failureDelay limits it.
const credentialWait = 100 * clock.Millisecond

// awaitCredential evaluates the first message of SCRAM once more after a short time, and reports whether it will. A client may log
// in before this broker has applied the record of a new user or token. Kafka rejects it; trial.await.topic.changes avoids such races.
func (a *authentication) awaitCredential(message []byte, then func(answer []byte, err error)) bool {
	b := a.c.b
	if a.waited || !b.awaitsTopicChanges() {
		return false
	}
	a.waited, a.server = true, sasl.NewServer(a.mechanism, &a.credentials, b.nonce)
	a.timer.Class, a.timer.Fire = timers.MetadataPropagation, func() { a.evaluate(message, then) }
	b.h.SetTimer(&a.timer, b.h.Now().Add(min(credentialWait, b.settings.ms(failureDelay))))
	return true
}

func (a *authentication) token(hdr wire.Header, req *kmsg.SASLAuthenticateRequest) {
	resp := req.ResponseKind().(*kmsg.SASLAuthenticateResponse)
	a.evaluate(req.SASLAuthBytes, func(answer []byte, err error) {
		if err != nil {
			resp.ErrorCode, resp.ErrorMessage, resp.SASLAuthBytes = kerr.SaslAuthenticationFailed.Code, kmsg.StringPtr(a.errorText(err)), []byte{}
			a.fail(hdr, resp, err.Error())
			return
		}
		resp.ErrorMessage, resp.SASLAuthBytes = kmsg.StringPtr(""), answer
		if a.step == authenticated && a.expires != clock.Never {
			resp.SessionLifetimeMillis = a.expires.Sub(a.c.b.h.Now()).Ms()
		}
		a.send(hdr, resp)
	})
}

// maxErrorText limits the error for a client. The text may quote the client, and a string in a response has less than 32 KiB.
const maxErrorText = 1000

// errorText returns what the client may know of an error.
func (a *authentication) errorText(err error) string {
	if shown, ok := errors.AsType[sasl.Refusal](err); ok {
		return fmt.Sprintf("%.*s", maxErrorText, string(shown))
	}
	during := "authentication"
	if a.completed {
		during = "re-authentication"
	}
	return "Authentication failed during " + during + " due to invalid credentials with SASL mechanism " + a.mechanism
}

// bareToken handles a token without a Kafka header. A failure ends the connection without a response.
func (a *authentication) bareToken(message []byte) {
	a.evaluate(message, func(answer []byte, err error) {
		if err != nil {
			a.fail(wire.Header{}, nil, err.Error())
			return
		}
		out := a.c.b.h.Buf(len(answer))
		out.B = append(out.B, answer...)
		a.c.b.h.Send(a.c.id, out)
	})
}

// complete gives the connection the identity of the exchange. A client cannot change its principal.
func (a *authentication) complete() error {
	id := a.server.Identity()
	principal := "User:" + id.Name
	if a.completed && principal != a.c.subject.Principal {
		old := a.c.subject.Principal[len("User:"):]
		return sasl.Refusal(fmt.Sprintf("Cannot change principals during re-authentication from User.%s: User.%s", old, id.Name))
	}
	a.step, a.completed, a.server = authenticated, true, nil
	a.c.subject.Principal, a.c.byToken = principal, id.ByToken
	a.c.subject.Node = !id.ByToken && a.listener.IsNode(a.mechanism, id.Name)
	a.expires = clock.Never
	if life := a.listener.MaxSession(a.mechanism); life > 0 {
		a.expires = a.c.b.h.Now().Add(min(life, maxSession))
	}
	if id.ExpiresMs > 0 {
		life := clock.Ms(max(id.ExpiresMs-a.c.b.h.WallMs(), 0))
		a.expires = min(a.expires, a.c.b.h.Now().Add(min(life, maxSession)))
	}
	a.c.b.h.Logf(engine.Debug, "client %s is %q, authenticated with %s", a.c.peer, principal, a.mechanism)
	return nil
}

func (a *authentication) send(hdr wire.Header, resp kmsg.Response) {
	resp.SetVersion(hdr.Version)
	if buf := a.c.encode(hdr, resp); buf != nil {
		a.c.b.h.Send(a.c.id, buf)
	}
}

// fail sends the response of a failed authentication, if it has one, and closes the connection, both after
// connection.failed.authentication.delay.ms, which makes guessing slow.
func (a *authentication) fail(hdr wire.Header, resp kmsg.Response, why string) {
	b := a.c.b
	a.step = authFailed
	b.h.Probe("broker.authentication.failed")
	b.h.Logf(engine.Info, "failed authentication of %s: %.*s", a.c.peer, maxErrorText, why)
	b.metrics.FailedAuthentications++
	a.timer.Class, a.timer.Fire = timers.FailedAuthentication, func() {
		if resp != nil {
			a.send(hdr, resp)
		}
		a.c.close()
	}
	b.h.SetTimer(&a.timer, b.h.Now().Add(b.settings.ms(failureDelay)))
}

// end stops the timer of a connection that has ended.
func (a *authentication) end() { a.c.b.h.StopTimer(&a.timer) }

// nonce returns a random text for an exchange.
func (b *Broker) nonce() string {
	var random [24]byte
	if b.secrets != nil {
		b.secrets.Secret(random[:])
	} else {
		b.h.Stream("sasl").Fill(random[:])
	}
	return base64.RawStdEncoding.EncodeToString(random[:])
}
