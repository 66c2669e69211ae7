package serve_test

import (
	"crypto/tls"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/host/serve"
	"trial/sim/testkit/tlstest"
)

// reconfigured is a node whose stores a client changes.
type reconfigured struct {
	*testing.T
	c        *serve.Cluster
	ca, next *tlstest.Certificate
}

// alter changes configs of the listener CLIENT. An empty value deletes the config.
func (r *reconfigured) alter(user string, pairs ...string) error {
	var list []kadm.AlterConfig
	for i := 0; i < len(pairs); i += 2 {
		list = append(list, kadm.AlterConfig{Name: "listener.name.client.ssl." + pairs[i], Value: &pairs[i+1]})
		if pairs[i+1] == "" {
			list[i/2].Op = kadm.DeleteConfig
		}
	}
	got, err := r.admin(user).AlterBrokerConfigs(r.Context(), list, 1)
	if err != nil || got[0].Err == nil {
		return err
	}
	return errors.Join(got[0].Err, errors.New(got[0].ErrMessage))
}

func (r *reconfigured) admin(user string) *kadm.Client {
	return kadm.NewClient(client(r, r.c, kgo.DialTLSConfig(r.ca.Issue(r, user, nil, nil).Client(r.ca))))
}

// serves waits until new connections get a certificate.
func (r *reconfigured) serves(what string, want *tlstest.Certificate) {
	r.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) {
		conn, err := tls.Dial("tcp", r.c.Addrs()[0], (*tlstest.Certificate)(nil).Client(r.ca))
		if err != nil {
			r.Fatal(err)
		}
		conn.Close()
		if conn.ConnectionState().PeerCertificates[0].Equal(want.X509) {
			return
		} else if time.Now().After(end) {
			r.Fatalf("%s is not used", what)
		}
	}
}

func TestConfigsChangeCertificates(t *testing.T) {
	t.Parallel()
	r, dir := &reconfigured{T: t, ca: tlstest.NewCA(t, "ca"), next: tlstest.NewCA(t, "next")}, t.TempDir()
	issue := func(name string) *tlstest.Certificate { return r.ca.Issue(t, name, []string{"localhost"}, nil) }
	first, second, third, path := issue("node"), issue("node"), issue("node"), filepath.Join(dir, "new.pem")
	save(t, dir, first, r.ca)
	text := strings.NewReplacer("DIR", dir, "ID", "1", "CONTROLLERS", "localhost:9093", "=broker", "=broker,controller", "listeners=CLIENT", "listeners=CONTROLLER://localhost:0,CLIENT").Replace(encrypted["common"] + encrypted["broker"])
	r.c = start(t, serve.Config{Own: properties(t, text)})

	if err := r.alter("root", "keystore.location", path); !errors.Is(err, kerr.InvalidRequest) || !strings.Contains(err.Error(), "Failed to load PEM SSL keystore "+path+" for configuration Invalid dynamic configuration") {
		t.Errorf("a missing file: %v", err)
	}
	if err := r.alter("alice", "keystore.location", path); !errors.Is(err, kerr.ClusterAuthorizationFailed) {
		t.Errorf("a client without permission finds out which files exist: %v", err)
	}
	write(t, path, second.KeyPEM(t)+second.PEM())
	if err := r.alter("root", "keystore.location", path); err != nil {
		t.Fatal(err)
	}
	r.serves("another file", second)
	write(t, path, third.KeyPEM(t)+third.PEM()+"\n\n\n\n\n") // another size, because clocks of file systems are coarse
	if err := r.alter("root", "keystore.location", path); err != nil {
		t.Fatal(err)
	}
	r.serves("the same path again", third)

	write(t, filepath.Join(dir, "both.pem"), r.ca.PEM()+r.next.PEM())
	newcomer := []kgo.Opt{kgo.DialTLSConfig(r.next.Issue(t, "root", nil, nil).Client(r.ca)), kgo.SeedBrokers(r.c.Addrs()...)}
	if ping(t, newcomer...) == nil {
		t.Error("a client of another authority is accepted")
	}
	if err := r.alter("root", "truststore.location", filepath.Join(dir, "both.pem")); err != nil {
		t.Fatal(err)
	}
	stop(t, r.c)
	r.c = start(t, serve.Config{Own: properties(t, text)})
	r.serves("after a restart, the last file", third)
	if err := ping(t, newcomer[0], kgo.SeedBrokers(r.c.Addrs()...)); err != nil {
		t.Errorf("the new trust store is not used after a restart: %v", err)
	}
	if err := r.alter("root", "keystore.location", ""); err != nil {
		t.Fatal(err)
	}
	r.serves("after the deletion, the static config", first)
	stop(t, r.c)
}

// Keys in the configs are in the metadata log, but no response shows them.
func TestKeysInConfigsAreHidden(t *testing.T) {
	t.Parallel()
	r, dir := &reconfigured{T: t, ca: tlstest.NewCA(t, "ca")}, t.TempDir()
	first, second := r.ca.Issue(t, "node", []string{"localhost"}, nil), r.ca.Issue(t, "node", []string{"localhost"}, nil)
	save(t, dir, first, r.ca)
	inline := "ssl.keystore.key=" + tlstest.Property(first.KeyPEM(t)) + "\nssl.keystore.certificate.chain=" + tlstest.Property(first.PEM())
	text := strings.NewReplacer("ssl.keystore.location=DIR/node.pem", inline, "DIR", dir, "ID", "1", "CONTROLLERS", "localhost:9093", "=broker", "=broker,controller",
		"listeners=CLIENT", "listeners=CONTROLLER://localhost:0,CLIENT").Replace(encrypted["common"] + encrypted["broker"])
	r.c = start(t, serve.Config{Own: properties(t, text)})
	if err := r.alter("root", "keystore.key", second.KeyPEM(t), "keystore.certificate.chain", second.PEM()); err != nil {
		t.Fatal(err)
	}
	r.serves("the text", second)
	described, err := r.admin("root").DescribeBrokerConfigs(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	list := described[0].Configs
	i := slices.IndexFunc(list, func(c kadm.Config) bool { return c.Key == "listener.name.client.ssl.keystore.key" })
	if i < 0 {
		t.Fatal("the config is not described")
	}
	want := []kadm.ConfigSynonym{{Key: list[i].Key, Source: kmsg.ConfigSourceDynamicBrokerConfig}, {Key: "ssl.keystore.key", Source: kmsg.ConfigSourceStaticBrokerConfig}}
	if c := list[i]; !c.Sensitive || c.Value != nil || !slices.Equal(c.Synonyms, want) {
		t.Errorf("%+v", c)
	}
	stop(t, r.c)
}
