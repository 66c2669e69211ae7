package main

import (
	"bufio"
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// runContainer runs simrun container until it has started, and returns its output.
func runContainer(t *testing.T, args ...string) (string, error) {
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
		if out.WriteString(lines.Text() + "\n"); strings.Contains(lines.Text(), "Kafka Server started") {
			stop()
		}
	}
	return out.String(), <-ended
}

// The module internal/image tests the command in the image, with clients.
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
