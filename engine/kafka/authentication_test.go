package kafka

import (
	"bytes"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	ksasl "github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"trial/clock"
	"trial/engine/kafka/sasl"
	"trial/engine/kafka/security"
	"trial/engine/kafka/setup"
)

// lifetimeTokens accepts tokens of the form NAME.MILLISECONDS. As a token source it has the token of a node.
type lifetimeTokens struct{}

func (lifetimeTokens) Validate(token string, nowMs int64) (sasl.Identity, error) {
	name, lifetime, _ := strings.Cut(token, ".")
	ms, err := strconv.ParseInt(lifetime, 10, 64)
	if err != nil {
		return sasl.Identity{}, errors.New("no lifetime")
	}
	return sasl.Identity{Name: name, ExpiresMs: nowMs + ms}, nil
}

func (lifetimeTokens) Token() (string, []string) { return "node.5000", nil }

// saslCluster starts nodes whose listeners have all mechanisms. The nodes log in with tokens that last five seconds. The
// password of a user is its name.
func saslCluster(t *testing.T, n int, change func(*Config)) *cluster {
	c := newCluster(t, n, 1, func(cfg *Config) {
		cfg.ClientSecurity = security.Listener{
			Mechanisms: []string{sasl.ScramSHA256, sasl.Plain, sasl.OAuthBearer, sasl.ScramSHA512}, Bearer: lifetimeTokens{},
			Plain: map[string]string{"admin": "admin", "alice": "alice", "bob": "bob", "carol": "carol"},
		}
		cfg.ControllerSecurity = cfg.ClientSecurity
		cfg.Login = sasl.Login{Mechanism: sasl.OAuthBearer, User: "node", Token: lifetimeTokens{}}
		cfg.ControllerLogin = cfg.Login
		change(cfg)
	})
	c.up()
	return c
}

func byPassword(user string) ksasl.Mechanism { return plain.Auth{User: user, Pass: user}.AsMechanism() }
func byBearer(token string) ksasl.Mechanism  { return oauth.Auth{Token: token}.AsMechanism() }

func (r *rawConn) chooseMechanism(name string) *kmsg.SASLHandshakeResponse {
	return r.call(&kmsg.SASLHandshakeRequest{Mechanism: name}, 1).(*kmsg.SASLHandshakeResponse)
}

// exchangeSASL authenticates with a mechanism of franz-go, and returns the last response.
func (r *rawConn) exchangeSASL(m ksasl.Mechanism) *kmsg.SASLAuthenticateResponse {
	t := r.c.t
	t.Helper()
	if code := r.chooseMechanism(m.Name()).ErrorCode; code != 0 {
		t.Fatalf("handshake for %s: %v", m.Name(), kerr.ErrorForCode(code))
	}
	session, message, err := m.Authenticate(t.Context(), "n1:9092")
	for err == nil {
		resp := r.call(&kmsg.SASLAuthenticateRequest{SASLAuthBytes: message}, 2).(*kmsg.SASLAuthenticateResponse)
		if resp.ErrorCode != 0 {
			return resp
		}
		if m.Name() == sasl.OAuthBearer && len(resp.SASLAuthBytes) > 0 {
			message = []byte{1}
			continue
		}
		var done bool
		if done, message, err = session.Challenge(resp.SASLAuthBytes); done && err == nil {
			return resp
		}
	}
	t.Fatal(err)
	return nil
}

// connAs returns an authenticated connection to a broker.
func (c *cluster) connAs(broker int, m ksasl.Mechanism) *rawConn {
	c.t.Helper()
	conn := c.conn(broker)
	if resp := conn.exchangeSASL(m); resp.ErrorCode != 0 {
		c.t.Fatalf("%s: %s", m.Name(), *resp.ErrorMessage)
	}
	return conn
}

// stillServes reports whether the broker responds to a request, or closes the connection.
func (r *rawConn) stillServes() bool {
	r.send(kmsg.NewPtrMetadataRequest())
	r.c.w.Until("a response or the end of the connection", 10*clock.Second, func() bool { return len(r.frames) > 0 || r.closed != nil })
	served := len(r.frames) > 0
	r.frames = nil
	return served
}

func TestSessionsOfAllMechanismsEndWithoutReauthentication(t *testing.T) {
	c := saslCluster(t, 1, func(cfg *Config) {
		cfg.ClientSecurity.MaxReauth = 10 * clock.Second
		cfg.ClientSecurity.MaxReauthOf = map[string]clock.Duration{sasl.ScramSHA512: 20 * clock.Second}
		cfg.Setup.Users = []setup.User{{Name: "alice", Password: "alice"}}
	})
	alice := scram.Auth{User: "alice", Pass: "alice", Nonce: []byte("n")}
	for _, x := range []struct {
		m  ksasl.Mechanism
		ms int64
	}{{byPassword("alice"), 10000}, {alice.AsSha256Mechanism(), 10000}, {alice.AsSha512Mechanism(), 20000}, {byBearer("alice.4000"), 4000}, {byBearer("alice.99000"), 10000}} {
		conn := c.conn(1)
		for i := range 3 { // the third time after the end of the session
			resp := conn.exchangeSASL(x.m)
			if resp.ErrorCode != 0 || resp.SessionLifetimeMillis > x.ms || resp.SessionLifetimeMillis < x.ms-10 {
				t.Fatalf("%s: %+v, want a session of %d ms", x.m.Name(), resp, x.ms)
			}
			c.Run(clock.Ms(x.ms - 100))
			if !conn.stillServes() {
				t.Fatalf("%s: the session has ended early", x.m.Name())
			}
			c.Run(clock.Ms(int64(i) * 200))
		}
		if conn.stillServes() {
			t.Errorf("%s: the session has not ended", x.m.Name())
		}
	}
}

// The responses are those of Apache Kafka 4.3.
func TestWrongStepsOfAnAuthentication(t *testing.T) {
	c := saslCluster(t, 1, func(*Config) {})
	refused := func(conn *rawConn, m ksasl.Mechanism, want string) {
		t.Helper()
		if resp := conn.exchangeSASL(m); resp.ErrorCode != kerr.SaslAuthenticationFailed.Code || !strings.HasPrefix(*resp.ErrorMessage, want) || conn.stillServes() {
			t.Errorf("%+v, want %q", resp, want)
		}
	}
	refused(c.conn(1), byBearer("expired"), `{"status":"invalid_token"}`)
	refused(c.conn(1), oauth.Auth{Zid: strings.Repeat("x", 40000), Token: "alice.9000"}.AsMechanism(), "Authentication failed: Client requested an authorization id")
	refused(c.connAs(1, byBearer("alice.9000")), byBearer("bob.9000"), "Cannot change principals during re-authentication from User.alice: User.bob")
	refused(c.connAs(1, byBearer("alice.9000")), byBearer("a b"), "Authentication failed during re-authentication due to invalid credentials with SASL mechanism OAUTHBEARER")

	conn := c.conn(1)
	if resp := conn.chooseMechanism("GSSAPI"); resp.ErrorCode != kerr.UnsupportedSaslMechanism.Code || conn.stillServes() ||
		!slices.Equal(resp.SupportedMechanisms, []string{sasl.Plain, sasl.ScramSHA512, sasl.ScramSHA256, sasl.OAuthBearer}) {
		t.Errorf("GSSAPI: %+v", resp)
	}
	conn = c.conn(1)
	if conn.chooseMechanism(sasl.Plain); conn.chooseMechanism(sasl.Plain).ErrorCode != kerr.IllegalSaslState.Code || conn.stillServes() {
		t.Error("a second handshake is accepted")
	}
	conn = c.connAs(1, byBearer("alice.9000"))
	if conn.chooseMechanism(sasl.Plain).ErrorCode != 0 || conn.stillServes() {
		t.Error("the connection must end at the request after the handshake for another mechanism")
	}
	conn = c.connAs(1, byBearer("alice.9000"))
	if conn.send(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: "GSSAPI"}); conn.stillServes() {
		t.Error("a reauthentication with a disabled mechanism gets a response")
	}
	conn = c.connAs(1, byPassword("alice"))
	if conn.chooseMechanism(sasl.Plain).ErrorCode != kerr.IllegalSaslState.Code || !conn.stillServes() {
		t.Error("a session without an end has no reauthentication")
	}
	conn = c.connAs(1, byBearer("alice.9000"))
	if conn.exchangeSASL(byBearer("alice.9000")); conn.chooseMechanism(sasl.OAuthBearer).ErrorCode != kerr.IllegalSaslState.Code || !conn.stillServes() {
		t.Error("two reauthentications within a second are accepted")
	}
	if c.connAs(1, byBearer("alice.-1")).stillServes() {
		t.Error("a token that has expired within the allowed clock skew has a session")
	}
	if ms := c.conn(1).exchangeSASL(byBearer("alice." + strconv.Itoa(math.MaxInt32) + "000000")).SessionLifetimeMillis; ms != maxSession.Ms() {
		t.Errorf("the session for a token of 68,000 years: %d ms", ms)
	}
}

// A newer client begins with its own version of ApiVersions, and then uses the broker's (KIP-511).
func TestApiVersionsAreNegotiatedBeforeTheAuthentication(t *testing.T) {
	c := saslCluster(t, 1, func(*Config) {})
	for _, version := range []byte{6, 99} {
		conn := c.conn(1)
		conn.sendRaw([]byte{0, 18, 0, version, 0, 0, 0, 0, 0, 0, 0, 2, 'a', 2, '1', 0})
		if resp := conn.receive(kmsg.NewPtrApiVersionsRequest(), clock.Second).(*kmsg.ApiVersionsResponse); resp.ErrorCode != kerr.UnsupportedVersion.Code {
			t.Errorf("version %d: %+v", version, resp)
		}
		conn.call(&kmsg.ApiVersionsRequest{ClientSoftwareName: "a", ClientSoftwareVersion: "1"}, 4)
		if resp := conn.exchangeSASL(byPassword("alice")); resp.ErrorCode != 0 || !conn.stillServes() {
			t.Errorf("after version %d: %+v", version, resp)
		}
	}
}

// Each request gets an error or no response in the middle of an exchange, and the connection ends.
func TestNoRequestIsServedDuringAnAuthentication(t *testing.T) {
	c := saslCluster(t, 1, func(*Config) {})
	for _, a := range clientAPIs() {
		conn, req := c.conn(1), kmsg.RequestForKey(a.key)
		conn.chooseMechanism(sasl.Plain)
		req.SetVersion(a.max)
		conn.send(req)
		c.Until("the end of the connection after "+kmsg.NameForKey(a.key), clock.Second, func() bool { return conn.closed != nil })
		if len(conn.frames) > 0 && a.key != kmsg.SASLAuthenticate.Int16() && !bytes.Contains(conn.frames[0], []byte{0, byte(kerr.IllegalSaslState.Code)}) {
			t.Errorf("the response to %s has no error", kmsg.NameForKey(a.key))
		}
	}
	conn := c.conn(1)
	conn.chooseMechanism(sasl.Plain)
	resp := conn.call(&kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{Topic: kmsg.StringPtr("t")}}}, 9).(*kmsg.MetadataResponse)
	if len(resp.Topics) != 1 || resp.Topics[0].ErrorCode != kerr.IllegalSaslState.Code {
		t.Errorf("%+v", resp)
	}
}

func TestNodesAuthenticateAgainOnTheSameConnections(t *testing.T) {
	c := saslCluster(t, 3, func(*Config) {})
	admin := c.connAs(1, byPassword("admin"))
	create := kmsg.NewPtrCreateTopicsRequest()
	create.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: "t", NumPartitions: 3, ReplicationFactor: 3}}
	admin.call(create, 7)
	c.awaitTopic("t")
	c.Run(40 * clock.Second)
	for _, b := range c.brokers {
		if m := b.metrics; m.RefusedFrames > 0 || m.FailedAuthentications > 0 || len(b.image.Partition("t", 0).ISR) != 3 {
			t.Errorf("broker %d: %+v", b.cfg.NodeID, m)
		}
	}
}
