package main

import (
	"net/http"
	"net/http/httptest"
	"os/exec"
	"testing"

	"trial/cmd/simrun/internal/playserver"
	"trial/internal/testkit/pagetest"
)

// The page passes the same tests in Chromium with the session of simrun play and as a static site. The page of
// simrun serve is tested in the same browser, which saves its start.
func TestPlayInABrowser(t *testing.T) {
	pagetest.Need(t, pages)
	s, err := newSession(nil, "7")
	if err != nil {
		t.Fatal(err)
	}
	server := playserver.New(s)
	go server.Run(t.Context().Done())
	served := httptest.NewServer(server)
	t.Cleanup(served.Close)
	t.Run("served", func(t *testing.T) {
		pagetest.Run(t, pages, []string{"LIVE=" + served.URL + "/", "CLUSTER=" + openClusterPage(t)}, "test/served.mjs")
	})
	t.Run("static", func(t *testing.T) {
		dir := t.TempDir()
		if out, err := exec.Command("go", "run", "trial/tools/site", "-o", dir).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		static := httptest.NewServer(http.FileServer(http.Dir(dir)))
		defer static.Close()
		pagetest.Run(t, pages, []string{"LIVE=" + static.URL + "/"}, "test/live.test.mjs")
	})
}

const pages = "../../internal/page"
