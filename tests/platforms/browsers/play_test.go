package browsers

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"trial/sim/lessons/stories"
	"trial/sim/testkit/trytest"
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
		runInBrowser(t, "real/lessons.mjs", "LIVE="+address, "LESSONS="+writeLessons(t, 7))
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

// lesson is what the text of a lesson says about the run of its page.
type lesson struct {
	Name        string            `json:"name"`
	End         string            `json:"end"`
	LastCaption string            `json:"lastCaption"`
	Answer      string            `json:"answer"`
	Producers   map[string][3]int `json:"producers"`
	Groups      map[string][2]int `json:"groups,omitempty"`
}

// writeLessons runs each lesson as simrun story does, but with the plan of its page. It returns the path of a file with the results.
func writeLessons(t *testing.T, seed uint64) string {
	var all []lesson
	for _, e := range stories.Menu() {
		if s := stories.Find(e.Name); s != nil {
			e.Plan.Seed = seed
			r := s.Run(e.Plan)
			captions := r.Captions()
			x := lesson{Name: s.Name, End: fmt.Sprint(e.Plan.For.Ms()/1000, "s"), LastCaption: captions[len(captions)-1].Text, Answer: s.Lesson}
			x.Producers, x.Groups = r.Totals()
			all = append(all, x)
		}
	}
	file := filepath.Join(t.TempDir(), "lessons.json")
	trytest.Must(0, os.WriteFile(file, trytest.Must(json.Marshal(all)), 0o666))
	return file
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
