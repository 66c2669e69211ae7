package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"trial/host/serve"
	"trial/internal/cli"
	"trial/sim/testkit/oauthtest"
	"trial/sim/testkit/trytest"
)

const secureShop = "../../sim/strimzi/testdata/shop-secure.yaml"

// serveFiles runs simrun serve on free ports, calls use when it serves, and returns its output.
func serveFiles(t *testing.T, use func(*serve.Cluster), args ...string) string {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	s := &serveCommand{ready: func(c *serve.Cluster) {
		defer stop()
		t.Cleanup(c.KillAll) // after t.Fatal
		use(c)
	}}
	cmd := &cobra.Command{RunE: func(cmd *cobra.Command, _ []string) error { return s.run(cmd) }}
	s.flags(cmd)
	var out bytes.Buffer
	cmd.SetOut(&out)
	cmd.SetErr(&out)
	cmd.SetArgs(append(args, "--listen", "127.0.0.1:0", "--log-level", "error", "--set", "offsets.topic.num.partitions=1", "--set", "controlled.shutdown.enable=false"))
	if err := cmd.ExecuteContext(ctx); err != nil {
		t.Fatalf("%v\n%s", err, &out)
	}
	return out.String()
}

// connect makes a client from the file librdkafka.properties of a user. change replaces its configs.
func connect(t *testing.T, dir string, change map[string]string, more ...kgo.Opt) *kgo.Client {
	t.Helper()
	set, err := serve.ReadProperties(filepath.Join(dir, "librdkafka.properties"))
	if err != nil {
		t.Fatal(err)
	}
	for name, value := range change {
		set[name] = value
	}
	conf := &tls.Config{RootCAs: x509.NewCertPool()}
	conf.RootCAs.AppendCertsFromPEM([]byte(readText(t, set["ssl.ca.location"])))
	if file := set["ssl.certificate.location"]; file != "" {
		pair, err := tls.LoadX509KeyPair(file, set["ssl.key.location"])
		if err != nil {
			t.Fatal(err)
		}
		conf.Certificates = []tls.Certificate{pair}
	}
	opts := []kgo.Opt{kgo.SeedBrokers(strings.Split(set["bootstrap.servers"], ",")...), kgo.DialTLSConfig(conf), kgo.RequestRetries(0), kgo.UnknownTopicRetries(0)}
	if set["sasl.mechanism"] != "" {
		opts = append(opts, kgo.SASL(scram.Auth{User: set["sasl.username"], Pass: set["sasl.password"]}.AsSha512Mechanism()))
	}
	k, err := kgo.NewClient(append(opts, more...)...)
	if err != nil {
		t.Fatal(err)
	}
	context.AfterFunc(t.Context(), k.Close)
	return k
}

func readText(t *testing.T, path ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestStrimziUsersGetWhatTheirFilesSay(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	data := filepath.Join(t.TempDir(), "my data")
	user := func(name string) string { return filepath.Join(data, "secrets", "users", name) }
	expect := func(what string, got, want error) {
		t.Helper()
		if !errors.Is(got, want) {
			t.Errorf("%s: %v, want %v", what, got, want)
		}
	}
	write := func(name, topic string) error {
		k := connect(t, user(name), nil)
		defer k.Close()
		return k.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte(name)}).FirstErr()
	}
	read := func(name, group, topic string) error {
		k := connect(t, user(name), nil, kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.RequestRetries(10))
		defer k.Close()
		return k.PollFetches(ctx).Err()
	}
	quotas := func() int {
		list, err := kadm.NewClient(connect(t, user("admin"), nil)).DescribeClientQuotas(ctx, false, nil)
		expect("a super user lists quotas", err, nil)
		return len(list)
	}
	out := serveFiles(t, func(c *serve.Cluster) {
		expect("checkout writes orders", write("checkout", "orders"), nil)
		expect("checkout writes invoices", write("checkout", "invoices"), kerr.TopicAuthorizationFailed)
		expect("billing writes invoices", write("billing", "invoices"), nil)
		expect("billing reads orders", read("billing", "billing-7", "orders"), nil)
		expect("auditor reads in a group", read("auditor", "audit", "invoices"), kerr.GroupAuthorizationFailed)
		expect("a wrong password", connect(t, user("checkout"), map[string]string{"sasl.password": "wrong"}).Ping(ctx), kerr.SaslAuthenticationFailed)
		if connect(t, user("billing"), map[string]string{"ssl.certificate.location": ""}).Ping(ctx) == nil {
			t.Error("a client without a certificate was served")
		}
		if n := quotas(); n != 1 || len(c.IDs()) != 3 {
			t.Errorf("%d quotas and %d brokers, want 1 and 3", n, len(c.IDs()))
		}
	}, "--cluster", secureShop, "--data", data)
	if !strings.Contains(out, "user billing: "+filepath.Join(user("billing"), "client.properties")) || strings.Contains(out, "only-an-example") {
		t.Errorf("the output must name the files, and no password:\n%s", out)
	}
	secrets := func() string {
		return readText(t, user("auditor"), "password") + readText(t, user("billing"), "user.crt") + readText(t, user("billing"), "user.p12") + readText(t, data, "secrets", "ca.crt")
	}
	before := secrets()

	// The next start has neither the user checkout, nor the permission of billing to write.
	docs := strings.Split(strings.Replace(readText(t, secureShop), "invoices}\n        operations: [Write]", "invoices}\n        operations: [Describe]", 1), "---\n")
	changed := filepath.Join(t.TempDir(), "changed.yaml")
	if err := os.WriteFile(changed, []byte(strings.Join(append(docs[:5], docs[6:]...), "---\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	serveFiles(t, func(c *serve.Cluster) { // a copy, with the files for clients of its source
		at := map[string]string{"bootstrap.servers": c.Addrs()[0]}
		expect("auditor logs in at a copy", connect(t, user("auditor"), at).Ping(ctx), nil)
		expect("checkout logs in at a copy", connect(t, user("checkout"), at).Ping(ctx), kerr.SaslAuthenticationFailed)
	}, "--cluster", changed, "--from", data)
	serveFiles(t, func(c *serve.Cluster) {
		expect("billing writes invoices", write("billing", "invoices"), kerr.ClusterAuthorizationFailed) // it gets no producer id
		expect("auditor logs in", connect(t, user("auditor"), nil).Ping(ctx), nil)
		expect("checkout logs in", connect(t, user("checkout"), map[string]string{"bootstrap.servers": c.Addrs()[0]}).Ping(ctx), kerr.SaslAuthenticationFailed)
		if n := quotas(); n != 0 {
			t.Errorf("%d quotas remain", n)
		}
	}, "--cluster", changed, "--data", data)
	if secrets() != before {
		t.Error("the secrets have changed")
	}
}

func TestServeRejectsWrongClusterOptions(t *testing.T) {
	for want, args := range map[string][]string{
		"--brokers cannot be used with --cluster": {"--cluster", secureShop, "--brokers", "1"},
		"--secrets needs --cluster":               {"--secrets", t.TempDir()},
		`:12: spec.storage.type is "tape"`:        {"--cluster", tiny(t, "{type: tape}")},
		"--secrets: mkdir":                        {"--cluster", secureShop, "--secrets", secureShop},
	} {
		code, out, errs := simrun(t, append([]string{"serve", "--listen", "127.0.0.1:0"}, args...)...)
		if code != cli.ExitUsage || !strings.Contains(trytest.Unbroken(errs), want) {
			t.Errorf("serve %s: exit %d, want %d with %q; it said %s%s", args, code, cli.ExitUsage, want, out, errs)
		}
	}
}

func TestAStrimziListenerWithOAuthAcceptsAnyAudience(t *testing.T) {
	dir, key := t.TempDir(), oauthtest.NewKey("one")
	keys, file := filepath.Join(dir, "keys.json"), filepath.Join(dir, "kafka.yaml")
	text := `{apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, metadata: {name: shop}, spec: {zookeeper: {replicas: 1, storage: {type: ephemeral}},
  kafka: {replicas: 1, storage: {type: ephemeral}, listeners: [{name: apps, port: 9092, type: internal, tls: false,
    authentication: {type: oauth, jwksEndpointUri: "file://` + filepath.ToSlash(keys) + `"}}]}}}`
	if err := errors.Join(os.WriteFile(keys, oauthtest.JWKS(key), 0o600), os.WriteFile(file, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
	serveFiles(t, func(c *serve.Cluster) {
		for signer, want := range map[*oauthtest.Key]bool{&key: true, new(oauthtest.NewKey("one")): false} {
			token := signer.Sign(oauthtest.For("alice", time.Hour).With("aud", "account"))
			k, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.SASL(oauth.Auth{Token: token}.AsMechanism()), kgo.RequestRetries(0))
			if err == nil {
				err = k.Ping(t.Context())
				k.Close()
			}
			if (err == nil) != want {
				t.Errorf("a token whose signature is valid: %v; the login ends with %v", want, err)
			}
		}
	}, "--cluster", file)
}
