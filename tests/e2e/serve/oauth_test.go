package serve_test

import (
	"encoding/base64"
	"encoding/pem"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"trial/host/serve"
	"trial/sim/testkit/oauthtest"
)

// withProvider is a server.properties in which clients and nodes have signed tokens. The provider has a certificate of its own.
const withProvider = `process.roles=broker,controller
node.id=1
controller.quorum.bootstrap.servers=localhost:9093
listeners=CLIENT://127.0.0.1:0,CONTROLLER://127.0.0.1:0
listener.security.protocol.map=CONTROLLER:SASL_PLAINTEXT,CLIENT:SASL_PLAINTEXT
inter.broker.listener.name=CLIENT
controller.listener.names=CONTROLLER
sasl.enabled.mechanisms=OAUTHBEARER,SCRAM-SHA-512
sasl.mechanism.inter.broker.protocol=OAUTHBEARER
sasl.mechanism.controller.protocol=OAUTHBEARER
sasl.oauthbearer.jwks.endpoint.url=PROVIDER/jwks
sasl.oauthbearer.token.endpoint.url=PROVIDER/token
sasl.oauthbearer.expected.audience=other
listener.name.controller.sasl.oauthbearer.expected.audience=kafka
listener.name.client.oauthbearer.sasl.oauthbearer.expected.audience=kafka
listener.name.client.oauthbearer.sasl.server.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler
listener.name.client.oauthbearer.sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler
listener.name.client.oauthbearer.sasl.jaas.config=MODULE
listener.name.controller.oauthbearer.sasl.jaas.config=MODULE
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:node
delegation.token.secret.key=hunter2
connection.failed.authentication.delay.ms=0
log.dirs=DIR
`

// startProvider starts an identity provider, and returns the function that completes withProvider after replacements.
func startProvider(t *testing.T, key oauthtest.Key) (config func(replace ...string) serve.Config) {
	p := &oauthtest.Provider{Grant: func(r *http.Request) oauthtest.Claims {
		if id, secret, _ := r.BasicAuth(); secret == "hunter2" {
			return oauthtest.For(id, time.Hour).With("aud", "kafka")
		}
		return nil
	}}
	p.Publish(key)
	s := httptest.NewTLSServer(p)
	t.Cleanup(s.Close)
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	module := `org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId="node" clientSecret="hunter2" ssl.truststore.type="PEM" ssl.truststore.location="` + ca + `";`
	return func(replace ...string) serve.Config {
		text := strings.NewReplacer(replace...).Replace(strings.ReplaceAll(withProvider, "MODULE", module))
		return serve.Config{Own: properties(t, strings.NewReplacer("PROVIDER", s.URL, "=DIR", "="+t.TempDir()).Replace(text))}
	}
}

func TestClientsAndNodesAuthenticateWithTokens(t *testing.T) {
	t.Parallel()
	key := oauthtest.NewKey("k")
	c := start(t, startProvider(t, key)())
	with := func(m sasl.Mechanism) *kgo.Client {
		return client(t, c, kgo.SASL(m), kgo.RetryTimeout(0), kgo.RequestRetries(0))
	}
	claims := oauthtest.For("alice", time.Hour).With("aud", "kafka")
	for name, token := range map[string]string{
		"another key": oauthtest.NewKey("k").Sign(claims), "no signature": claims.Unsecured(),
		"another audience": key.Sign(claims.With("aud", "other")), "an expiry in the past": key.Sign(claims.With("iat", 1).With("exp", 2)),
	} {
		if err := with(oauth.Auth{Token: token}.AsMechanism()).Ping(t.Context()); !errors.Is(err, kerr.SaslAuthenticationFailed) {
			t.Errorf("a token with %s: %v", name, err)
		}
	}
	alice := kadm.NewClient(with(oauth.Auth{Token: key.Sign(claims)}.AsMechanism()))
	token, err := alice.CreateDelegationToken(t.Context(), kadm.CreateDelegationToken{})
	if err != nil || token.Owner.Name != "alice" {
		t.Fatal(token, err)
	}
	delegated := scram.Auth{User: token.TokenID, Pass: base64.StdEncoding.EncodeToString(token.HMAC), IsToken: true}.AsSha512Mechanism()
	if err := with(delegated).Ping(t.Context()); err != nil {
		t.Errorf("with the delegation token: %v", err)
	}
	if _, err := alice.ExpireDelegationToken(t.Context(), token.HMAC, -time.Second); err != nil {
		t.Fatal(err)
	}
	if err := with(delegated).Ping(t.Context()); err == nil {
		t.Error("a removed delegation token is accepted")
	}
	stop(t, c)
}

func TestErrorsOfSASLConfigs(t *testing.T) {
	t.Parallel()
	config := startProvider(t, oauthtest.NewKey("k"))
	for _, x := range []struct{ from, to, want string }{
		{"PROVIDER/jwks", "PROVIDER/keys", "HTTP status 404"},
		{`clientSecret="hunter2"`, `clientSecret="hunter3"`, "invalid_client"},
		{`clientId="node"`, `clientId="other"`, "super.users must contain User:other"},
		{`ssl.truststore.type="PEM"`, `ssl.truststore.type="PKCS12"`, "ssl.truststore"},
		{"oauthbearer.OAuthBearerValidatorCallbackHandler", "Own", "cannot load Java classes"},
		{"client.oauthbearer.sasl.server", "client.scram-sha-512.sasl.server", "cannot load Java classes"},
		{"=OAUTHBEARER,SCRAM-SHA-512", "=", "sasl.enabled.mechanisms is empty"},
		{"sasl.enabled.mechanisms", "#", "sasl.enabled.mechanisms: this broker has no GSSAPI"},
		{"sasl.mechanism.controller.protocol", "#", "sasl.mechanism.controller.protocol: this broker has no GSSAPI"},
		{"sasl.mechanism.inter.broker.protocol", "#", "sasl.mechanism.inter.broker.protocol: this broker has no GSSAPI"},
		{"broker.protocol=OAUTHBEARER", "broker.protocol=PLAIN", "sasl.enabled.mechanisms must contain it"},
		{"connection.failed.authentication.delay.ms=0", "listener.name.client.connections.max.reauth.ms=1h", "connections.max.reauth.ms"},
	} {
		c, err := serve.Start(t.Context(), config(x.from, x.to))
		if err == nil {
			c.KillAll()
		}
		if err == nil || !strings.Contains(err.Error(), x.want) || strings.Contains(err.Error(), "hunter") {
			t.Errorf("%s: %v, want %q", x.to, err, x.want)
		}
	}
}

// The brokers of one process need only the configs for their clients.
func TestTokensAtSeveralBrokers(t *testing.T) {
	t.Parallel()
	key, jwks := oauthtest.NewKey("k"), filepath.Join(t.TempDir(), "jwks.json")
	if err := os.WriteFile(jwks, oauthtest.JWKS(key), 0o600); err != nil {
		t.Fatal(err)
	}
	c := start(t, serve.Config{Brokers: 3, Settings: map[string]string{
		"listeners": "SASL_PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms": "OAUTHBEARER,SCRAM-SHA-256",
		"sasl.oauthbearer.jwks.endpoint.url": "file:" + filepath.ToSlash(jwks), "delegation.token.secret.key": "k",
	}})
	alice := kadm.NewClient(client(t, c, kgo.SASL(oauth.Auth{Token: key.Sign(oauthtest.For("alice", time.Hour))}.AsMechanism())))
	token, err := alice.CreateDelegationToken(t.Context(), kadm.CreateDelegationToken{})
	if err != nil {
		t.Fatal(err)
	}
	worker := client(t, c, kgo.RequestRetries(0), kgo.SASL(scram.Auth{User: token.TokenID, Pass: base64.StdEncoding.EncodeToString(token.HMAC), IsToken: true}.AsSha256Mechanism()))
	for _, b := range worker.SeedBrokers() {
		if _, err := b.Request(t.Context(), kmsg.NewPtrMetadataRequest()); err != nil {
			t.Error(err)
		}
	}
	stop(t, c)
}
