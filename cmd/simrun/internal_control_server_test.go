package main_test

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"trial/cmd/simrun/internal/control"
	"trial/host/serve"
	"trial/internal/machine/freeport"
)

// fetchText returns the status and the body of a GET request.
func fetchText(t *testing.T, url string) (int, string) {
	t.Helper()
	req, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	req.Close = true
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	return resp.StatusCode, string(body)
}

// attached returns the URL of a new server for a cluster.
func attached(t *testing.T, c *serve.Cluster) string {
	t.Helper()
	m, err := control.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(m.Close)
	m.Attach(c, false)
	return "http://" + m.Addr()
}

func TestReadyFollowsTheCluster(t *testing.T) {
	t.Parallel()
	m, err := control.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(m.Close)
	expect := func(status int, text string) {
		t.Helper()
		if got, body := fetchText(t, "http://"+m.Addr()+"/ready"); got != status || !strings.Contains(body, text) {
			t.Errorf("%d %s, want %d %s", got, body, status, text)
		}
	}
	expect(503, "starting")
	c, err := serve.Start(t.Context(), serve.Config{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.KillAll)
	m.Attach(c, false)
	expect(200, "ready")
	if err := c.Inject("pause n1"); err != nil {
		t.Fatal(err)
	}
	expect(503, "broker 1 is not ready")
}

func TestAControllerBecomesReady(t *testing.T) {
	t.Parallel()
	c := serve.StartTest(t, serve.Config{Data: t.TempDir(), Own: map[string]string{
		"process.roles": "controller", "node.id": "1", "controller.quorum.bootstrap.servers": freeport.Addrs(t, 1)[0],
		"listeners": "CONTROLLER://127.0.0.1:0", "controller.listener.names": "CONTROLLER",
	}})
	url := attached(t, c) + "/ready"
	for end := time.Now().Add(time.Minute); ; time.Sleep(5 * time.Millisecond) {
		if status, body := fetchText(t, url); status == http.StatusOK {
			return
		} else if time.Now().After(end) {
			t.Fatal(body)
		}
	}
}
