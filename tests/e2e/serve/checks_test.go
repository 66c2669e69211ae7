package serve_test

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"trial/host/serve"
	"trial/internal/machine/freeport"
)

// startLog starts and ends a cluster. It returns the log and the error of the start.
func startLog(t *testing.T, cfg serve.Config) (string, error) {
	var log bytes.Buffer
	cfg.Logger = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	c, err := serve.Start(t.Context(), cfg)
	if err == nil {
		c.KillAll()
	}
	return log.String(), err
}

func TestStartRefusesCredentialsThatCannotWork(t *testing.T) {
	t.Parallel()
	plain := func(users string) map[string]string {
		return map[string]string{
			"listeners": "SASL_PLAINTEXT://127.0.0.1:0", "security.inter.broker.protocol": "SASL_PLAINTEXT",
			"sasl.enabled.mechanisms": "PLAIN", "sasl.mechanism.inter.broker.protocol": "PLAIN",
			"listener.name.sasl_plaintext.plain.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="s3cret" ` + users + ";",
		}
	}
	for want, set := range map[string]map[string]string{
		"add user_admin with the same password":  plain(`user_alice="a"`),
		"password and user_admin must be equal":  plain(`user_admin="other"`),
		"cannot load the Java class":             {"config.providers": "v", "config.providers.v.class": "my.Vault", "ssl.key.password": "s3cret${v:key}"},
		"ssl.keystore.password is a placeholder": {"listeners": "SSL://127.0.0.1:0", "ssl.keystore.location": "checks_test.go", "ssl.keystore.password": "${file:/s3cret:key}"},
	} {
		if _, err := startLog(t, serve.Config{Brokers: 3, Settings: set}); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%v, want %q without the password", err, want)
		}
	}
}

// Kafka starts with these configs, although its brokers cannot replicate yet.
func TestBrokersThatCannotReplicateSaySo(t *testing.T) {
	t.Parallel()
	log, err := startLog(t, serve.Config{Brokers: 1, Settings: map[string]string{
		"listeners": "SASL_PLAINTEXT://127.0.0.1:0", "security.inter.broker.protocol": "SASL_PLAINTEXT",
		"sasl.enabled.mechanisms": "SCRAM-SHA-512", "sasl.mechanism.inter.broker.protocol": "SCRAM-SHA-512",
		"listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config": `org.apache.kafka.common.security.scram.ScramLoginModule required username="broker" password="b";`,
		"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
	}})
	for _, want := range []string{"super.users does not contain User:broker", "this user has no such credential"} {
		if err != nil || !strings.Contains(log, want) {
			t.Errorf("%v; want %q in the log:\n%s", err, want, log)
		}
	}
}

func TestANodeThatIsNoSuperUserSaysSo(t *testing.T) {
	t.Parallel()
	addr := freeport.Addrs(t, 1)[0]
	public, private, _ := ed25519.GenerateKey(nil) // never fails
	self := &x509.Certificate{Subject: pkix.Name{CommonName: "node"}, NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, self, self, public, private)
	if err != nil {
		t.Fatal(err)
	}
	pkcs8, _ := x509.MarshalPKCS8PrivateKey(private) // it knows this type
	key, chain := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8}), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	log, err := startLog(t, serve.Config{Data: t.TempDir(), Own: map[string]string{
		"process.roles": "broker,controller", "node.id": "1", "controller.quorum.bootstrap.servers": addr,
		"listeners": "PLAINTEXT://127.0.0.1:0,CONTROLLER://" + addr, "controller.listener.names": "CONTROLLER",
		"listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL", "ssl.client.auth": "required", "ssl.endpoint.identification.algorithm": "",
		"ssl.keystore.type": "PEM", "ssl.keystore.key": string(key), "ssl.keystore.certificate.chain": string(chain),
		"ssl.truststore.type": "PEM", "ssl.truststore.certificates": string(chain),
		"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users": "User:ANONYMOUS;User:admin,User:CN=node",
		"initial.broker.registration.timeout.ms": "1500",
	}})
	if err == nil || !strings.Contains(err.Error(), "CLUSTER_AUTHORIZATION_FAILED: add the principal of this node to super.users") {
		t.Errorf("error: %v", err)
	}
	if !strings.Contains(log, "super.users does not contain User:CN=node,") || strings.Count(log, "refuses the registration") != 1 {
		t.Errorf("log:\n%s", log)
	}
}

func TestUsersThatDoNotExistAreLogged(t *testing.T) {
	t.Parallel()
	for want, cfg := range map[string]serve.Config{
		"with ssl.client.auth=required": {TLS: t.TempDir(), ACLs: []string{"allow CN=client read topic a"}},
		"as in CN=bob":                  {Settings: map[string]string{"ssl.client.auth": "required"}, TLS: t.TempDir(), TLSClients: []string{"bob"}, ACLs: []string{"allow bob read topic a", "allow CN=bob read topic a"}},
		"did you mean alice?":           {Users: []serve.User{{Name: "alice", Password: "a"}}, SuperUsers: []string{"alice", "alicee"}, ACLs: []string{"allow * read topic a"}},
		"no listener authenticates ":    {Quotas: []string{"user bob producer_byte_rate=1", "user ANONYMOUS producer_byte_rate=1", "client-id app producer_byte_rate=1"}},
	} {
		if log, err := startLog(t, cfg); err != nil || !strings.Contains(log, want) || strings.Count(log, "has no effect") != 1 {
			t.Errorf("%v; want one warning with %q:\n%s", err, want, log)
		}
	}
}

func TestProtectedDataIsOpenedOnlyOnPurpose(t *testing.T) {
	t.Parallel()
	users, acls, ca := []serve.User{{Name: "alice", Password: "a"}}, []string{"allow alice read topic a"}, t.TempDir()
	keys := filepath.Join(t.TempDir(), "keys")
	write(t, keys, `{"keys": []}`)
	const oauth = "listeners=SASL_PLAINTEXT://127.0.0.1:0\nsasl.enabled.mechanisms=OAUTHBEARER\nsasl.oauthbearer.expected.audience=a\nsasl.oauthbearer.expected.issuer=b\n" +
		"listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;\n"
	signed := properties(t, oauth+"sasl.oauthbearer.jwks.endpoint.url=file:"+filepath.ToSlash(keys))
	for name, x := range map[string]struct {
		first, then serve.Config
		off         []string
		isOlder     bool // the data has no record of its protection
	}{
		"logins and ACLs": {serve.Config{Users: users, ACLs: acls}, serve.Config{}, []string{"sasl.enabled.mechanisms=", "authorizer.class.name="}, false},
		"super users":     {serve.Config{Users: users, SuperUsers: []string{"alice"}}, serve.Config{Users: users}, []string{"authorizer.class.name="}, false},
		"certificates":    {serve.Config{TLS: ca, Settings: map[string]string{"ssl.client.auth": "required"}}, serve.Config{TLS: ca}, []string{"ssl.client.auth=none"}, false},
		"older":           {serve.Config{Users: users, ACLs: acls, TLS: t.TempDir()}, serve.Config{}, []string{"sasl.enabled.mechanisms=", "ssl.enabled.protocols=", "authorizer.class.name="}, true},
		"signed tokens":   {serve.Config{Settings: signed}, serve.Config{Settings: properties(t, oauth)}, []string{"sasl.oauthbearer.jwks.endpoint.url="}, false},
		"older and open":  {serve.Config{Credentials: users}, serve.Config{}, nil, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			x.first.Data = t.TempDir()
			x.then.Data = x.first.Data
			stop(t, start(t, x.first))
			if x.isOlder {
				if err := os.Remove(filepath.Join(x.first.Data, "n1", ".protection")); err != nil {
					t.Fatal(err)
				}
			}
			if x.off != nil {
				advice := "off with: --set " + strings.Join(x.off, " --set ")
				refusesToStart(t, x.then, advice)
				refusesToStart(t, serve.Config{From: x.first.Data, Users: x.then.Users, TLS: x.then.TLS, Settings: x.then.Settings}, advice)
			}
			opened := x.then
			opened.Settings = properties(t, "num.partitions=1\n"+strings.Join(x.off, "\n"))
			maps.Copy(opened.Settings, x.then.Settings)
			stop(t, start(t, opened))
			stop(t, start(t, x.then))
		})
	}
}

func TestTheWebPageShowsProtectedRecordsOnlyWithAToken(t *testing.T) {
	t.Parallel()
	for token, want := range map[string]int{"": http.StatusBadRequest, "token": http.StatusOK} {
		c := start(t, serve.Config{Users: []serve.User{{Name: "alice", Password: "a"}}, Topics: []serve.Topic{{Name: "a"}}, ControlToken: token})
		request, response := httptest.NewRequest(http.MethodGet, "http://localhost/ctl/view/records?topic=a&partition=0", nil), httptest.NewRecorder()
		request.RemoteAddr = "127.0.0.1:1"
		request.SetBasicAuth("", token)
		c.Control(false).ServeHTTP(response, request)
		if response.Code != want {
			t.Errorf("with the token %q: %d %s", token, response.Code, response.Body)
		}
	}
}

func TestAdvertiseIsAHost(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"127.0.0.1:9093", "kafka:9092", "[::1]:9092", "PLAINTEXT://kafka", "a,b"} {
		refusesToStart(t, serve.Config{Advertise: text}, "one host without a port")
	}
	if addr := start(t, serve.Config{Advertise: "[::1]"}).Addrs()[0]; !strings.HasPrefix(addr, "[::1]:") {
		t.Errorf("the address is %s", addr)
	}
}

// The disk of a new node records nothing, so only the cluster knows how its data is protected.
func TestANewDiskDoesNotOpenAProtectedCluster(t *testing.T) {
	t.Parallel()
	const id, secret = "AAAAAAAAAAAAAAAAAAAAAQ", "0123456789abcdef0123456789abcdef"
	node := func(role, controllers string, set ...string) serve.Config {
		own := properties(t, strings.NewReplacer("DIR", t.TempDir(), "CONTROLLERS", controllers).Replace(stock[role])+strings.Join(set, "\n"))
		return serve.Config{ClusterID: id, Secret: secret, Own: own, Settings: quick}
	}
	first := node("controller", "")
	first.SuperUsers = []string{"alice"}
	controllers := start(t, first).Addrs()[0]
	broker := func(users []serve.User, superUsers []string, set ...string) serve.Config {
		cfg := node("broker", controllers, append(set, "listeners=PLAINTEXT://127.0.0.1:0,NODES://127.0.0.1:0", "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,NODES:SSL,CONTROLLER:SSL")...)
		cfg.Users, cfg.SuperUsers = users, superUsers
		return cfg
	}
	users := []serve.User{{Name: "alice", Password: "a"}}
	stop(t, start(t, broker(users, first.SuperUsers)))

	const both = "off with: --set sasl.enabled.mechanisms= --set authorizer.class.name="
	refusesToStart(t, broker(nil, nil), both)
	refusesToStart(t, broker(nil, nil), both) // the refused start has not replaced the registration
	refusesToStart(t, broker(users, nil, "node.id=3"), "off with: --set authorizer.class.name=")

	stop(t, start(t, broker(nil, nil, "sasl.enabled.mechanisms=", "authorizer.class.name=")))
	stop(t, start(t, broker(nil, nil)))
}

// A controller authorizes the requests that brokers forward.
func TestAControllerWithANewDiskNeedsTheAuthorizer(t *testing.T) {
	t.Parallel()
	addrs := freeport.Addrs(t, 2)
	node := func(id int, roles string) serve.Config {
		listeners := "CONTROLLER://" + addrs[id-1]
		if roles != "controller" {
			listeners += ",PLAINTEXT://127.0.0.1:0"
		}
		return serve.Config{ClusterID: "AAAAAAAAAAAAAAAAAAAAAQ", Data: t.TempDir(), Own: map[string]string{"process.roles": roles, "node.id": fmt.Sprint(id),
			"listeners": listeners, "controller.listener.names": "CONTROLLER", "controller.quorum.voters": "1@" + addrs[0] + ",2@" + addrs[1],
			"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users": "User:ANONYMOUS"}}
	}
	controller := start(t, node(2, "controller"))
	start(t, node(1, "broker,controller"))
	controller.KillAll()

	open := node(2, "controller")
	delete(open.Own, "authorizer.class.name")
	if err := start(t, open).Wait(2); err == nil || !strings.HasSuffix(err.Error(), "off with: --set authorizer.class.name=") {
		t.Errorf("the controller ended with %v", err)
	}
}
