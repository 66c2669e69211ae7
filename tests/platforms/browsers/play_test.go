package browsers

import (
	"bufio"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"trial/tests/internal/suite"
)

// The page passes the same tests in Chromium with the session of simrun play and as a static site.
func TestPlayInABrowser(t *testing.T) {
	t.Run("served", func(t *testing.T) {
		line := startSimrun(t, "play", "--no-open", "--seed", "7")
		address, found := strings.CutPrefix(line, "The cluster is at ")
		if !found {
			t.Fatalf("simrun play prints no address: %s", line)
		}
		runInBrowser(t, "real/live.mjs", "LIVE="+address)
		runInBrowser(t, "real/live-parts.mjs", "LIVE="+address)
	})
	t.Run("static", func(t *testing.T) {
		dir := t.TempDir()
		site := exec.Command("go", "run", "./tools/site", "-o", dir)
		site.Dir = suite.Path()
		suite.Must(t, site)
		static := httptest.NewServer(http.FileServer(http.Dir(dir)))
		defer static.Close()
		runInBrowser(t, "real/live.mjs", "LIVE="+static.URL+"/")
	})
}

// startSimrun runs simrun until the test ends, and returns the first line of its output.
func startSimrun(t *testing.T, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), suite.Simrun(t), args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.Stderr, cmd.WaitDelay = t.Output(), time.Minute
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatalf("%v prints no line: %v", cmd, err)
	}
	return strings.TrimSpace(line)
}
