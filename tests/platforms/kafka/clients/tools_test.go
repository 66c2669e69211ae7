package clients

import (
	"crypto/tls"
	"fmt"
	"net"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"trial/sim/testkit/servetest"
	"trial/sim/testkit/tlstest"
	"trial/tests/internal/secure"
)

// The command line tools of Apache Kafka set up a user, who then uses them.
func TestJavaTools(t *testing.T) {
	c := secure.Start(t, []string{"admin"})
	trust := "ssl.truststore.type=PEM\nssl.truststore.location=" + filepath.ToSlash(c.File("authority.pem", c.CA.PEM())) + "\n"
	own := c.CA.Issue(t, "admin", nil, nil)
	admin := []string{"--bootstrap-server", c.Addr(0, "MUTUAL"), "--command-config",
		c.File("admin.properties", trust+"security.protocol=SSL\nssl.keystore.type=PEM\nssl.keystore.location="+filepath.ToSlash(c.File("admin.pem", own.KeyPEM(t)+own.PEM())))}
	logIn := func(name, options string) []string {
		return []string{"--bootstrap-server", c.Addr(1, "ENCRYPTED"), "--command-config", c.File(name+".properties",
			trust+"security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required "+options+";")}
	}
	tool := func(class string, who []string, input, want string, args ...string) []string {
		t.Helper()
		out, log, err := command(t, input, nil, append(append(append(java(t), class), who...), args...)...)
		found := regexp.MustCompile(want).FindStringSubmatch(out + log)
		if found == nil {
			t.Fatalf("%s %s: want %q: %v\n%s%s", class, args, want, err, out, log)
		}
		c.Settle()
		return found
	}
	const tools, configs = "org.apache.kafka.tools.", "org.apache.kafka.tools.ConfigCommand"
	alice := logIn("alice", `username="alice" password="wonder"`)
	tool(configs, admin, "", "Completed updating", "--alter", "--entity-type", "users", "--entity-name", "alice", "--add-config", "SCRAM-SHA-512=[password=wonder]")
	tool(tools+"TopicCommand", logIn("wrong", `username="alice" password="blunder"`), "", "Authentication failed", "--list")
	tool(tools+"TopicCommand", alice, "", "Authorization failed", "--create", "--topic", "tea")
	tool(tools+"AclCommand", admin, "", "Adding ACLs", "--add", "--allow-principal", "User:alice", "--producer", "--consumer", "--topic", "tea", "--group", "party")
	tool(tools+"TopicCommand", alice, "", "Created topic tea", "--create", "--topic", "tea")
	tool(tools+"ConsoleProducer", alice, "green\n", "", "--topic", "tea")
	token := tool(tools+"DelegationTokenCommand", alice, "", `(?m)^(\S{22}) +(\S+) +User:alice`, "--create", "--max-life-time-period", "-1")
	delegated := logIn("token", fmt.Sprintf("username=%q password=%q tokenauth=true", token[1], token[2]))
	tool(tools+"consumer.ConsoleConsumer", delegated, "", "green", "--topic", "tea", "--group", "party", "--from-beginning", "--max-messages", "1")
	tool(tools+"consumer.ConsoleConsumer", alice, "", "Not authorized to access group|total of 0 messages", "--topic", "tea", "--group", "other", "--max-messages", "1")
	tool(tools+"consumer.group.ConsumerGroupCommand", alice, "", `party +tea +0 +1 +1 +0`, "--describe", "--group", "party")

	renewed := c.CA.Issue(t, "node", []string{"localhost", "127.0.0.1"}, nil)
	alter := []string{"--alter", "--entity-type", "brokers", "--entity-name", "2", "--add-config"}
	location := "listener.name.optional.ssl.keystore.location="
	tool(configs, admin, "", "Failed to load PEM SSL keystore", append(alter, location+"none")...)
	tool(configs, admin, "", "Completed updating", append(alter, location+c.File("renewed.pem", renewed.KeyPEM(t)+renewed.PEM()))...)
	conn := servetest.Must(tls.DialWithDialer(&net.Dialer{Timeout: time.Minute}, "tcp", c.Addr(1, "OPTIONAL"), (*tlstest.Certificate)(nil).Client(c.CA)))
	defer conn.Close()
	if !conn.ConnectionState().PeerCertificates[0].Equal(renewed.X509) {
		t.Error("the listener has its old certificate")
	}
}
