package serve_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
	"trial/sim/testkit/tlstest"
)

// encrypted has the files of a cluster whose nodes authenticate each other with certificates. Clients may have one.
var encrypted = map[string]string{
	"common": `controller.quorum.bootstrap.servers=CONTROLLERS
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:SSL,INTERNAL:SSL,CLIENT:SSL,LOGIN:SASL_SSL,PLAIN:PLAINTEXT
ssl.keystore.type=PEM
ssl.keystore.location=DIR/node.pem
ssl.truststore.type=PEM
ssl.truststore.location=DIR/ca.pem
ssl.client.auth=required
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:CN=node,O=Trial;User:root
`,
	"controller": `process.roles=controller
node.id=1
listeners=CONTROLLER://localhost:0
log.dirs=DIR/1
`,
	"broker": `process.roles=broker
node.id=ID
listeners=CLIENT://localhost:0,INTERNAL://localhost:0,LOGIN://localhost:0,PLAIN://localhost:0
inter.broker.listener.name=INTERNAL
listener.name.client.ssl.client.auth=requested
listener.name.client.ssl.principal.mapping.rules=RULE:^CN=(.*?),O=Trial$/$1/
listener.name.login.sasl.enabled.mechanisms=PLAIN
listener.name.login.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_carol="c";
offsets.topic.replication.factor=1
log.dirs=DIR/ID
`,
}

func save(t *testing.T, dir string, node, ca *tlstest.Certificate) {
	t.Helper()
	write(t, filepath.Join(dir, "node.pem"), node.KeyPEM(t)+node.PEM())
	write(t, filepath.Join(dir, "ca.pem"), ca.PEM())
}

// startEncrypted starts a controller and two brokers.
func startEncrypted(t *testing.T, dir string) (controller *serve.Cluster, brokers []*serve.Cluster) {
	t.Helper()
	node := func(text, id, controllers string) *serve.Cluster {
		fill := strings.NewReplacer("DIR", dir, "ID", id, "CONTROLLERS", controllers)
		return start(t, serve.Config{ClusterID: "AAAAAAAAAAAAAAAAAAAAAQ", Own: properties(t, fill.Replace(encrypted["common"]+text))})
	}
	controller = node(encrypted["controller"], "1", "localhost:9093")
	return controller, []*serve.Cluster{node(encrypted["broker"], "2", controller.Addrs()[0]), node(encrypted["broker"], "3", controller.Addrs()[0])}
}

func ping(t *testing.T, opts ...kgo.Opt) error {
	t.Helper()
	cl, err := kgo.NewClient(append(opts, kgo.RequestRetries(0), kgo.DisableClientMetrics(), kgo.DialTimeout(5*time.Second))...)
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	return cl.Ping(ctx)
}

// Nodes and clients are known by their certificates. Clients with wrong ones are rejected while others continue.
func TestCertificatesIdentifyNodesAndClients(t *testing.T) {
	t.Parallel()
	ca, stranger, dir := tlstest.NewCA(t, "ca"), tlstest.NewCA(t, "stranger"), t.TempDir()
	save(t, dir, ca.Issue(t, "node", []string{"localhost"}, nil), ca)
	controller, brokers := startEncrypted(t, dir)
	as := func(c, trusted *tlstest.Certificate) kgo.Opt { return kgo.DialTLSConfig(c.Client(trusted)) }
	root := client(t, brokers[0], as(ca.Issue(t, "root", nil, nil), ca))
	create(t, root, "t", 1, 2)
	admin := kadm.NewClient(root)
	acls := kadm.NewACLs().Topics("t").Allow("User:alice").Operations(kadm.OpWrite)
	if _, err := admin.CreateACLs(t.Context(), acls); err != nil {
		t.Fatal(err)
	}
	alice := client(t, brokers[0], as(ca.Issue(t, "alice", nil, nil), ca), kgo.DefaultProduceTopic("t"))
	produce := func(cl *kgo.Client) error { return cl.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr() }
	for end := time.Now().Add(20 * time.Second); ; { // until the broker has the permission
		if err := produce(alice); err == nil {
			break
		} else if !errors.Is(err, kerr.TopicAuthorizationFailed) || time.Now().After(end) {
			t.Fatal(err)
		}
	}
	var wrong sync.WaitGroup
	addr := kgo.SeedBrokers(brokers[0].Addrs()...)
	for name, opt := range map[string]kgo.Opt{ // unordered: all at the same time
		"of another authority": as(stranger.Issue(t, "alice", nil, nil), ca),
		"expired": as(ca.Issue(t, "alice", nil, func(c *x509.Certificate) {
			c.NotBefore, c.NotAfter = time.Now().Add(-2*time.Hour), time.Now().Add(-time.Hour)
		}), ca),
		"that trusts others":        as(nil, stranger),
		"without a rule":            as(ca.Issue(t, "alice", nil, func(c *x509.Certificate) { c.Subject.Organization = nil }), ca),
		"without encryption":        kgo.Dialer((&net.Dialer{}).DialContext),
		"for an unencrypted broker": kgo.DialTLSConfig(&tls.Config{MaxVersion: tls.VersionTLS11, InsecureSkipVerify: true}),
	} {
		wrong.Go(func() {
			if err := ping(t, addr, opt); err == nil {
				t.Errorf("a client %s was accepted", name)
			}
		})
	}
	for range 20 {
		if err := produce(alice); err != nil {
			t.Fatal(err)
		}
	}
	wrong.Wait()
	if err := produce(client(t, brokers[0], as(nil, ca), kgo.DefaultProduceTopic("t"), kgo.ProduceRequestTimeout(time.Second))); !errors.Is(err, kerr.TopicAuthorizationFailed) {
		t.Errorf("without a certificate the client is User:ANONYMOUS: %v", err)
	}
	described, err := admin.DescribeTopicConfigs(t.Context(), "t")
	if err != nil || described[0].Err != nil {
		t.Error(described, err)
	}
	topics, err := admin.ListTopics(t.Context(), "t")
	if err != nil || len(topics["t"].Partitions[0].ISR) != 2 {
		t.Errorf("the brokers do not replicate over TLS: %+v %v", topics, err)
	}
	for _, c := range append(brokers, controller) {
		stop(t, c)
	}
}

// A new certificate on disk is used for new connections.
func TestRenewedCertificatesNeedNoRestart(t *testing.T) {
	t.Parallel()
	ca, dir := tlstest.NewCA(t, "ca"), t.TempDir()
	save(t, dir, ca.Issue(t, "node", []string{"localhost"}, nil), ca)
	text := strings.NewReplacer("DIR", dir, "ID", "1", "CONTROLLERS", "localhost:9093", "=broker", "=broker,controller", "listeners=CLIENT", "listeners=CONTROLLER://localhost:0,CLIENT").Replace(encrypted["common"] + encrypted["broker"])
	c := start(t, serve.Config{Own: properties(t, text)})
	seen := func() *x509.Certificate {
		conn, err := tls.Dial("tcp", c.Addrs()[0], (*tlstest.Certificate)(nil).Client(ca))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		return conn.ConnectionState().PeerCertificates[0]
	}
	seen()
	next := ca.Issue(t, "node", []string{"localhost"}, nil)
	save(t, dir, next, ca)
	later := time.Now().Add(time.Minute)
	if err := os.Chtimes(filepath.Join(dir, "node.pem"), later, later); err != nil {
		t.Fatal(err)
	}
	if !seen().Equal(next.X509) {
		t.Error("the old certificate is still used")
	}
	stop(t, c)
}
