package serve_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"trial/host/serve"
)

// securedNode is a server.properties with a listener for clients and one between nodes, both with SASL, and
// an authorizer.
const securedNode = `process.roles=broker,controller
node.id=1
controller.quorum.bootstrap.servers=localhost:9093
listeners=CLIENT://127.0.0.1:0,INTERNAL://127.0.0.1:0,CONTROLLER://127.0.0.1:0
listener.security.protocol.map=CONTROLLER:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT,CLIENT:SASL_PLAINTEXT
inter.broker.listener.name=INTERNAL
controller.listener.names=CONTROLLER
sasl.enabled.mechanisms=PLAIN
listener.name.client.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
sasl.mechanism.inter.broker.protocol=PLAIN
sasl.mechanism.controller.protocol=PLAIN
listener.name.controller.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="broker" password="b;c" user_broker="b;c";
listener.name.internal.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="broker" password="b" user_broker="b";
listener.name.client.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="a" user_alice='in wonderland';
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:broker;User:admin
offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
log.dirs=DIR
`

func as(user, password string) kgo.Opt {
	return kgo.SASL(plain.Auth{User: user, Pass: password}.AsMechanism())
}

// Clients log in with PLAIN and with SCRAM, and do only what access control lists allow.
func TestClientsAuthenticateAndNeedPermissions(t *testing.T) {
	t.Parallel()
	c := start(t, serve.Config{Own: properties(t, strings.ReplaceAll(securedNode, "DIR", t.TempDir()))})
	admin := kadm.NewClient(client(t, c, as("admin", "a")))
	if _, err := admin.CreateTopic(t.Context(), 1, 1, nil, "rabbits"); err != nil {
		t.Fatal(err)
	}
	alice := client(t, c, as("alice", "in wonderland"), kgo.DefaultProduceTopic("rabbits"))
	if err := alice.ProduceSync(t.Context(), kgo.StringRecord("white")).FirstErr(); !errors.Is(err, kerr.TopicAuthorizationFailed) && !errors.Is(err, kerr.ClusterAuthorizationFailed) {
		t.Errorf("without permission: %v", err)
	}
	acls := kadm.NewACLs().Topics("rab").ResourcePatternType(kadm.ACLPatternPrefixed).Allow("User:alice", "User:bob").Operations(kadm.OpWrite)
	if got, err := admin.CreateACLs(t.Context(), acls); err != nil || len(got) == 0 || got[0].Err != nil {
		t.Fatal(got, err)
	}
	if got, err := admin.AlterUserSCRAMs(t.Context(), nil, []kadm.UpsertSCRAM{{User: "bob", Mechanism: kadm.ScramSha512, Iterations: 4096, Password: "builder"}}); err != nil || !got.Ok() {
		t.Fatal(got, err)
	}
	bob := scram.Auth{User: "bob", Pass: "builder"}.AsSha512Mechanism()
	for name, login := range map[string]sasl.Mechanism{"alice": plain.Auth{User: "alice", Pass: "in wonderland"}.AsMechanism(), "bob": bob} {
		cl := client(t, c, kgo.SASL(login), kgo.DefaultProduceTopic("rabbits"))
		if err := cl.ProduceSync(t.Context(), kgo.StringRecord("white")).FirstErr(); err != nil {
			t.Errorf("%s has permission: %v", name, err)
		}
	}
	wrong := client(t, c, kgo.SASL(scram.Auth{User: "bob", Pass: "manager"}.AsSha512Mechanism()), kgo.RetryTimeout(0), kgo.RequestRetries(0))
	if err := wrong.Ping(t.Context()); err == nil {
		t.Error("a wrong password was accepted")
	}
	stop(t, c)
}

func TestErrorsOfSecurityConfigs(t *testing.T) {
	t.Parallel()
	for _, x := range []struct{ from, to, want string }{
		{"PLAIN,SCRAM-SHA-256", "GSSAPI", "has no GSSAPI"},
		{"PLAIN,SCRAM-SHA-256", "DIGEST-MD5", "DIGEST-MD5 is unknown"},
		{"listener.name.client.plain.sasl.jaas.config", "other", "listener.name.client.plain.sasl.jaas.config is missing"},
		{`user_admin="a"`, `user_admin="a`, "a quoted value has no end"},
		{"super.users=User:broker", "super.users=broker", "write principals"},
		{"super.users=User:broker", "super.users=User:other", "super.users must contain User:broker"},
		{"metadata.authorizer.StandardAuthorizer", "Simple", "has only org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
		{"inter.broker.listener.name=INTERNAL", "inter.broker.listener.name=OTHER", "no such listener"},
	} {
		text := strings.Replace(strings.ReplaceAll(securedNode, "DIR", t.TempDir()), x.from, x.to, 1)
		c, err := serve.Start(t.Context(), serve.Config{Own: properties(t, text)})
		if err == nil {
			c.KillAll()
		}
		if err == nil || !strings.Contains(err.Error(), x.want) || strings.Contains(err.Error(), "wonderland") {
			t.Errorf("%s: %v, want %q", x.to, err, x.want)
		}
	}
}
