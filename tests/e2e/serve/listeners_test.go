package serve_test

import (
	"crypto/tls"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka"
	"trial/host/serve"
	"trial/sim/testkit/tlstest"
)

// replicated is a topic whose records need the connections between three brokers.
var replicated = []serve.Topic{{Name: "t", Partitions: 1, Replicas: 3, Configs: map[string]string{"min.insync.replicas": "3"}}}

// nodeAddrs returns the addresses of the listener NODES and of the controllers.
func nodeAddrs(t *testing.T, c *serve.Cluster) (addrs []string) {
	t.Helper()
	id := c.IDs()[0]
	for len(addrs) < 2 { // the controller registers in the background
		addrs = nil
		err := c.Do(id, func(b *kafka.Broker) {
			all := slices.Clone(b.Image().Broker(id).Endpoints)
			if controller := b.Image().Controller(id); controller != nil {
				all = append(all, controller.Endpoints...)
			}
			for _, e := range all {
				if e.Name == "NODES" || e.Name == "CONTROLLER" {
					addrs = append(addrs, net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port))))
				}
			}
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return addrs
}

// answers reports whether a listener answers a request.
func answers(t *testing.T, addr string, req kmsg.Request, opts ...kgo.Opt) bool {
	t.Helper()
	cl, err := kgo.NewClient(append(append([]kgo.Opt{kgo.SeedBrokers(addr), kgo.DisableClientMetrics()}, once...), opts...)...)
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	_, err = cl.SeedBrokers()[0].Request(t.Context(), req)
	return err == nil
}

// serves uses a request that brokers and controllers have.
func serves(t *testing.T, addr string, opts ...kgo.Opt) bool {
	t.Helper()
	return answers(t, addr, kmsg.NewPtrDescribeQuorumRequest(), opts...)
}

// Users open only the listener for clients, in one process and with a server.properties.
func TestTheListenersOfNodesAcceptOnlyNodes(t *testing.T) {
	t.Parallel()
	users := []serve.User{{Name: "alice", Password: "a"}}
	for name, cfg := range map[string]serve.Config{
		"brokers": {Users: users},
		"file":    {Users: users, Own: properties(t, strings.ReplaceAll(stock["server"], "DIR", t.TempDir()))},
	} {
		c := start(t, cfg)
		if !serves(t, c.Addrs()[0], as("alice", "a")) || serves(t, c.Addrs()[0]) {
			t.Errorf("%s: the listener for clients must serve alice and nobody else", name)
		}
		for _, addr := range nodeAddrs(t, c) {
			if serves(t, addr) || serves(t, addr, as("alice", "a")) || serves(t, addr, scramAs("alice", "a")) || serves(t, addr, as("trial-node", "a")) {
				t.Errorf("%s: %s serves a client", name, addr)
			}
		}
	}
}

// Each listener tells its clients its own addresses. The brokers need none of them.
func TestSeveralAdvertisedAddresses(t *testing.T) {
	t.Parallel()
	c := start(t, serve.Config{Brokers: 3, PortStep: 10, Topics: replicated, Settings: map[string]string{
		"listeners":                      "HOST://127.0.0.1:0,DOCKER://127.0.0.1:0",
		"advertised.listeners":           "DOCKER://kafka.invalid:29092",
		"listener.security.protocol.map": "HOST:PLAINTEXT,DOCKER:PLAINTEXT",
	}})
	if got := strings.Join(c.AddrsOf("docker"), ","); got != "kafka.invalid:29092,kafka.invalid:29102,kafka.invalid:29112" {
		t.Errorf("DOCKER has the addresses %s", got)
	}
	if got := c.Listeners(); len(got) != 6 || !slices.Equal(c.AddrsOf("HOST"), c.Addrs()) {
		t.Errorf("the listeners are %v", got)
	}
	if err := produceAs(t, c.Addrs(), "t"); err != nil {
		t.Error(err)
	}
}

// The file of one node secures three brokers, which log in at each other as it says.
func TestASecuredFileForSeveralBrokers(t *testing.T) {
	t.Parallel()
	cfg := serve.Config{Brokers: 3, Topics: replicated}
	cfg.UseProperties(properties(t, strings.ReplaceAll(securedNode, "DIR", t.TempDir())))
	c := start(t, cfg)
	if err := produceAs(t, c.Addrs(), "t", as("admin", "a")); err != nil {
		t.Error(err)
	}
	if err := produceAs(t, c.Addrs(), "t", as("alice", "in wonderland")); err == nil {
		t.Error("alice needs no permission")
	}
	described, err := kadm.NewClient(client(t, c, as("admin", "a"))).DescribeBrokerConfigs(t.Context(), 2)
	if err != nil || len(described[0].Configs) == 0 {
		t.Fatal(described, err)
	}
	for _, config := range described[0].Configs {
		if strings.Contains(config.MaybeValue(), "LoginModule") {
			t.Errorf("%s shows passwords", config.Key)
		}
	}
	if internal := c.AddrsOf("INTERNAL")[2]; !serves(t, internal, as("broker", "b")) || serves(t, internal, as("admin", "a")) {
		t.Error("INTERNAL must serve its own user and nobody else")
	}
}

func TestErrorsOfListenersForAllBrokers(t *testing.T) {
	t.Parallel()
	for want, set := range map[string]string{
		"listeners PLAINTEXT and SSL would use the same port": "listeners=PLAINTEXT://127.0.0.1:9092,SSL://:9094\nssl.keystore.location=",
		"has no entry for the listener A":                     "listeners=A://127.0.0.1:0",
		"listeners has no listener with this name":            "listeners=PLAINTEXT://127.0.0.1:0\nadvertised.listeners=OTHER://h:1",
		"has no such listener":                                "inter.broker.listener.name=OTHER",
		"has no GSSAPI":                                       "listeners=SASL_PLAINTEXT://127.0.0.1:0",
		"ssl.keystore.location is missing":                    "listeners=SSL://127.0.0.1:0",
		"listener.name.ssl.ssl.client.auth":                   "listener.name.ssl.ssl.client.auth=yes",
		"no such broker config":                               "listener.name.ssl.ssl.client.out=required",
		"ports end at 65535":                                  "listeners=PLAINTEXT://127.0.0.1:65534",
	} {
		cfg := serve.Config{Brokers: 3, Settings: properties(t, set)}
		if strings.Contains(want, "same port") {
			cfg.TLS = t.TempDir()
		}
		refusesToStart(t, cfg, want)
	}
}

func TestATLSDirectory(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "new")
	read := func(name string) string {
		data, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		return string(data)
	}
	c := start(t, serve.Config{Brokers: 3, Topics: replicated, TLS: dir, Users: []serve.User{{Name: "alice", Password: `ä"\`}}})
	if err := produceAs(t, c.Addrs(), "t", kgo.DialTLSConfig(c.ClientTLS()), scramAs("alice", `ä"\`)); err != nil {
		t.Error(err)
	}
	set := properties(t, read("client.properties"))
	if set["security.protocol"] != "SASL_SSL" || set["ssl.truststore.location"] != filepath.Join(dir, "ca.pem") || !strings.HasSuffix(set["sasl.jaas.config"], `password="ä\"\\";`) {
		t.Errorf("client.properties has %v", set)
	}
	first := c.ClientTLS()
	c.KillAll()

	// The authority stays, and so does a file that the user has changed.
	write(t, filepath.Join(dir, "client.properties"), "mine=1\n")
	c = start(t, serve.Config{TLS: dir, TLSClients: []string{"bob"}, Topics: []serve.Topic{{Name: "t"}}, ACLs: []string{"allow CN=bob write topic t"},
		Settings: map[string]string{"ssl.client.auth": "required"}})
	bob, err := tls.X509KeyPair([]byte(read("bob.pem")), []byte(read("bob.key")))
	if err != nil {
		t.Fatal(err)
	}
	if err := produceAs(t, c.Addrs(), "t", kgo.DialTLSConfig(&tls.Config{RootCAs: first.RootCAs, Certificates: []tls.Certificate{bob}})); err != nil {
		t.Error(err)
	}
	if !serves(t, c.Addrs()[0], kgo.DialTLSConfig(first)) || serves(t, c.Addrs()[0], kgo.DialTLSConfig(&tls.Config{RootCAs: first.RootCAs})) {
		t.Error("the listener must serve the first certificate, and no client without one")
	}
	if got := read("client.properties"); got != "mine=1\n" {
		t.Errorf("client.properties was replaced by %q", got)
	}
	if err := os.Remove(filepath.Join(dir, "ca.key")); err != nil {
		t.Fatal(err)
	}
	refusesToStart(t, serve.Config{TLS: dir}, "ca.pem and ca.key must be")
}

// Peers with a secret replicate, and accept neither a client nor a node without it.
func TestPeersWithASecret(t *testing.T) {
	t.Parallel()
	peers := peersOn(t, 4)
	cfg := serve.Config{Peers: peers[:3], Data: t.TempDir(), Secret: "the secret of this test", Topics: replicated,
		Settings: map[string]string{"listeners": "PLAINTEXT://127.0.0.1:0,NODES://127.0.0.1:0"}}
	nodes := startNodes(t, cfg, 1, 2, 3)
	if err := produceAs(t, []string{peers[0].Addr()}, "t"); err != nil {
		t.Error(err)
	}
	for _, addr := range nodeAddrs(t, nodes[0]) {
		if serves(t, addr) || serves(t, addr, kgo.DialTLSConfig(&tls.Config{InsecureSkipVerify: true})) {
			t.Errorf("%s serves a client", addr)
		}
	}
	follower := kmsg.NewPtrFetchRequest()
	follower.ReplicaID, follower.ReplicaState.ID = 2, 2
	if answers(t, peers[0].Addr(), follower) || !answers(t, peers[0].Addr(), kmsg.NewPtrFetchRequest()) {
		t.Error("the listener for clients must serve consumers, and no followers")
	}
	trust := []kadm.AlterConfig{{Name: "listener.name.controller.ssl.truststore.certificates", Value: kmsg.StringPtr(tlstest.NewCA(t, "other").PEM())}}
	if got, err := kadmOf(t, nodes[0]).AlterBrokerConfigs(t.Context(), trust, 1); err != nil || !strings.Contains(got[0].ErrMessage, "cannot be changed") {
		t.Errorf("a client changes the trust store of the controller: %v, %v", got, err)
	}
	cfg.Peers, cfg.Node = peers, 4
	other := cfg
	other.Secret = "hunter2 is another one"
	refusesToStart(t, other, "do not accept each other")
	other.Secret, other.Topics, other.Settings = "", nil, map[string]string{
		"initial.broker.registration.timeout.ms": "300", "broker.session.timeout.ms": "400", "broker.heartbeat.interval.ms": "100"}
	other.Data = t.TempDir()
	refusesToStart(t, other, "stopped before it was ready")
	_ = nodes[0].Do(1, func(b *kafka.Broker) {
		if b.Image().Broker(4) != nil {
			t.Error("node 4 has registered without the secret")
		}
	})
	start(t, cfg)
}

// Peers with users need no secret, and share settings that are written for the first peer.
func TestPeersWithUsers(t *testing.T) {
	t.Parallel()
	var log lines
	peers := peersOn(t, 3)
	cfg := serve.Config{Peers: peers, Data: t.TempDir(), Topics: replicated, Users: []serve.User{{Name: "alice", Password: "a"}},
		ACLs: []string{"allow alice write topic t"}, Logger: log.logger(), Settings: map[string]string{
			"listeners":                      fmt.Sprintf("CLIENT://%s,NODES://127.0.0.1:0", peers[0].Addr()),
			"listener.security.protocol.map": "CLIENT:SASL_PLAINTEXT",
		}}
	nodes := startNodes(t, cfg, 1, 2, 3)
	if got := nodes[2].Addrs()[0]; got != peers[2].Addr() {
		t.Errorf("node 3 is at %s", got)
	}
	if err := produceAs(t, nodes[2].Addrs(), "t", scramAs("alice", "a")); err != nil {
		t.Error(err)
	}
	if serves(t, peers[0].Controller()) || !strings.Contains(log.String(), "derive one from the passwords") {
		t.Error("the controller must be closed, with a warning about the secret")
	}
	cfg.Node, cfg.Users, cfg.Data, cfg.Settings = 1, nil, t.TempDir(), maps.Clone(quick)
	refusesToStart(t, cfg, "give all of them the same secret")
}

// A controller and a broker from their own files authenticate each other with a secret.
func TestFilesWithASecret(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	cfg := serve.Config{ClusterID: "AAAAAAAAAAAAAAAAAAAAAQ", Secret: "the secret of this test", ACLs: []string{"allow * write topic t"}}
	cfg.Own = properties(t, strings.ReplaceAll(stock["controller"], "DIR", dir))
	controller := start(t, cfg).Addrs()[0]
	cfg.Own, cfg.Topics = properties(t, strings.NewReplacer("DIR", dir, "CONTROLLERS", controller).Replace(stock["broker"])), []serve.Topic{{Name: "t"}, {Name: "u"}}
	addrs := start(t, cfg).Addrs()
	if err := produceAs(t, addrs, "t"); err != nil {
		t.Error(err)
	}
	if produceAs(t, addrs, "u") == nil || serves(t, controller) {
		t.Error("an anonymous client has the permissions of a node")
	}
}
