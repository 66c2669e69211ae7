package secure

import (
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/engine/kafka"
	"trial/engine/kafka/control/image"
	"trial/host/serve"
	"trial/sim/testkit/servetest"
	"trial/sim/testkit/tlstest"
)

// listener is a listener for clients.
type listener struct {
	name, protocol string
	clientAuth     string // ssl.client.auth
	reauth         bool   // clients may authenticate again
}

var (
	mutual    = listener{name: "MUTUAL", protocol: "SSL", clientAuth: "required"}
	optional  = listener{name: "OPTIONAL", protocol: "SSL", clientAuth: "requested"}
	login     = listener{name: "LOGIN", protocol: "SASL_PLAINTEXT"}
	encrypted = listener{name: "ENCRYPTED", protocol: "SASL_SSL", clientAuth: "none", reauth: true}
	strict    = listener{name: "STRICT", protocol: "SASL_SSL", clientAuth: "required"}
	listeners = []listener{mutual, optional, login, encrypted, strict}
)

func (l listener) tls() bool  { return strings.HasSuffix(l.protocol, "SSL") }
func (l listener) sasl() bool { return strings.HasPrefix(l.protocol, "SASL") }

const (
	plain    = "PLAIN"
	scram256 = "SCRAM-SHA-256"
	scram512 = "SCRAM-SHA-512"
	bearer   = "OAUTHBEARER"
)

var mechanisms = []string{plain, scram256, scram512, bearer}

// Cluster is a broker that is also the controller, and a second broker.
type Cluster struct {
	t      *testing.T
	dir    string
	nodes  []*serve.Cluster
	addrs  []map[string]string  // by node and listener
	CA     *tlstest.Certificate // the authority of all certificates
	issuer *issuer
	admin  *kadm.Client
	client *kgo.Client // of admin
}

// Addr returns the address of a listener, such as MUTUAL, of node 0 or 1.
func (c *Cluster) Addr(node int, listener string) string { return c.addrs[node][listener] }

// File writes a temporary file, and returns its path.
func (c *Cluster) File(name, content string) string {
	path := filepath.Join(c.dir, name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		c.t.Fatal(err)
	}
	return path
}

func passwordOf(user string) string { return "secret of " + user }

// settings returns the configs that both nodes have. users have a password for PLAIN.
func (c *Cluster) settings(users []string) map[string]string {
	const module = "org.apache.kafka.common.security."
	node := c.CA.Issue(c.t, "node", []string{"localhost", "127.0.0.1"}, nil)
	set := map[string]string{
		"listeners": "INTERNAL://127.0.0.1:0", "listener.security.protocol.map": "CONTROLLER:SSL,INTERNAL:SSL",
		"controller.listener.names": "CONTROLLER", "inter.broker.listener.name": "INTERNAL",
		"ssl.keystore.type": "PEM", "ssl.keystore.location": c.File("node.pem", node.KeyPEM(c.t)+node.PEM()),
		"ssl.truststore.type": "PEM", "ssl.truststore.location": c.File("ca.pem", c.CA.PEM()),
		"ssl.client.auth": "required", "ssl.principal.mapping.rules": "RULE:^CN=([^,]*),O=Trial$/$1/",
		"sasl.enabled.mechanisms": strings.Join(mechanisms, ","), "delegation.token.secret.key": "of the tokens",
		"sasl.oauthbearer.jwks.endpoint.url": "file://" + filepath.ToSlash(c.File("jwks.json", c.issuer.keySet())),
		"sasl.oauthbearer.expected.audience": audience, "sasl.oauthbearer.expected.issuer": issuerName,
		"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users": "User:node;User:admin",
		"connection.failed.authentication.delay.ms": "0", "group.initial.rebalance.delay.ms": "0",
		"offsets.topic.num.partitions": "1", "offsets.topic.replication.factor": "1",
		"transaction.state.log.num.partitions": "1", "transaction.state.log.replication.factor": "1", "transaction.state.log.min.isr": "1",
	}
	passwords := module + "plain.PlainLoginModule required"
	for _, user := range users {
		passwords += fmt.Sprintf(" user_%s=%q", user, passwordOf(user))
	}
	for _, l := range listeners {
		prefix := "listener.name." + strings.ToLower(l.name) + "."
		set["listeners"] += "," + l.name + "://127.0.0.1:0"
		set["listener.security.protocol.map"] += "," + l.name + ":" + l.protocol
		if l.tls() {
			set[prefix+"ssl.client.auth"] = l.clientAuth
		}
		if l.reauth {
			set[prefix+"connections.max.reauth.ms"] = "3600000"
		}
		if l.sasl() {
			set[prefix+"plain.sasl.jaas.config"] = passwords + ";"
			set[prefix+"scram-sha-256.sasl.jaas.config"] = module + "scram.ScramLoginModule required;"
			set[prefix+"scram-sha-512.sasl.jaas.config"] = module + "scram.ScramLoginModule required;"
			set[prefix+"oauthbearer.sasl.jaas.config"] = module + "oauthbearer.OAuthBearerLoginModule required;"
			set[prefix+"oauthbearer.sasl.server.callback.handler.class"] = module + "oauthbearer.OAuthBearerValidatorCallbackHandler"
		}
	}
	return set
}

// Start runs a cluster until the test ends. users have a password for PLAIN.
func Start(t *testing.T, users []string) *Cluster {
	c := &Cluster{t: t, dir: t.TempDir(), CA: tlstest.NewCA(t, "ca"), issuer: newIssuer()}
	common, controller := c.settings(users), "localhost:9093" // the first node does not use this address
	for i, roles := range []string{"broker,controller", "broker"} {
		set, id := maps.Clone(common), int32(i+1)
		set["process.roles"], set["node.id"], set["controller.quorum.bootstrap.servers"] = roles, fmt.Sprint(id), controller
		set["log.dirs"] = filepath.Join(c.dir, fmt.Sprint("n", id))
		if i == 0 {
			set["listeners"] += ",CONTROLLER://127.0.0.1:0"
		}
		node, err := serve.Start(t.Context(), serve.Config{ClusterID: "AAAAAAAAAAAAAAAAAAAAAQ", Own: set})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(node.KillAll)
		c.nodes, c.addrs = append(c.nodes, node), append(c.addrs, map[string]string{})
		for _, e := range c.image(i).Broker(id).Endpoints {
			c.addrs[i][e.Name] = net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port)))
		}
		c.await("the controller is registered", func(im *image.Image) bool { return im.Controller(1) != nil })
		e := c.image(0).Controller(1).Endpoints[0]
		controller = net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port)))
	}
	c.client = servetest.Must(kgo.NewClient(kgo.SeedBrokers(c.addrs[0][mutual.name]), kgo.DialTLSConfig(c.CA.Issue(t, "admin", nil, nil).Client(c.CA)),
		kgo.MetadataMinAge(10*time.Millisecond), kgo.DisableClientMetrics()))
	t.Cleanup(c.client.Close)
	c.admin = kadm.NewClient(c.client)
	return c
}

// image returns the metadata of a node. The test fails if the node has ended.
func (c *Cluster) image(node int) (im *image.Image) {
	c.t.Helper()
	if err := c.nodes[node].Do(int32(node+1), func(b *kafka.Broker) { im = b.Image() }); err != nil {
		c.t.Fatalf("broker %d: %v", node+1, err)
	}
	return im
}

func (c *Cluster) await(what string, ok func(*image.Image) bool) {
	c.t.Helper()
	for node := range c.nodes {
		for end := time.Now().Add(time.Minute); !ok(c.image(node)); time.Sleep(time.Millisecond) {
			if time.Now().After(end) {
				c.t.Fatalf("timed out waiting until %s on broker %d", what, node+1)
			}
		}
	}
}

// Settle waits until both brokers have applied all changes.
func (c *Cluster) Settle() {
	offset := c.image(0).Offset()
	c.await("the metadata are applied", func(im *image.Image) bool { return im.Offset() >= offset })
}
