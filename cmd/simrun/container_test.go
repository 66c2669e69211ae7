package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// runContainer runs simrun container until it has started, and returns its output.
func runContainer(t *testing.T, args ...string) (string, error) {
	t.Helper()
	return useContainer(t, func(string) {}, args...)
}

// useContainer also calls use with the address of the broker.
func useContainer(t *testing.T, use func(addr string), args ...string) (string, error) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	r, w := io.Pipe()
	cmd := newRoot()
	cmd.SetArgs(append([]string{"container"}, args...))
	cmd.SetOut(w)
	cmd.SetErr(io.Discard)
	ended := make(chan error, 1)
	go func() {
		ended <- cmd.ExecuteContext(ctx)
		w.Close()
	}()
	var out strings.Builder
	for lines := bufio.NewScanner(r); lines.Scan(); {
		if addr, ok := strings.CutPrefix(lines.Text(), "serving "); ok {
			use(addr)
		}
		if out.WriteString(lines.Text() + "\n"); strings.Contains(lines.Text(), "Kafka Server started") {
			stop()
		}
	}
	return out.String(), <-ended
}

// The module tools/image tests the command in the image, with clients.
func TestContainerStartsFromVariablesAndKeepsItsData(t *testing.T) {
	data, config := t.TempDir(), filepath.Join(t.TempDir(), "server.properties")
	if err := os.WriteFile(config, []byte("broker.id=9\nlisteners=PLAINTEXT://127.0.0.1:0\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	t.Setenv("SIMRUN_DATA", data)
	t.Setenv("SIMRUN_TOPICS", "orders:2")
	t.Setenv("KAFKA_BROKER_ID", "7")
	t.Setenv("KAFKA_ZOOKEEPER_CONNECT", "localhost:2181")
	for _, id := range []string{"4L6g3nShT-eMCtK--X86sw", ""} { // the second start uses the id of the data
		t.Setenv("CLUSTER_ID", id)
		out, err := runContainer(t, "--config", config)
		for _, want := range []string{"serving 127.0.0.1:", "Transitioning from RECOVERY to RUNNING", "[KafkaServer id=7] started"} {
			if err != nil || !strings.Contains(out, want) {
				t.Fatalf("%v; %q is missing in\n%s", err, want, out)
			}
		}
		if _, err := os.Stat(filepath.Join(data, "orders-1")); err != nil {
			t.Error(err)
		}
	}
	t.Setenv("CLUSTER_ID", "5L6g3nShT-eMCtK--X86sw")
	if _, err := runContainer(t, "--config", config); err == nil || !strings.Contains(err.Error(), "4L6g3nShT-eMCtK--X86sw") {
		t.Errorf("another cluster id: %v", err)
	}
	if _, err := runContainer(t, "--config", config+".missing"); err == nil {
		t.Error("a missing file of --config was accepted")
	}
}

// The file has no super user for the controller, because it was written for ZooKeeper.
func TestContainerWithBitnamisUsersAndZooKeepersAuthorizer(t *testing.T) {
	for name, value := range map[string]string{
		"SIMRUN_DATA": t.TempDir(), "KAFKA_CFG_ZOOKEEPER_CONNECT": "localhost:2181", "KAFKA_CFG_LISTENERS": "CLIENT://127.0.0.1:0,INTERNAL://127.0.0.1:0",
		"KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP": "CLIENT:SASL_PLAINTEXT,INTERNAL:PLAINTEXT", "KAFKA_INTER_BROKER_LISTENER_NAME": "INTERNAL",
		"KAFKA_CFG_AUTHORIZER_CLASS_NAME": "kafka.security.authorizer.AclAuthorizer", "KAFKA_CFG_SUPER_USERS": "User:alice",
		"KAFKA_CLIENT_USERS": "alice,bob", "KAFKA_CLIENT_PASSWORDS": `a"\,b`,
	} {
		t.Setenv(name, value)
	}
	out, err := useContainer(t, func(addr string) {
		for topic, x := range map[string]struct {
			login sasl.Mechanism
			want  string
		}{
			"plain":   {plain.Auth{User: "alice", Pass: `a"\`}.AsMechanism(), "<nil>"},
			"scram":   {scram.Auth{User: "alice", Pass: `a"\`}.AsSha512Mechanism(), "<nil>"},
			"bob":     {scram.Auth{User: "bob", Pass: "b"}.AsSha256Mechanism(), "TOPIC_AUTHORIZATION_FAILED"},
			"default": {plain.Auth{User: "user", Pass: "bitnami"}.AsMechanism(), "SASL_AUTHENTICATION_FAILED"},
		} {
			cl, err := kgo.NewClient(kgo.SeedBrokers(addr), kgo.SASL(x.login), kgo.RequestRetries(0))
			if err != nil {
				t.Fatal(err)
			}
			if _, err := kadm.NewClient(cl).CreateTopic(t.Context(), 1, 1, nil, topic); !strings.Contains(fmt.Sprint(err), x.want) {
				t.Errorf("%s: %v, want %s", topic, err, x.want)
			}
			cl.Close()
		}
	})
	if err != nil || !strings.Contains(out, "serving ") {
		t.Errorf("%v\n%s", err, out)
	}
}
