package main

import (
	"bytes"
	"encoding/base64"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"trial/cmd/simrun/internal/control"
	"trial/host/serve"
)

// controlPort starts a cluster with the token of these flags. status sends a request with headers, as names and values.
func controlPort(t *testing.T, flags ...string) (addr, token string, status func(path string, header ...string) int) {
	s, cmd := &serveCommand{}, &cobra.Command{}
	s.flags(cmd)
	if err := cmd.ParseFlags(append(flags, "--metrics=127.0.0.1:0", "--log-level=error")); err != nil {
		t.Fatal(err)
	}
	if err := s.configure(cmd); err != nil {
		t.Fatal(err)
	}
	m, err := control.Listen(s.metrics)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(m.Close)
	m.Attach(serve.StartTest(t, s.cfg), false)
	return m.Addr(), s.cfg.ControlToken, func(path string, header ...string) int {
		r, w := httptest.NewRequest("GET", "http://"+m.Addr()+path, nil), httptest.NewRecorder()
		r.RemoteAddr = "127.0.0.1:1"
		for i := 0; i < len(header); i += 2 {
			if r.Header.Set(header[i], header[i+1]); header[i] == "Host" {
				r.Host = header[i+1]
			}
		}
		m.ServeHTTP(w, r)
		return w.Code
	}
}

func TestTheControlPortRequiresItsToken(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "token")
	addr, token, status := controlPort(t, "--ctl-token-file", file)
	if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o600 || len(token) < 26 {
		t.Fatalf("the file: %v, %v; the token has %d characters", info, err, len(token))
	}
	basic := func(text string) string { return "Basic " + base64.StdEncoding.EncodeToString([]byte(text)) }
	for _, path := range []string{"/", "/metrics", "/ctl/view", "/ctl/rules", "/debug/pprof/", "/debug/pprof/cmdline"} {
		for header, want := range map[string]int{
			"": 401, "Bearer ": 401, "Bearer " + token[1:]: 401, basic(token + ":"): 401, "Bearer " + token: 200, basic("me:" + token): 200,
		} {
			if got := status(path, "Authorization", header); got != want {
				t.Errorf("%s with %q: %d, want %d", path, header, got, want)
			}
		}
	}
	if got := status("/ready"); got != 200 {
		t.Errorf("/ready: %d", got)
	}
	for want, args := range map[string][]string{
		"broker 1: ":           {"ctl", "list", "--at", addr, "--token-file", file},
		"needs a token":        {"ctl", "kill", "1", "--at", addr},
		"file needs --metrics": {"serve", "--ctl-token-file", file},
		"file is empty":        {"serve", "--metrics=127.0.0.1:0", "--ctl-token-file="},
	} {
		var out bytes.Buffer
		if execute(args, &out, &out); !strings.Contains(out.String(), want) {
			t.Errorf("%v: %q, want %q", args, &out, want)
		}
	}
	if _, again, _ := controlPort(t, "--ctl-token-file", file); again != token {
		t.Error("the second start has another token")
	}
}

func TestProfilesAreNotForOtherWebSites(t *testing.T) {
	t.Parallel()
	_, _, status := controlPort(t)
	for header, want := range map[[2]string]int{
		{"Host", "other.example"}: 403, {"Origin", "http://other.example"}: 403, {"Sec-Fetch-Site", "cross-site"}: 403,
		{"Host", "localhost:9404"}: 200, {"Host", "kafka:9404"}: 200,
	} {
		if got := status("/debug/pprof/goroutine", header[:]...); got != want {
			t.Errorf("%v: %d, want %d", header, got, want)
		}
	}
}
