package secure

import (
	"crypto/tls"
	"fmt"
	"net"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"trial/host/internal/tlsconf/tlstest"
	"trial/internal/testkit/tier"
)

// The command line tools of Apache Kafka set up a user, who then uses them.
func TestJavaTools(t *testing.T) {
	tier.Java(t)
	c := startCluster(t, []string{"admin"})
	trust := "ssl.truststore.type=PEM\nssl.truststore.location=" + filepath.ToSlash(filepath.Join(c.dir, "ca.pem")) + "\n"
	own := c.ca.Issue(t, "admin", nil, nil)
	admin := []string{"--bootstrap-server", c.addrs[0][mutual.name], "--command-config",
		c.file("admin.properties", trust+"security.protocol=SSL\nssl.keystore.type=PEM\nssl.keystore.location="+filepath.ToSlash(c.file("admin.pem", own.KeyPEM(t)+own.PEM())))}
	logIn := func(name, options string) []string {
		return []string{"--bootstrap-server", c.addrs[1][encrypted.name], "--command-config", c.file(name+".properties",
			trust+"security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required "+options+";")}
	}
	tool := func(class string, who []string, input, want string, args ...string) []string {
		t.Helper()
		out, log, err := command(t, input, nil, append(append(append(java(t), class), who...), args...)...)
		found := regexp.MustCompile(want).FindStringSubmatch(out + log)
		if found == nil {
			t.Fatalf("%s %s: want %q: %v\n%s%s", class, args, want, err, out, log)
		}
		c.settle()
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

	renewed := c.ca.Issue(t, "node", []string{"localhost", "127.0.0.1"}, nil)
	alter := []string{"--alter", "--entity-type", "brokers", "--entity-name", "2", "--add-config"}
	location := "listener.name." + strings.ToLower(optional.name) + ".ssl.keystore.location="
	tool(configs, admin, "", "Failed to load PEM SSL keystore", append(alter, location+"none")...)
	tool(configs, admin, "", "Completed updating", append(alter, location+c.file("renewed.pem", renewed.KeyPEM(t)+renewed.PEM()))...)
	conn := must(tls.DialWithDialer(&net.Dialer{Timeout: time.Minute}, "tcp", c.addrs[1][optional.name], (*tlstest.Certificate)(nil).Client(c.ca)))
	defer conn.Close()
	if !conn.ConnectionState().PeerCertificates[0].Equal(renewed.X509) {
		t.Error("the listener has its old certificate")
	}
}
