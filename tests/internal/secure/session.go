package secure

import (
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/sha256"
	"crypto/sha512"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/wire"
	"trial/sim/testkit/servetest"
)

// session is a connection of a client that continues after each error, as far as it can.
type session struct {
	*attempt
	conn    net.Conn
	err     error  // the first one of the connection
	last    []byte // the last message of SASL from the broker
	sent    []string
	pending int // responses that were not read yet
}

// step is a part of the authentication.
type step func(*session)

// run makes an attempt. It returns the error code of the operation, or the reason why there is no response.
func (a *attempt) run(addr string) (code int16, err error) {
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		return 0, fmt.Errorf("%w: %w", errUnreachable, err)
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(2 * time.Minute))
	s := &session{attempt: a, conn: conn}
	if a.tls != nil {
		s.conn = tls.Client(conn, a.tls)
	}
	for i, do := range a.steps {
		if a.eager && i == len(a.steps)-1 {
			s.pending = 1
		}
		do(s)
	}
	resp := s.call(a.op.request(a.mark))
	if resp == nil {
		return 0, s.err
	}
	return a.op.result(resp), nil
}

var errUnreachable = errors.New("the broker accepts no connections")

func (s *session) write(frame []byte) {
	if s.err == nil {
		s.err = wire.WriteFrame(s.conn, frame)
	}
}

func (s *session) read() (frame []byte) {
	if s.err == nil {
		frame, s.err = wire.ReadFrame(s.conn, 1<<24-1) // the first byte of TLS is not 0
	}
	return frame
}

// call sends the request of the operation and returns its response. Without acknowledgement the response is that of a following
// ApiVersions request, which a broker sends only if it has accepted the records.
func (s *session) call(req kmsg.Request) kmsg.Response {
	const id = 1
	if p, ok := req.(*kmsg.ProduceRequest); ok && p.Acks == 0 {
		s.write(wire.AppendRequest(nil, req, 0, nil))
		req = &kmsg.ApiVersionsRequest{}
	}
	s.write(wire.AppendRequest(nil, req, id, nil))
	for range s.pending {
		s.read()
	}
	frame, resp := s.read(), req.ResponseKind()
	if s.err != nil {
		return nil
	}
	if got, err := wire.ParseResponse(frame, resp); err != nil || got != id {
		s.err = fmt.Errorf("no response to the request: %q", frame)
		return nil
	}
	return resp
}

// exchange sends a frame of the authentication, and returns the response unless the client does not wait for it.
func (s *session) exchange(frame []byte) []byte {
	if s.write(frame); s.pending > 0 {
		return nil
	}
	return s.read()
}

func versions(s *session) { s.exchange(wire.AppendRequest(nil, &kmsg.ApiVersionsRequest{}, 0, nil)) }

func handshake(s *session) {
	req := &kmsg.SASLHandshakeRequest{Version: 1, Mechanism: s.named}
	if s.oldHandshake {
		req.Version = 0
	}
	s.exchange(wire.AppendRequest(nil, req, 0, nil))
}

// say sends a message of SASL.
func (s *session) say(message string) {
	s.sent = append(s.sent, message)
	if s.bare {
		s.last = s.exchange([]byte(message))
		return
	}
	req := &kmsg.SASLAuthenticateRequest{Version: s.version, SASLAuthBytes: []byte(message)}
	resp := req.ResponseKind().(*kmsg.SASLAuthenticateResponse)
	_, _ = wire.ParseResponse(s.exchange(wire.AppendRequest(nil, req, 0, nil)), resp) // after an error there is no message
	s.last = resp.SASLAuthBytes
}

// first sends the first message of the mechanism.
func first(s *session) {
	as := ""
	if s.as != "" {
		as = "a=" + s.as
	}
	switch s.mechanism {
	case plain:
		s.say(s.as + "\x00" + s.user + "\x00" + s.password)
	case bearer:
		s.say("n," + as + ",\x01auth=Bearer " + s.password + "\x01\x01")
	default:
		s.say("n," + as + "," + s.scramFirst())
	}
}

func (s *session) scramFirst() string {
	if s.byToken {
		return "n=" + s.user + ",r=nonce,tokenauth=true"
	}
	return "n=" + s.user + ",r=nonce"
}

// salted has the hashed passwords by mechanism, password and salt. Hashing them would take most of the time.
var salted sync.Map

// final sends the proof of SCRAM (RFC 5802).
func final(s *session) {
	hash, encode := sha256.New, base64.StdEncoding.EncodeToString
	if s.mechanism == scram512 {
		hash = sha512.New
	}
	mac := func(key []byte, text string) []byte {
		h := hmac.New(hash, key)
		h.Write([]byte(text))
		return h.Sum(nil)
	}
	nonce, rest, _ := strings.Cut(strings.TrimPrefix(string(s.last), "r="), ",s=")
	salt, _, _ := strings.Cut(rest, ",")
	key, ok := salted.Load([3]string{s.mechanism, s.password, salt})
	if !ok {
		raw, _ := base64.StdEncoding.DecodeString(salt)
		key = servetest.Must(pbkdf2.Key(hash, s.password, raw, 4096, hash().Size()))
		salted.Store([3]string{s.mechanism, s.password, salt}, key)
	}
	header := "n,,"
	if s.as != "" {
		header = "n,a=" + s.as + ","
	}
	message := "c=" + encode([]byte(header)) + ",r=" + s.changeNonce(nonce)
	proof, stored := mac(key.([]byte), "Client Key"), hash()
	stored.Write(proof)
	for i, b := range mac(stored.Sum(nil), s.scramFirst()+","+string(s.last)+","+message) {
		proof[i] ^= b
	}
	s.say(message + ",p=" + encode([]byte(s.changeProof(string(proof)))))
}
