package serve_test

import (
	"crypto/tls"
	"encoding/base64"
	"errors"
	"path/filepath"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"trial/host/serve"
	"trial/sim/testkit/oauthtest"
	"trial/sim/testkit/servetest"
)

// wantRights checks a permission that the broker decides, and one that the controller decides from an envelope.
func wantRights(t *testing.T, c *serve.Cluster, listener, who string, all bool, opts ...kgo.Opt) {
	t.Helper()
	admin := kadm.NewClient(client(t, c, append(opts, kgo.SeedBrokers(c.AddrsOf(listener)...))...))
	topics, err := admin.ListTopics(t.Context())
	if err != nil || topics.Has("private") != all {
		t.Errorf("%s sees %v, %v", who, topics.Names(), err)
	}
	created, err := admin.ValidateCreateTopics(t.Context(), 1, 1, nil, "new")
	if err = errors.Join(err, created.Error()); all && err != nil || !all && !errors.Is(err, kerr.TopicAuthorizationFailed) {
		t.Errorf("%s creates a topic: %v", who, err)
	}
}

func TestTheNameOfTheNodesGivesNoRights(t *testing.T) {
	t.Parallel()
	const module = "org.apache.kafka.common.security.plain.PlainLoginModule required "
	for _, name := range []string{"trial-node", "broker"} {
		cfg := serve.Config{
			Topics: []serve.Topic{{Name: "private"}}, Users: []serve.User{{Name: "admin", Password: "a"}}, SuperUsers: []string{"admin"},
			TLS: t.TempDir(), TLSClients: []string{name}, Settings: map[string]string{
				"listeners":                      "SASL://127.0.0.1:0,SSL://127.0.0.1:0,INTERNAL://127.0.0.1:0",
				"listener.security.protocol.map": "SASL:SASL_PLAINTEXT,SSL:SSL,INTERNAL:SASL_PLAINTEXT",
				"sasl.enabled.mechanisms":        "PLAIN,SCRAM-SHA-256,OAUTHBEARER", "delegation.token.secret.key": "k",
				"ssl.client.auth": "required", "ssl.principal.mapping.rules": "RULE:^CN=(.*)$/$1/",
				"listener.name.sasl.plain.sasl.jaas.config": module + "user_" + name + `="other";`,
				"sasl.jaas.config":                          "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;", // unsecured tokens
			}}
		if name == "broker" { // the nodes have a login from the configs, and no private listener for brokers
			cfg.Settings["inter.broker.listener.name"], cfg.Settings["sasl.mechanism.inter.broker.protocol"] = "INTERNAL", "PLAIN"
			cfg.Settings["listener.name.internal.plain.sasl.jaas.config"] = module + `username="broker" password="b" user_broker="b";`
		}
		c := start(t, cfg)
		admin := kadm.NewClient(client(t, c, as("admin", "a")))
		stored, err := admin.AlterUserSCRAMs(t.Context(), nil, []kadm.UpsertSCRAM{{User: name, Mechanism: kadm.ScramSha256, Iterations: 4096, Password: "s"}})
		if err != nil || !stored.Ok() {
			t.Fatal(stored, err)
		}
		token, err := admin.CreateDelegationToken(t.Context(), kadm.CreateDelegationToken{Owner: &kadm.Principal{Type: "User", Name: name}})
		if err != nil {
			t.Fatal(err)
		}
		for _, listener := range []string{"SASL", "INTERNAL"} {
			for who, login := range map[string]kgo.Opt{
				"a SCRAM user":       scramAs(name, "s"),
				"a JWT":              kgo.SASL(oauth.Auth{Token: oauthtest.For(name, time.Hour).Unsecured()}.AsMechanism()),
				"a delegation token": kgo.SASL(scram.Auth{User: token.TokenID, Pass: base64.StdEncoding.EncodeToString(token.HMAC), IsToken: true}.AsSha256Mechanism()),
			} {
				wantRights(t, c, listener, who+" with the name "+name, false, login)
			}
		}
		wantRights(t, c, "SASL", "a PLAIN user with the name "+name, false, as(name, "other"))
		certified := c.ClientTLS()
		certified.Certificates = []tls.Certificate{servetest.Must(tls.LoadX509KeyPair(filepath.Join(cfg.TLS, name+".pem"), filepath.Join(cfg.TLS, name+".key")))}
		wantRights(t, c, "SSL", "a certificate with the name "+name, false, kgo.DialTLSConfig(certified))
		wantRights(t, c, "SASL", "a super user", true, as("admin", "a"))
		if name == "broker" {
			wantRights(t, c, "INTERNAL", "the password of the nodes", true, as("broker", "b"))
		}
	}
}
