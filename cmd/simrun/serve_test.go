package main

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"trial/cmd/simrun/internal/control"
	"trial/host/serve"
	"trial/internal/cli"
	"trial/internal/machine/freeport"
	"trial/sim/testkit/trytest"
)

// serve reports the same addresses on standard output and in its file, and removes the file at its end.
func TestServeReportsItsAddressesAsJSON(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := filepath.Join(dir, "ready.json")
	out, in := io.Pipe()
	root := newServe()
	root.SetArgs([]string{"--brokers", "2", "--json", "--ready-file", file, "--metrics", "127.0.0.1:0", "--tls", dir, "--user", "alice:secret", "--topic", "t:2:2",
		"--set", "listeners=A://127.0.0.1:0,B://127.0.0.1:0,C://127.0.0.1:0", "--set", "listener.security.protocol.map=A:SASL_SSL,B:SASL_PLAINTEXT,C:SSL",
		"--set", "ssl.client.auth=required"})
	root.SetOut(in)
	root.SetErr(io.Discard)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() {
		err := root.ExecuteContext(ctx)
		_ = in.CloseWithError(err)
		ended <- err
	}()
	line, err := bufio.NewReader(out).ReadBytes('\n')
	var got control.Addresses
	if err != nil || json.Unmarshal(line, &got) != nil || len(got.Brokers) != 2 || len(got.Listeners) != 3 {
		t.Fatalf("%v: %s", err, line)
	}
	if saved, _ := os.ReadFile(file); string(saved) != string(line) {
		t.Errorf("the file has %q", saved)
	}
	if got.BootstrapServers != got.Brokers[0].Address+","+got.Brokers[1].Listeners["A"] || got.ClusterID == "" || got.CA != filepath.Join(dir, "ca.pem") {
		t.Errorf("%s", line)
	}
	if resp, err := http.Get("http://" + got.Metrics + "/ready"); err != nil || resp.Body.Close() != nil || resp.StatusCode != 200 {
		t.Errorf("/ready: %v, %v", resp, err)
	}
	for _, l := range got.Listeners {
		if code, _, errs := simrun(t, "wait", l.BootstrapServers); code != cli.ExitPass {
			t.Errorf("wait for %s: %s", l.Protocol, errs)
		}
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(file); err == nil {
		t.Error("the file is still there")
	}
}

// An open port is not enough for wait.
func TestWaitNeedsABroker(t *testing.T) {
	t.Parallel()
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	web := httptest.NewServer(nil)
	defer web.Close()
	for _, addr := range []string{silent.Addr().String(), web.Listener.Addr().String()} {
		if code, _, errs := simrun(t, "wait", addr, "--timeout", "100ms"); code != cli.ExitFail || !strings.Contains(errs, addr+" is not ready") {
			t.Errorf("exit code %d: %s", code, errs)
		}
	}
}

// A client that connects during the start gets its first response when the topics exist.
func TestWaitEndsWhenTheTopicsExist(t *testing.T) {
	t.Parallel()
	addr, data := freeport.Addrs(t, 1)[0], t.TempDir()
	found := make(chan error, 1)
	go func() {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		err := serve.Await(ctx, addr, false)
		if err == nil {
			_, err = os.Stat(filepath.Join(data, "n1", "t-19"))
		}
		found <- err
	}()
	serve.StartTest(t, serve.Config{Listen: addr, Data: data, Topics: []serve.Topic{{Name: "t", Partitions: 20}}})
	if err := <-found; err != nil {
		t.Error(err)
	}
}

func TestErrorsOfTheFlagsForTheStart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	empty := filepath.Join(dir, "empty")
	if err := os.WriteFile(empty, []byte("\ufeff\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for want, args := range map[string][]string{
		"as in orders:12:3":     {"--topic", "orders:many"},
		"as in alice:secret":    {"--user", "hunter2"},
		"write allow or deny":   {"--acl", "alice"},
		"--tls is empty":        {"--tls", ""},
		"must have 1 to":        {"--secret-file", empty},
		"is not a regular file": {"--ready-file", dir},
		"no such file":          {"--ready-file", filepath.Join(dir, "missing", "ready")},
	} {
		code, _, errs := simrun(t, append([]string{"serve", "--listen", "127.0.0.1:0"}, args...)...)
		if code != cli.ExitUsage || !strings.Contains(trytest.Unbroken(errs), want) || strings.Contains(errs, "hunter2") {
			t.Errorf("%v: exit code %d: %s", args, code, errs)
		}
	}
	if code, _, errs := simrun(t, "wait", "9092"); code != cli.ExitUsage || !strings.Contains(errs, "write host:port") {
		t.Errorf("exit code %d: %s", code, errs)
	}
}

func TestAServerPropertiesUsesTheJAASFile(t *testing.T) {
	dir := t.TempDir()
	config, jaas := filepath.Join(dir, "server.properties"), filepath.Join(dir, "jaas.conf")
	for file, text := range map[string]string{
		jaas: "KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required/* users */ username=b password=a/b user_b=a/b; };",
		config: "process.roles=broker,controller\nnode.id=1\ncontroller.quorum.bootstrap.servers=" + freeport.Addrs(t, 1)[0] + `
listeners=SASL_PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0
listener.security.protocol.map=SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
controller.listener.names=CONTROLLER
inter.broker.listener.name=SASL_PLAINTEXT
sasl.enabled.mechanisms=PLAIN
sasl.mechanism.inter.broker.protocol=PLAIN`,
	} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("KAFKA_OPTS", "-Djava.security.auth.login.config='"+jaas+"'")
	serveFiles(t, func(c *serve.Cluster) {
		k, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.SASL(plain.Auth{User: "b", Pass: "a/b"}.AsMechanism()))
		if err != nil {
			t.Fatal(err)
		}
		defer k.Close()
		if err := k.Ping(t.Context()); err != nil {
			t.Error(err)
		}
	}, "--config", config, "--data", filepath.Join(dir, "data"))
}

func TestAnAttachedBrokerEndsWithItsInput(t *testing.T) {
	t.Parallel()
	stdin, parent := io.Pipe()
	lines, stdout := io.Pipe()
	cmd := newServe()
	cmd.SetArgs([]string{"--attached", "--listen=127.0.0.1:0"})
	cmd.SetIn(stdin)
	cmd.SetOut(stdout)
	cmd.SetErr(io.Discard)
	go func() { stdout.CloseWithError(cmd.ExecuteContext(t.Context())) }()
	trytest.Expect(t, 0, trytest.Must(bufio.NewReader(lines).ReadString('\n')), 0, "serving")
	parent.Close()
	if _, err := io.ReadAll(lines); err != nil {
		t.Error(err)
	}
}
